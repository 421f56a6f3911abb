/** Status of a Pulsar cluster: what counts as down, what is named, and what comes first. */
import { expect, it } from 'vitest';
import { plain } from '../../../../src/lib/style.ts';
import type { Overview } from '../../../../src/model/overview.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Outcome, Verdict } from '../../../../src/model/verdict.ts';
import { groupsOf } from '../../../../src/status/overview/groups.ts';
import { overviewLines } from '../../../../src/status/overview/text.ts';
import { clusterReport } from '../../../../src/status/reports/check.ts';
import { type PulsarHost, pulsarOverview } from '../../../support/overview/pulsar.ts';
import { ailing, inputIn, recordIn } from '../../../support/overview/states.ts';

const { at } = inputIn().facts;
const everywhere = (host: PulsarHost): Overview => pulsarOverview({ 'i-1': host, 'i-2': host, 'i-3': host });
const causesOf = (overview: Overview): readonly string[] => groupsOf(overview).map(({ because }) => because);
const check = (name: string, level: string, outcome = 'fail', more: object = {}) => {
  const [service, own = ''] = name.split('/');
  return { ...ailing(own, outcome, level, service), ...more };
};

it.each(['namespaces', 'ensembles', 'topics', 'quotas'])(
  'names the namespace for which %s fails, and is not down',
  (name) => {
    const overview = pulsarOverview({
      'i-2': { checks: [check(`broker/${name}`, 'write', 'fail', { parts: ['shop/eu'] })] },
    });
    expect(overview.outcome).toBe('degraded');
    expect(overview.sentence).toMatch(/^Clients fail in shop.eu \(.* 3 of 3 brokers write/);
  },
);

it('promises no survival where a namespace needs every bookie', () => {
  const overview = everywhere({
    checks: [check('broker/ensembles', 'quorum', 'degraded', { parts: ['shop/eu'] })],
  });
  expect(overview).toMatchObject({ survives: false, sentence: expect.stringContaining('left for shop/eu') });
});

it.each([
  ['late', 'fail', 'unknown'],
  ['slow', 'degraded', 'degraded'],
  ['stalled', 'fail', 'fail'],
])('with all servers %s, and checks that say %s, is %s', (delay, outcome, wanted) => {
  const late = ['zookeeper/listen', 'bookkeeper/listen', 'bookkeeper/state'].map((name) =>
    check(name, 'listen', 'fail', { delay: 'late' }),
  );
  const writes = ['bookkeeper/store', 'broker/health'].map((name) =>
    check(name, 'write', outcome, { delay }),
  );
  const overview = everywhere({
    down: true,
    told: { zookeeper: { late: true } },
    checks: [...late, ...writes],
  });
  expect(overview.outcome).toBe(wanted);
  expect(causesOf(overview)).toContain('servers answer late on events-1, events-2, events-3');
});

it('is down where two ZooKeeper servers are late, and the third has no quorum', () => {
  const late = { down: true, told: { zookeeper: { late: true } } } as const;
  expect(
    pulsarOverview({
      'i-1': { down: true, told: { zookeeper: { quorum: false } } },
      'i-2': late,
      'i-3': late,
    }).outcome,
  ).toBe('fail');
});

it('reports the progress of a rolling restart, and does not count the broker that restarts', () => {
  const unit = 'hostkeel-broker.service';
  const roles = known({ ...recordIn(), tickets: [{ number: 7, instance: 'i-2', unit }] }, at);
  const overview = pulsarOverview(
    { 'i-2': { about: { ended: ['broker'], pending: [unit] } }, 'i-3': { about: { pending: [unit] } } },
    { facts: { roles } },
  );
  expect(overview.sentence).toMatch(
    /2 of 3 brokers write.* Rolling restart: brokers, now events-2, then events-3\.$/,
  );
  expect(causesOf(overview)).toEqual(['events-2: its broker is restarting in its turn']);
});

it('does not take the first host that has seen a change for the last step of the roll', () => {
  const unit = 'hostkeel-broker.service';
  const roles = known({ ...recordIn(), tickets: [{ number: 1, instance: 'i-2', unit }] }, at);
  const { sentence } = pulsarOverview({ 'i-2': { about: { pending: [unit] } } }, { facts: { roles } });
  expect(sentence).toMatch(/Rolling restart: brokers, now events-2\.$/);
});

it.each([
  [60_000, 'agent status --watch'],
  [600_000, 'systemctl restart'],
])('tells of an agent that has been busy for %i ms: %s', (ageMs, remedy) => {
  expect(pulsarOverview({ 'i-2': { ageMs } }).problems).toContainEqual(
    expect.objectContaining({
      because: 'events-2: its agent is busy or hangs',
      remedy: expect.stringContaining(remedy),
    }),
  );
});

it('shows a drained host as drained', () => {
  const { members } = pulsarOverview({ 'i-2': { told: { bookkeeper: { drained: true } } } });
  expect(members.map(({ state }) => state)).toEqual(['running', 'drained', 'running']);
});

it.each([
  ['zookeeper/identity', 'self', 'restarts it with the new list'],
  ['zookeeper/followers', 'quorum', 'replace a host that is down'],
  ['bookkeeper/registered', 'member', 'grow the volume'],
  ['broker/storage', 'quorum', 'replace a host that is down'],
  ['bookkeeper/copies', 'quorum', 'restore the copies'],
  ['bookkeeper/zones', 'quorum', 'record each new bookie'],
  ['broker/owners', 'quorum', 'its topics move'],
  ['broker/settings', 'self', 'agent config validate'],
])('says what ends a degraded %s', (name, level, remedy) => {
  const { problems } = pulsarOverview({ 'i-2': { checks: [check(name, level, 'degraded')] } });
  expect(problems[0]?.remedy).toContain(remedy);
});

it('reports no rolling restart after a rollback, although the host keeps its turn', () => {
  const unit = 'hostkeel-broker.service';
  const roles = known({ ...recordIn(), tickets: [{ number: 7, instance: 'i-2', unit }] }, at);
  const rolledBack = { about: { stages: [{ name: 'broker/settings', result: 'failed' }] } };
  const beside = (other: PulsarHost) =>
    pulsarOverview({ 'i-2': rolledBack, 'i-3': other }, { facts: { roles } });
  expect(beside({})).toMatchObject({ outcome: 'degraded', sentence: expect.stringMatching(/survived\.$/) });
  expect(beside({ about: { pending: [unit] } }).sentence).toMatch(
    /survived\. Restarts are on hold until the broker settings of events-2 are corrected\.$/,
  );
});

it('passes, and promises no survival, where the configured ensemble needs every bookie', () => {
  expect(pulsarOverview({}, {}, { ensemble: 3 })).toMatchObject({ outcome: 'pass', survives: false });
});

it('is degraded just after a crash, and mentions it later', () => {
  const after = (ms: number) =>
    pulsarOverview({ 'i-2': { told: { broker: { crashes: 1, startedAt: at.wall - ms } } } });
  expect(causesOf(after(25_000))).toEqual(['events-2: its broker crashed 25s ago (1 restart by systemd)']);
  expect(after(600_000)).toMatchObject({
    outcome: 'pass',
    remarks: [expect.stringContaining('crashed 10m ago')],
  });
});

it('shows one cause where all hosts were replaced by blank ones', () => {
  const checks = [
    ...['broker', 'bookkeeper', 'zookeeper'].map((service) => check(`${service}/process`, 'process')),
    ...['zookeeper/listen', 'zookeeper/serving', 'bookkeeper/state', 'bookkeeper/store', 'broker/health'].map(
      (name) => check(name, 'listen'),
    ),
    ...['zookeeper/ensemble', 'bookkeeper/zookeeper', 'broker/zookeeper'].map((name) =>
      check(name, 'quorum'),
    ),
  ];
  const stages = [
    { name: 'broker', result: 'waiting' },
    { name: 'zookeeper', result: 'failed' },
  ];
  const overview = everywhere({ down: true, checks, about: { stages } });
  expect(causesOf(overview)).toEqual(['events-1: zookeeper failed']);
  expect(overview.problems[0]?.because).toBe('events-1: zookeeper failed');
  expect(overviewLines(overview, plain).length).toBeLessThan(16);
});

it('keeps a problem apart that the lost host does not explain', () => {
  const checks = [
    check('bookkeeper/bookies', 'quorum', 'degraded'),
    check('bookkeeper/disk', 'self', 'degraded'),
  ];
  expect(causesOf(pulsarOverview({ 'i-1': { checks }, 'i-3': 'silent' }))).toEqual([
    'events-3: its agent does not answer: connection refused',
    'events-1: its disk is short of space',
  ]);
});

it("does not put the last cycle's count of ZooKeeper servers below the present one", () => {
  expect(everywhere({ checks: [check('zookeeper/ensemble', 'quorum')] }).problems).toEqual([]);
});

it('reports how far a change to TLS is, in short lines', () => {
  const overview = everywhere({
    checks: ['bookkeeper/tls', 'broker/tls'].map((name) => check(name, 'self', 'degraded')),
  });
  expect(causesOf(overview)).toEqual(['TLS or tokens are being changed: steps are left on 6 of 9 servers']);
  for (const line of overviewLines({ ...overview, doing: 'waiting '.repeat(200) }, plain))
    expect(line.length).toBeLessThan(260);
});

it.each<[Outcome[], Outcome]>([
  [['unknown', 'degraded'], 'degraded'],
  [['unknown', 'pass'], 'unknown'],
  [['unknown', 'degraded', 'fail'], 'fail'],
])('check --cluster with %j is %s', (outcomes, wanted) => {
  expect(clusterReport(outcomes.map((outcome) => ({ outcome }) as Verdict)).outcome).toBe(wanted);
});
