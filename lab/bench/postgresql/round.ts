/** One round of all measurements on a PostgreSQL cluster, the same for every manager. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Host, step } from '../../bed/index.ts';
import { faultsOf, type Load, startLoad } from '../../client/load.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { sql } from '../../cluster/look.ts';
import { primaryHostOf, untilStreamed, write } from '../../cluster/standing.ts';
import { drivers } from '../../database/index.ts';
import { restMs } from '../parts/gaps.ts';
import type { Manager } from './manager.ts';
import { quorumStandbys } from './patroni.ts';

export const events = ['switchover', 'crash', 'power loss'] as const;
export type Event = (typeof events)[number];

export const crowds = [1, 8, 64] as const;
export const burstSeconds = 5;

export interface Recovery {
  readonly gapSeconds: number;
  /** From the event, or from the power's return, until a new row is on all hosts. */
  readonly wholeSeconds: number;
  readonly moved: boolean;
  /** What the clients or the watcher saw that must not happen. */
  readonly faults: readonly string[];
}

export interface Round {
  readonly memoryMiB: number;
  /** In the order of `crowds`. */
  readonly commitsPerSecond: readonly number[];
  /** In the order of `events`. */
  readonly recoveries: readonly Recovery[];
}

/** The longest `loop_wait`. Events come at a random moment of it, or each would meet the same phase of the loop. */
const loopMs = 10_000;

export const replicaOf = ({ hosts }: Cluster, primary: Host): Host =>
  hosts.find((host) => host !== primary) as Host;

/** The postmaster and its children, of which one may just have ended. */
export const crash = async (host: Host): Promise<void> => {
  const pid = await sql(host, "SELECT split_part(pg_read_file('postmaster.pid'), E'\\n', 1)");
  await host.run([
    'sh',
    '-ec',
    'children=$(pgrep -P "$0"); kill -KILL "$0"; kill -KILL $children || true',
    pid,
  ]);
};

interface Scene {
  readonly cluster: Cluster;
  readonly manager: Manager;
  readonly load: Load;
}

/** Rows that were on their way do not count. */
const untilWritten = ({ load }: Scene, by: readonly Host[]): Promise<void> =>
  load.untilAcknowledged(Date.now() + 100, by, 120_000);

/** Seconds from now until `first` is over and a new row is on all hosts. */
const untilWhole = async ({ cluster }: Scene, first: Promise<void>): Promise<number> => {
  const since = Date.now();
  await first;
  await untilStreamed(cluster.hosts, `after ${since}`, 180_000);
  return (Date.now() - since) / 1_000;
};

/** Each answers its `wholeSeconds`. */
const plays: Readonly<Record<Event, (scene: Scene) => Promise<number>>> = {
  switchover: async (scene) => {
    const { cluster, manager, load } = scene;
    const to = replicaOf(cluster, load.writer);
    // The command may return long after the cluster is whole.
    const [seconds] = await Promise.all([
      untilWhole(scene, untilWritten(scene, [to])),
      manager.switchover(load.writer, to),
    ]);
    return seconds;
  },
  crash: async (scene) => {
    await crash(scene.load.writer);
    return untilWhole(scene, untilWritten(scene, scene.cluster.hosts));
  },
  'power loss': async (scene) => {
    await scene.load.writer.pullPlug();
    await untilWritten(scene, scene.cluster.hosts);
    return untilWhole(scene, scene.load.writer.boot());
  },
};

const recoveryFrom = async (event: Event, cluster: Cluster, manager: Manager): Promise<Recovery> => {
  const { hosts } = cluster;
  const load = await startLoad(cluster, { idle: false, asksServers: true });
  await sleep(restMs + Math.random() * loopMs);
  const wholeSeconds = await plays[event]({ cluster, manager, load });
  const seen = await load.stop(hosts);
  await manager.untilReady(cluster);
  return {
    gapSeconds: seen.outageMs / 1_000,
    wholeSeconds,
    moved: seen.writer !== load.writer,
    faults: faultsOf(seen),
  };
};

/** The resident sets of all processes in the manager's units, without the server's. */
export const memoryOf = async (host: Host, { units }: Manager): Promise<number> => {
  const lines = (await host.run(['ps', '-eo', 'rss=,unit:80=,comm='])).trim().split('\n');
  const own = lines
    .map((line) => line.trim().split(/ +/))
    .filter(
      ([, unit = '', program]) =>
        program !== 'postgres' && units.some((one) => unit.startsWith(one.replace('.service', ''))),
    );
  if (own.length < units.length) throw new Error(`${units.join(', ')} not found in:\n${lines.join('\n')}`);
  return own.reduce((sum, [kib]) => sum + Number(kib), 0) / 1_024;
};

const commitRate = async (cluster: Cluster, primary: Host, clients: number): Promise<number> => {
  const password = 'client-of-the-bench';
  await write(
    cluster.hosts,
    'DROP SCHEMA IF EXISTS bench CASCADE',
    'CREATE SCHEMA bench',
    'CREATE TABLE bench.commits (n BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, v CHAR(100))',
    ...drivers.postgresql.account('bench', password, 'bench'),
  );
  const waits = await sql(primary, `SHOW synchronous_commit; ${quorumStandbys}`);
  if (waits !== 'on\n2') throw new Error(`commits do not wait for one of two replicas: ${waits}`);
  const to = `host=${primary.address} user=bench dbname=postgres sslmode=disable`;
  const report = await replicaOf(cluster, primary).run(
    ['pgbench', '--no-vacuum', '--file=-', `--client=${clients}`, `--time=${burstSeconds}`, to],
    { input: "INSERT INTO bench.commits (v) VALUES (repeat('x', 100))", env: { PGPASSWORD: password } },
  );
  return Number(/^tps = ([\d.]+)/m.exec(report)?.[1]);
};

/** The cluster is ready before and after. */
export const measureRound = async (cluster: Cluster, manager: Manager): Promise<Round> => {
  const recoveries: Recovery[] = [];
  for (const event of events)
    recoveries.push(await step(`${manager.name}: ${event}`, () => recoveryFrom(event, cluster, manager)));
  const primary = await primaryHostOf(cluster.hosts);
  const commitsPerSecond: number[] = [];
  for (const clients of crowds) commitsPerSecond.push(await commitRate(cluster, primary, clients));
  const memoryMiB = await memoryOf(primary, manager);
  // The next round's recoveries shall not replay these commits.
  await sql(primary, 'CHECKPOINT');
  await untilStreamed(cluster.hosts, `after ${Date.now()}`);
  for (const host of cluster.hosts) await sql(host, 'CHECKPOINT');
  return { memoryMiB, commitsPerSecond, recoveries };
};
