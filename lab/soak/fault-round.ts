/** One round of `npm run soak -- faults`: draws its faults, throws them at a cluster under load, and lets the clients judge. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Overview } from '../../src/model/overview.ts';
import type { Chance } from '../../test/support/failover/model/chance.ts';
import type { Host } from '../bed/index.ts';
import { missingIn } from '../client/books.ts';
import { startImpatient } from '../client/impatient.ts';
import { numbersOn } from '../client/ledger.ts';
import { faultsOf, type Load, type Seen, startLoad } from '../client/load.ts';
import type { Row } from '../client/row.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { agent, sentenceOf, until, untilAnswered, untilConverged, writableHostsOf } from '../cluster/look.ts';
import { topEpoch } from '../cluster/record.ts';
import { streamsFrom, untilTopologyIs } from '../cluster/standing.ts';
import { failoversOutputOf } from '../cluster/timeline.ts';
import { driverOf } from '../database/index.ts';
import { type Consumer, untilSlotOn } from './consumer.ts';
import { mustCommit } from './expectation.ts';
import type { Fault } from './fault-kinds.ts';
import { forecastFault, verdictFault } from './promises.ts';

/** A fault that has lasted this long without a commit ends: the cluster may be unable to do without that host, ms. */
const longestMs = 15_000;
/** A foretold outage has to last longer than any failover takes, ms. */
const outageMs = 30_000;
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
/** The same for what an application does, which status has to know of sooner. */
const applicationMs = 8_000;

const overviewOn = async (host: Host): Promise<Overview> =>
  JSON.parse((await agent(host, 'status', '--format', 'json')).stdout).cluster;

/** Status foretells nothing while a busy server takes half a second to answer. Only its first forecast is judged. */
const firstForecastOn = async (host: Host): Promise<Overview> => {
  const end = Date.now() + longestMs;
  for (;;) {
    const overview = await overviewOn(host);
    if (overview.survives !== undefined || Date.now() > end) return overview;
    await sleep(1_000);
  }
};

/** Prints and returns whether status says that a failover would follow the loss of the primary; undefined if it does not know. */
const forecastOf = async (primary: Host, trouble: Fault | undefined): Promise<boolean | undefined> => {
  const overview = await (trouble?.isApplication ? firstForecastOn : overviewOn)(primary);
  const wrong = forecastFault(overview, trouble);
  if (wrong !== undefined) throw new Error(wrong);
  const { survives, failsOver, sentence } = overview;
  if (failsOver) process.stdout.write('foretold a loss of commits, ');
  else if (survives) process.stdout.write('foretold survival, ');
  else process.stdout.write(`foretold ${survives === undefined ? 'nothing' : 'an outage'} (${sentence}), `);
  return failsOver ?? survives;
};

/** The verdict on the first change of primary after that epoch. */
const verdictAfter = async (host: Host, epoch: number) =>
  (await failoversOutputOf(host)).failovers.find((one) => one.verdict && (one.epoch ?? 0) > epoch)?.verdict;

/** A restore may or may not have the rows that a broken premise has cost. */
const rowsForRestores = ({ rows, books }: Seen): readonly Row[] =>
  rows.map((row) => (books.missing.ofOld.includes(row.n) ? { ...row, outcome: 'in doubt' } : row));

const statusesOf = async ({ hosts }: Cluster): Promise<string> => {
  const statuses = hosts
    .filter((host) => host.leaderPid() !== undefined)
    .map(async (host) => `${host.name}: ${(await agent(host, 'status')).stdout}`);
  return (await Promise.all(statuses)).join('\n');
};

/** The faults last until a client commits 5 s after the last has begun. */
const strike = async (
  cluster: Cluster,
  load: Load,
  strikes: readonly Strike[],
  chance: Chance,
  expected: boolean | undefined,
): Promise<void> => {
  const begun = strikes.map(({ fault, host, afterMs }) =>
    sleep(afterMs).then(() => fault.begin(cluster, host)),
  );
  const judged = Promise.all(begun).then(async () => {
    if (strikes.every(({ fault }) => fault.briefMs !== undefined)) return;
    const commits = await load
      .untilAcknowledged(
        Date.now() + 5_000,
        cluster.hosts,
        expected === undefined ? longestMs : expected ? repairMs : outageMs,
      )
      .then(
        () => true,
        () => false,
      );
    if (expected === undefined || commits === expected) return;
    throw new Error(`this was ${expected ? '' : 'not '}to be survived\n${await statusesOf(cluster)}`);
  });
  const ended = strikes.map(async ({ fault: { briefMs } }, index) => {
    const share = chance.number(1);
    const end = await begun[index];
    await (briefMs === undefined ? judged : sleep(share * briefMs));
    await end?.();
  });
  await Promise.all([judged, ...ended]);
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
  await until('all replicas stream from one primary', isWhole, said, repairMs, 1_000);
};

/** An acknowledged row among them still counts as missing. */
const withoutVanished = (seen: Seen): Seen => {
  const { vanished } = seen.books;
  if (vanished.ofOld.length > 0)
    process.stdout.write(`${vanished.ofOld.length} rows were read and then lost, `);
  return { ...seen, books: { ...seen.books, vanished: { ...vanished, ofOld: [] } } };
};

interface Setting {
  readonly kinds: Kinds;
  readonly byAgents: boolean;
  readonly consumer?: Consumer | undefined;
}

export interface Round {
  readonly what: string;
  readonly isSingle: boolean;
  readonly moved: boolean;
  readonly gapMs: number;
  readonly rows: readonly Row[];
  /** Whether status said that the primary's loss would be survived. */
  readonly forecast: boolean | undefined;
  /** What the round was held to: commits during its faults, or an outage. */
  readonly expected: boolean | undefined;
}

/** Rejects if a row is lost, two servers have written at once, or the cluster does not become whole by itself. */
export const playRound = async (
  cluster: Cluster,
  chance: Chance,
  { kinds, byAgents, consumer }: Setting,
  number: number,
): Promise<Round> => {
  const { hosts, aws } = cluster;
  // The idle client is to be gone when another server writes. A host that is cut off cannot tell it.
  const load = await startLoad(cluster, { idle: false, watchMs: 150 });
  const impatient = await startImpatient(cluster, load.writer);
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
    hosts.filter((host) => host !== troubled || trouble?.isApplication),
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
  if (trouble !== undefined) await sleep(trouble.isApplication ? applicationMs : standingMs);
  const forecast = await forecastOf(load.writer, trouble);
  const before = await topEpoch(aws);
  const expected = mustCommit({
    forecast,
    hosts: hosts.length,
    trouble,
    strikes: strikes.map(({ host, ...strike }) => ({ ...strike, isOnPrimary: host === load.writer })),
  });
  try {
    await strike(cluster, load, strikes, chance, expected);
  } finally {
    await endTrouble?.();
  }
  // A primary may have resigned in the last moment of a fault, and be about to be fenced.
  await load.untilAcknowledged(Date.now() + 3_000, hosts, repairMs);
  await untilStreaming(hosts);
  // A server that found its disk full tries again after a minute, and a rebuilt one may replay all the logs.
  // The clients stop first: on a busy machine they write faster than a replica applies its backlog.
  impatient.stop();
  const seen = await load.stop(hosts, repairMs);
  const guarantee = trouble?.breaks === 'outside-acknowledger' ? 'async' : 'lossless';
  const mayVanish =
    driverOf(load.writer).name === 'postgresql' && strikes.some(({ fault }) => fault.showsWaitingCommits);
  const broken = faultsOf(mayVanish ? withoutVanished(seen) : seen, guarantee);
  if (broken.length > 0) throw new Error(broken.join('; '));
  const kept = await numbersOn(seen.writer);
  const misled = impatient.acknowledged.filter((n) => !kept.has(n));
  const wasWatched = !strikes.some(({ fault, host }) => fault.endsWatch && host === load.writer);
  if (misled.length > 0 && wasWatched && guarantee === 'lossless')
    throw new Error(
      `impatient writers were told "committed" for rows that are missing: ${misled.join(', ')}`,
    );
  const cancels = impatient.cancelled.length;
  if (cancels > 0) process.stdout.write(`${cancels} commits cancelled, `);
  if (consumer) {
    await consumer.judge(seen.writer, seen.rows);
    await untilSlotOn(hosts);
  }
  await untilConverged(hosts, repairMs);
  await untilAnswered(seen.writer, ['status'], 0, 'would be survived.', repairMs);
  if (!byAgents) await untilTopologyIs(cluster, seen.writer);
  const verdict = await verdictAfter(seen.writer, before.epoch);
  const wrong = verdictFault(verdict, trouble, cancels > 0);
  if (wrong !== undefined) throw new Error(wrong);
  const missing = missingIn(seen.books) + misled.length;
  if (missing > 0 && verdict?.kind !== 'may-be-lost')
    throw new Error(`${missing} rows are missing under the verdict ${verdict?.kind}`);
  if (verdict !== undefined) process.stdout.write(`${verdict.kind} with ${missing} rows missing, `);
  const moved = seen.writer !== load.writer;
  const { reason } = await topEpoch(aws);
  console.log(`${(seen.outageMs / 1_000).toFixed(1)} s without a commit${moved ? `, ${reason}` : ''}`);
  return {
    what,
    isSingle: strikes.length === 1 && trouble === undefined,
    moved,
    gapMs: seen.outageMs,
    rows: rowsForRestores(seen),
    forecast,
    expected,
  };
};
