/** Where a rebuild takes the data from after an applier's error, a standstill or a difference, and when it has ended. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import { seedFrom } from '../../../../../src/services/mysql/datadir/desired/seed.ts';
import { decideRebuild, rebuild } from '../../../../../src/services/mysql/datadir/rebuild.ts';
import type { ReplicationState } from '../../../../../src/services/mysql/observed.ts';
import { rebuildReport } from '../../../../../src/status/reports/rebuild.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, replicating, stateWith } from '../../../../support/builders/mysql-stages.ts';
import { cluster, errant, telling } from '../../../../support/builders/rebuild.ts';

const failed = { sql: 'stopped', error: '1146', applierError: '1146' } as const;
const standing = { standstill: { cause: 'workers', blocked: [] } } as const;
const differing = { published: { mysql: { differingTables: ['crm.leads'] } } };
const equal = { equalAt: 1 };

/** The primary's logs are short and complete. */
const replica = (replication: Partial<ReplicationState> = {}) =>
  errant({
    server: known(
      by.server('i-2', { blank: false, executed: '0-1-9', replication: replicating(replication) }),
      by.now,
    ),
    source: known('whole', by.now),
  });

const beside = (other: JsonObject, more: Partial<Facts> = {}): Facts =>
  cluster({ peers: [telling('i-1'), telling('i-3', other)], ...more });

const sourceOf = (facts: Facts, replication?: Partial<ReplicationState>): string => {
  const decision = decideRebuild(inputOf(), facts, replica(replication));
  return decision.kind === 'plan' ? (decision.from?.instance ?? 'logs') : decision.kind;
};

describe.each([
  ['an applier that has failed', failed, {}],
  ['an applier that stands still', standing, {}],
  ['a difference', {}, differing],
])('after %s, the copy comes', (_, replication, more) => {
  it('from a replica that was found equal', () => {
    expect(sourceOf(beside(equal, more), replication)).toBe('i-3');
  });

  it.each([
    ['was never compared', {}],
    ['differs', { ...equal, differingTables: ['crm.leads'] }],
    ['awaits a comparison', { ...equal, awaitsComparison: true }],
  ])('from the primary if the other replica %s', (_why, other) => {
    expect(sourceOf(beside(other, more), replication)).toBe('i-1');
  });
});

it('the plan for a replica that differs does not say that nothing is lost', () => {
  const { sentences } = rebuildReport(decideRebuild(inputOf(), beside(equal, differing), replica()), {
    kept: [],
  });
  expect(sentences[1]).toContain('those that only it has are removed');
});

it('one of two replicas that stand still may be rebuilt, from the primary', () => {
  expect(sourceOf(beside({ ...equal, lagSeconds: 90, standstill: 'workers' }), standing)).toBe('i-1');
});

it('the logs are no way out where nobody can give a copy', () => {
  const peers = [telling('i-1', { givesCopies: false }), telling('i-3')];
  expect(sourceOf(cluster({ peers }), failed)).toBe('refuse');
});

it('a stopped replica is rebuilt from the logs, unless the operator asks for a copy', () => {
  const stopped = { io: 'stopped', sql: 'stopped' } as const;
  expect(sourceOf(beside(equal), stopped)).toBe('logs');
  expect(sourceOf(beside(equal, { rebuild: { kind: 'look', copy: 'primary' } }), stopped)).toBe('i-1');
});

describe('a rebuild that requires a copy', () => {
  const state = stateWith({ notes: { 'mysql.rebuild': { of: 'old', at: 1, copy: 'equal' } } });
  const facts = beside(equal, { state });

  it('never falls back to the logs, however many copies fail', () => {
    const { cluster: name, incarnation } = telling('i-1').status ?? { cluster: '', incarnation: '' };
    const seeds = [0, 1, 2, 3, 9].map((failures) =>
      seedFrom(facts, replica(), 'mysql', failures, { cluster: name, incarnation }),
    );
    const donors = seeds.map((seed) => (seed.kind === 'copy' ? seed.from.instance : seed.kind));
    expect(donors).toEqual(['i-3', 'i-1', 'i-3', 'i-1', 'i-1']);
  });

  it('has failed if the new applier does, and starts over from the primary', () => {
    expect(rebuild(inputOf(), facts, replica(failed))).toMatchObject({
      going: { failed: true },
      decision: { kind: 'plan', from: { instance: 'i-1' } },
    });
  });
});

it('a new server takes no copy from a replica that differs', () => {
  const facts = beside({ differingTables: ['crm.leads'] });
  expect(decideRebuild(inputOf(), facts, errant())).toMatchObject({ from: { instance: 'i-1' } });
});
