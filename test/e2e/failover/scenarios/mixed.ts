/** The primary is lost while its hosts run two versions of the agent: one writes afterwards, never two. */
import { beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../../lab/bed/index.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../../lab/client/load.ts';
import { agent, sentenceOf, sql, until, untilConverged } from '../../../../lab/cluster/look.ts';
import { type NextVersion, nextBuild, upgradeHost } from '../../../../lab/cluster/next.ts';
import { topEpoch } from '../../../../lab/cluster/record.ts';
import { cluster } from '../../../../lab/cluster/shared.ts';
import { primaryHostOf } from '../../../../lab/cluster/standing.ts';
import type { DrillReport } from '../../../../src/operations/drill/report.ts';

// Built before any load runs.
beforeAll(async () => {
  await nextBuild('adds a field');
  await nextBuild('raises the formats');
}, 600_000);

const rest = (lost: Host): readonly Host[] => cluster.hosts.filter((h) => h !== lost);

const upgrade = async (host: Host, version: NextVersion): Promise<void> => {
  await upgradeHost(host, await nextBuild(version));
  await until(
    `the next agent of ${host.name} is ready`,
    async () => (await host.run(['systemctl', 'is-active', 'hostkeel.service'])).trim() === 'active',
    () => sentenceOf(host),
  );
};

/** The entry of the highest epoch as it stands in the store. */
const topEntry = async (): Promise<{ readonly v: number; readonly added?: string }> => {
  const { epoch } = await topEpoch(cluster.aws);
  const all = Object.entries(await cluster.aws.world.parameters('/hostkeel/orders'));
  return JSON.parse(all.find(([key]) => key.endsWith(`/writer/${epoch}`))?.[1] ?? '{}');
};

/** Off goes its host; another one writes in a higher epoch. */
const lose = async ({ writer, untilAcknowledged }: Load): Promise<void> => {
  const { epoch } = await topEpoch(cluster.aws);
  const at = Date.now();
  await writer.pullPlug();
  await untilAcknowledged(at, rest(writer));
  expect((await topEpoch(cluster.aws)).epoch).toBeGreaterThan(epoch);
};

/** All hosts agree, no other server was writable, and no acknowledged row is missing. */
const end = async (what: string, load: Load): Promise<void> => {
  await untilConverged(cluster.hosts, 120_000);
  const seen = await load.stop(cluster.hosts);
  const { writer } = seen;
  console.log(describeSeen(what, seen));
  expect(faultsOf(seen)).toEqual([]);
  expect((await topEpoch(cluster.aws)).holder).toBe(writer.instanceId);
};

/** The epoch with which a rehearsal ends; nothing of it is in the record. */
const foretold = async (host: Host): Promise<readonly (number | undefined)[]> => {
  const before = await cluster.aws.world.parameters('/hostkeel/orders');
  const { code, stdout } = await agent(host, 'drill', '--format', 'json');
  const { outcome, drill }: DrillReport = JSON.parse(stdout);
  expect([code, outcome, drill?.blocks]).toEqual([0, 'one-writer', []]);
  expect(await cluster.aws.world.parameters('/hostkeel/orders')).toEqual(before);
  return drill?.cases.map(({ epoch }) => epoch) ?? [];
};

describe('agents of two versions', () => {
  it('fail over as a drill predicted, if the newer version only adds fields', async () => {
    const load = await startLoad(cluster);
    const [one] = rest(load.writer);
    if (one === undefined) throw new Error('there is no host to upgrade');
    await upgrade(one, 'adds a field');
    await untilConverged(cluster.hosts);
    const all = await foretold(one);
    await lose(load);
    await load.writer.boot();
    await end('one host with a field more', load);
    const { epoch } = await topEpoch(cluster.aws);
    // Under load, the replica that is ahead changes from one moment to the next.
    expect(all).toEqual([epoch]);
    const { v, added } = await topEntry();
    expect([v, added]).toEqual([1, (await primaryHostOf(cluster.hosts)) === one ? 'next' : undefined]);
  }, 300_000);

  it('promote only a host whose entries the others can read, if the newer version changes the formats', async () => {
    const load = await startLoad(cluster);
    const { writer: old, untilAcknowledged } = load;
    const { epoch } = await topEpoch(cluster.aws);
    const [first = old, second = old] = rest(old);
    await upgrade(first, 'raises the formats');
    // This agent need not become ready: the cluster has no writable primary from now on.
    await upgradeHost(second, await nextBuild('raises the formats'));
    // No peer answers in a format that it reads, and SSM cannot renew a lease.
    const closed = (): Promise<string> => sql(old, 'SELECT @@read_only');
    await until(`${old.name} is closed`, async () => (await closed()) === '1', closed);
    const at = Date.now();
    await old.pullPlug();
    await untilAcknowledged(at, rest(old));
    expect((await topEpoch(cluster.aws)).epoch).toBeGreaterThan(epoch);
    expect((await topEntry()).v).toBe(2);
    await old.boot();
    await until(
      `${old.name} says that it cannot read the record`,
      async () => (await sentenceOf(old)).includes('newer version'),
      () => sentenceOf(old),
    );
    expect(await sql(old, 'SELECT @@read_only').catch(() => 'stopped')).not.toBe('0');
    await upgrade(old, 'raises the formats');
    await end('two hosts with raised formats', load);
    expect((await primaryHostOf(cluster.hosts)).name).not.toBe(old.name);
  }, 300_000);
});
