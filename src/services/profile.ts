/** The contract of a profile: what a kind of service needs, and how one tells whether it works. */
import type { z } from 'zod';
import type { Files } from '../host/files/port.ts';
import type { Http } from '../host/http/port.ts';
import type { Lines } from '../host/line/port.ts';
import type { Sql } from '../host/sql/port.ts';
import type { Units } from '../host/units/port.ts';
import type { Coordination } from '../membership/governor.ts';
import type { ArbiterView } from '../model/arbiter.ts';
import type { BackupSettings } from '../model/backup.ts';
import type { CallContext } from '../model/call.ts';
import type { AgentConfig } from '../model/config.ts';
import type { DrillSettings } from '../model/drill.ts';
import type { Facts } from '../model/facts.ts';
import type { JsonObject } from '../model/json.ts';
import type { Guarded, GuardedView } from '../model/lease.ts';
import type { PromotionDecision, PromotionWish } from '../model/promotion.ts';
import type { Reading } from '../model/reading.ts';
import type { RebuildView } from '../model/rebuild.ts';
import type { Specimen } from '../model/specimen.ts';
import type { FindErrant, SwitchoverPlan, TakeoverAnswer } from '../model/switchover.ts';
import type { Serving, Verdict } from '../model/verdict.ts';
import type { DesiredStage, FileWant, PackageWant, WaitWant } from '../model/want.ts';

/** What a profile may ask. Reading only: whatever changes the host is a step. */
export interface ServicePorts {
  readonly files: Files;
  readonly units: Units;
  readonly sql: Sql;
  readonly http: Http;
  readonly lines: Lines;
}

export interface ProfileInput<Options> {
  /** The service's name in the configuration. */
  readonly service: string;
  readonly options: Options;
  readonly config: AgentConfig;
}

/** Facts before any service was observed. */
export type BaseFacts = Omit<Facts, 'observed' | 'published' | 'arbiter' | 'openness' | 'servers'>;

/** I/O: asks the questions; the verdicts are judged by pure functions beside it. */
export type Check<Options> = (
  input: ProfileInput<Options>,
  base: BaseFacts,
  ports: ServicePorts,
  ctx: CallContext,
) => Promise<readonly Verdict[]>;

/**
 * What a configuration comes to on a host that has a server already: the options by which it would be another one wait until
 * that server is given up, and are until then what it runs with.
 */
export interface Settled<Options> {
  readonly input: ProfileInput<Options>;
  /** What waits, and until when; undefined when all of the configuration counts. */
  readonly held?: WaitWant;
}

/** What the guard of this host's server has to know of it (the closing and lease rules in docs/roles.md). */
export interface Guarding<Options, Observed> {
  /**
   * This host's server while it takes writes or is about to. `opened`: seen open since then, ms since boot, after `facts` had
   * been read. Pure.
   */
  readonly view: (
    input: ProfileInput<Options>,
    facts: Facts,
    observed: Observed,
    opened?: number,
  ) => GuardedView;
  /** I/O, before each observation. May reject: then what counted before goes on to count. */
  readonly settle: (
    input: ProfileInput<Options>,
    base: BaseFacts,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<Settled<Options>>;
  /**
   * A server of this agent that takes writes here, told by what is on the host alone: asked where no configured service speaks
   * of it. Undefined when there is none. I/O, reading only; may reject.
   */
  readonly unspoken: (ports: ServicePorts, ctx: CallContext) => Promise<Guarded | undefined>;
}

/** A pure answer from one reading. */
type Says<Options, Observed, Answer> = (
  input: ProfileInput<Options>,
  facts: Facts,
  observed: Observed,
) => Answer;

/** All of it follows from the configuration alone. Pure. */
export interface Needs<Options> {
  /** The package that it needs on every host and that no distribution has: `agent doctor` looks for it. */
  readonly package?: (input: ProfileInput<Options>) => PackageWant;
  /**
   * The keys of the cluster's secret that it reads, under any names; an option may name them. They are then in
   * `facts.secrets` and in the specimen. `missingKeys` says which of them it cannot do without.
   */
  readonly secretKeys?: (input: ProfileInput<Options>) => readonly string[];
  /** The names of the tags that it sets on members: the host needs the permission. */
  readonly tags?: (input: ProfileInput<Options>) => readonly string[];
}

export interface Writer<Options, Observed> {
  /**
   * Asked at each probe of a load balancer, so it must answer in 0.5 s from what it reads itself, never from an older
   * reading. What it cannot see serves nothing.
   */
  readonly serving: (
    input: ProfileInput<Options>,
    base: BaseFacts,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<Serving>;
  /** Whether this host's server lets writes in. Rejects when it does not answer. */
  readonly isOpen: (input: ProfileInput<Options>, ports: ServicePorts, ctx: CallContext) => Promise<boolean>;
  readonly guarded: Guarding<Options, Observed>;
  /** Whether a person may promote this host's server now. Pure. */
  readonly promotion: (
    input: ProfileInput<Options>,
    facts: Facts,
    observed: Observed,
    wish: PromotionWish,
  ) => PromotionDecision;
  /** Whether this host's server may begin anew with the data of the others. */
  readonly rebuild: Says<Options, Observed, RebuildView>;
  /** Compares what two of its servers executed. */
  readonly errant: Says<Options, Observed, FindErrant>;
  /** What `agent drill` has to know of its settings. */
  readonly drill: Says<Options, Observed, DrillSettings>;
}

export interface Leader<Options, Observed> {
  /** Whose agent coordinates the cluster's restarts, and whether nothing speaks against one now. */
  readonly coordination: Says<Options, Observed, Coordination>;
}

export interface Arbiter<Options, Observed> {
  /** What it says of the cluster, as evidence for who may write. Of an asking that began after `facts.roles` was read. */
  readonly view: Says<Options, Observed, Reading<ArbiterView>>;
  /**
   * Moves the writes on a person's order, and nothing else may call it. I/O, the only one here that changes anything; lasts as
   * long as the move. Never throws.
   */
  readonly takeover: (
    input: ProfileInput<Options>,
    facts: Facts,
    plan: SwitchoverPlan,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<TakeoverAnswer>;
  /** What `agent drill` has to know of its settings. */
  readonly drill: Says<Options, Observed, DrillSettings>;
}

export interface Data<Options, Observed> {
  /** The program that gives a copy to a new host, on its standard input; undefined while there is nothing to give. */
  readonly copies?: Says<Options, Observed, readonly string[] | undefined>;
  /** Where it is backed up to; undefined when the options do not say. Pure. */
  readonly backup?: (input: ProfileInput<Options>) => BackupSettings | undefined;
  /**
   * Whether the service now makes up for lost hosts by itself. A pause of the cluster holds that (the pause rule in
   * docs/roles.md).
   */
  readonly recovers?: Says<Options, Observed, Reading<boolean>>;
  /**
   * Whether the others can do without this host when it leaves (`drain` in the state, or the cloud's word). What cannot be
   * seen is needed.
   */
  readonly drained?: Says<Options, Observed, boolean>;
}

/** Every service has the members without `?`. The groups at the end are for special kinds of services. */
export interface Profile<Options, Observed> {
  readonly name: string;
  /** One line for `config schema` and help. */
  readonly summary: string;
  readonly options: z.ZodType<Options>;
  /** Its hosts decide by majority, so there must be an odd number of them. */
  readonly votes?: true;
  /** Problems that a schema cannot say (a pattern that does not compile, sizes that do not fit). */
  readonly validate: (input: ProfileInput<Options>) => readonly string[];
  /** What runs, but hardly as it was meant. Pure. */
  readonly advise?: (input: ProfileInput<Options>) => readonly string[];
  /**
   * The files that `desired` writes with the settings of such a service, for a made-up host: tried before any host has
   * the configuration. Pure; asked only when `validate` found nothing.
   */
  readonly render: (input: ProfileInput<Options>, specimen: Specimen) => readonly FileWant[];
  /** I/O, reading only. Must answer in 2 s; what it could not see it says as unknown, it does not throw. */
  readonly observe: (
    input: ProfileInput<Options>,
    base: BaseFacts,
    ports: ServicePorts,
    ctx: CallContext,
  ) => Promise<Observed>;
  /** Pure. One or more stages; the first carries the service's name, others "<service>/<part>". */
  readonly desired: (
    input: ProfileInput<Options>,
    facts: Facts,
    observed: Observed,
  ) => readonly DesiredStage[];
  /** What peers may learn, without secrets. Pure. */
  readonly publish: (input: ProfileInput<Options>, observed: Observed, facts: Facts) => JsonObject;
  /** Of the service on this host; asked at the end of each cycle, too. */
  readonly check: Check<Options>;
  /**
   * What the service does for its clients in the whole cluster. Asked by people, on any host of the configuration, also on
   * one that does not run it. Who could not be asked is unknown, and never down.
   */
  readonly cluster?: Check<Options>;
  /** What it needs of the world outside the host. */
  readonly needs?: Needs<Options>;
  /** For a service of which one server takes the writes. */
  readonly writer?: Writer<Options, Observed>;
  /** For a service that elects a leader. */
  readonly leader?: Leader<Options, Observed>;
  /** For a service that watches the writer and names its successor. */
  readonly arbiter?: Arbiter<Options, Observed>;
  /** For a service that holds data which others need. */
  readonly data?: Data<Options, Observed>;
}
