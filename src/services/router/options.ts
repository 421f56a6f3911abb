/** The options of a router, and the cluster that they point to. */
import * as z from 'zod';
import { duration, ipv4, parseEndpoint, text } from '../../config/values.ts';
import type { ProfileInput } from '../../engine/profile/profile.ts';
import { defaultPorts, replicatedIn, type WireProtocol } from '../../model/replicated.ts';
import { portProblems } from '../common/options.ts';
import { poolerSchema } from './pooler/options.ts';

/** HAProxy has this many server slots, so that a change of members needs no reload. */
export const maxMembers = 32;

const port = (preset: number) =>
  z.int().min(1_024, 'HAProxy runs without privileges: take a port from 1024 on').max(65_535).default(preset);
const remotePort = z.int().min(1).max(65_535).optional();
const addresses = z.array(ipv4()).min(1).max(maxMembers).optional();

export const optionsSchema = z.strictObject({
  group: text("the cluster's Auto Scaling group, on a host outside it").optional(),
  members: addresses.describe("the cluster's addresses, instead of group"),
  standby: z
    .strictObject({
      group: text('its Auto Scaling group').optional(),
      members: addresses.describe('its addresses, instead of group'),
    })
    .optional()
    .describe('a second cluster with the same ports: the router follows a cutover to it, and back'),
  bind: ipv4().optional().describe("127.0.0.1 with group or members, 0.0.0.0 on the cluster's own hosts"),
  primary_port: port(6446).describe('the port that leads to the primary'),
  replica_port: port(6447).describe('the port that leads to the replicas'),
  health_port: port(6448).describe('HTTP: /ready and /metrics'),
  hold: duration(1_000).prefault('30s').describe('how long a new connection waits for a server'),
  max_lag: duration(1_000)
    .prefault('30s')
    .describe('a replica that lags more gets no new connections, and soon loses its open ones'),
  reads_on_primary: z
    .boolean()
    .default(true)
    .describe('replica_port routes to the primary while no replica is available'),
  protocol: z
    .enum(['mysql', 'postgresql'])
    .optional()
    .describe("what the database speaks: that of this file's service, else mysql"),
  server_port: remotePort.describe("the database's port: that of this file's service, else 3306 or 5432"),
  agent_port: remotePort.describe("the port of the members' api.peer_listen: this cluster's, else 8701"),
  pooler: poolerSchema.optional().describe('for PostgreSQL: PgBouncer on a port of its own; absent: none'),
});

export type RouterOptions = z.output<typeof optionsSchema>;
export type Input = ProfileInput<RouterOptions>;

export const isOutside = ({ group, members }: RouterOptions): boolean => (group ?? members) !== undefined;

export const bindOf = (options: RouterOptions): string =>
  options.bind ?? (isOutside(options) ? '127.0.0.1' : '0.0.0.0');

/** Where a program on this host reaches the router. */
export const localHostOf = (options: RouterOptions): string =>
  bindOf(options) === '0.0.0.0' ? '127.0.0.1' : bindOf(options);

export interface Upstream {
  readonly protocol: WireProtocol;
  readonly serverPort: number;
  readonly agentPort: number;
  /** Query parameters by which an agent knows that it is meant. A lost member's address may go to another cluster. */
  readonly names: { readonly cluster?: string; readonly group?: string; readonly standby?: string };
}

const namesOf = ({ options, config }: Input): Upstream['names'] => {
  const { group, members, standby } = options;
  if ((members ?? standby?.members) !== undefined) return {};
  return {
    ...(group === undefined ? { cluster: config.cluster.name } : { group }),
    ...(standby?.group !== undefined && { standby: standby.group }),
  };
};

export const upstreamOf = (input: Input): Upstream => {
  const { options, config } = input;
  const { server_port, agent_port } = options;
  const own = isOutside(options) ? undefined : replicatedIn(config.services);
  const protocol = options.protocol ?? own?.protocol ?? 'mysql';
  const ownAgentPort = isOutside(options) ? undefined : parseEndpoint(config.api.peerListen, ['auto'])?.port;
  return {
    protocol,
    serverPort: server_port ?? own?.port ?? defaultPorts[protocol],
    agentPort: agent_port ?? ownAgentPort ?? 8701,
    names: namesOf(input),
  };
};

const standbyProblem = ({ group, members, standby }: RouterOptions): string | false => {
  if (standby === undefined) return false;
  if ((standby.group === undefined) === (standby.members === undefined))
    return 'standby: name the second cluster by either group or members';
  if ((group && standby.members) || (members && standby.group))
    return 'standby: name both clusters by group, or both by members';
  const shared = standby.members?.find((one) => members?.includes(one)) ?? (standby.group === group && group);
  return typeof shared === 'string' && `standby: ${shared} is the first cluster's; name the other cluster`;
};

export const problemsOf = (input: Input): readonly string[] => {
  const { options, config } = input;
  const { group, members, primary_port, replica_port, health_port, hold } = options;
  const isOwn = !isOutside(options);
  const server = isOwn ? { "the database's port": upstreamOf(input).serverPort } : {};
  return [
    config.foreground !== undefined && 'a router needs systemd: run it from /etc/hostkeel/agent.yaml',
    group !== undefined &&
      members !== undefined &&
      'members: group names the cluster already; remove one of them',
    isOwn &&
      replicatedIn(config.services) === undefined &&
      'this file has no service with profile mysql, or postgresql with replication: name the cluster by the option group (its Auto Scaling group) or members (its addresses)',
    standbyProblem(options),
    hold > 3_600_000 && 'hold: at most 1h',
    ...portProblems({
      primary_port,
      replica_port,
      health_port,
      ...(options.pooler && { 'pooler.port': options.pooler.port }),
      ...server,
    }),
  ].filter((problem) => problem !== false);
};
