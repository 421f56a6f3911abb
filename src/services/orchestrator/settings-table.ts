/**
 * Every key of orchestrator.conf.json that the agent renders or passes through: its type, and whether Orchestrator reloads
 * it at SIGHUP. A value of the wrong type makes Orchestrator exit at SIGHUP, so none may reach the file.
 */
import { isFields } from '../../lib/json.ts';
import type { Json } from '../../model/json.ts';

/** Go's types. A fraction in an `int` or a negative `uint` is as fatal as a string there. */
export type SettingType = 'string' | 'int' | 'uint' | 'int32' | 'float' | 'boolean' | 'string[]' | 'map';

export interface Setting {
  readonly type: SettingType;
  /** When a change takes effect. `hot`: at SIGHUP. `restart`: only at startup. */
  readonly taken: 'hot' | 'restart';
  /**
   * The default in 3.2.6; for hot keys only. Hot keys are always rendered, because a key that is removed from the file keeps
   * its old value at SIGHUP.
   */
  readonly fallback?: Json;
}

type Hot = { readonly [key: string]: readonly [SettingType, Json] };

/** Settings that Orchestrator reads at each use. */
const hot: Hot = {
  OnFailureDetectionProcesses: ['string[]', []],
  PreGracefulTakeoverProcesses: ['string[]', []],
  PreFailoverProcesses: ['string[]', []],
  PostMasterFailoverProcesses: ['string[]', []],
  PostIntermediateMasterFailoverProcesses: ['string[]', []],
  PostFailoverProcesses: ['string[]', []],
  PostUnsuccessfulFailoverProcesses: ['string[]', []],
  PostGracefulTakeoverProcesses: ['string[]', []],
  PostTakeMasterProcesses: ['string[]', []],
  ProcessesShellCommand: ['string', 'bash'],
  RecoverMasterClusterFilters: ['string[]', []],
  RecoverIntermediateMasterClusterFilters: ['string[]', []],
  RecoveryIgnoreHostnameFilters: ['string[]', []],
  PromotionIgnoreHostnameFilters: ['string[]', []],
  ProblemIgnoreHostnameFilters: ['string[]', []],
  DiscoveryIgnoreHostnameFilters: ['string[]', []],
  DiscoveryIgnoreReplicaHostnameFilters: ['string[]', []],
  DiscoveryIgnoreMasterHostnameFilters: ['string[]', []],
  OSCIgnoreHostnameFilters: ['string[]', []],
  RecoveryPeriodBlockSeconds: ['int', 3600],
  FailureDetectionPeriodBlockMinutes: ['int', 60],
  ApplyMySQLPromotionAfterMasterFailover: ['boolean', true],
  RecoverNonWriteableMaster: ['boolean', false],
  MasterFailoverDetachReplicaMasterHost: ['boolean', false],
  DetachLostReplicasAfterMasterFailover: ['boolean', true],
  MasterFailoverLostInstancesDowntimeMinutes: ['uint', 0],
  CoMasterRecoveryMustPromoteOtherCoMaster: ['boolean', true],
  PreventCrossDataCenterMasterFailover: ['boolean', false],
  PreventCrossRegionMasterFailover: ['boolean', false],
  FailMasterPromotionIfSQLThreadNotUpToDate: ['boolean', false],
  DelayMasterPromotionIfSQLThreadNotUpToDate: ['boolean', false],
  FailMasterPromotionOnLagMinutes: ['uint', 0],
  PostponeReplicaRecoveryOnLagMinutes: ['uint', 0],
  EnforceExactSemiSyncReplicas: ['boolean', false],
  RecoverLockedSemiSyncMaster: ['boolean', false],
  ReasonableReplicationLagSeconds: ['int', 10],
  ReasonableMaintenanceReplicationLagSeconds: ['int', 20],
  ReplicationLagQuery: ['string', ''],
  ReplicationCredentialsQuery: ['string', ''],
  DetectClusterAliasQuery: ['string', ''],
  DetectClusterDomainQuery: ['string', ''],
  DetectInstanceAliasQuery: ['string', ''],
  DetectPromotionRuleQuery: ['string', ''],
  DetectDataCenterQuery: ['string', ''],
  DetectRegionQuery: ['string', ''],
  DetectPhysicalEnvironmentQuery: ['string', ''],
  DetectSemiSyncEnforcedQuery: ['string', ''],
  DataCenterPattern: ['string', ''],
  RegionPattern: ['string', ''],
  PhysicalEnvironmentPattern: ['string', ''],
  DiscoverByShowSlaveHosts: ['boolean', false],
  UseSuperReadOnly: ['boolean', false],
  SkipMaxScaleCheck: ['boolean', true],
  VerifyReplicationFilters: ['boolean', false],
  ReduceReplicationAnalysisCount: ['boolean', true],
  UnseenInstanceForgetHours: ['uint', 240],
  CandidateInstanceExpireMinutes: ['uint', 60],
  MaxConcurrentReplicaOperations: ['int', 5],
  InstanceBulkOperationsWaitTimeoutSeconds: ['uint', 10],
  AuditPurgeDays: ['uint', 7],
  RemoveTextFromHostnameDisplay: ['string', ''],
  WebMessage: ['string', ''],
};

/** Settings that are read at startup, or kept in caches, pools and tickers created then. */
const restart: { readonly [key: string]: SettingType } = {
  Debug: 'boolean',
  EnableSyslog: 'boolean',
  ListenAddress: 'string',
  ListenSocket: 'string',
  HTTPAdvertise: 'string',
  URLPrefix: 'string',
  StatusEndpoint: 'string',
  ReadOnly: 'boolean',
  AuthenticationMethod: 'string',
  HTTPAuthUser: 'string',
  HTTPAuthPassword: 'string',
  AuthUserHeader: 'string',
  PowerAuthUsers: 'string[]',
  PowerAuthGroups: 'string[]',
  UseSSL: 'boolean',
  UseMutualTLS: 'boolean',
  SSLSkipVerify: 'boolean',
  SSLPrivateKeyFile: 'string',
  SSLCertFile: 'string',
  SSLCAFile: 'string',
  SSLValidOUs: 'string[]',
  BackendDB: 'string',
  SQLite3DataFile: 'string',
  RaftEnabled: 'boolean',
  RaftBind: 'string',
  RaftAdvertise: 'string',
  RaftDataDir: 'string',
  DefaultRaftPort: 'int',
  RaftNodes: 'string[]',
  ExpectFailureAnalysisConcensus: 'boolean',
  MySQLTopologyUser: 'string',
  MySQLTopologyPassword: 'string',
  MySQLTopologyCredentialsConfigFile: 'string',
  MySQLTopologySSLPrivateKeyFile: 'string',
  MySQLTopologySSLCertFile: 'string',
  MySQLTopologySSLCAFile: 'string',
  MySQLTopologySSLSkipVerify: 'boolean',
  MySQLTopologyUseMutualTLS: 'boolean',
  MySQLTopologyUseMixedTLS: 'boolean',
  TLSCacheTTLFactor: 'uint',
  MySQLConnectTimeoutSeconds: 'int',
  MySQLDiscoveryReadTimeoutSeconds: 'int',
  MySQLTopologyReadTimeoutSeconds: 'int',
  MySQLConnectionLifetimeSeconds: 'int',
  DefaultInstancePort: 'int',
  InstancePollSeconds: 'uint',
  ReasonableInstanceCheckSeconds: 'uint',
  ReasonableLockedSemiSyncMasterSeconds: 'uint',
  InstanceWriteBufferSize: 'int',
  BufferInstanceWrites: 'boolean',
  InstanceFlushIntervalMilliseconds: 'int',
  SnapshotTopologiesIntervalHours: 'uint',
  DiscoveryMaxConcurrency: 'uint',
  DiscoveryQueueCapacity: 'uint',
  DiscoveryQueueMaxStatisticsSize: 'int',
  DiscoveryCollectionRetentionSeconds: 'uint',
  DiscoverySeeds: 'string[]',
  HostnameResolveMethod: 'string',
  MySQLHostnameResolveMethod: 'string',
  SkipBinlogServerUnresolveCheck: 'boolean',
  ExpiryHostnameResolvesMinutes: 'int',
  RejectHostnameResolvePattern: 'string',
  AuditLogFile: 'string',
  AuditToSyslog: 'boolean',
  AuditToBackendDB: 'boolean',
  ClusterNameToAlias: 'map',
  AutoPseudoGTID: 'boolean',
  GraphiteAddr: 'string',
  GraphitePath: 'string',
  GraphiteConvertHostnameDotsToUnderscores: 'boolean',
  GraphitePollSeconds: 'int',
  ConsulAddress: 'string',
  ConsulScheme: 'string',
  ConsulCrossDataCenterDistribution: 'boolean',
  ConsulKVStoreProvider: 'string',
  ConsulMaxKVsPerTransaction: 'int',
  ZkAddress: 'string',
  KVClusterMasterPrefix: 'string',
};

/** Settings of Percona's build; openark's ignores them. They are rendered only when set, so a change needs a restart. */
const percona: { readonly [key: string]: SettingType } = {
  LowerReplicaVersionAllowed: 'boolean',
  MySQLTopologyMaxAllowedPacket: 'int32',
  MySQLOrchestratorMaxAllowedPacket: 'int32',
  DeadInstancePollSecondsMultiplyFactor: 'float',
  DeadInstancePollSecondsMax: 'uint',
  DeadInstanceDiscoveryMaxConcurrency: 'uint',
  DeadInstanceDiscoveryLogsEnabled: 'boolean',
  DiscoveryIgnoreReplicationUsernameFilters: 'string[]',
  EnableDiscoveryFiltersLogs: 'boolean',
  PrependMessagesWithOrcIdentity: 'string',
  CustomOrcIdentity: 'string',
};

const entries: readonly (readonly [string, Setting])[] = [
  ...Object.entries(hot).map(([key, [type, fallback]]): [string, Setting] => [
    key,
    { type, taken: 'hot', fallback },
  ]),
  ...Object.entries({ ...restart, ...percona }).map(([key, type]): [string, Setting] => [
    key,
    { type, taken: 'restart' },
  ]),
];

export const settingsTable: ReadonlyMap<string, Setting> = new Map(entries);

const isText = (value: Json): boolean => typeof value === 'string';

/** Whether a value is valid for a key of this type. `null` is refused: it would change nothing. */
export const fitsType = (type: SettingType, value: Json): boolean => {
  if (type === 'string') return isText(value);
  if (type === 'boolean') return typeof value === 'boolean';
  if (type === 'int') return Number.isSafeInteger(value);
  if (type === 'int32') return typeof value === 'number' && (value | 0) === value;
  if (type === 'float') return typeof value === 'number' && Number.isFinite(Math.fround(value));
  if (type === 'uint') return Number.isSafeInteger(value) && Number(value) >= 0;
  if (type === 'string[]') return Array.isArray(value) && value.every(isText);
  return isFields(value) && Object.values(value).every(isText);
};
