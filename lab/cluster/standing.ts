/** The state of a formed cluster, read from the services themselves and not from the agent. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '../bed/index.ts';
import { driverOf } from '../database/index.ts';
import { apiLogin } from '../watch/watch.ts';
import { type Cluster, type ClusterOptions, formedCluster } from './cluster.ts';
import { sql, until, untilConverged, writableHostsOf } from './look.ts';
import { wordsOf } from './server.ts';
import { shellGet } from './shell-http.ts';

/** One request to a host's own Orchestrator, with or without TLS. Rejects with Orchestrator's message if it refuses. */
export const orchestratorApi = async (host: Host, path: string): Promise<unknown> => {
  const login = `Authorization: Basic ${Buffer.from(apiLogin()).toString('base64')}`;
  const get = (scheme: string) =>
    shellGet((argv) => host.exec(argv), `${scheme}://127.0.0.1:3000/api/${path}`, [login]);
  const secured = await get('https');
  const isPlain = secured.status === 0 && /wrong version number|packet length too long/.test(secured.text);
  const { status, text } = isPlain ? await get('http') : secured;
  if (status === 200) return JSON.parse(text);
  const said = status === 0 ? 'did not answer' : `answered ${status}`;
  throw new Error(`${host.name}: Orchestrator's ${path} ${said}: ${text.replaceAll('\n', ' ')}`);
};

interface RaftAnswer {
  readonly RaftBind: string;
  readonly State: string;
  readonly Leader: string;
  readonly IsPartOfQuorum: boolean;
  readonly Peers: readonly string[];
}

export interface RaftGroupState {
  readonly leaders: readonly string[];
  /** What different hosts take for the group; one entry when all see the same. */
  readonly groups: readonly string[];
  readonly quorum: boolean;
}

export const raftGroupState = async (hosts: readonly Host[]): Promise<RaftGroupState> => {
  const answers = await Promise.all(
    hosts.map(async (h) => (await orchestratorApi(h, 'raft-status')) as RaftAnswer),
  );
  const groups = answers.map((a) => `${a.Leader} of ${a.Peers.toSorted().join(' ')}`);
  return {
    leaders: answers.filter((a) => a.State === 'Leader').map((a) => a.RaftBind),
    groups: [...new Set(groups)],
    quorum: answers.every((a) => a.IsPartOfQuorum),
  };
};

/** Raft's leader; undefined while no node leads, or two do. */
export const leaderOf = async (hosts: readonly Host[]): Promise<Host | undefined> => {
  const { leaders } = await raftGroupState(hosts);
  return leaders.length === 1 ? hosts.find((h) => leaders[0]?.startsWith(`${h.address}:`)) : undefined;
};

/** Raft's leader yields until it is this host. */
export const untilLeads = (hosts: readonly Host[], wanted: Host): Promise<void> =>
  until(
    `raft is led by ${wanted.name}`,
    async () => {
      const leader = await leaderOf(hosts);
      if (leader !== undefined && leader !== wanted)
        await orchestratorApi(leader, `raft-yield/${wanted.address}`);
      return leader === wanted;
    },
    async () => `led by ${(await leaderOf(hosts))?.name}`,
    30_000,
  );

/**
 * An order that moves the writes, given to raft's leader itself, as `agent switchover` does: a follower breaks off after 5 s,
 * which a slow machine needs for it, and says "Unauthorized" while no node leads.
 */
export const orderOfLeader = async (hosts: readonly Host[], path: string): Promise<unknown> => {
  let leader: Host | undefined;
  await until(
    'raft has one leader',
    async () => {
      leader = await leaderOf(hosts);
      return leader !== undefined;
    },
    async () => JSON.stringify(await raftGroupState(hosts)),
  );
  if (leader === undefined) throw new Error('raft has no leader');
  return orchestratorApi(leader, path);
};

interface Instance {
  readonly Key: { readonly Hostname: string };
  readonly MasterKey: { readonly Hostname: string };
  readonly IsLastCheckValid: boolean;
  readonly ReadOnly: boolean;
}

/** `address<master` of each server that an Orchestrator sees well; a primary's master is empty once it is seen writable. */
export const topologyOf = async (host: Host): Promise<readonly string[]> => {
  const all = (await orchestratorApi(host, 'all-instances')) as readonly Instance[] | null;
  return (all ?? [])
    .filter((i) => i.IsLastCheckValid)
    .map(({ Key, MasterKey, ReadOnly }) => {
      const master = MasterKey.Hostname === '' && ReadOnly ? 'nobody, closed' : MasterKey.Hostname;
      return `${Key.Hostname}<${master}`;
    })
    .toSorted();
};

/** What the host's server says of its replication, a line for each column. */
export const replicationOf = async (host: Host): Promise<string> => {
  const { client, status } = wordsOf(host);
  return host.run([client, '--vertical', '-e', status]);
};

const walSender = `SELECT sender_host FROM pg_stat_wal_receiver
  WHERE CASE WHEN status = 'streaming' THEN NOT pg_is_wal_replay_paused() END`;

/** The source that the host's server replicates from; undefined unless it receives and applies. */
export const streamsFrom = async (host: Host): Promise<string | undefined> => {
  if (driverOf(host).name === 'postgresql') return (await sql(host, walSender)) || undefined;
  const { source, receiver, applier } = wordsOf(host);
  const text = await replicationOf(host);
  const of = (name: string): string | undefined => text.match(new RegExp(`^ *${name}: (.*)$`, 'm'))?.[1];
  return of(receiver) === 'Yes' && of(applier) === 'Yes' ? of(source) : undefined;
};

/** The one writable server; rejects when there are none or more. */
export const primaryHostOf = async (hosts: readonly Host[]): Promise<Host> => {
  const [name, ...more] = await writableHostsOf(hosts);
  const writer = hosts.find((h) => h.name === name);
  if (writer === undefined || more.length > 0)
    throw new Error(
      `${name === undefined ? 'no server takes writes' : `${[name, ...more].join(', ')} take writes`}`,
    );
  return writer;
};

/** The errors of a statement just after the primary has changed, or during the second of a reactivation. */
const moving =
  /ERROR (1290|25006|57P0\d)\b|ECONNREFUSED|ENOENT|Connection (lost|terminated)|the database system is|no server takes writes/;

/**
 * Runs idempotent statements on the current primary, and retries as a client would (the reactivation and lease rules in
 * docs/internals/protocol.md).
 */
export const write = async (hosts: readonly Host[], ...statements: readonly string[]): Promise<void> => {
  for (const end = Date.now() + 60_000; ; await sleep(250)) {
    try {
      await sql(await primaryHostOf(hosts), statements.join('; '));
      return;
    } catch (error) {
      if (Date.now() > end || !moving.test(String(error))) throw error;
    }
  }
};

/** A row written on the primary is read on every host: replication streams now, whatever its threads say. */
export const untilStreamed = async (
  hosts: readonly Host[],
  value: string,
  timeoutMs = 30_000,
): Promise<void> => {
  await write(
    hosts,
    'CREATE SCHEMA IF NOT EXISTS proof',
    'CREATE TABLE IF NOT EXISTS proof.proof (v VARCHAR(64) PRIMARY KEY)',
    `DELETE FROM proof.proof WHERE v = '${value}'`,
    `INSERT INTO proof.proof VALUES ('${value}')`,
  );
  const read = (h: Host): Promise<string> => sql(h, `SELECT COUNT(*) FROM proof.proof WHERE v = '${value}'`);
  await until(
    `row ${value} is on all hosts`,
    async () => (await Promise.all(hosts.map(read))).every((n) => n === '1'),
    async () =>
      (await Promise.all(hosts.map(async (h) => `${h.name}: ${await read(h).catch(String)}`))).join('; '),
    timeoutMs,
  );
};

/**
 * Complete on every host's Orchestrator: the primary without a master, all others below it, whatever is `outside`. PostgreSQL has
 * no Orchestrator to wait for.
 */
export const untilTopologyIs = async (
  { hosts }: Pick<Cluster, 'hosts'>,
  writer: Host,
  outside?: Host,
): Promise<void> => {
  if (driverOf(writer).name === 'postgresql') return;
  const wanted = hosts
    .filter((h) => h !== outside)
    .map((h) => `${h.address}<${h === writer ? '' : writer.address}`)
    .toSorted()
    .join(' ');
  const isInside = (row: string): boolean => outside === undefined || !row.startsWith(`${outside.address}<`);
  const seen = (): Promise<readonly string[]> =>
    Promise.all(hosts.map(async (h) => (await topologyOf(h)).filter(isInside).join(' ')));
  await until(
    `every topology is ${wanted}`,
    async () => (await seen()).every((t) => t === wanted),
    async () => (await seen()).join(' | '),
    60_000,
  );
};

/** A healthy cluster: converged, with one primary that every topology names. */
export const settledCluster = async (options: ClusterOptions): Promise<Cluster> => {
  const cluster = await formedCluster(options);
  try {
    await untilConverged(cluster.hosts);
    await untilTopologyIs(cluster, await primaryHostOf(cluster.hosts));
    return cluster;
  } catch (error) {
    await cluster.down();
    throw error;
  }
};
