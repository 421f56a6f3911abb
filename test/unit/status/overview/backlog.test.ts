/** Which replica's backlog a failover would wait for, and what status says of writers that are slowed. */
import { expect, it } from 'vitest';
import { overviewSamples } from '../../../../src/status/overview/health.ts';
import { arbiter, seen } from '../../../support/builders/role.ts';
import { type Forced, overviewIn, placedIn, type State } from '../../../support/overview/states.ts';

const needs = (applySeconds: number, more: Forced = {}): Forced => ({
  ...more,
  server: { applySeconds, ...more.server },
});
const awaited = (hosts: State['hosts'], more: State = {}) =>
  overviewIn({ ...more, hosts: { 'i-2': needs(40), 'i-3': needs(1), ...hosts } }).backlog?.instance;

const electing = (out: string[]): Forced => ({
  server: {
    elects: 'first',
    inSync: {
      set: { epoch: 1, number: 1, voters: 1, muted: out, unconfirmed: [], leaving: [], needs: '', out },
    },
  },
});

it('is the fastest replica with Orchestrator, and the slowest where the agents elect', () => {
  expect([awaited({}), awaited({ 'i-1': electing([]) })]).toEqual(['i-3', 'i-2']);
});

it('is one outside the in-sync set only if the successor needs its acknowledgements', () => {
  const hosts = { 'i-1': electing(['i-2']) };
  expect([awaited(hosts), awaited(hosts, { durability: 'async' })]).toEqual(['i-2', 'i-3']);
});

it.each<[string, Forced | 'silent']>([
  ['silent', 'silent'],
  ['paused', needs(1, { status: { paused: true } })],
  ['passive', needs(1, { server: { passive: 'it is a read replica' } })],
  ['delayed', needs(1, { server: { delaySeconds: 3_600 } })],
  ['being rebuilt', needs(1, { server: { rebuilds: true } })],
  ['stopped', { status: { serving: { primary: false, replica: false } } }],
])('is not hidden by a replica that is %s', (_, third) => {
  expect(awaited({ 'i-3': third })).toBe('i-2');
});

it('is not hidden by a host that leaves, or that Orchestrator may not promote', () => {
  const view = arbiter([], [seen('i-3', 'i-1', { barred: true })]);
  expect(awaited({}, placedIn('abc', { lifecycle: 'leaving' }))).toBe('i-2');
  expect(awaited({}, { facts: { arbiter: view } })).toBe('i-2');
});

it('says that writers are slowed, and for whom', () => {
  const primary = { server: { commitDelayMs: 40, delayedFor: 'i-3', maxBacklogSeconds: 10 } };
  const overview = overviewIn({ self: 'i-2', hosts: { 'i-1': primary, 'i-2': needs(3.2), 'i-3': needs(5) } });
  expect(overview.sentence).toContain(
    'survived. A failover would wait about 4s for orders-2 to apply its backlog. Writers are being slowed by up to 40 ms a commit, to bring orders-3 within max_backlog (10s).',
  );
  expect(overviewSamples(overview).slice(-2)).toMatchObject([
    { name: 'cluster_backlog_seconds', values: [{ value: 3.2 }] },
    { name: 'cluster_commit_delay_seconds', values: [{ value: 0.04 }] },
  ]);
});

it('names a switchover that waits for its checkpoint, and no dry run', () => {
  const sentenceWith = (more: object) =>
    overviewIn({ hosts: { 'i-3': { status: { inquiry: { id: '1', from: 'i-1', to: 'i-2', ...more } } } } })
      .sentence;
  expect(sentenceWith({ checkpoints: true })).toMatch(
    / A switchover to orders-2 begins after a checkpoint\.$/,
  );
  expect(sentenceWith({})).not.toContain('switchover');
});
