/**
 * The operations that a kind of service implements. Start at `Profile`: each pass calls `observe`, `publish` and
 * `desired`, and each cycle ends with `check`. The other interfaces are optional groups of operations, such as those of a
 * service with a primary.
 */

import type { z } from 'zod';
import type { HookCondition } from '../../cluster/lifecycle/hook-wait.ts';
import type { Coordination } from '../../cluster/restarts/governor.ts';
import type { Templating } from '../../config/profiles.ts';
import type { ArbiterView, Unblocked, UnblockRequest } from '../../model/arbiter.ts';
import type { BackupSettings } from '../../model/backup.ts';
import type { CallContext } from '../../model/call.ts';
import type { Clone } from '../../model/clone.ts';
import type { CommitWaits } from '../../model/commit-waits.ts';
import type { AgentConfig } from '../../model/config.ts';
import type { DnsName } from '../../model/dns.ts';
import type { DrillSettings } from '../../model/drill.ts';
import type { Facts } from '../../model/facts.ts';
import type { FlowControl } from '../../model/flow-control.ts';
import type { Footprint } from '../../model/footprint.ts';
import type { LoadedTree } from '../../model/in-force.ts';
import type { MetadataDecision } from '../../model/instance-metadata.ts';
import type { Guarded, GuardedView } from '../../model/lease.ts';
import type { NoteWrites } from '../../model/note.ts';
import type { PromotionDecision, PromotionRequest } from '../../model/promotion.ts';
import type { Reading } from '../../model/reading.ts';
import type { RebuildView } from '../../model/rebuild.ts';
import type { Published } from '../../model/report.ts';
import type { Repository } from '../../model/repository.ts';
import type { ClaimEntry } from '../../model/roles.ts';
import type { DataPlaces } from '../../model/root-replacement.ts';
import type { SampleHost } from '../../model/sample-host.ts';
import type { SecretBundle, Text } from '../../model/secret.ts';
import type { ServerDisk } from '../../model/server-disk.ts';
import type { ServerWatch } from '../../model/server-watch.ts';
import type { SqlAccess, SqlHost } from '../../model/sql-access.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import type { FindErrant } from '../../model/switchover.ts';
import type { Serving, Verdict } from '../../model/verdict.ts';
import type { DesiredStage, FileWant, PackageWant, WaitWant } from '../../model/want.ts';
import type { ServicePorts } from './ports.ts';

export type { ServicePorts };

/** What a service hands to those that depend on it, such as the URL of its database. Pure. */
export interface Offer {
  readonly service: string;
  /** Variables for their environment; undefined while the secret lacks a key that they need. `urlsAskForTls`: as it publishes that. */
  readonly environment: (
    secrets: SecretBundle | undefined,
    urlsAskForTls?: boolean,
  ) => { readonly [name: string]: Text } | undefined;
}

export interface ProfileInput<Options> {
  /** The service's name in the configuration. */
  readonly service: string;
  readonly options: Options;
  readonly config: AgentConfig;
  /** From the services in its `depends_on`. Absent during validation. */
  readonly offers?: readonly Offer[];
}

/** Facts before any service was observed. */
export type BaseFacts = Omit<
  Facts,
  'observed' | 'published' | 'arbiter' | 'writability' | 'servers' | 'election'
> & {
  /**
   * In a pass of the roles' loop: this service's last whole observation. `observe` may take from it whatever the role stages
   * neither decide by nor change.
   */
  readonly earlier?: unknown;
};

/** Reads something of the service, before any service has been observed. */
type Query<Options, Answer> = (
  input: ProfileInput<Options>,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
) => Promise<Answer>;

/** A health check. It only does the I/O; pure functions turn the answers into verdicts. */
export type Check<Options> = Query<Options, readonly Verdict[]>;

/**
 * The options in effect on a host that already has a server. Options that would describe a different server wait until the
 * existing one is given up. Until then they keep the values that the server runs with.
 */
export interface EffectiveOptions<Options> {
  readonly input: ProfileInput<Options>;
  /** Which options wait, and until when; undefined when the whole configuration is in effect. */
  readonly held?: WaitWant;
}

/** The operations that the lease guard needs (the fencing and lease rules in docs/internals/protocol.md). */
export interface GuardOperations<Options, Observed> {
  /**
   * Returns this host's server if it is writable or about to be. `opened`: since when the server has been seen writable
   * after `facts` was read, ms since boot. Pure.
   */
  readonly serverToGuard: PureOperation<Options, Observed, GuardedView, [opened?: number]>;
  /** Reads which options are in effect, before each observation. If it rejects, the previous options stay in effect. */
  readonly readEffectiveOptions: Query<Options, EffectiveOptions<Options>>;
  /**
   * Finds a server of this agent that is writable, from the host's state alone. Called when no configured service reports
   * such a server. Undefined when there is none. I/O, reading only; may reject.
   */
  readonly findUnmanagedServer: (ports: ServicePorts, ctx: CallContext) => Promise<Guarded | undefined>;
}

/** A pure operation on the facts of one pass. */
type PureOperation<Options, Observed, Answer, More extends unknown[] = []> = (
  input: ProfileInput<Options>,
  facts: Facts,
  observed: Observed,
  ...more: More
) => Answer;

/** What a service needs, derived from the configuration alone. Pure. */
export interface Needs<Options> {
  /** The package that the service needs on every host and that no distribution ships. `agent doctor` looks for it. */
  readonly package?: (input: ProfileInput<Options>) => PackageWant;
  /**
   * The keys of the cluster's secret that the service reads. They may have any name, also one that an option gives. They are
   * then in `facts.secrets` and in the sample host. `missingKeys` says which of them are required.
   */
  readonly secretKeys?: (input: ProfileInput<Options>) => readonly string[];
  /** Another Auto Scaling group whose members the service reads. The host needs permission for that. */
  readonly group?: (input: ProfileInput<Options>) => string | undefined;
  /** The names of the tags that the service sets on members. The host needs permission to set them. */
  readonly tags?: (input: ProfileInput<Options>) => readonly string[];
  /** The name that the service points at its primary. The host needs permission to change it. */
  readonly dnsName?: (input: ProfileInput<Options>) => DnsName | undefined;
}

/** The operations of a service with one primary and its replicas. */
export interface PrimaryOperations<Options, Observed> {
  /**
   * Asks the server whether it is the primary or a replica. Called at each load balancer probe, so it must answer in 0.5
   * s, and never from an older reading. A server whose state cannot be read counts as neither.
   */
  readonly probeRole: Query<Options, Serving>;
  /** Asks this host's server whether it is writable. Rejects if the server does not answer. */
  readonly isWritable: (
    input: ProfileInput<Options>,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<boolean>;
  readonly guard: GuardOperations<Options, Observed>;
  /** Says where the server writes, and how to ask it for the commits that wait. */
  readonly serverDisk: PureOperation<Options, Observed, ServerDisk>;
  /** Says how to ask the server for its backlog, and how to delay its commits. */
  readonly flowControl: PureOperation<Options, Observed, FlowControl>;
  /** Says how to ask the holder of that epoch for the commits that wait. Undefined if no client can end their wait. */
  readonly commitWaits?: PureOperation<Options, Observed, CommitWaits | undefined, [claim: ClaimEntry]>;
  /** Says what to ask the server between the cycles. Another answer starts one. */
  readonly watches?: PureOperation<Options, Observed, readonly ServerWatch[]>;
  /** Returns readings that must outlive the boot. They are saved before the plan is made, so no plan lists them as a change. */
  readonly readings?: PureOperation<Options, Observed, NoteWrites | undefined>;
  /** Decides whether an operator may promote this host's server now. Pure. */
  readonly decidePromotion: PureOperation<Options, Observed, PromotionDecision, [request: PromotionRequest]>;
  /** Decides whether this host's server may be rebuilt from another server's data, and reports a rebuild's progress. */
  readonly assessRebuild: PureOperation<Options, Observed, RebuildView>;
  /** Returns the function that finds a server's errant transactions. */
  readonly errantFinder: PureOperation<Options, Observed, FindErrant>;
  /** Returns the settings that `agent drill` needs. */
  readonly drillSettings: PureOperation<Options, Observed, DrillSettings>;
}

/** The operations of a service that elects a leader. */
export interface LeaderOperations<Options, Observed> {
  /** Finds the agent that coordinates the cluster's restarts, and decides whether a restart is safe now. */
  readonly findCoordinator: PureOperation<Options, Observed, Coordination>;
}

/** The operations of a service that watches the primary and names its successor. */
export interface ArbiterOperations<Options, Observed> {
  /** Returns the arbiter's view of the cluster, as evidence for who may write. The query began after `facts.roles` was read. */
  readonly viewCluster: PureOperation<Options, Observed, Reading<ArbiterView>>;
  /** Checks whether the arbiter on this host has stopped listening. Called at each `agent status`, so it must be cheap. */
  readonly isDown?: (input: ProfileInput<Options>, ports: ServicePorts, ctx: CallContext) => Promise<boolean>;
  /**
   * Carries out an operator's request; nothing else may call it, because a profile changes nothing otherwise. Throws OperatorError if it
   * is refused or has no effect.
   */
  readonly unblock: (
    input: ProfileInput<Options>,
    facts: Facts,
    request: UnblockRequest,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<Unblocked>;
  /** Returns the settings that `agent drill` needs. */
  readonly drillSettings: PureOperation<Options, Observed, DrillSettings>;
}

/** The operations of a service that holds data. */
export interface DataOperations<Options, Observed> {
  /** Says where the data is, so that no root volume is replaced with it. Pure. */
  readonly places?: (input: ProfileInput<Options>) => DataPlaces;
  /** Returns the command that sends a copy to a new host, over its standard input; undefined while there is no data to send. */
  readonly donorCommand?: PureOperation<Options, Observed, readonly string[] | undefined>;
  /** Returns the backup settings; undefined if no backup is configured. Pure. */
  readonly backup?: (input: ProfileInput<Options>) => BackupSettings | undefined;
  /** Returns what the job that makes a clone needs; undefined without the option `clone`. Pure. */
  readonly clone?: (input: ProfileInput<Options>) => Clone | undefined;
  /** Returns the repository of a service that pgBackRest backs up. Pure. */
  readonly repository?: (input: ProfileInput<Options>) => Repository | undefined;
  /**
   * Whether the service now recovers from lost hosts by itself. A pause of the cluster suspends that (the pause rule in
   * docs/internals/protocol.md). Undefined if it never does.
   */
  readonly recovers?: PureOperation<Options, Observed, Reading<boolean> | undefined>;
  /**
   * Whether the other hosts can do without this one when it leaves (`drain` in the state, or a notice from the cloud). If
   * that cannot be read, the host counts as needed.
   */
  readonly isDrained?: PureOperation<Options, Observed, boolean>;
  /** How much the other hosts have yet to copy before that, in any unit; undefined if it is not known. */
  readonly leftToDrain?: PureOperation<Options, Observed, number | undefined>;
  /** What must happen before a new host goes into service, which lets an instance refresh take the next one. */
  readonly launchCondition?: PureOperation<Options, Observed, HookCondition | undefined>;
}

/** A kind of service. The optional groups at the end are for special kinds of services. */
export interface Profile<Options, Observed> {
  readonly name: string;
  /** One line for `config schema` and help. */
  readonly summary: string;
  readonly options: z.ZodType<Options>;
  /** The options may refer to secrets, to variables and to the service's folders. */
  readonly templating?: Templating;
  /** The service's hosts decide by majority, so there must be an odd number of them. */
  readonly votes?: true;
  /** The service needs no peers and no role record, so a configuration may leave out `cluster` and `roles`. */
  readonly alone?: true;
  /** Finds the problems that a schema cannot express, such as a pattern that does not compile or sizes that do not fit. */
  readonly validate: (input: ProfileInput<Options>) => readonly string[];
  /** The profiles whose services count as not configured beside this one. Pure. */
  readonly suspends?: (input: ProfileInput<Options>) => readonly string[];
  /** Options of a similar profile that this one lacks, each with the reason. */
  readonly inapplicable?: ReadonlyMap<string, string>;
  /** Warns about options that work, but probably not as intended. Pure. */
  readonly advise?: (input: ProfileInput<Options>) => readonly string[];
  /**
   * Renders the settings files that `desired` would write, for a sample host, to test a configuration before any host has
   * it. Pure; called only if `validate` found nothing.
   */
  readonly render: (input: ProfileInput<Options>, sampleHost: SampleHost) => readonly FileWant[];
  /** Reads the service's state on this host, within 2 s. Changes nothing and never throws: what it cannot read is unknown. */
  readonly observe: Query<Options, Observed>;
  /** Computes the desired state as stages. The first has the service's name, the others "<service>/<part>". Pure. */
  readonly desired: PureOperation<Options, Observed, readonly DesiredStage[]>;
  /** Builds the service's status for peers, without secrets. Pure. */
  readonly publish: (input: ProfileInput<Options>, observed: Observed, facts: Facts) => Published;
  /**
   * Checks the service on this host. Also runs at the end of each cycle. `seen`: what the cycle's last pass has just observed,
   * if it did nothing. A check may evaluate that instead of reading it again.
   */
  readonly check: (...given: [...Parameters<Check<Options>>, seen?: Observed]) => Promise<readonly Verdict[]>;
  /**
   * Checks that the whole cluster serves its clients. Operators run it on any host of the configuration, also on one without
   * this service. A host that could not be asked counts as unknown, never as down.
   */
  readonly cluster?: Check<Options>;
  /** Returns the environment variables with which dependent services reach this one. */
  readonly offer?: (input: ProfileInput<Options>) => Offer['environment'];
  /** Lists the TCP ports that the service listens on. Validation refuses two services with one port. Pure. */
  readonly listens?: (input: ProfileInput<Options>) => readonly number[];
  /** The file with the authorities by which clients verify the service. It exists only with TLS. Pure. */
  readonly authority?: (input: ProfileInput<Options>) => string | undefined;
  /** Lists what the service leaves on a host. Without it, `agent remove` cannot remove the service. Pure. */
  readonly leaves?: (input: ProfileInput<Options>) => Footprint;
  /** Lists the files that `observe` has read, and reads again only after a reload. */
  readonly loaded?: (input: ProfileInput<Options>) => readonly LoadedTree[];
  /** Decides whether the server may reach the instance metadata. `withMetadataRules` adds it. */
  readonly instanceMetadata?: PureOperation<Options, Observed, MetadataDecision | undefined>;
  /** The unit of its server or program. `withMetadataRules` adds it. Pure. */
  readonly mainUnit?: (input: ProfileInput<Options>, observed: Observed) => string | undefined;
  /** The units that `agent logs` shows. Default: those of `leaves`, else the one named after the profile. Pure. */
  readonly logUnits?: (input: ProfileInput<Options>) => readonly string[];
  /** Finds the client that `agent sql` runs. Undefined until the server is set up. */
  readonly sqlClient?: (
    input: ProfileInput<Options>,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<SqlClient | undefined>;
  /** Finds what `agent sql --group` needs to log in through a tunnel. Undefined until the server is set up. */
  readonly sqlAccess?: (
    input: ProfileInput<Options>,
    host: SqlHost,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<SqlAccess | undefined>;
  /** What the service needs from outside the host. */
  readonly needs?: Needs<Options>;
  /** For a service with one primary and its replicas. */
  readonly primary?: PrimaryOperations<Options, Observed>;
  /** For a service that elects a leader. */
  readonly leader?: LeaderOperations<Options, Observed>;
  /** For a service that watches the primary and names its successor. */
  readonly arbiter?: ArbiterOperations<Options, Observed>;
  /** For a service that holds data which others need. */
  readonly data?: DataOperations<Options, Observed>;
}
