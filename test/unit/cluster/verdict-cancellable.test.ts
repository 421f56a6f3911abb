/** The verdict and its alerts on a server whose clients can end the wait of a commit. */
import { describe, expect, it } from 'vitest';
import type { ReturnedEntry } from '../../../src/model/roles.ts';
import type { Verdict } from '../../../src/model/verdict.ts';
import { verdictOf } from '../../../src/protocol/record/verdict.ts';
import { conditionsOf, type HostView } from '../../../src/status/alerts/conditions.ts';
import * as by from '../../support/builders/mysql.ts';
import { overviewIn } from '../../support/overview/states.ts';

const claim = by.writerEntry(2, 'i-2', { reason: 'the primary was lost' });
const opened = {
  ...by.openedEntry(2),
  previousClosed: 'lease',
  handover: { kind: 'complete', by: 'replicas', cancellable: true },
} as const;
const failedAt = Date.parse(opened.at);
const minute = 60_000;

const recordWith = (found?: Pick<ReturnedEntry, 'lacks' | 'cancelled'>) =>
  by.record({
    writers: [by.writerEntry(1, 'i-1'), claim],
    opened: [by.openedEntry(1), opened],
    ...(found && { returned: [{ v: 1, epoch: 2, at: opened.at, ...found }] }),
  });

const conditions = (view: Partial<HostView>) =>
  conditionsOf({
    self: 'i-3',
    incarnation: 'one',
    overview: overviewIn(),
    verdicts: [],
    record: recordWith(),
    answering: ['i-1', 'i-2'],
    served: true,
    since: 0,
    wall: failedAt + minute,
    ...view,
  });

const events = (view: Partial<HostView>) =>
  conditions(view).flatMap(({ kind, severity, event }) => (event ? `${kind} ${severity}` : []));

it.each([
  ['has not reported', undefined, 'unknown', []],
  ['has nothing more', { lacks: '' }, 'nothing-lost', []],
  ['saw no kill', { lacks: '0-1-9', cancelled: false }, 'nothing-lost', []],
  ['saw a kill', { lacks: '0-1-9', cancelled: true }, 'may-be-lost', ['loss critical']],
  ['died without a record', { lacks: '0-1-9' }, 'may-be-lost', ['loss warning']],
])('judges a failover whose old primary %s', (_, found, kind, alerts) => {
  const record = recordWith(found);
  expect(verdictOf(record, claim)?.kind).toBe(kind);
  expect(events({ record }).filter((one) => one.startsWith('loss'))).toEqual(alerts);
});

describe('alerts', () => {
  const lossAlerts = (record: HostView['record']) =>
    conditions({ record }).flatMap(({ kind, severity, summary }) =>
      kind === 'loss' ? `${severity}: ${summary}` : [],
    );

  it('do not announce a plain power loss as a loss', () => {
    expect(lossAlerts(recordWith({ lacks: '0-1-9' }))).toEqual([
      expect.stringMatching(
        /^warning: After the failover to orders-2, no loss is known: .* never seen that here\.$/,
      ),
    ]);
  });

  it('tell of a broken premise at once, unless it is waived', () => {
    const recordBreaking = (waived: boolean) => {
      const broken = [
        { name: 'outside-acknowledger', instance: 'i-1', because: 'a stranger acknowledges', waived },
      ];
      return {
        ...recordWith(),
        opened: [by.openedEntry(1), { ...opened, handover: { ...opened.handover, broken } }],
      };
    };
    expect(lossAlerts(recordBreaking(false))).toEqual([
      'critical: Commits may be lost in the failover to orders-2: a premise was broken (outside-acknowledger).',
    ]);
    expect(lossAlerts(recordBreaking(true))).toEqual([]);
  });

  it('tell of a verdict that is unknown after ten minutes', () => {
    expect(events({ wall: failedAt + 9 * minute })).not.toContain('loss warning');
    expect(events({ wall: failedAt + 11 * minute })).toContain('loss warning');
  });

  it('of a host that has joined leave out the failovers before it', () => {
    const wall = failedAt + 40 * minute;
    expect(events({ wall })).toHaveLength(2);
    expect(events({ wall, since: wall - minute })).toEqual([]);
  });

  it('do not take a backup that is not seen yet for one that fails', () => {
    const verdicts = [{ service: 'db', check: 'backup', outcome: 'unknown' } as Verdict];
    expect(conditions({ verdicts }).filter(({ kind, holds }) => kind === 'backup' && holds)).toEqual([]);
  });
});
