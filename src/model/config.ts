/** The validated configuration, defaults filled in. All durations in ms. */

import type { MetricsConfig } from './cloudwatch.ts';
import type { MetadataAccess } from './instance-metadata.ts';
import type { JsonObject } from './json.ts';
import type { NotifyConfig } from './notification.ts';
import type { Text } from './secret.ts';
import type { StoredConfig } from './stored-config.ts';
import type { VolumeConfig } from './volume.ts';

export interface StaticMember {
  readonly id: string;
  readonly address: string;
}

export interface ClusterConfig {
  readonly name: string;
  /** `alone`: a host without peers and without a role record. */
  readonly provider: 'aws-asg' | 'static' | 'alone';
  readonly expected: 'auto' | number;
  /** The members beyond `expected` stay, as replicas without a vote. */
  readonly readReplicas?: true;
  /** How far one of them stays behind the primary. */
  readonly replicaDelayMs?: number;
  readonly members: readonly StaticMember[];
  readonly incarnation?: string;
  /** aws-asg only: the group's name, for when neither instance metadata nor the API gives it. */
  readonly group?: string;
  /** aws-asg only: the cluster is every group with these tags, not only this host's own. */
  readonly groupTags?: { readonly [key: string]: string };
  /** aws-asg only: the lifecycle hook that this agent completes before the group terminates the instance. */
  readonly terminationHook?: string;
  /** aws-asg only: the lifecycle hook that this agent completes before a new instance goes into service. */
  readonly launchHook?: string;
  readonly settleMs: number;
  readonly bootstrapTimeoutMs: number;
}

export interface SecretsConfig {
  readonly provider: 'aws-secrets-manager' | 'file' | 'none';
  /** Name of the secret, or the path of the file. */
  readonly credentials: string;
}

export interface RolesConfig {
  readonly provider: 'ssm' | 'dynamodb' | 'file' | 'none';
  readonly path: string;
}

export interface ApiConfig {
  /** host:port on loopback. */
  readonly listen: string;
  /** host:port; the host may be `auto` for the private address. */
  readonly peerListen: string;
}

/** How many stages work at once unless `host.parallel_stages` says otherwise. */
export const defaultParallelStages = 8;

export interface StageConfig {
  readonly timeoutMs: number;
  readonly required: boolean;
}

export type FileEnvironment = { readonly [name: string]: Text };

export interface ServiceConfig {
  readonly profile: string;
  readonly dependsOn: readonly string[];
  /** Absent: the profile decides. */
  readonly instanceMetadata?: MetadataAccess;
  /** Its earlier names. */
  readonly formerly?: readonly string[];
  /** Validated by the profile's own schema. */
  readonly options: JsonObject;
  readonly stage: StageConfig;
  /** What its `env_file` held when the configuration was loaded. */
  readonly fileEnvironment?: FileEnvironment;
}

/** Where `agent up` runs services as its own children. The command sets it; no file does. */
export interface Foreground {
  /** The folder of the configuration file. Relative paths start here, and programs run here. */
  readonly directory: string;
  /** The folder of the state, the programs, and the services' settings and data. */
  readonly home: string;
  /** Set unless it runs as root. This account then owns every file and runs every program. */
  readonly account?: { readonly user: string; readonly group: string };
}

export interface AgentConfig {
  /** Absent under systemd. */
  readonly foreground?: Foreground;
  /** Nobody has approved it yet, so nothing that it names may be run, loaded or called. */
  readonly isUnapproved?: true;
  readonly cluster: ClusterConfig;
  readonly secrets: SecretsConfig;
  readonly roles: RolesConfig;
  readonly configuration?: StoredConfig;
  readonly api: ApiConfig;
  readonly notify?: NotifyConfig;
  readonly metrics?: MetricsConfig;
  readonly timing: {
    readonly cycleMs: number;
    readonly formingCycleMs: number;
    readonly discoveryMs: number;
    readonly restartIntervalMs: number;
    readonly reloadTimeoutMs: number;
    readonly startTimeoutMs: number;
    readonly stopTimeoutMs: number;
  };
  readonly host: {
    readonly memoryBytes?: number;
    readonly parallelStages?: number;
    readonly imageMaxAgeMs?: number | 'off';
    readonly volumes?: readonly VolumeConfig[];
    readonly dataOnRoot?: boolean;
    /** For local users. A list has the names or ids of those who are allowed. Absent: the services decide. */
    readonly instanceMetadata?: MetadataAccess | readonly (string | number)[];
  };
  readonly services: { readonly [name: string]: ServiceConfig };
}

/** `cluster.name` where the configuration gives none. */
export const unnamedCluster = 'local';

/** Whether this host's agent works with others. Without a role store hosts have nothing to agree on, also in a group. */
export const hasPeers = ({ roles }: Pick<AgentConfig, 'roles'>): boolean => roles.provider !== 'none';

/** The agent's paths. `--root` moves all but the configuration. */
export interface Paths {
  readonly root: string;
  readonly config: string;
  readonly state: string;
  readonly inbox: string;
  readonly journal: string;
  readonly runtime: string;
}

/** Where a merged value was last set, for `config show --origin`. */
export interface Origin {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}
