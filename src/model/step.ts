/** The kinds of steps: one map, from which the type of a step and of every executor is derived. */

import type { NewFile } from './files.ts';
import type { Archive, ExactPackage } from './image.ts';
import type { Text } from './secret.ts';
import type { AgentState, EffectRef, RejectedRecord } from './state.ts';

/** Where a SQL step connects. The local socket is root's; nothing else is used for changes. */
export interface SqlTarget {
  readonly socket: string;
}

export interface StepKinds {
  /** The first that the repositories know is installed. */
  'package.install': {
    readonly anyOf: readonly string[];
    readonly exact?: ExactPackage;
    /** In the version in which one of these is installed. */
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
    /** Never put back by a roll back: it tells what is so (an identity, a phase), or keeps a service closed. */
    readonly lasting?: true;
  };
  'file.remove': { readonly path: string; readonly lasting?: true };
  /** Puts the kept previous version of a file back. */
  'file.restore': { readonly path: string };
  'systemd.reload': Record<never, never>;
  'unit.enable': { readonly unit: string };
  'unit.disable': { readonly unit: string };
  /**
   * Both fingerprints are recorded with the invocation that the start made. Without them nothing is: the unit starts
   * with its files as they stand, and a later reading judges by their age what it has loaded.
   */
  'unit.start': { readonly unit: string; readonly cold?: string; readonly hot?: string };
  'unit.stop': { readonly unit: string };
  'unit.reload': { readonly unit: string; readonly cold: string; readonly hot: string };
  'unit.restart': { readonly unit: string; readonly cold: string; readonly hot: string };
  /** Only records what a unit is known to have loaded. */
  'unit.loaded': {
    readonly unit: string;
    readonly cold: string;
    readonly hot: string;
    readonly invocation: string;
  };
  /** Only records that a service in use did not come to life with these files; `ask`: units whose last words tell why. */
  'files.reject': { readonly record: RejectedRecord; readonly ask: readonly string[] };
  /**
   * Asks a program what it makes of settings, and the running server which of them it knows; notes both, and changes nothing
   * else. The data directories are empty to the program.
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
    readonly timeoutMs: number;
  };
  /** One tag of one instance, in the region where this host runs. */
  'cloud.tag': {
    readonly instance: string;
    readonly region?: string;
    readonly key: string;
    readonly value: string;
  };
  /** The cloud waits for this instance once more as long as its hook says. */
  'cloud.prolong': {
    readonly instance: string;
    readonly region?: string;
    readonly group?: string;
    readonly hook: string;
    /** It was completed before, and the cloud may wait by another one. */
    readonly again?: true;
  };
  /** The cloud need not wait for this instance any longer. */
  'cloud.release': {
    readonly instance: string;
    readonly region?: string;
    readonly group?: string;
    readonly hook: string;
    /** It was completed before, and the cloud may wait by another one. */
    readonly again?: true;
  };
  /**
   * Statements in order, on one connection; the first error ends it. `notAfter`: ms since boot; from then on none is
   * begun, and none is waited for (the closing rule in docs/roles.md).
   */
  'sql.run': {
    readonly target: SqlTarget;
    readonly statements: readonly Text[];
    readonly notAfter?: number;
  };
  'api.call': {
    readonly method: 'GET' | 'POST' | 'PUT';
    readonly url: string;
    readonly body?: string;
    /** `user:password` for HTTP basic. */
    readonly auth?: Text;
    readonly timeoutMs: number;
    /** Answers that mean "already so". */
    readonly accept: readonly { readonly status: number; readonly bodyIncludes: string }[];
  };
  /**
   * Create-only entry in the role store; `exists` with the same claim is success (the record rule in docs/roles.md).
   * `contested`: with any value, because another host's entry is as good.
   */
  'store.create': { readonly key: string; readonly value: string; readonly contested?: true };
  /** Writes to the agent's own state before the next step runs. */
  'state.note': {
    readonly patch: Partial<Pick<AgentState, 'acknowledged' | 'recordRead' | 'closed'>>;
    readonly notes?: AgentState['notes'];
  };
}

export type StepKind = keyof StepKinds;

interface StepBase {
  /** Stable within a plan: "<stage>/<kind>/<subject>". */
  readonly id: string;
  readonly because: string;
  /**
   * Also while the agent is paused or the stage rests after a failure: closing, acknowledging an epoch, saying whom not
   * to promote, pausing the cluster (the pause rule in docs/roles.md).
   */
  readonly evenPaused?: true;
  /** Also while the agent cannot write its state: it makes room, and whoever forgets it does it again. */
  readonly evenFull?: true;
  /** It follows from an opened epoch: what came of it is noted with its time (the follow-up rule in docs/roles.md). */
  readonly effect?: EffectRef;
}

export type StepOf<K extends StepKind> = StepBase & { readonly kind: K } & StepKinds[K];
export type Step = { [K in StepKind]: StepOf<K> }[StepKind];
