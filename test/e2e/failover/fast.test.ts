/**
 * `fencing: fast`: Orchestrator makes the successor writable at once, and for up to a lease two servers may be writable (the
 * fast-fencing rule).
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, type Seen, startLoad } from '../../../lab/client/load.ts';
import { untilWhole } from '../../../lab/cluster/blank.ts';
import { agentYaml, type Cluster } from '../../../lab/cluster/cluster.ts';
import {
  isRefused,
  sentenceOf,
  sql,
  statusOf,
  until,
  untilConverged,
  untilSettled,
} from '../../../lab/cluster/look.ts';
import { topEpoch } from '../../../lab/cluster/record.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { untilDurability } from '../../support/failover/durability.ts';

/** The agents would elect while raft looks for a new leader, and an elected successor waits for the lease. */
const yamlAtBoot = agentYaml
  .replace(
    'profile: mysql\n',
    '$&    options: { fencing: fast, durability: async, failover: orchestrator-only }\n',
  )
  .replace('profile: orchestrator\n', '$&    options: { fencing: fast }\n');

let cluster: Cluster;

beforeAll(async () => {
  cluster = await settledCluster({ name: 'fast', yamlAtBoot });
  // It was formed lossless.
  await untilDurability(cluster, 'async');
}, 600_000);

afterAll(async () => {
  await cluster?.down();
}, 120_000);

const rest = (lost: Host): readonly Host[] => cluster.hosts.filter((h) => h !== lost);

/** ms in which two servers were certainly writable. */
const overlapOf = ({ verdict }: Seen): number =>
  Math.max(0, ...verdict.overlaps.map(({ from, to }) => to - from));

/** One server is writable, and recorded. The time with two writable servers is reported, and within the rule's bound. */
const end = async (what: string, load: Load, lost: Host): Promise<Host> => {
  const seen = await load.stop();
  const { writer } = seen;
  const overlap = overlapOf(seen);
  console.log(describeSeen(`${what}, two servers open for ${overlap} ms`, seen));
  expect(overlap).toBeLessThanOrEqual(defaultTerms.leaseMs + defaultTerms.closeMs);
  expect(faultsOf(seen, 'fast')).toEqual([]);
  expect(writer).not.toBe(lost);
  expect(await topEpoch(cluster.aws)).toMatchObject({ holder: writer.instanceId, opened: true });
  await cluster.aws.assertNoUnknownActions();
  return writer;
};

describe('fencing: fast', () => {
  it('after a power loss, the successor takes writes without waiting for the lease', async () => {
    const load = await startLoad(cluster);
    const { writer: lost } = load;
    const at = Date.now();
    await lost.pullPlug();
    await load.untilAcknowledged(at, rest(lost));
    expect(await topEpoch(cluster.aws)).toMatchObject({ previousClosed: 'none' });
    await lost.boot();
    await untilSettled(cluster.hosts);
    await end('power off with fast fencing', load, lost);
    await untilWhole(cluster.hosts);
  }, 300_000);

  it('with the primary cut off from its peers but not its clients, two servers may be writable for a while, and one in the end', async () => {
    const load = await startLoad(cluster);
    const { writer: lost } = load;
    const at = Date.now();
    await cluster.bed.partition([lost.name], [...rest(lost).map((h) => h.name)]);
    await load.untilAcknowledged(at, rest(lost));
    expect(await topEpoch(cluster.aws)).toMatchObject({ previousClosed: 'none' });
    await cluster.bed.heal();
    await untilConverged(rest(lost));
    // With this fencing, rows that only the old primary acknowledged are lost. It reports them once it has read the new primary.
    await until(
      `${lost.name} reports rows that the primary lacks`,
      async () => isRefused(await statusOf(lost)),
      () => sentenceOf(lost),
    );
    const writer = await end('cut off with fast fencing', load, lost);
    const closed = await Promise.all(rest(writer).map((h) => sql(h, 'SELECT @@read_only')));
    expect(closed).toEqual(['1', '1']);
  }, 300_000);
});
