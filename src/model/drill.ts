/** The types of a failover drill: what would happen on each host, and what would keep it from ending with one primary. */
import type { RolesConfig } from './config.ts';
import type { WireProtocol } from './replicated.ts';
import type { Voter } from './roles.ts';
import type { Objection, Place } from './switchover.ts';

/** How a live drill reaches this host's server. */
export interface DrillServer {
  readonly socket: string;
  readonly port: number;
  readonly unit: string;
  /** Absent: MySQL's. */
  readonly protocol?: WireProtocol;
  /** For PostgreSQL with TLS: the file by which its servers are verified. */
  readonly authority?: string;
}

/** The settings that affect a failover. Each service of this host contributes its own part. */
export interface DrillSettings {
  /** The agents replace a lost primary without an arbiter. */
  readonly byAgents?: true;
  /** The option as it is written. */
  readonly durability?: string;
  /** The command with which root runs SQL on a server, up to the statement. */
  readonly client?: string;
  readonly server?: DrillServer;
  readonly roleStore?: RolesConfig['provider'];
  /** The transactions of `b` that are not in `a`; undefined if either set cannot be parsed. */
  readonly lacks?: (a: string, b: string) => readonly string[] | undefined;
  /** Whether the members' tags are updated when the primary changes. */
  readonly tags?: boolean;
  readonly actions?: readonly DrillAction[];
  /** The hook phases that are configured only so that a maintenance can veto them. */
  readonly vetoes?: readonly string[];
  /** The option that keeps Orchestrator from recovering a primary at this address; undefined if there is none. */
  readonly unrecovered?: (address: string) => string | undefined;
  /** Addresses that the arbiter may not promote. */
  readonly barred?: readonly string[];
}

/** A problem that blocks a failover, and where it lies if that is known. */
export interface Block extends Objection {
  readonly part?: 'store' | 'recoveries' | 'agents' | 'raft' | 'servers';
  readonly instances?: readonly string[];
  /** These instances are needed as witnesses, but do not qualify. */
  readonly witnesses?: true;
}

export interface DrillAction {
  readonly name: string;
  readonly argv: readonly string[];
  readonly user?: string;
}

/** One simulated call of a hook, and how the agent reads it. */
export interface DrillHook {
  readonly phase: string;
  /** In words: `DeadMaster of 10.0.0.1:3306 → 10.0.0.2:3306`. */
  readonly says: string;
  /** What is wrong with its values. */
  readonly invalid: readonly string[];
  /** The declared maintenance that would stop it. */
  readonly veto?: string;
}

export interface DrillStep {
  /** ms since the arbiter named the successor, or since the loss. */
  readonly afterMs: number;
  /** The kind of the decision: `create`, `acknowledge`, `wait`, … */
  readonly kind: string;
  readonly says: string;
}

export interface DrillHost extends Voter {
  /** `lost`: the host whose loss is simulated. `silent`: its agent does not answer now. */
  readonly part: 'acts' | 'lost' | 'silent';
  readonly steps: readonly DrillStep[];
}

/** The fence wait, from the majority's acknowledgement of the claim to the activation (the lease rule in docs/internals/protocol.md). */
export interface DrillFence {
  readonly waitMs: number;
  readonly previousClosed: 'none' | 'ack' | 'gone' | 'lease';
  /** Names of the hosts that are not proved fenced. */
  readonly unproved: readonly string[];
}

/** What happens if Orchestrator names this successor. Without a successor, the primary stays. */
export interface DrillCase {
  readonly successor?: Place;
  /** Whether it ends with exactly one writable server, the holder of the highest epoch. */
  readonly ends: boolean;
  readonly epoch: number;
  readonly writer?: Voter;
  readonly fence?: DrillFence;
  readonly hooks: readonly DrillHook[];
  readonly hosts: readonly DrillHost[];
  /** The tag changes, in order. */
  readonly tags: readonly { readonly instance: string; readonly value: string }[];
  readonly actions: readonly DrillAction[];
  readonly blocks: readonly Objection[];
}

export interface Drill {
  readonly kind: 'drill';
  readonly what: 'loss' | 'takeover';
  /** The host that is lost, or the old primary of a takeover. */
  readonly of: Voter;
  /** The epoch that is recorded now. */
  readonly epoch: number;
  readonly writer: Voter;
  /** The likeliest first. Orchestrator chooses the successor, so every case must end well. */
  readonly cases: readonly DrillCase[];
  /** The recorded epoch is lossless. Otherwise the loss of its primary can lose commits. */
  readonly lossless: boolean;
  /** The problems that block every case. */
  readonly blocks: readonly Block[];
  /** The problems that only slow the failover down, or leave a host behind. */
  readonly concerns: readonly Objection[];
}

export type DrillDecision =
  | Drill
  /** The cluster's state could not be read. */
  | ({ readonly kind: 'unknown' } & Objection)
  /** There is nothing to rehearse. */
  | { readonly kind: 'refuse'; readonly reasons: readonly Objection[] };
