/** What a test may say to the emulated AWS: faults, calls, lifecycle, the world. */

import type { ChildProcess } from 'node:child_process';

import type { Announced } from './metadata/identities.ts';
import type { RootVolumes } from './root-volumes/types.ts';
import type { KeptCommand } from './run-command/service.ts';
import type { Clients } from './world/clients.ts';

/**
 * Starts a program, with its output in the log file and nothing on its input, where the emulator shall live
 * (nsenter into a bed's namespace, say). Default: here.
 */
export type Spawn = (
  argv: readonly string[],
  options: { readonly env: NodeJS.ProcessEnv; readonly logFile?: string },
) => ChildProcess;

export interface AwsOptions {
  readonly mode: 'loopback' | 'namespace';
  /** Of the front door. Default 127.0.0.1 and an ephemeral port. */
  readonly host?: string;
  readonly port?: number;
  /** Of the metadata service. Default: loopback 127.0.0.1 and an ephemeral port, else 169.254.169.254:80. */
  readonly metadata?: { readonly host: string; readonly port: number };
  /** false: no moto behind the front door; only synthetic groups answer (benches). Default true. */
  readonly moto?: boolean;
  /** Port of moto on 127.0.0.1, for callers that go past the front door. Default: an ephemeral one. */
  readonly motoPort?: number;
  /** false: the metadata service starts later, by `metadata.open()`. Default true. */
  readonly metadataOpen?: boolean;
  /** Holds socket and logs. Default: a new temporary directory. */
  readonly directory?: string;
  /** true: the emulator outlives its caller (demo --keep); `attachAws(directory)` finds it again. */
  readonly detached?: boolean;
  readonly spawn?: Spawn;
  /** The bed whose hosts take the commands of Run Command. */
  readonly bed?: string | undefined;
}

/** The AWS services that the front door tells apart, and our metadata service. */
export type Service =
  | 'ec2'
  | 'autoscaling'
  | 'sts'
  | 'ssm'
  | 'secretsmanager'
  | 'dynamodb'
  | 'elasticloadbalancing'
  | 'route53'
  | 'sns'
  | 'cloudwatch'
  | 'metadata';

/** Which calls a fault touches; what is left out matches all. */
export interface FaultMatch {
  readonly service?: Service;
  /** For the metadata service: `token`, or the beginning of a path below /latest/. */
  readonly action?: string;
  /** Source address of the caller. */
  readonly host?: string;
}

/** What goes wrong. */
export type FaultEffect =
  /** The service's own throttling error. */
  | { readonly kind: 'throttle' }
  /** A server error in the protocol's form. Default 503. */
  | { readonly kind: 'error'; readonly status?: number; readonly code?: string }
  /** AccessDenied in the service's own words. For metadata: 401. */
  | { readonly kind: 'denied' }
  /** The answer comes `ms` later. */
  | { readonly kind: 'latency'; readonly ms: number }
  /** The request is read and never answered. */
  | { readonly kind: 'silence' }
  /** The connection is reset: before the call has its effect, or after it (an answer lost on the way). */
  | { readonly kind: 'drop'; readonly after?: boolean }
  /** RequestTimeTooSkewed; the answer's Date is `offsetMs` away from ours. */
  | { readonly kind: 'skew'; readonly offsetMs?: number }
  /** The answer's list is empty. */
  | { readonly kind: 'empty' }
  /** Only the first `keep` items (instances, parameters) are in the answer. */
  | { readonly kind: 'partial'; readonly keep: number }
  /** The items come in the opposite order. */
  | { readonly kind: 'reorder' }
  /** Readings of SSM are as old as `since`, Unix ms: a parameter written later is "not found". Writing is not touched. */
  | { readonly kind: 'stale'; readonly since: number }
  /** An empty page with a token that leads to the real one: real AWS does that. */
  | { readonly kind: 'empty-page' };

export type Fault = FaultMatch &
  FaultEffect & {
    /** How many calls it touches. Default 1; 'always' until cleared. */
    readonly count?: number | 'always';
  };

export interface FaultRecord {
  readonly id: number;
  readonly fault: Fault;
  readonly delivered: number;
}

export interface FaultHandle {
  readonly id: number;
  delivered(): Promise<number>;
  clear(): Promise<void>;
}

export interface Faults {
  add(fault: Fault): Promise<FaultHandle>;
  /** Cuts one host (or all) off from one service, without a word, until the handle is cleared. */
  partition(match: FaultMatch): Promise<FaultHandle>;
  list(): Promise<readonly FaultRecord[]>;
  /** Ends all faults and lets hanging calls go. Delivered counts are forgotten too. */
  clear(): Promise<void>;
  /** Rejects when a fault was not delivered as often as it was ordered ('always': at least once). */
  assertDelivered(): Promise<void>;
}

export interface Call {
  readonly service: Service | 'unknown';
  readonly action: string;
  /** Source address. */
  readonly host: string;
  /** Unix ms when it came in. */
  readonly at: number;
  /** Until answered; 0 for what was never answered. */
  readonly ms: number;
  /** 0: never answered. */
  readonly status: number;
}

export interface Calls {
  /** Calls of agents and tests, oldest first; seeding by `world` is not among them. */
  list(match?: FaultMatch): Promise<readonly Call[]>;
  count(match?: FaultMatch): Promise<number>;
  clear(): Promise<void>;
}

/** An action that neither moto nor the front door knows. */
export interface UnknownAction {
  readonly service: Service | 'unknown';
  readonly action: string;
  readonly host: string;
  readonly because: string;
}

export type LifecycleState = string;

export interface InstanceSpec {
  readonly address: string;
  readonly tags?: Readonly<Record<string, string>>;
  /** Source address of its metadata calls. Default: its address, or on loopback 127.0.0.11 and following. */
  readonly source?: string;
}

export interface Instance {
  readonly id: string;
  readonly address: string;
  readonly source: string;
  readonly zone: string;
  /** Where this instance's identity is served, whoever asks (loopback), or the link-local address. */
  readonly metadataEndpoint: string;
}

export interface GroupSpec {
  readonly name: string;
  readonly instances: readonly InstanceSpec[];
  /** DesiredCapacity. Default: the number of instances. */
  readonly desired?: number;
  readonly tags?: Readonly<Record<string, string>>;
}

export interface Group {
  readonly name: string;
  readonly arn: string;
  readonly instances: readonly Instance[];
}

export interface LifecycleOptions {
  /** Name of the hook that a `…:Wait` state waits for. Default `hook`. */
  readonly hook?: string;
  /** s; AWS's default is 3600. */
  readonly heartbeatTimeout?: number;
  readonly defaultResult?: 'CONTINUE' | 'ABANDON';
}

export interface LifecycleRecord {
  readonly instance: string;
  readonly state: LifecycleState;
  readonly hook?: string;
  readonly heartbeats: number;
}

/** How the account and its region are; what is left out is as in a new one. */
export interface Account {
  /** Group → the preferences of its last instance refresh. */
  readonly refreshes?: { readonly [group: string]: { readonly [preference: string]: number } };
  /** Group → the status of that refresh, such as InProgress. Default: Successful. */
  readonly refreshStatus?: { readonly [group: string]: string };
  /** EC2 fails each call that names an instance there, and DescribeInstances also when it names none. */
  readonly disrupted?: { readonly zone: string; readonly silent?: boolean };
  /** It has as many parameters of these tiers as it may. */
  readonly fullTiers?: readonly ('Standard' | 'Advanced')[];
  /** The limit of PutParameter, which is 3 in AWS unless it is raised. Absent: none. */
  readonly parameterWritesPerSecond?: number;
  /** Its secrets are encrypted with a key of the customer's. */
  readonly customerKey?: boolean;
  /** The last modification of each volume has not completed. */
  readonly optimizing?: boolean;
}

/** What lies in AWS, in AWS's words. Calls go past faults and call log. */
export interface World {
  /** For what has no method here. Their calls meet no policy and no fault. */
  readonly clients: Clients;
  readonly rootVolumes: RootVolumes;
  createGroup(spec: GroupSpec): Promise<Group>;
  deleteGroup(name: string): Promise<void>;
  /** The group as it stands now (after `restore` or `attachAws`, say), with the instances made by us. */
  group(name: string): Promise<Group>;
  setDesired(group: string, desired: number): Promise<void>;
  /** The group launches from a new version of its launch template with this image, as after Terraform's apply. */
  setLaunchImage(group: string, image: string): Promise<void>;
  addInstance(group: string, spec: InstanceSpec): Promise<Instance>;
  /** Of no group yet. */
  runInstance(spec: InstanceSpec): Promise<Instance>;
  attach(group: string, instance: string): Promise<void>;
  /** Gone from the group and terminated in EC2; the metadata service knows it no more. */
  terminate(instance: string): Promise<void>;
  /** Stopped in EC2; its group still lists it. */
  stop(instance: string): Promise<void>;
  start(instance: string): Promise<void>;
  /** Detached from its group, still running. */
  detach(instance: string): Promise<void>;
  /** DescribeInstances answers InvalidInstanceID.NotFound for it from now on, as AWS does after an hour, and for a new one at first. */
  forget(instance: string): Promise<void>;
  /** Any state of AWS, or one that does not exist yet. undefined: what moto says. */
  setLifecycle(
    instance: string,
    state: LifecycleState | undefined,
    options?: LifecycleOptions,
  ): Promise<void>;
  lifecycle(instance: string): Promise<LifecycleRecord | undefined>;
  /** What autoscaling/target-lifecycle-state says. */
  setTargetLifecycle(instance: string, state: LifecycleState): Promise<void>;
  /** Replaces the instance's Spot notice and scheduled events. */
  announce(instance: string, announced: Announced): Promise<void>;
  setZone(instance: string, zone: string): Promise<void>;
  /** The one that `setZone` gave it. */
  zoneOf(instance: string): Promise<string | undefined>;
  setAccount(account: Account): Promise<void>;
  /** As a group does with an instance that it scales in. */
  removeTags(instance: string): Promise<void>;
  setTag(instance: string, key: string, value: string): Promise<void>;
  tags(instance: string): Promise<Readonly<Record<string, string>>>;
  /** Whether metadata shows tags/instance. Default true. */
  showTags(instance: string, shown: boolean): Promise<void>;
  /** Which instance the test process itself is, when it asks from 127.0.0.1. Default: the first made. */
  become(instance: string): Promise<void>;
  putSecret(name: string, value: unknown): Promise<{ readonly version: string }>;
  /** A new AWSCURRENT; the old value becomes AWSPREVIOUS. */
  rotateSecret(name: string, value: unknown): Promise<{ readonly version: string }>;
  putParameter(name: string, value: string): Promise<void>;
  parameters(prefix: string): Promise<Readonly<Record<string, string>>>;
  /** All that Run Command keeps, oldest first. */
  commands(): Promise<readonly KeptCommand[]>;
  createTable(name: string): Promise<void>;
  /** A group that only the front door knows, of any size, for benches. */
  syntheticGroup(spec: { readonly name: string; readonly size: number }): Promise<readonly string[]>;
  /** Smaller pages than AWS's, so that few items need many; undefined: AWS's own. */
  setPageSize(action: string, size: number | undefined): Promise<void>;
  /** Everything that was done to AWS until now, as a file's content; instance ids come back the same. */
  save(): Promise<string>;
  restore(saved: string): Promise<void>;
}

export interface Metadata {
  /** Nobody listens: connections are refused. */
  close(): Promise<void>;
  open(): Promise<void>;
}

export interface Aws {
  readonly directory: string;
  /** For AWS_ENDPOINT_URL. */
  readonly endpoint: string;
  /** For AWS_EC2_METADATA_SERVICE_ENDPOINT. */
  readonly metadataEndpoint: string;
  /** Endpoints, region and dummy credentials, for an agent's environment. */
  readonly environment: Readonly<Record<string, string>>;
  readonly world: World;
  readonly faults: Faults;
  readonly calls: Calls;
  readonly metadata: Metadata;
  /** What the hosts may do from now on, until the next reset; the test's own seeding is free. */
  allow(policy: IamPolicy): Promise<void>;
  /** Answers its access key. */
  addUser(user: User): Promise<string>;
  unknownActions(): Promise<readonly UnknownAction[]>;
  /** Rejects when anybody called what the emulator does not know. Belongs into every afterEach. */
  assertNoUnknownActions(): Promise<void>;
  /** An empty world without faults, calls and unknown actions. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

/** An IAM user. Whoever signs with another key has the hosts' role. */
export interface User {
  readonly name: string;
  /** Default: everything is allowed. */
  readonly policy?: IamPolicy | undefined;
  /** Default: a new one. */
  readonly key?: string | undefined;
}

/** An identity-based policy as `agent iam-policy` prints it. */
export interface IamPolicy {
  readonly Statement: readonly {
    readonly Action: readonly string[];
    readonly Resource: string | readonly string[];
    readonly Condition?: {
      readonly [operator: string]: { readonly [key: string]: string | readonly string[] };
    };
  }[];
}
