/** Observes this host's Orchestrator: its unit, its API, and whether it can log in to this host's server. */

import type { ZodType } from 'zod';
import type { BaseFacts, ServicePorts } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import { isFields } from '../../lib/json.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { Text } from '../../model/secret.ts';
import type { Instant } from '../../model/time.ts';
import type { UnitState } from '../../model/units.ts';
import { isReader } from '../../protocol/record/readers.ts';
import { attempt, unitOf, withinAfterStartup } from '../common/observe.ts';
import { hasPreviousVersion } from '../common/previous-files.ts';
import { memberSql } from '../mysql/accounts/client.ts';
import { leaderPlace, ownPlace, withAcceptedLogin } from './access.ts';
import {
  type Api,
  ask,
  type BlockedRecovery,
  blockedSchema,
  globalRecoveriesSchema,
  instancesSchema,
  nodeSchema,
  type RaftStatus,
  type Recovery,
  raftStatusSchema,
  recoveriesSchema,
  type TopologyInstance,
} from './api.ts';
import { apiAuth, type OrchestratorSecrets, pickSecrets } from './desired-files.ts';
import { type Firewall, observeFirewall } from './observe-firewall.ts';
import { authOnDisk, hasCurrentLogins, refusedLogin, type Server, tryLogin } from './observe-new-login.ts';
import { type ObservedTls, observeTls } from './observe-tls.ts';
import type { Input } from './options.ts';
import { loadedCopy, paths } from './paths.ts';
import { raftOfVoters } from './readers.ts';

/** `RaftNodes` of the file's text; undefined when it is not a configuration with raft. */
const nodesOf = (text: string): readonly string[] | undefined => {
  const config: unknown = JSON.parse(text);
  const { RaftEnabled: raft, RaftNodes: nodes } = isFields(config) ? config : {};
  return raft === true && Array.isArray(nodes) && nodes.every((node) => typeof node === 'string')
    ? nodes
    : undefined;
};

/**
 * The raft nodes in this host's configuration file, as `address:port`. Known and undefined: there is no configuration with raft.
 * Never throws.
 */
export const observeListed = async (
  files: Pick<Files, 'read'>,
  at: Instant,
): Promise<Reading<readonly string[] | undefined>> => {
  try {
    const text = await files.read(paths.config);
    return known(text === undefined ? undefined : nodesOf(text), at);
  } catch (error) {
    return unknown(`${paths.config}: ${messageOf(error)}`);
  }
};

export interface Observed {
  readonly unit: Reading<UnitState>;
  /** Raft's nodes in the configuration on this host; undefined when there is none with raft. */
  readonly listed: Reading<readonly string[] | undefined>;
  readonly raft: Reading<RaftStatus>;
  readonly instances: Reading<readonly TopologyInstance[]>;
  /** Known and undefined: the topology does not have this host's server. */
  readonly self: Reading<TopologyInstance | undefined>;
  readonly recoveriesEnabled: Reading<boolean>;
  readonly recoveries: Reading<readonly Recovery[]>;
  /** Read only for health checks. */
  readonly blocked: Reading<readonly BlockedRecovery[]>;
  readonly version: Reading<string>;
  /** Identifies the process that answers; changes at each start. */
  readonly token: Reading<string>;
  /** Whether Orchestrator's account can log in to this host's server; tested only when the topology lacks the server. */
  readonly login: Reading<true>;
  /** Why the secret's login does not work; set only when it would replace a different login on disk. */
  readonly refused?: string;
  /** The login that the leader's API accepts, while that is not the secret's. */
  readonly auth?: Text;
  /** It has the secret's logins, or is stopped and gets them before its start. */
  readonly isCurrent?: boolean;
  readonly tls?: ObservedTls;
  readonly firewall?: Firewall;
  /** The configuration on disk is this host's first, and has not proved itself yet. */
  readonly isFirstStart?: true;
}

/** The timeout in ms, shorter than the profile's own: one slow endpoint must not hide the others. */
const callMs = 900;

const bounded = (ctx: CallContext): CallContext => withinAfterStartup(ctx, callMs);

/** Everything unknown for one reason. */
const blind = (local: Pick<Observed, 'unit' | 'listed' | 'refused'>, because: string): Observed => {
  const u = unknown<never>(because);
  return {
    ...local,
    raft: u,
    instances: u,
    self: u,
    recoveriesEnabled: u,
    recoveries: u,
    blocked: u,
    version: u,
    token: u,
    login: u,
  };
};

const notAsked = unknown<never>('not asked for');

const apiOf = ({ http }: ServicePorts, port: number, auth: Text, at: Instant, ctx: CallContext): Api => ({
  http,
  port,
  auth,
  at,
  ctx,
  repeats: true,
});

interface Asking {
  readonly service: string;
  readonly base: BaseFacts;
  readonly tls: ObservedTls | undefined;
  readonly secrets: OrchestratorSecrets;
  readonly files: Files;
  /** Only on a read replica's host, which has no API of its own. */
  readonly reported?: Reading<RaftStatus>;
}

/** Runs in each pass, so it makes no call for anything that another answer already has. */
const observeApi = async (
  client: Api,
  { service, base, tls, secrets, files, reported: ofVoters }: Asking,
  { host: address, port }: Server,
) => {
  const { api: own, answer: raft } = await withAcceptedLogin(
    { ...client, ...ownPlace(tls) },
    secrets,
    files,
    async (api) => ofVoters ?? ask(api, 'raft-status', raftStatusSchema),
  );
  const leader = { ...client, auth: own.auth, ...leaderPlace(service, base, { raft, tls }) };
  const askLeader = <T>(path: string, schema: ZodType<T>) =>
    withAcceptedLogin(leader, secrets, files, (api) => ask(api, path, schema));
  const [{ api, answer: instances }, { answer: recoveriesEnabled }, { answer: recoveries }, node] =
    await Promise.all([
      askLeader('all-instances', instancesSchema),
      askLeader('check-global-recoveries', globalRecoveriesSchema),
      askLeader('audit-recovery', recoveriesSchema),
      ofVoters ? notAsked : ask(own, 'health', nodeSchema),
    ]);
  const of = (name: 'version' | 'token'): Reading<string> =>
    node.kind === 'known' ? known(node.value[name], node.at) : unknown(node.because);
  const reported = { version: of('version'), token: of('token') };
  const isSelf = ({ Key }: TopologyInstance): boolean => Key.Hostname === address && Key.Port === port;
  const self: Observed['self'] =
    instances.kind === 'known'
      ? known(instances.value.find(isSelf), instances.at)
      : unknown(instances.because);
  return {
    raft,
    instances,
    self,
    recoveriesEnabled,
    recoveries,
    blocked: notAsked,
    auth: api.auth,
    ...reported,
  };
};

const observeProcess = async (
  { service, options, config }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  outer: CallContext,
): Promise<Observed> => {
  const ctx = bounded(outer);
  const [unit, listed, tls, hasPrevious] = await Promise.all([
    attempt(base.at, () => unitOf(ports.units, paths.unit, ctx)),
    observeListed(ports.files, base.at),
    observeTls(config, base, ports.files),
    hasPreviousVersion(paths.config, service, base.state, ports.files),
  ]);
  const seen = { unit, listed, ...(tls && { tls }), ...(!hasPrevious && { isFirstStart: true as const }) };
  const secrets = pickSecrets(lastKnown(base.secrets)?.value);
  const address = lastKnown(base.identity)?.value.address;
  if (secrets === undefined)
    return blind(seen, 'the password of the API is not known: the secret was not read');
  if (address === undefined) return blind(seen, 'the address of this host is not known');
  const server = { host: address, port: options.mysql_port };
  const client = apiOf(ports, options.http_port, apiAuth(secrets), base.at, ctx);
  const asking = { service, base, tls, secrets, files: ports.files };
  if (isReader(config, base)) {
    const local = { ...seen, isCurrent: true };
    const reported = raftOfVoters(service, base);
    if (reported.kind === 'unknown') return blind(local, reported.because);
    return { ...local, ...(await observeApi(client, { ...asking, reported }, server)), login: notAsked };
  }
  const asMember = { files: ports.files, sql: memberSql(ports, base.peers) };
  const refused = await refusedLogin(asMember, server, secrets, ctx);
  const written = tls?.wanted && { ...tls.wanted, logins: tls.hasLogins };
  const isStopped = unit.kind === 'known' && unit.value.active === 'inactive';
  const isCurrent =
    refused === undefined && (isStopped || (await hasCurrentLogins(ports.files, secrets, written)));
  const local = { ...seen, isCurrent, ...(refused !== undefined && { refused }) };
  if (unit.kind === 'known' && unit.value.active !== 'active' && unit.value.active !== 'reloading') {
    return blind(local, `${paths.unit} is ${unit.value.active}`);
  }
  // Until the secret's login is installed, the API has the password that is on disk.
  const onDisk = refused === undefined ? undefined : await authOnDisk(ports.files);
  const { auth, ...read } = await observeApi({ ...client, auth: onDisk ?? client.auth }, asking, server);
  const answers = { ...read, ...(auth !== client.auth && { auth }) };
  const { self } = answers;
  // The login is tested only when the result matters: a refused login in each cycle would fill the server's log.
  if (self.kind === 'unknown' || self.value !== undefined) {
    return {
      ...local,
      ...answers,
      login: unknown('not tested: the login is tested only for a server that the topology lacks'),
    };
  }
  const problem = await tryLogin(asMember, server, secrets.topology, ctx);
  return { ...local, ...answers, login: problem === undefined ? known(true, base.at) : unknown(problem) };
};

/** Never throws; what could not be seen is unknown with its reason. */
export const observe: typeof observeProcess = async (...given) => {
  const [observed, firewall] = await Promise.all([
    observeProcess(...given),
    observeFirewall(...given).catch(() => undefined),
  ]);
  return { ...observed, ...(firewall && { firewall }) };
};

/**
 * With TLS, Orchestrator logs each connection that ends before its handshake. So the port is tried only without the process's copy of the
 * authority, which systemd removes when the process ends.
 */
export const isDown = async (
  { options }: Input,
  { files, lines }: ServicePorts,
  ctx: CallContext,
): Promise<boolean> =>
  (await files.text(loadedCopy(paths.authority)).catch(() => undefined)) === undefined &&
  (await lines.ask({ host: '127.0.0.1', port: options.http_port, line: '', until: '' }, ctx)).kind ===
    'refused';

/** Adds what only the health checks need. An API that could not be asked before is not asked now. Never throws. */
export const withBlocked = async (
  { service, options }: Input,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
  observed: Observed,
): Promise<Observed> => {
  const secrets = pickSecrets(lastKnown(base.secrets)?.value);
  if (observed.blocked !== notAsked || secrets === undefined) return observed;
  const own = apiOf(ports, options.http_port, observed.auth ?? apiAuth(secrets), base.at, bounded(ctx));
  const api = { ...own, ...leaderPlace(service, base, observed) };
  return { ...observed, blocked: await ask(api, 'blocked-recoveries', blockedSchema) };
};
