/** The next primary is lost within seconds, writable or not yet. Another server becomes writable in bounded time, and never two. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { ensureBuild } from '../../../lab/build.ts';
import { describeSeen, faultsOf, type Load, startLoad } from '../../../lab/client/load.ts';
import { untilWhole } from '../../../lab/cluster/blank.ts';
import { agentYaml, type Cluster } from '../../../lab/cluster/cluster.ts';
import { armLater, strikeAt } from '../../../lab/cluster/crashes.ts';
import { copyPrograms } from '../../../lab/cluster/next.ts';
import { topEpoch, untilEpoch } from '../../../lab/cluster/record.ts';
import { signalServer } from '../../../lab/cluster/server.ts';
import { settledCluster } from '../../../lab/cluster/standing.ts';

/** From the second loss on, ms: until Orchestrator sees it, the fence, and ten seconds of a primary without replicas. */
const openAgainMs = 60_000;
/** Besides, what keeps a recovery that came to nothing from being settled (docs/internals/mysql.md). */
const settledMs = 60_000;

describe('with semi-synchronous replication', () => {
  let cluster: Cluster;

  beforeAll(async () => {
    const options = 'profile: mysql\n    options: { durability: semi-sync }\n';
    const yamlAtBoot = agentYaml.replace('profile: mysql\n', options);
    const dist = await ensureBuild({ faults: true });
    const prepare = async (host: Host): Promise<void> => copyPrograms(host, dist);
    cluster = await settledCluster({ name: 'second', yamlAtBoot, prepare });
    for (const host of cluster.hosts) await armLater(host);
    await untilWhole(cluster.hosts);
  }, 600_000);

  afterAll(async () => {
    await cluster?.down();
  }, 120_000);

  const rest = (...lost: readonly Host[]): readonly Host[] => cluster.hosts.filter((h) => !lost.includes(h));

  const holder = async (): Promise<Host> => {
    const { holder: id } = await topEpoch(cluster.aws);
    const host = cluster.hosts.find((h) => h.instanceId === id);
    if (host === undefined) throw new Error(`${id} is none of the hosts`);
    return host;
  };

  const end = async (what: string, load: Load, lost: Host): Promise<void> => {
    await lost.boot();
    await strikeAt(lost, []);
    await untilWhole(cluster.hosts);
    const seen = await load.stop(cluster.hosts);
    const { writer } = seen;
    console.log(describeSeen(what, seen));
    expect(faultsOf(seen)).toEqual([]);
    expect(await topEpoch(cluster.aws)).toMatchObject({ holder: writer.instanceId, opened: true });
  };

  it('a primary that dies as soon as it is writable is succeeded by the next', async () => {
    const load = await startLoad(cluster);
    const { writer: first } = load;
    const at = Date.now();
    await signalServer(first, 'STOP');
    await load.untilAcknowledged(at, rest(first));
    const second = await holder();
    const again = Date.now();
    await second.pullPlug();
    await load.untilAcknowledged(again, rest(second), openAgainMs);
    await end('two primaries lost', load, second);
  }, 300_000);

  it('a successor that dies before it became writable is succeeded, too', async () => {
    const load = await startLoad(cluster);
    const { writer: first } = load;
    const { epoch } = await topEpoch(cluster.aws);
    // An elected successor would be writable some milliseconds after its claim.
    for (const host of rest(first)) await strikeAt(host, ['stop@after:mysql/role/store.create/writer/*']);
    await cluster.bed.partition([first.name], [...rest(first).map((h) => h.name), 'bridge']);
    await untilEpoch(cluster.aws, epoch + 1);
    const second = await holder();
    const again = Date.now();
    await second.pullPlug();
    expect((await topEpoch(cluster.aws)).opened).toBe(false);
    for (const host of rest(second)) await strikeAt(host, []);
    await cluster.bed.heal();
    await load.untilAcknowledged(again, rest(second), openAgainMs + settledMs);
    await end('primary and successor lost', load, second);
  }, 300_000);
});
