/** Hosts that come one after another, in an order of chance, and a member that is listed at the last moment. */
import { afterEach, expect, it } from 'vitest';
import type { Cluster } from '../../../lab/cluster/cluster.ts';
import {
  delayed,
  describeBoots,
  dice,
  formInOrder,
  formWithLateMember,
  settleMs,
  shuffled,
  sighted,
} from '../../../lab/cluster/order.ts';
import { raftGroupState, untilStreamed } from '../../../lab/cluster/standing.ts';
import type { VotersEntry } from '../../../src/model/roles.ts';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.down();
  cluster = undefined;
}, 120_000);

/** One group of three, in any boot order. */
const expectOneGroup = async ({ hosts, aws }: Cluster): Promise<void> => {
  const { leaders, groups, quorum } = await raftGroupState(hosts);
  expect(leaders).toHaveLength(1);
  expect(groups).toEqual([`${leaders[0]} of 10.77.0.11:10008 10.77.0.12:10008 10.77.0.13:10008`]);
  expect(quorum).toBe(true);
  await untilStreamed(hosts, 'formed');
  await aws.assertNoUnknownActions();
};

it('forms one cluster with a random boot order and random delays', async () => {
  const seed = Number(process.env['HOSTKEEL_SEED'] ?? Date.now() % 1_000_000);
  const random = dice(seed);
  const boots = delayed(shuffled(3, random), random);
  console.log(`HOSTKEEL_SEED=${seed}: ${describeBoots(boots)}`);
  const formed = await sighted(() => formInOrder('boot-order', boots));
  cluster = formed.cluster;
  expect(formed.verdict.violations).toEqual([]);
  expect(formed.verdict.opened).toHaveLength(1);
  await expectOneGroup(cluster);
}, 500_000);

it('takes in a member that is listed just before the list settles, and settles again', async () => {
  const formed = await sighted(() => formWithLateMember('boot-late'));
  cluster = formed.cluster;
  // The case that is meant: the list was not settled yet, and would have been soon.
  expect(formed.settledForMs).toBeLessThan(settleMs);
  expect(formed.verdict.violations).toEqual([]);
  expect(formed.verdict.opened).toHaveLength(1);
  await expectOneGroup(cluster);
  const record = Object.entries(await cluster.aws.world.parameters('/hostkeel/orders'));
  const lists = record.filter(([key]) => key.includes('/voters/'));
  expect(lists).toHaveLength(1);
  const voters = JSON.parse(lists[0]?.[1] ?? '') as VotersEntry;
  expect(voters.members.map((v) => v.instance)).toContain(formed.instance);
  expect(voters.members).toHaveLength(3);
  expect(Date.parse(voters.at) - formed.listedAt).toBeGreaterThanOrEqual(settleMs);
}, 500_000);
