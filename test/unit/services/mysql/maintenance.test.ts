/** Which restarts of a server a maintenance window holds: from the option to the plan. */
import { expect, it } from 'vitest';
import { rolledBack } from '../../../../src/engine/plan/rejected.ts';
import type { PlanContext } from '../../../../src/engine/plan/want-plan.ts';
import { planRunning } from '../../../../src/engine/plan/wants/running.ts';
import { known } from '../../../../src/model/reading.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { lossless } from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating, stagesOf } from '../../../support/builders/mysql-stages.ts';

interface Case {
  readonly time?: string;
  readonly server?: Partial<ServerState> | string;
  readonly unit?: Partial<UnitState>;
  readonly asked?: true;
  readonly cold?: string;
  /** The holder of each epoch. Only the first is active. */
  readonly holders?: readonly string[];
  readonly claim?: typeof lossless;
  /** The host that an upgrade has left on the old series. */
  readonly passive?: string;
}

const name = 'mariadb.service';

/** The settings have changed, and it is this host's turn. */
const planOf = ({
  time = '12:00',
  server = {},
  unit,
  asked,
  cold,
  holders = ['i-2'],
  claim,
  passive,
}: Case) => {
  const state = {
    ...by.facts().state,
    notes: { 'mysql.following': { epoch: 1 } },
    loaded: { [name]: { invocation: 'one', cold: 'old', hot: '' } },
    ...(asked && { restartRequests: { [name]: 'one' } }),
  };
  const writers = holders.map((holder, at) => by.writerEntry(at + 1, holder, claim));
  const roles = known(by.record({ writers, opened: [by.openedEntry(1)] }), by.now);
  const peers = passive && [by.peer(passive, { services: { mysql: { passive: 'it runs 10.11' } } })];
  const facts = by.facts('i-1', {
    ...(peers && { peers }),
    state,
    roles,
    at: { ...by.now, wall: Date.parse(`2027-01-03T${time}Z`) },
  });
  const observed = by.observed('i-1', {
    server: typeof server === 'string' ? server : by.server('i-1', server),
  });
  const [stage] = stagesOf(facts, observed, { maintenance_window: '03:00-04:00' });
  const want = stage.wants.find((one) => one.kind === 'unit') ?? expect.unreachable();
  return planRunning(
    { ...want, ...(cold && { cold }) },
    { name, active: 'active', sub: 'running', invocation: 'one', ...unit } as UnitState,
    { stage, state, grants: new Set([name]), steps: [] } as unknown as PlanContext,
  );
};

it.each<[string, Case]>([
  ['a replica', {}],
  ['the primary', { server: { readOnly: false } }],
  [
    'a replica that has lost its primary',
    { server: { replication: replicating({ io: 'connecting', error: 'refused' }) } },
  ],
])('%s waits, and asks for no turn', (_what, given) => {
  expect(planOf(given)).toEqual({
    steps: [],
    pending: [
      {
        subject: name,
        because: expect.stringContaining('Mon 2027-01-04 03:00 to 04:00 UTC'),
        window: { opens: Date.parse('2027-01-04T03:00Z'), closes: Date.parse('2027-01-04T04:00Z') },
      },
    ],
  });
});

it.each<[string, Case]>([
  ['in the window', { time: '03:00' }],
  ['for an operator', { asked: true }],
  ['for a rollback', { cold: rolledBack.cold }],
  ['that does not answer', { server: 'no socket' }],
  ['that keeps crashing', { unit: { active: 'activating', sub: 'auto-restart' } }],
  ['with the wrong server id', { server: { serverId: 99_999 } }],
  [
    'whose applier has failed',
    { server: { replication: replicating({ sql: 'stopped', applierError: 'too big' }) } },
  ],
])('restarts a replica %s', (_what, given) => {
  expect(planOf(given).steps).toMatchObject([{ kind: 'unit.restart' }]);
});

it('does not restart a writable primary in the window', () => {
  expect(planOf({ time: '03:00', server: { readOnly: false } })).toMatchObject({
    steps: [],
    pending: [{ because: expect.stringContaining('switches over first') }],
  });
});

it.each([[['i-1']], [['i-1', 'i-2']]])('does not restart in the middle of a switchover: %j', (holders) => {
  expect(planOf({ time: '03:00', holders }).steps).toEqual([]);
});

it('does not restart the only replica that acknowledges beside an older series', () => {
  const streaming = { time: '03:00', server: { replication: replicating() } };
  const kept = { ...streaming, claim: lossless, passive: 'i-3' };
  expect(planOf(kept)).toMatchObject({
    steps: [],
    pending: [{ because: expect.stringContaining('commits would wait') }],
  });
  for (const harmless of [
    { ...streaming, claim: lossless },
    { ...streaming, passive: 'i-3' },
    { ...kept, passive: 'i-9' },
    { ...kept, server: { replication: replicating({ io: 'stopped' }) } },
  ])
    expect(planOf(harmless).steps).toMatchObject([{ kind: 'unit.restart' }]);
});
