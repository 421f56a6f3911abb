/** A router's options, rights, list of members and checks. test/integration/router.test.ts runs the real HAProxy. */

import { writeFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { policyOf } from '../../../src/cli/wiring/iam-policy.ts';
import { Admission } from '../../../src/daemon/operations/admission.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { emptyState } from '../../../src/model/state.ts';
import { bindObstacle } from '../../../src/services/router/bindable.ts';
import { desired } from '../../../src/services/router/desired.ts';
import { settingsDigest } from '../../../src/services/router/haproxy.ts';
import type { Observed, Routing } from '../../../src/services/router/observe.ts';
import { optionsSchema } from '../../../src/services/router/options.ts';
import { verdictsOf } from '../../../src/services/router/verdicts.ts';
import { defaultConfig } from '../../support/builders/config.ts';
import { testHost } from '../../support/builders/host.ts';
import * as by from '../../support/builders/mysql.ts';

const hostWith = (options: string) => {
  const host = testHost();
  onTestFinished(() => host.remove());
  writeFileSync(host.config, `services: { router: { profile: router, options: { ${options} } } }\n`);
  return host;
};

it.for([
  ['', 'name the cluster by the option group'],
  ['group: orders, members: [10.0.0.1]', 'remove one of them'],
  ['members: [db.example]', 'an IPv4 address'],
  ['group: orders, replica_port: 6446', 'both are 6446'],
  ['group: orders, standby: {}', 'either group or members'],
  ['group: orders, standby: { group: orders }', 'name the other cluster'],
  ['group: orders, standby: { members: [10.0.0.1] }', 'both clusters by group'],
] as const)('refuses the options { %s }', async ([options, message]) => {
  const { code, stdout, stderr } = await hostWith(options).agent(['config', 'validate']);
  expect([code, stdout + stderr]).toEqual([78, expect.stringContaining(message)]);
});

it("needs only to read on an application's host, and nothing with listed members", async () => {
  const actionsOf = async (options: string) =>
    (await policyOf(hostWith(options).config, {})).Statement.flatMap(({ Action }) => Action);
  expect(await actionsOf('group: orders')).toEqual([
    'autoscaling:DescribeAutoScalingGroups',
    'autoscaling:DescribeAutoScalingInstances',
    'ec2:DescribeInstances',
  ]);
  expect(await actionsOf('members: [10.0.0.1]')).toEqual([]);
});

const at = { wall: 0, mono: 0 };
const inputOf = (options: object) => ({
  service: 'router',
  options: optionsSchema.parse(options),
  config: defaultConfig,
});
const outside = inputOf({ group: 'orders' });
const observed = (more: Partial<Routing> = {}): Observed => ({
  addresses: known(['10.0.0.2'], at),
  routing: known(
    {
      primary: '10.0.0.1',
      lastPrimary: '10.0.0.1',
      claims: 1,
      replicas: 1,
      settings: settingsDigest(outside),
      ...more,
    },
    at,
  ),
});
const wantsOf = (seen: Observed) => desired(outside, {} as Facts, seen).flatMap(({ wants }) => wants);
const membersIn = (seen: Observed) =>
  wantsOf(seen).flatMap((want) =>
    want.kind === 'file' && want.path.endsWith('/members') ? want.content : [],
  );

it('keeps a primary that has left its group, and all members while AWS does not answer', () => {
  expect(membersIn(observed())).toEqual([expect.stringMatching(/\n10.0.0.1\n10.0.0.2\n$/)]);
  const blind = { ...observed(), addresses: unknown<readonly string[]>('throttled') };
  expect(membersIn(blind)).toEqual([]);
  expect(verdictsOf(outside, blind).map(({ outcome }) => outcome)).toEqual(['pass', 'degraded', 'pass']);
});

it("follows the standby's members, and is healthy, once the first group is deleted", () => {
  const input = inputOf({ group: 'orders', standby: { group: 'orders-17' } });
  const seen: Observed = {
    ...observed({ settings: settingsDigest(input) }),
    addresses: unknown('there is no Auto Scaling group orders'),
    standby: known(['10.0.0.1', '10.0.0.3'], at),
  };
  const wants = desired(input, {} as Facts, seen).flatMap((stage) => stage.wants);
  expect(wants.filter((want) => want.kind === 'file' && want.path.includes('/members'))).toMatchObject([
    { path: expect.stringMatching(/standby$/), content: [expect.stringContaining('10.0.0.3')] },
  ]);
  expect(verdictsOf(input, seen).map(({ outcome }) => outcome)).toEqual(['pass', 'pass', 'pass']);
});

it('is not ready while HAProxy has kept its previous settings', () => {
  expect(wantsOf(observed()).at(-1)?.kind).toBe('unit');
  expect(wantsOf(observed({ settings: 'earlier' })).at(-1)?.kind).toBe('wait');
});

it('fails without a primary only outside the cluster', () => {
  const outcomes = (input: typeof outside) =>
    verdictsOf(input, observed({ primary: '' })).map(({ outcome }) => outcome);
  expect([outcomes(outside), outcomes(inputOf({}))]).toEqual([['pass', 'pass', 'fail'], ['pass']]);
});

it("names a missing cutover as a reason for no primary, which only PostgreSQL's standby withholds", () => {
  const reasonFor = (protocol: string) =>
    verdictsOf(inputOf({ group: 'orders', protocol }), observed({ primary: '' })).at(-1)?.because;
  expect(reasonFor('postgresql')).toContain('a standby offers none until agent cutover');
  expect(reasonFor('mysql')).toMatch(/ports 8701 and 3306 there$/);
});

it('is told to hold connections for a switchover, but not for its plan, by its target, or for long', () => {
  const identity = known({ instance: 'i-1', address: '', hostname: '', tags: {} }, at);
  const admission = new Admission();
  const seen = (open: boolean) => ({ mysql: { open, since: 0 } });
  const admits = (more: Partial<Facts>, now = 0) =>
    admission.admits(by.facts('i-1', { identity, peers: [], writability: seen(true), ...more }), now);
  const inquiry = { id: 'a', from: 'i-1', to: 'i-2' };
  expect(admits({ inquiry })).toBe(true);
  expect(admits({ inquiry: { ...inquiry, imminent: true } })).toBe(false);
  expect(admits({ inquiry: { ...inquiry, imminent: true } }, 5_000)).toBe(true);
  expect(admits({ switchover: { id: 'b', epoch: 1, to: 'i-2' } }, 5_000)).toBe(false);
  expect(admits({ writability: seen(false) }, 5_000)).toBe(false);
  expect(admits({ switchover: { id: 'c', epoch: 1, to: 'i-1' } })).toBe(true);
});

it('is told to hold connections in each phase of a change of durability, until the next epoch is active', () => {
  const admission = new Admission();
  const admits = (now: number, phase: string, { active = [1], agoMs = 0 } = {}) => {
    const noted = { id: 'inc-1/1', phase, epoch: 1, since: by.now.wall - agoMs };
    const writers = [1, 2].map((epoch) => by.writerEntry(epoch, 'i-1'));
    const roles = known(by.record({ writers, opened: active.map(by.openedEntry) }), by.now);
    const state = { ...emptyState, notes: { 'agent.sessions': noted } };
    const writability = { mysql: { open: true, since: 0 } };
    return admission.admits(by.facts('i-1', { roles, state, writability }), now);
  };
  expect(admits(0, 'holding', { agoMs: 60_000 })).toBe(true);
  // PostgreSQL's checkpoint comes before the note is written.
  expect(admits(0, 'holding', { agoMs: 6_000 })).toBe(false);
  expect(admits(5_000, 'holding')).toBe(true);
  expect(admits(5_000, 'closed')).toBe(false);
  expect(admits(5_000, 'closed', { active: [1, 2] })).toBe(true);
});

it.each([
  ['127.0.0.1', '0100007F', true],
  ['127.0.0.1', '00000000', true],
  ['127.0.0.1', '0200007F', false],
  ['0.0.0.0', '0200007F', true],
])(
  'a router on %s, beside a listener on %s at its port, is refused: %s',
  async (bind, address, isRefused) => {
    const listener = `0: ${address}:192E 00000000:0000 0A 00000000:00000000 00:00000000 00000000 1000 0 1`;
    const files = { read: async (path: string) => (path.endsWith('/tcp') ? listener : '') };
    expect((await bindObstacle(optionsSchema.parse({ bind }), files))?.because).toBe(
      isRefused ? 'primary_port: another program listens on port 6446' : undefined,
    );
  },
);
