/** The kinds of steps, in one map from which the types of all steps and executors are derived. */

import type { Connection } from './connection.ts';
import type { PrimaryRecord } from './dns.ts';
import type { NewFile } from './files.ts';
import type { Archive, ExactPackage } from './image.ts';
import type { Fenceable } from './lease.ts';
import type { NoteWrites } from './note.ts';
import type { Once } from './program.ts';
import type { Text } from './secret.ts';
import type { AgentState, EffectRef, RejectedRecord, Renamed } from './state.ts';
import type { ClientSessions } from './switchover.ts';

/** Where a SQL step connects. Changes are made only as root, over the local socket. */
export interface SqlTarget {
  readonly socket: string;
  /** For a server whose connections belong to one database. */
  readonly database?: string;
  /** Connects as a replica would, and so outside the limit on clients' connections. */
  readonly replication?: true;
  /** The messages, in hex, with which it answers PostgreSQL's START_REPLICATION before it ends that stream. */
  readonly replies?: readonly string[];
}

declare const underLease: unique symbol;

/** An instant up to which this host holds the lease, in ms since boot. Only `withLease` in guard/door.ts makes one. */
export type LeaseDeadline = number & { readonly [underLease]: true };

export interface StepKinds {
  /** Installs the first of `anyOf` that the repositories have. */
  'package.install': {
    readonly anyOf: readonly string[];
    readonly exact?: ExactPackage;
    /** Install the same version as whichever of these packages is installed. */
    readonly beside?: readonly string[];
    /** For people: which repository has it. */
    readonly source?: string;
  };
  'archive.unpack': Archive;
  'user.create': { readonly name: string; readonly home: string };
  'directory.ensure': {
    readonly path: string;
    readonly mode: number;
    readonly owner: string;
    readonly group: string;
  };
  'file.write': NewFile & {
    /** A rollback never undoes this file. It records a fact (an identity, a phase), or keeps a service read-only. */
    readonly lasting?: true;
  };
  'file.remove': { readonly path: string; readonly lasting?: true };
  /** Puts the kept previous version of a file back. */
  'file.restore': { readonly path: string };
  'systemd.reload': Record<never, never>;
  'unit.enable': { readonly unit: string };
  'unit.disable': { readonly unit: string };
  /**
   * Both fingerprints are recorded with the new invocation. Without them nothing is recorded: the unit starts with its files
   * as they are, and a later reading infers from their age what it has loaded.
   */
  'unit.start': {
    readonly unit: string;
    readonly cold?: string;
    readonly hot?: string;
    readonly once?: Once;
  };
  'unit.stop': { readonly unit: string };
  'unit.reload': {
    readonly unit: string;
    readonly cold: string;
    readonly hot: string;
    /** The least age of the process, ms. */
    readonly afterMs?: number;
  };
  'unit.restart': {
    readonly unit: string;
    readonly cold: string;
    readonly hot: string;
    readonly once?: Once;
  };
  /** Only records what a unit is known to have loaded. */
  'unit.loaded': {
    readonly unit: string;
    readonly cold: string;
    readonly hot: string;
    readonly invocation: string;
    readonly once?: Once;
  };
  /** Only records that a service in use did not come up with these files. `ask`: the units whose last log lines say why. */
  'files.reject': { readonly record: RejectedRecord; readonly ask: readonly string[] };
  /**
   * Asks a program whether it accepts some settings, and the running server which of them it knows. Notes both answers, and
   * changes nothing else. The program sees the data directories as empty.
   */
  'settings.judge': {
    readonly argv: readonly string[];
    readonly user: string;
    readonly data: readonly string[];
    readonly target: SqlTarget;
    readonly question: Text;
    readonly note: string;
    readonly lines: readonly string[];
  };
  /** Runs in a transient unit outside the agent's sandbox; no secret may stand in argv. */
  'command.run': {
    readonly argv: readonly string[];
    readonly user?: string;
    readonly env?: { readonly [name: string]: string };
    /** Variables that may hold secrets. They reach the command through no argument and no readable file. */
    readonly environment?: { readonly [name: string]: Text };
    /** What messages call the command, if `argv` wraps it. */
    readonly shown?: string;
    /** The name of the task that it runs. */
    readonly task?: string;
    /** What to do if it fails. If this is set, the command may give a better one: `remedy: …` as its last line on stderr. */
    readonly remedy?: string;
    /** Its standard input. */
    readonly input?: Text;
    /** It may not reach the instance metadata. */
    readonly deniesMetadata?: true;
    /** systemd expands the variables in `argv`, where `$$` is a dollar sign. */
    readonly expandsVariables?: true;
    /** Its working directory. */
    readonly directory?: string;
    readonly timeoutMs: number;
  };
  /** One tag of one instance, in the region where this host runs. */
  'cloud.tag': {
    readonly instance: string;
    readonly region?: string;
    readonly key: string;
    readonly value: string;
  };
  /** Points a name at the primary. It fails if the name belongs to a later epoch or to another cluster. */
  'dns.point': { readonly record: PrimaryRecord };
  /** Sends a lifecycle hook's heartbeat, which restarts the hook's timeout for this instance. */
  'cloud.prolong': {
    readonly instance: string;
    readonly region?: string;
    readonly group?: string;
    readonly hook: string;
    /** The hook was completed before, and the instance may now be held by another hook. */
    readonly again?: true;
  };
  /** Completes a lifecycle hook for this instance. */
  'cloud.release': {
    readonly instance: string;
    readonly region?: string;
    readonly group?: string;
    readonly hook: string;
    /** The hook was completed before, and the instance may now be held by another hook. */
    readonly again?: true;
  };
  /**
   * Runs statements in order on one connection, and stops at the first error. `notAfter`: ms since boot. From then on no
   * statement is started or waited for (the fencing rule in docs/internals/protocol.md).
   */
  'sql.run': {
    readonly target: SqlTarget;
    readonly statements: readonly Text[];
    readonly notAfter?: number;
    /** Only an attempt: the step succeeds whatever the server answers, and waits at most this long for it, ms. */
    readonly attemptMs?: number;
    /** A server on a lost host that the statements would try to reach. Connections to it fail at once meanwhile. */
    readonly lostServer?: Connection;
  };
  /**
   * The only step that makes a member's server writable, or marks it as a standby's primary. It writes `file`, and runs the
   * statements on one connection. From `notAfter` on, nothing is begun or waited for.
   */
  'server.activate': {
    readonly target: SqlTarget;
    /** Settings that the statements make the server load. */
    readonly file?: NewFile;
    readonly statements: readonly Text[];
    readonly notAfter: LeaseDeadline;
  };
  /** Runs the fencing steps, and kills the server if they fail or take longer than `withinMs`. */
  'server.close': Fenceable & { readonly withinMs: number };
  /** Closes each session of a writable server's clients, if possible while it is outside a transaction. */
  'sessions.close': ClientSessions & {
    /** It first waits this long, ms. */
    readonly afterMs?: number;
    /** The step succeeds even if sessions remain. */
    readonly attempt?: true;
    /** It only lets the poolers leave, and closes no session. */
    readonly onlyPoolers?: true;
  };
  'api.call': {
    readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
    readonly url: string;
    readonly body?: string;
    /** `user:password` for HTTP basic. */
    readonly auth?: Text;
    readonly bearer?: Text;
    readonly headers?: { readonly [name: string]: string };
    /** For https: the PEM file with the authorities. */
    readonly trust?: { readonly file: string; readonly anyName?: boolean };
    readonly timeoutMs: number;
    /** Answers which mean that the wanted state already holds. */
    readonly accept: readonly { readonly status: number; readonly bodyIncludes: string }[];
  };
  /**
   * Creates a create-only entry in the role store. `exists` with the same claim is success (the record rule in
   * docs/internals/protocol.md). With `contested`, any existing value is success, because another host's entry serves as well.
   */
  'store.create': { readonly key: string; readonly value: string; readonly contested?: true };
  /** Writes to the agent's own state before the next step runs. */
  'state.note': {
    readonly patch: Partial<Pick<AgentState, 'acknowledged' | 'recordRead' | 'closed'>>;
    readonly notes?: NoteWrites;
    readonly renamed?: Renamed;
  };
}

export type StepKind = keyof StepKinds;

interface StepBase {
  /** Stable within a plan: "<stage>/<kind>/<subject>". */
  readonly id: string;
  readonly because: string;
  /**
   * Runs even while the agent is paused or the stage backs off after a failure. For fencing, acknowledging an epoch, marking
   * a host as not to be promoted, and pausing the cluster (the pause rule in docs/internals/protocol.md).
   */
  readonly evenPaused?: true;
  /** Runs even while the agent cannot write its state. The step frees disk space, and is repeated if it was not recorded. */
  readonly evenFull?: true;
  /** The step takes the server out of service, so it needs the consent of the roles' loop like a stop of its unit. */
  readonly withConsent?: true;
  /** The step changes something of the operator's, so the daemon logs `because` once it is done. */
  readonly logged?: true;
  /** The step ends a repair, which `agent events` lists with this summary. It quotes no server and no value of a setting. */
  readonly event?: string;
  /** The step follows up on an active epoch. Its result and time are noted (the follow-up rule in docs/internals/protocol.md). */
  readonly effect?: EffectRef;
}

export type StepOf<K extends StepKind> = StepBase & { readonly kind: K } & StepKinds[K];
export type Step = { [K in StepKind]: StepOf<K> }[StepKind];
