/**
 * `faults [--count N] [--minutes N] [--only TEXT] [--standing TEXT] [--hosts N]`: one cluster under load goes through random faults, a third of them
 * with a second one during the repair. The clients' ledger checks each round, and no operator helps. With `--only`, the first fault
 * of each round has TEXT in its name. Half of the rounds have a standing trouble instead of a second fault; with `--standing` all have
 * one with TEXT in its name, or `any`.
 * No round begins after `--minutes`. Backups run meanwhile, and the ledger also checks restores at the end.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Overview } from '../../src/model/overview.ts';
import { type Chance, chanceOf } from '../../test/support/failover/model/chance.ts';
import type { Host } from '../bed/index.ts';
import { machineLine } from '../bench/machine.ts';
import { faultsOf, type Load, startLoad } from '../client/load.ts';
import type { Row } from '../client/row.ts';
import { type Cluster, layCluster } from '../cluster/cluster.ts';
import { attachDataDisks } from '../cluster/data-disks.ts';
import { agent, sentenceOf, until, untilAnswered, untilConverged, writableHostsOf } from '../cluster/look.ts';
import { topEpoch } from '../cluster/record.ts';
import { sharedDisk } from '../cluster/shared-disk.ts';
import { streamsFrom, untilTopologyIs } from '../cluster/standing.ts';
import { type Fault, faults } from './fault-kinds.ts';
import { optionsOf, sharedUsage, untilClusterReady, yamlOf } from './options.ts';
import { backUp, backupTarget, checkRestores, withBackups } from './restored-ledger.ts';
import { standingTroubles } from './standing-troubles.ts';

const usage = `usage: npm run soak -- faults [--count N] [--minutes N] [--only TEXT] [--standing TEXT|any] [--hosts N] ${sharedUsage}`;

/** A fault that has lasted this long without a commit ends: the cluster may be unable to do without that host, ms. */
const longestMs = 30_000;
/** From the end of all faults until the cluster is whole, ms. An old primary gets a new copy. */
const repairMs = 150_000;

/** What the first fault of a round is drawn from, and the second. */
interface Kinds {
  readonly first: readonly Fault[];
  readonly second: readonly Fault[];
  /** The troubles that may last meanwhile, and the share of the rounds that have one. */
  readonly standing?: { readonly troubles: readonly Fault[]; readonly share: number };
}

interface Strike {
  readonly fault: Fault;
  readonly host: Host;
  readonly afterMs: number;
}

const pick = <T>(chance: Chance, among: readonly T[]): T =>
  among[Math.floor(chance.number(among.length))] as T;

/** The first fault is mostly the primary's. The second hits another host. */
const draw = (chance: Chance, kinds: Kinds, hosts: readonly Host[], primary: Host): readonly Strike[] => {
  const first = {
    fault: pick(chance, kinds.first),
    host: chance.happens(0.7) ? primary : pick(chance, hosts),
    afterMs: 0,
  };
  const others = hosts.filter((host) => host !== first.host);
  const second = {
    fault: pick(chance, kinds.second),
    host: pick(chance, others),
    afterMs: Math.round(chance.number(12_000)),
  };
  return chance.happens(1 / 3) ? [first, second] : [first];
};

/** How long a standing trouble lasts before the fault, ms. */
const standingMs = 20_000;

/** Prints and returns whether status says that the loss of the primary would be survived; undefined if it does not know. */
const forecastOf = async (primary: Host): Promise<boolean | undefined> => {
  const { stdout } = await agent(primary, 'status', '--format', 'json');
  const { survives, sentence }: Overview = JSON.parse(stdout).cluster;
  const foretold = survives === undefined ? `nothing (${sentence})` : survives ? 'survival' : 'an outage';
  process.stdout.write(`foretold ${foretold}, `);
  return survives;
};

const strike = async (
  cluster: Cluster,
  load: Load,
  { fault, host, afterMs }: Strike,
  share: number,
  forecast?: boolean,
): Promise<void> => {
  await sleep(afterMs);
  const end = await fault.begin(cluster, host);
  const commitsWithin = (ms: number): Promise<boolean> =>
    load.untilAcknowledged(Date.now() + 5_000, cluster.hosts, ms).then(
      () => true,
      () => false,
    );
  const commits = await (fault.briefMs === undefined
    ? commitsWithin(forecast ? repairMs : longestMs)
    : sleep(share * fault.briefMs));
  await end();
  if (forecast !== undefined && commits !== forecast)
    throw new Error(`status foretold that this would ${forecast ? '' : 'not '}be survived`);
};

/** A report of convergence may be older than the fault, so the servers are asked too. */
const untilStreaming = async (hosts: readonly Host[]): Promise<void> => {
  const sources = (): Promise<readonly (string | undefined)[]> =>
    Promise.all(hosts.map((host) => streamsFrom(host).catch(() => undefined)));
  const isWhole = async (): Promise<boolean> => {
    const [writer, ...more] = await writableHostsOf(hosts).catch(() => []);
    const address = hosts.find(({ name }) => name === writer)?.address;
    const followers = (await sources()).filter((source) => address !== undefined && source === address);
    return more.length === 0 && followers.length === hosts.length - 1;
  };
  const said = async (): Promise<string> => (await Promise.all(hosts.map(sentenceOf))).join('\n');
  await until('all replicas stream from one primary', isWhole, said, repairMs);
};

interface Round {
  readonly what: string;
  readonly isSingle: boolean;
  readonly moved: boolean;
  readonly gapMs: number;
  readonly rows: readonly Row[];
}

/** Rejects if a row is lost, two servers have written at once, or the cluster does not become whole by itself. */
export const playRound = async (
  cluster: Cluster,
  chance: Chance,
  { kinds, byAgents }: { readonly kinds: Kinds; readonly byAgents: boolean },
  number: number,
): Promise<Round> => {
  const { hosts, aws } = cluster;
  // The idle client is to be gone when another server writes. A host that is cut off cannot tell it.
  const load = await startLoad(cluster, { idle: false });
  const { troubles = [], share = 0 } = kinds.standing ?? {};
  const trouble = share > 0 && chance.happens(share) ? pick(chance, troubles) : undefined;
  const troubled =
    trouble &&
    pick(
      chance,
      hosts.filter((host) => host !== load.writer),
    );
  const strikes = draw(
    chance,
    kinds,
    hosts.filter((host) => host !== troubled),
    load.writer,
  ).slice(0, trouble ? 1 : 2);
  const what = strikes
    .map(({ fault, host, afterMs }) => {
      const when = afterMs === 0 ? '' : `after ${(afterMs / 1_000).toFixed(1)} s `;
      return `${when}${host === load.writer ? 'primary' : 'replica'} ${host.name}: ${fault.name}`;
    })
    .join('; ');
  const during = trouble === undefined ? '' : `with ${trouble.name}, `;
  process.stdout.write(`${number}. ${new Date().toISOString().slice(11, 19)} ${during}${what}: `);
  const endTrouble = troubled && (await trouble.begin(cluster, troubled));
  if (trouble !== undefined) await sleep(standingMs);
  const forecast = await forecastOf(load.writer);
  const isForetold = strikes.length === 1 && strikes[0]?.fault.isLoss && strikes[0].host === load.writer;
  try {
    await Promise.all(
      strikes.map((one) => strike(cluster, load, one, chance.number(1), isForetold ? forecast : undefined)),
    );
  } finally {
    await endTrouble?.();
  }
  // A primary may have resigned in the last moment of a fault, and be about to be fenced.
  await load.untilAcknowledged(Date.now() + 3_000, hosts, repairMs);
  await untilStreaming(hosts);
  // A server that found its disk full tries again after a minute, and a rebuilt one may replay all the logs.
  // The clients stop first: on a busy machine they write faster than a replica applies its backlog.
  const seen = await load.stop(hosts, repairMs);
  const broken = faultsOf(seen);
  if (broken.length > 0) throw new Error(broken.join('; '));
  await untilConverged(hosts, repairMs);
  await untilAnswered(seen.writer, ['status'], 0, 'would be survived.', repairMs);
  if (!byAgents) await untilTopologyIs(cluster, seen.writer);
  const moved = seen.writer !== load.writer;
  const { reason } = await topEpoch(aws);
  console.log(`${(seen.outageMs / 1_000).toFixed(1)} s without a commit${moved ? `, ${reason}` : ''}`);
  return {
    what,
    isSingle: strikes.length === 1 && trouble === undefined,
    moved,
    gapMs: seen.outageMs,
    rows: seen.rows,
  };
};

const spread = (title: string, rounds: readonly Round[]): string => {
  const gaps = rounds.map(({ gapMs }) => gapMs / 1_000).toSorted((a, b) => a - b);
  const at = (share: number): string => gaps[Math.ceil(share * gaps.length) - 1]?.toFixed(1) ?? '-';
  return `| ${title} | ${gaps.length} | ${at(0.5)} | ${at(0.9)} | ${at(1)} |`;
};

const tableOf = (rounds: readonly Round[]): string =>
  [
    '| longest time between two commits, s | rounds | median | 90 % | longest |',
    '|---|---:|---:|---:|---:|',
    spread(
      'one fault, the primary stays',
      rounds.filter(({ isSingle, moved }) => isSingle && !moved),
    ),
    spread(
      'one fault, the primary moves',
      rounds.filter(({ isSingle, moved }) => isSingle && moved),
    ),
    spread(
      'two faults, or one in a standing trouble',
      rounds.filter(({ isSingle }) => !isSingle),
    ),
  ].join('\n');

/** Ends at the first round that fails. Its seed and number play it again, though not with the same timing. */
export const playFaults = async (args: readonly string[]): Promise<boolean> => {
  const options = optionsOf(
    args,
    { count: '100', minutes: 'Infinity', only: '', standing: '', hosts: '3' },
    usage,
  );
  const [{ seed, byAgents, only }, count] = [options, Number(options.count)];
  if (!(count >= 1)) throw new Error(`--count ${options.count}: must be at least 1; ${usage}`);
  const end = Date.now() + Number(options.minutes) * 60_000;
  if (!(Number(options.minutes) > 0))
    throw new Error(`--minutes ${options.minutes}: not a number above 0; ${usage}`);
  if (!['3', '5', '7'].includes(options.hosts))
    throw new Error(`--hosts ${options.hosts}: must be 3, 5 or 7; ${usage}`);
  const applies = ({ needsOrchestrator }: Fault): boolean => !(byAgents && needsOrchestrator);
  const [all, lasting] = [faults.filter(applies), standingTroubles.filter(applies)];
  const troubles = lasting.filter(
    ({ name }) => options.standing === 'any' || name.includes(options.standing),
  );
  if (troubles.length === 0)
    throw new Error(
      `--standing ${options.standing} matches none of: ${lasting.map(({ name }) => name).join(', ')}`,
    );
  const standing = { troubles, share: options.standing === '' ? 0.5 : 1 };
  const kinds = { first: all.filter(({ name }) => name.includes(only)), second: all, standing };
  if (kinds.first.length === 0)
    throw new Error(`--only ${only} matches none of: ${all.map(({ name }) => name).join(', ')}`);
  console.log(`${machineLine()}\nseed ${seed}`);
  const disk = sharedDisk(backupTarget);
  const cluster = await layCluster({
    name: `soak-faults-${process.pid}`,
    yaml: withBackups(yamlOf(options)).replace('expected: 3', `expected: ${options.hosts}`),
    size: Number(options.hosts),
    // A restored server runs beside the live one.
    memoryMb: 2048,
    server: options.server,
  });
  const [chance, rounds] = [chanceOf(seed), [] as Round[]];
  try {
    for (const host of cluster.hosts) {
      await attachDataDisks(host);
      await disk.mountOn(host, cluster.aws);
    }
    await cluster.bed.bootAll();
    await untilClusterReady(cluster, options);
    await backUp(cluster);
    do rounds.push(await playRound(cluster, chance, { kinds, byAgents }, rounds.length + 1));
    while (rounds.length < count && Date.now() < end);
    await checkRestores(
      cluster,
      rounds.flatMap(({ rows }) => rows),
      chance,
    );
    return true;
  } catch (error) {
    console.log(`FAILED: ${error instanceof Error ? error.message : error}`);
    return false;
  } finally {
    console.log(`\n${tableOf(rounds)}`);
    await disk.remove();
    await cluster.down();
  }
};
