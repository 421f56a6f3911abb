/** Instances that a group replaces by its lifecycle hooks, as in an instance refresh. */
import type { VotersEntry } from '../../src/model/roles.ts';
import type { Host, Image } from '../bed/index.ts';
import { driverOf } from '../database/index.ts';
import { agentYaml, type Cluster, hurried, idOf, prepareHost, withPostgresql } from './cluster.ts';
import { sentenceOf, until } from './look.ts';
import { raftGroupState } from './standing.ts';

const hooks = { launch: 'hello', termination: 'goodbye' } as const;

const withHooks = agentYaml.replace(
  'expected: 3\n',
  `expected: 3\n  launch_hook: ${hooks.launch}\n  termination_hook: ${hooks.termination}\n`,
);

/** The group is read often, so that one waits for what the agents do and not for their next poll. */
export const replacingYaml = `${withHooks}timing: { cycle: 5s, discovery: 5s }\n`;

/** The same with a member list that settles soon. */
export const hurriedReplacingYaml: string = hurried(withHooks, 'cycle: 5s', 'discovery: 5s');

/** A switchover that began and failed, on a busy machine, is tried again after minutes. */
const long = 600_000;

type Group = Pick<Cluster, 'bed' | 'aws' | 'group'>;

/** A machine that is off, and that the group does not have yet. */
export const layNewcomer = async (
  { bed, aws }: Group,
  number: number,
  yaml?: string,
  image?: Image,
): Promise<Host> => {
  const name = `orders-${number}`;
  const address = `10.77.0.1${number}`;
  const { id } = await aws.world.runInstance({ address });
  const size = bed.hosts[0] && { memoryMb: bed.hosts[0].memoryMb };
  const host = await bed.addHost({ name, address, instanceId: id, ...size, ...(image && { image }) });
  const preset = driverOf(host).name === 'postgresql' ? withPostgresql(replacingYaml) : replacingYaml;
  await prepareHost(host, aws, yaml ?? preset);
  return host;
};

/** The group launches it, and waits for its agent to complete the lifecycle hook. */
export const launch = async ({ aws, group }: Group, host: Host): Promise<void> => {
  await aws.world.setLifecycle(idOf(host), 'Pending:Wait', { hook: hooks.launch });
  await aws.world.attach(group.name, idOf(host));
};

const stateOf = async ({ aws }: Group, host: Host): Promise<string | undefined> =>
  (await aws.world.lifecycle(idOf(host)))?.state;

/** Boots it, until its agent has said that it can take the place of another. */
export const enter = async (cluster: Group, host: Host, timeoutMs = long): Promise<void> => {
  await host.boot('started');
  await until(
    `${host.name} is in service`,
    async () => (await stateOf(cluster, host)) === undefined,
    () => sentenceOf(host),
    timeoutMs,
  );
};

/** Every list of voters that was ever made, in order, by instance. */
export const votersOf = async ({ aws }: Pick<Cluster, 'aws'>): Promise<readonly (readonly string[])[]> =>
  Object.entries(await aws.world.parameters('/hostkeel/orders'))
    .filter(([key]) => key.includes('/voters/'))
    .map(([, value]) => JSON.parse(value) as VotersEntry)
    .toSorted((a, b) => a.number - b.number)
    .map(({ members }) => members.map((v) => v.instance));

/** Takes the machine away once its agent has let it go. */
export const terminate = async (cluster: Group, host: Host): Promise<void> => {
  const { world } = cluster.aws;
  await world.setLifecycle(idOf(host), 'Terminating:Wait', { hook: hooks.termination });
  await until(
    `${host.name} may go`,
    async () => (await stateOf(cluster, host)) === 'Terminated',
    async () => `${await sentenceOf(host)}; ${JSON.stringify(await votersOf(cluster))}`,
    long,
  );
  if ((await votersOf(cluster)).at(-1)?.includes(idOf(host)))
    throw new Error(`${host.name} was let go with its vote`);
  await host.pullPlug();
  await world.terminate(idOf(host));
};

const seen = async (hosts: readonly Host[]): Promise<string> =>
  (await Promise.all(hosts.map(async (h) => `${h.name}: ${await sentenceOf(h)}`))).join('; ');

/** Exactly these hosts are voters, in the role record and in raft. */
export const untilAllVote = (cluster: Group, hosts: readonly Host[]): Promise<void> =>
  until(
    `${hosts.map((h) => h.name).join(', ')} vote, in the record and in raft`,
    async () => {
      const newest = (await votersOf(cluster)).at(-1) ?? [];
      const { groups, quorum } = await raftGroupState(hosts);
      const peers = hosts.map((h) => `${h.address}:10008`).toSorted();
      const isRaft = quorum && groups.length === 1 && groups[0]?.endsWith(` of ${peers.join(' ')}`) === true;
      return isRaft && newest.toSorted().join() === hosts.map(idOf).toSorted().join();
    },
    async () => `${JSON.stringify(await votersOf(cluster))}; ${await seen(hosts)}`,
    360_000,
  );

/** They are the newest list of voters. For a cluster without raft. */
export const untilListed = (cluster: Group, hosts: readonly Host[]): Promise<void> =>
  until(
    `${hosts.map((h) => h.name).join(', ')} vote`,
    async () => (await votersOf(cluster)).at(-1)?.toSorted().join() === hosts.map(idOf).toSorted().join(),
    async () => `${JSON.stringify(await votersOf(cluster))}; ${await seen(hosts)}`,
  );
