/** One Pulsar cluster in three zones with its client, for scenarios that follow each other. Each leaves it whole. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Host } from '../../../lab/bed/index.ts';
import { bridgeAddress } from '../../../lab/bed/netns.ts';
import { type Cluster, idOf, layCluster, secretName, secrets } from '../../../lab/cluster/cluster.ts';
import { allowOwn } from '../../../lab/cluster/policy.ts';
import { stepsWith } from '../journey/steps.ts';
import { type Requests, startClient } from './client.ts';
import { pulsarImage, tagsOf, yaml } from './hosts.ts';
import { untilAtRest, whileProgressing } from './rolls.ts';
import { tokenOf } from './token.ts';

export const tokenKey = 'S3cret-pulsar-tokens-5d1e07b4a9c3f268';
export const zones = ['eu-west-1a', 'eu-west-1b', 'eu-west-1c'] as const;
/** A new ledger every five seconds. */
export const perLedger = 25;
const archivePort = 8_099;

/** What the steps change in the hosts' file. */
export interface Wanted {
  readonly version?: { readonly url: string; readonly sha256: string } | undefined;
  readonly tls?: { readonly plain: 'open' | 'closed'; readonly lifetime?: string };
  /** ZooKeeper and the bookies stay plain. Their handshakes take more than a machine with a second cluster can spare. */
  readonly tlsOfBrokersOnly?: true;
  readonly tokens?: { readonly anonymous: 'allowed' | 'refused'; readonly super_users: readonly string[] };
  readonly brokerSettings?: object | undefined;
  readonly brokerStage?: { readonly timeout: string } | undefined;
  /** Of the cluster, which has three hosts and SSM by default. */
  readonly size?: number;
  readonly store?: 'dynamodb';
}

export const yamlOf = (wanted: Wanted): string => {
  const { version, tls, tlsOfBrokersOnly, tokens, brokerSettings, brokerStage } = wanted;
  const file = parse(yaml);
  const { zookeeper, bookkeeper, broker } = file.services;
  file.cluster.settle = '2s';
  file.cluster.expected = wanted.size ?? 3;
  file.roles.provider = wanted.store ?? 'ssm';
  file.timing = { cycle: '5s', forming_cycle: '2s', discovery: '10s', restart_interval: '1s' };
  for (const { options } of [zookeeper, bookkeeper, broker]) options.version = version;
  for (const { options } of tlsOfBrokersOnly ? [broker] : [zookeeper, bookkeeper, broker])
    options.tls = tls ?? 'off';
  bookkeeper.options.racks = 'zone';
  broker.stage = brokerStage;
  broker.options.tokens = tokens ?? 'off';
  Object.assign(broker.options.settings, { managedLedgerMaxEntriesPerLedger: perLedger }, brokerSettings);
  return stringify(file, { aliasDuplicateObjects: false });
};

export interface Journey {
  readonly cluster: Cluster;
  /** It is there once the cluster has formed. */
  client: Requests;
  readonly brokers: readonly Host[];
  /** The members at present. */
  hosts: readonly Host[];
  wanted: Wanted;
}

/** Set before the first test of the file. */
export let journey: Journey;

const archivesOf = ({ bed }: Cluster): string => join(bed.directory, 'archives');

const versionOf = (archive: string): Wanted['version'] => ({
  url: `http://${bridgeAddress}:${archivePort}/${basename(archive)}`,
  sha256: createHash('sha256').update(readFileSync(archive)).digest('hex'),
});

/** Lets the hosts download this archive, and answers the option that names it. */
export const offer = (cluster: Cluster, archive: string): Wanted['version'] => {
  symlinkSync(archive, join(archivesOf(cluster), basename(archive)));
  return versionOf(archive);
};

/** `last` gets it after the others: a host that stopped a roll would else let them go on with what it rejected. */
export const change = async (changes: Wanted, last?: Host): Promise<void> => {
  journey.wanted = { ...journey.wanted, ...changes };
  const give = async (host: Host): Promise<void> => {
    await host.writeFile('/etc/hostkeel/agent.yaml', yamlOf(journey.wanted));
    await host.run(['systemctl', 'reload', 'hostkeel'], { timeoutMs: 180_000 });
  };
  await Promise.all(journey.hosts.filter((host) => host !== last).map(give));
  if (last !== undefined) await give(last);
};

/** Until so many further messages are acknowledged, and delivered to the reader that follows the topic. */
export const untilFlowing = async (count: number, hosts = journey.hosts): Promise<void> => {
  const { progress } = journey.client;
  const goal = (await progress()).acknowledged + count;
  const isSo = async (): Promise<boolean> => {
    const { acknowledged, delivered } = await progress();
    return Math.min(acknowledged, delivered) >= goal;
  };
  const said = async () => `the client: ${JSON.stringify(await progress())}`;
  await whileProgressing(`${goal} messages are written and read`, hosts, isSo, said);
};

export const secretWith = (keys: object): object => ({
  ...secrets,
  'pulsar-tls': 'S3cret-pulsar-tls-83c6f0a1d47e92b5c0de',
  ...keys,
});

export const authority = async (): Promise<string> =>
  (await journey.brokers[0]?.run(['agent', 'authority'])) ?? '';

/** The client goes on with TLS, and with a token of this key. */
export const logIn = async (key: string): Promise<void> => {
  await journey.client.secure({ authority: await authority(), token: tokenOf(Buffer.from(key)) });
  await untilFlowing(perLedger);
};

/** Gives the blank hosts power, and starts the client once they are a cluster. */
export const form = async (): Promise<void> => {
  const { cluster, brokers, hosts, wanted } = journey;
  await cluster.bed.bootAll();
  await untilAtRest(hosts);
  journey.client = startClient(
    cluster.bed,
    brokers.map(({ address }) => address),
  );
  await (wanted.tokens === undefined ? untilFlowing(perLedger) : logIn(tokenKey));
};

/** For the top of the test file, before its steps. `first` gives what the hosts' file has at first. */
export const beginJourney = (name: string, first: (cluster: Cluster) => Promise<Wanted>, size = 3): void => {
  let cluster: Cluster | undefined;
  beforeAll(async () => {
    cluster = await layCluster({
      name,
      size,
      yaml: yamlOf({}),
      image: await pulsarImage(),
      tags: tagsOf,
      memoryMb: 1536,
    });
    const { bed, aws, hosts } = cluster;
    mkdirSync(archivesOf(cluster));
    bed.spawnInNamespace(['python3', '-m', 'http.server', String(archivePort), '--bind', bridgeAddress], {
      cwd: archivesOf(cluster),
      logFile: join(bed.directory, 'archives.log'),
    });
    await aws.world.putSecret(secretName, secretWith({ 'pulsar-tokens': tokenKey }));
    const wanted = { ...(await first(cluster)), size };
    for (const [at, host] of hosts.entries()) {
      await aws.world.setZone(idOf(host), zones[at % zones.length] ?? '');
      await host.writeFile('/etc/hostkeel/agent.yaml', yamlOf(wanted));
    }
    await allowOwn(aws, hosts, ['orders']);
    const brokers: readonly Host[] = hosts.slice(0, 2);
    journey = { cluster, brokers, hosts, wanted } as Journey;
  }, 1_800_000);
  afterAll(() => cluster?.down(), 120_000);
};

/** After each step messages flow, and none is lost. */
export const step = stepsWith(async (title) => {
  await untilFlowing(
    5,
    journey.hosts.filter((host) => host.leaderPid() !== undefined),
  );
  const { acknowledged, longestSendMs, resent, skipped, lost } = await journey.client.lap();
  console.log(`${title}: ${acknowledged} messages, ${resent} sent again, longest send ${longestSendMs} ms`);
  expect({ lost, skipped }).toEqual({ lost: [], skipped: [] });
}, 2_400_000);
