/**
 * Renders orchestrator.conf.json from the agent's settings and the operator's, and rejects settings that are not allowed.
 */
import { managedByAgent } from '../../config/profiles.ts';
import { didYouMean } from '../../lib/suggest.ts';
import type { Json, JsonObject } from '../../model/json.ts';
import type { Voter } from '../../model/roles.ts';
import { encodeText } from '../../model/secret.ts';
import { tlsSettings } from './desired-tls.ts';
import type { Tls } from './observe-tls.ts';
import type { OrchestratorOptions } from './options.ts';
import { paths } from './paths.ts';
import { portedHook } from './ported-hooks.ts';
import { fitsType, type SettingType, settingsTable } from './settings-table.ts';
import { allExcept } from './standby.ts';

/** Settings that follow from the host, the cluster and the options; they cannot be overridden. */
const reserved: ReadonlyMap<string, string> = new Map([
  ['ListenAddress', 'use http_port'],
  ['ListenSocket', 'it turns the TCP listener off, which the other nodes use'],
  ['HTTPAdvertise', 'it follows from the private address and http_port'],
  ['URLPrefix', 'the agents expect the API at /api'],
  ['ReadOnly', 'a read-only Orchestrator recovers nothing'],
  ['UseSSL', "it follows mysql's option tls"],
  ['UseMutualTLS', 'the agents log in to the API with a password'],
  ['AuthenticationMethod', 'the API always asks for a password'],
  ['HTTPAuthUser', 'it comes from the secret'],
  ['HTTPAuthPassword', 'it comes from the secret'],
  ['BackendDB', 'each node keeps its own SQLite file under raft'],
  ['SQLite3DataFile', `it is ${paths.database}`],
  ['RaftEnabled', 'use cluster.expected'],
  ['RaftBind', 'it is the private address'],
  ['RaftAdvertise', 'it is the private address'],
  ['RaftDataDir', `it is ${paths.raft}`],
  ['DefaultRaftPort', 'use raft_port'],
  ['RaftNodes', 'they are the voters that the role store records'],
  ['MySQLTopologyUser', 'it comes from the secret'],
  ['MySQLTopologyPassword', 'it comes from the secret'],
  ['MySQLTopologyCredentialsConfigFile', `it is ${paths.credentials}`],
  ['ReplicationCredentialsQuery', 'it comes from the secret'],
  ['DefaultInstancePort', 'use mysql_port'],
  ['HostnameResolveMethod', 'servers are known by their private addresses'],
  ['MySQLHostnameResolveMethod', 'servers are known by their private addresses'],
  ['DetectClusterAliasQuery', 'the alias is cluster.name'],
  ['InstancePollSeconds', 'use poll_seconds'],
  ['RecoveryPeriodBlockSeconds', 'use block_seconds'],
  ['RecoverMasterClusterFilters', 'use recover.masters'],
  ['RecoverIntermediateMasterClusterFilters', 'use recover.intermediate_masters'],
  ['ProcessesShellCommand', 'the hooks are written for bash'],
  ['DelayMasterPromotionIfSQLThreadNotUpToDate', 'with it no replica is promoted after a master died'],
  ['ApplyMySQLPromotionAfterMasterFailover', 'the agents make the successor writable'],
  ['RecoverNonWriteableMaster', 'a read-only master was fenced on purpose'],
  ['MasterFailoverDetachReplicaMasterHost', 'the successor still applies what it received'],
]);

const hook = (phase: string): string => `/usr/bin/agent failover-hook --phase ${phase}`;

/** Only the agent's exit code 4 may stop a recovery; a crash or a missing binary must not. */
const vetoHook = (phase: string): string => `${hook(phase)}; test $? -ne 4`;

/** The hooks use no placeholders, because Orchestrator pastes them unescaped into shell text. Data is in the environment. */
export const hookSettings = (veto: Pick<OrchestratorOptions['hooks']['veto'], 'failover'>): JsonObject => ({
  // A failure of this hook would delay the recovery.
  OnFailureDetectionProcesses: [`${hook('detection')} || true`],
  // No takeover goes on, whatever becomes of the hook.
  PreGracefulTakeoverProcesses: [`${hook('pre-graceful')}; exit 4`],
  // It waits until the replicas have applied what they received, because Orchestrator drops their relay logs.
  PreFailoverProcesses: [vetoHook(veto.failover ? 'pre --hold' : 'pre --hold --no-veto')],
  PostMasterFailoverProcesses: [hook('post-master')],
  PostIntermediateMasterFailoverProcesses: [hook('post-intermediate')],
  PostFailoverProcesses: [hook('post')],
  PostUnsuccessfulFailoverProcesses: [hook('post-unsuccessful')],
  PostGracefulTakeoverProcesses: [hook('post-graceful')],
  PostTakeMasterProcesses: [hook('take-master')],
});

const hookKeys = new Set(Object.keys(hookSettings({ failover: false })));

const found = (value: Json): string => {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'a list';
  return typeof value === 'object' ? 'an object' : `${typeof value} ${JSON.stringify(value)}`;
};

const typeNames: { readonly [type in SettingType]: string } = {
  string: 'a text',
  int: 'a whole number',
  uint: 'a whole number that is not negative',
  int32: 'a whole number below 2147483648',
  float: 'a number',
  boolean: 'true or false',
  'string[]': 'a list of texts',
  map: 'an object with texts as values',
};

const problemOf = (
  key: string,
  value: Json,
  options: OrchestratorOptions,
  servers: string,
): string | undefined => {
  const setting = settingsTable.get(key);
  if (setting === undefined) {
    const hint = didYouMean(key, [...settingsTable.keys()]);
    return `settings.${key}: Orchestrator has no such key that may be set here${hint}`;
  }
  const why = reserved.get(key);
  if (why !== undefined) return `settings.${key}: ${managedByAgent}: ${why}`;
  if (hookKeys.has(key)) return portedHook(key, value, options, servers);
  if (fitsType(setting.type, value)) return undefined;
  return `settings.${key}: expected ${typeNames[setting.type]}, found ${found(value)}`;
};

/** Minimum values: Percona's build does not start with less. */
const tooSmall = ({ settings, poll_seconds }: OrchestratorOptions): readonly string[] =>
  Object.entries({
    DeadInstancePollSecondsMultiplyFactor: 1,
    DeadInstancePollSecondsMax: poll_seconds,
  }).flatMap(([key, least]) => {
    const value = settings[key];
    return typeof value === 'number' && value < least
      ? [`settings.${key}: Orchestrator does not start with ${value}: at least ${least}`]
      : [];
  });

/** Combinations that make Orchestrator exit although each key is valid. */
const pairProblems = (settings: JsonObject): readonly string[] => {
  const lag = settings['FailMasterPromotionOnLagMinutes'];
  const query = settings['ReplicationLagQuery'];
  return typeof lag === 'number' && lag > 0 && (query === undefined || query === '')
    ? [
        'settings.FailMasterPromotionOnLagMinutes: Orchestrator does not start with it unless ReplicationLagQuery is set',
      ]
    : [];
};

/**
 * Validates the operator's settings. Each message names the key, the problem and the remedy. `servers` is the name of the
 * MySQL service.
 */
export const settingsProblems = (options: OrchestratorOptions, servers = 'mysql'): readonly string[] => [
  ...Object.entries(options.settings).flatMap(
    ([key, value]) => problemOf(key, value, options, servers) ?? [],
  ),
  ...pairProblems(options.settings),
  ...tooSmall(options),
];

export interface SettingsInput {
  readonly options: OrchestratorOptions;
  readonly cluster: string;
  /** This host's private IPv4. */
  readonly address: string;
  readonly voters: readonly Voter[];
  readonly raft: boolean;
  readonly tls?: Tls | undefined;
  /** Addresses of the replicas that it is not to discover. */
  readonly ignored?: readonly string[];
  /** If set, it discovers no replica at another address. */
  readonly only?: readonly string[] | undefined;
}

const hotFallbacks: JsonObject = Object.fromEntries(
  [...settingsTable].flatMap(([key, s]) => (s.fallback === undefined ? [] : [[key, s.fallback]])),
);

/** Better than the defaults for a cluster that replaces its members; each may be overridden. */
const expertDefaults: JsonObject = {
  Debug: false,
  AuditToBackendDB: false,
  AuditToSyslog: false,
  DiscoverByShowSlaveHosts: true,
  // The default of 240 h keeps replaced instances of a group in every topology for ten days.
  UnseenInstanceForgetHours: 24,
  FailureDetectionPeriodBlockMinutes: 5,
  // Twice the time in which a healthy server answers. The connect timeout bounds the time to detect a failure.
  MySQLConnectTimeoutSeconds: 2,
  // Unlimited by default, and an open session does not get privileges that are granted later.
  MySQLConnectionLifetimeSeconds: 300,
  // The default is 600 s. A connection to a host that lost power never answers, and a recovery waits for each replica.
  MySQLTopologyReadTimeoutSeconds: 10,
  MySQLTopologyUseMixedTLS: true,
};

const managed = ({ options, cluster, address, voters, raft, tls }: SettingsInput): JsonObject => ({
  ListenAddress: `:${options.http_port}`,
  HTTPAdvertise: `${tls === undefined ? 'http' : 'https'}://${address}:${options.http_port}`,
  ...(tls && tlsSettings(tls)),
  AuthenticationMethod: 'basic',
  BackendDB: 'sqlite',
  SQLite3DataFile: paths.database,
  RaftEnabled: raft,
  ...(raft && {
    RaftBind: `${address}:${options.raft_port}`,
    RaftAdvertise: `${address}:${options.raft_port}`,
    RaftDataDir: paths.raft,
    DefaultRaftPort: options.raft_port,
    RaftNodes: voters.map((v) => `${v.address}:${options.raft_port}`),
  }),
  MySQLTopologyCredentialsConfigFile: paths.credentials,
  HostnameResolveMethod: 'none',
  MySQLHostnameResolveMethod: '@@report_host',
  DefaultInstancePort: options.mysql_port,
  DetectClusterAliasQuery: `SELECT '${encodeText(cluster, 'sql')}'`,
  InstancePollSeconds: options.poll_seconds,
  RecoveryPeriodBlockSeconds: options.block_seconds,
  RecoverMasterClusterFilters: options.recover.masters,
  RecoverIntermediateMasterClusterFilters: options.recover.intermediate_masters,
  ProcessesShellCommand: 'bash',
  DelayMasterPromotionIfSQLThreadNotUpToDate: false,
  ...hookSettings(options.hooks.veto),
});

/** Orchestrator matches these patterns against `host:port`. */
const ignoring = ({ options, ignored = [], only }: SettingsInput): JsonObject => ({
  DiscoveryIgnoreReplicaHostnameFilters: [
    options.settings['DiscoveryIgnoreReplicaHostnameFilters'] ?? [],
    ignored.map((address) => `^${address.replaceAll('.', '[.]')}(:|$)`),
    only === undefined ? [] : allExcept(only),
  ].flat(),
});

/**
 * The whole file, with sorted keys. It never holds a secret: those are in `paths.credentials` and `paths.private`.
 * `ReplicationCredentialsQuery` is only in the latter, which Orchestrator reads after this file.
 */
export const renderSettings = (input: SettingsInput): JsonObject => {
  const { ReplicationCredentialsQuery: _elsewhere, ...fallbacks } = hotFallbacks;
  const all: JsonObject = {
    ...fallbacks,
    ...expertDefaults,
    ...input.options.settings,
    ...managed(input),
    ...ignoring(input),
    ApplyMySQLPromotionAfterMasterFailover: false,
    RecoverNonWriteableMaster: false,
    MasterFailoverDetachReplicaMasterHost: false,
  };
  return Object.fromEntries(Object.entries(all).toSorted(([a], [b]) => (a < b ? -1 : 1)));
};
