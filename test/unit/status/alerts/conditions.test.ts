import { expect, it } from 'vitest';
import type { Verdict } from '../../../../src/model/verdict.ts';
import { checkDisk } from '../../../../src/services/postgresql/check-disk.ts';
import { conditionsOf, type HostView } from '../../../../src/status/alerts/conditions.ts';
import { slot } from '../../../support/builders/zookeeper.ts';
import { pulsarOverview } from '../../../support/overview/pulsar.ts';
import { overviewIn, overviews, recordIn, stopped } from '../../../support/overview/states.ts';

const holding = (view: Partial<HostView>) =>
  conditionsOf({
    self: 'i-1',
    incarnation: 'one',
    overview: overviewIn(),
    verdicts: [],
    record: recordIn(),
    answering: ['i-2', 'i-3'],
    served: true,
    since: 0,
    wall: 0,
    ...view,
  }).flatMap(({ kind, severity, holds }) => (holds ? [`${kind} ${severity}`] : []));

it('a healthy cluster has no condition, and one that takes no writes or cannot fail over has one', () => {
  const byOutcome = Map.groupBy(overviews(), ([, { outcome }]) => outcome);
  const found = [...byOutcome].map(([outcome, all]) => [
    outcome,
    new Set(all.map(([, overview]) => holding({ overview }).join())),
  ]);
  expect(Object.fromEntries(found)).toEqual({
    pass: new Set(['']),
    unknown: new Set(['']),
    degraded: new Set(['', 'redundancy warning', 'replication warning']),
    fail: new Set(['down critical']),
  });
});

it('a difference that a comparison has found is worth an alert', () => {
  const overview = overviewIn({ hosts: { 'i-3': { server: { differingTables: ['crm.leads'] } } } });
  expect(holding({ overview })).toEqual(['difference warning']);
});

it('replication that an error has stopped is worth an alert, unlike a stop on purpose', () => {
  const failed = { ...stopped, server: { lagSeconds: null, halted: 'broken' } };
  expect(holding({ overview: overviewIn({ hosts: { 'i-3': failed } }) })).toContain('replication warning');
  expect(holding({ overview: overviewIn({ hosts: { 'i-3': stopped } }) })).not.toContain(
    'replication warning',
  );
});

it('a service without a cluster is down once it has waited ten minutes for its start', () => {
  const waiting = {
    name: 'db',
    profile: 'postgresql',
    state: 'waiting',
    health: 'degraded',
    since: 0,
  } as const;
  const services = [{ ...waiting, checks: { passed: 0, all: 1 } }];
  const overview = { ...overviewIn(), alone: true, outcome: 'degraded', services } as const;
  const verdicts = [{ service: 'db', check: 'process', outcome: 'fail' } as Verdict];
  expect(holding({ overview, verdicts, wall: 590_000 })).toEqual([]);
  expect(holding({ overview, verdicts, wall: 610_000 })).toEqual(['down critical']);
  expect(holding({ overview, verdicts: [], wall: 610_000 })).toEqual([]);
});

it('a service without a cluster is down also if it has never served', () => {
  const checks = { passed: 0, all: 1 };
  const services = [{ name: 'db', profile: 'postgresql', state: 'failed', health: 'fail', checks }] as const;
  const overview = { ...overviewIn(), alone: true, outcome: 'fail', services } as const;
  expect(holding({ overview, record: undefined, served: false })).toEqual(['down critical']);
});

it('a cluster that forms is not down, and a single server has no redundancy to lose', () => {
  const overview = overviewIn();
  const forming = { served: false, overview: { ...overview, outcome: 'fail' } } as const;
  const wall = Date.parse(recordIn().opened[0]?.at ?? '');
  expect(holding({ ...forming, wall })).toEqual([]);
  expect(holding({ ...forming, wall: wall + 3_600_000 })).toEqual(['down critical']);
  const voters = recordIn().voters.map((list) => ({ ...list, members: list.members.slice(0, 1) }));
  const record = { ...recordIn(), voters };
  expect(
    holding({ record, answering: [], overview: { ...overview, outcome: 'degraded', survives: false } }),
  ).toEqual([]);
});

it.each([
  ['source', ['source warning']],
  ['durability', ['durability critical']],
  ['backup-proof', ['backup warning']],
  ['tables', []],
])('a degraded check %s gives %j', (check, expected) => {
  expect(holding({ verdicts: [{ service: 'db', check, outcome: 'degraded' } as Verdict] })).toEqual(expected);
});

it("counts the hosts that have replaced ZooKeeper's first members", () => {
  const slots = [slot(1), slot(2), slot(2, 4, { epoch: 2 }), slot(3), slot(3, 5, { epoch: 2 })];
  const view = { overview: pulsarOverview(), record: { ...recordIn(), slots } };
  expect(holding({ ...view, answering: ['i-4', 'i-5'] })).toEqual([]);
  expect(holding({ ...view, answering: [] })).toEqual(['quorum critical']);
});

it('the last host reports the loss of the majority', () => {
  expect([holding({ answering: ['i-2'] }), holding({ answering: [] })]).toEqual([[], ['quorum critical']]);
});

it.each([
  [10, 50, []],
  [9, 50, ['disk warning']],
  [50, 1, ['disk warning', 'disk critical']],
])("PostgreSQL's disks with %i and %i percent free for data and WAL give %j", async (data, wal, expected) => {
  const space = async (path: string) => ({
    freeBytes: path === '/d' ? data : wal,
    totalBytes: 100,
    device: 1,
  });
  const verdict = { ...(await checkDisk({ space }, '/d')), service: 'db', durationMs: 0 };
  expect([verdict.outcome, 'warning' in verdict]).toEqual(['pass', expected.length > 0]);
  expect(holding({ verdicts: [verdict] })).toEqual(expected);
});

it.each([
  ['failed', ['configuration warning']],
  ['rolling', []],
] as const)('a stored version that is %s has the conditions %j', (state, conditions) => {
  const rollout = { newest: { store: 'ssm:/c', id: '2', at: 0 }, state, sentence: '', hosts: [] };
  expect(holding({ overview: { ...overviewIn(), rollout } })).toEqual(conditions);
});

it('lost ledgers are critical', () => {
  const lost = (value: number) =>
    holding({
      verdicts: [{ service: 'bookkeeper', check: 'copies', outcome: 'fail', measure: { value } } as Verdict],
    });
  expect([lost(3), lost(0)]).toEqual([['ledgers critical'], []]);
});
