/** Holds the current configuration and the objects built from it. A reload replaces all of them, or none if it fails. */

import type { SourceFile } from '../config/source.ts';
import type { Cycle } from '../engine/cycle/cycle.ts';
import type { Governor } from '../engine/cycle/governor.ts';
import type { Snapshot } from '../engine/cycle/snapshot.ts';
import type { Collector } from '../engine/facts/collect.ts';
import type { Progress } from '../engine/pass-deps.ts';
import type { BoundService } from '../engine/profile/bind.ts';
import { Slots } from '../lib/slots.ts';
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { JsonObject } from '../model/json.ts';
import type { PeerStatus } from '../model/peer.ts';
import type { Plan } from '../model/plan.ts';
import type { Selection } from '../model/selection.ts';
import type { AgentState } from '../model/state.ts';
import type { VersionName } from '../model/stored-config.ts';
import type { RoleStore } from '../providers/role-store/port.ts';
import { Backlogs } from './status/backlogs.ts';
import { earlyStatus, type FirstFacts, ownStatus } from './status/own-status.ts';

/** The objects built from a configuration once the host's identity is known. */
export interface Assembled {
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly governor: Governor;
  readonly cycle: Cycle;
  readonly collector: { readonly latest: FirstFacts } & Partial<Pick<Collector, 'record' | 'memory'>>;
  readonly ports?: { readonly store: (incarnation: string) => Pick<RoleStore, 'get'> };
}

export interface Loaded {
  readonly config: AgentConfig;
  readonly sources: readonly SourceFile[];
  readonly raw?: JsonObject;
  readonly stored?: VersionName;
  /** Digest of the configuration files. */
  readonly digest: string;
}

/** Called with each pass's facts. Returns whether the status shown to peers has changed. */
export type PublishFacts = (
  facts: Facts,
  assembled: Pick<Assembled, 'config' | 'services' | 'governor'>,
) => boolean;

export interface AgentDeps<L extends Loaded, A extends Assembled> {
  readonly load: () => Promise<L>;
  /** `before`: the assembly that a reload replaces. */
  readonly assemble: (loaded: L, see: PublishFacts, signal: AbortSignal, before: A | undefined) => Promise<A>;
  /** Returns why `next` must not replace `before`, or undefined if it may. `facts` are the newest facts. */
  readonly objection?: (next: A, before: A, facts: Facts | undefined) => Error | undefined;
  /** The state as it is on disk. */
  readonly saved: () => AgentState;
}

/** The agent as the daemon's other parts see it. */
export interface RunningAgent {
  readonly config: AgentConfig;
  readonly assembled: Assembled | undefined;
  /** The configuration in force as it was read, with its references unresolved. */
  readonly loaded: Loaded;
  /** Digest of the configuration files in force. */
  readonly digest: string;
  /** The facts of the newest pass, finished or not. */
  readonly facts: Facts | undefined;
  readonly status: PeerStatus | undefined;
  /** The latest readings. Also available while the first pass is still running. */
  readonly latest: FirstFacts | undefined;
  /** The status sent to peers: `status`, or what is known so far until the first pass ends. */
  readonly peerStatus: PeerStatus | undefined;
  /** Runs one cycle. */
  run(signal: AbortSignal, progress?: Progress, selection?: Selection): Promise<Snapshot>;
  /** Plans what a cycle would do now. Waits for a running cycle to end first. */
  plan(signal: AbortSignal): Promise<Plan>;
  /** Loads the configuration again. If it is invalid, rejects and keeps the current one. */
  reload(signal: AbortSignal): Promise<void>;
}

/**
 * The fields whose change is no news. Most grow with time or with each write. `at` changes each time a failing effect is retried, and
 * `watchedSince` is the difference of two clocks. One such field is enough for the agents to keep each other awake for ever.
 */
const drifting = new Set([
  'stableForMs',
  'executed',
  'gtids',
  'lagSeconds',
  'backlog',
  'dataBytes',
  'slotPositions',
  'slotProgress',
  'at',
  'watchedSince',
]);

/** The part of the status whose change should wake the peers. */
const statusFingerprint = (status: PeerStatus | undefined): string =>
  JSON.stringify({ status }, (key, value: unknown) => (drifting.has(key) ? undefined : value));

export class Agent<L extends Loaded, A extends Assembled> implements RunningAgent {
  readonly #deps: AgentDeps<L, A>;
  #loaded: L;
  #assembled: A | undefined;
  #facts: Facts | undefined;
  #status: PeerStatus | undefined;
  #lastPublished = '';
  #onFacts: (() => void) | undefined;
  readonly #backlogs = new Backlogs();
  /** Serializes plans and cycles: a plan made during a cycle would show only half of the cycle's work. */
  readonly #turn = new Slots(1);
  /** Aborts a requested plan when a cycle starts, so that no cycle waits for it. */
  #planning = new AbortController();

  constructor(deps: AgentDeps<L, A>, loaded: L) {
    this.#deps = deps;
    this.#loaded = loaded;
  }

  get config(): AgentConfig {
    return this.#assembled?.config ?? this.#loaded.config;
  }

  get assembled(): A | undefined {
    return this.#assembled;
  }

  get loaded(): L {
    return this.#loaded;
  }

  get digest(): string {
    return this.#loaded.digest;
  }

  get facts(): Facts | undefined {
    return this.#facts;
  }

  get status(): PeerStatus | undefined {
    return this.#status;
  }

  get latest(): FirstFacts | undefined {
    return this.#facts ?? this.#assembled?.collector.latest;
  }

  get peerStatus(): PeerStatus | undefined {
    if (this.#facts !== undefined || this.#assembled === undefined) return this.#status;
    const { collector, config, services } = this.#assembled;
    return earlyStatus(collector.latest, this.#deps.saved(), config, services);
  }

  /** Sets the one listener that is called whenever `facts` changes. */
  onFacts(listener: () => void): void {
    this.#onFacts = listener;
  }

  async assembly(signal: AbortSignal): Promise<A> {
    while (this.#assembled === undefined) {
      const loaded = this.#loaded;
      const assembled = await this.#assemble(loaded, signal);
      // A reload may have come meanwhile.
      if (loaded === this.#loaded) this.#assembled ??= assembled;
    }
    return this.#assembled;
  }

  #assemble(loaded: L, signal: AbortSignal): Promise<A> {
    const see: PublishFacts = (facts, assembled) => this.#publish(facts, assembled);
    return this.#deps.assemble(loaded, see, signal, this.#assembled);
  }

  async run(signal: AbortSignal, progress?: Progress, selection?: Selection): Promise<Snapshot> {
    this.#planning.abort();
    return this.#turn.run(async () => (await this.assembly(signal)).cycle.run(signal, progress, selection));
  }

  /** A plan that a cycle interrupts starts again after that cycle. */
  async plan(signal: AbortSignal): Promise<Plan> {
    const planning = new AbortController();
    try {
      return await this.#turn.run(async () => {
        this.#planning = planning;
        const either = AbortSignal.any([signal, planning.signal]);
        return (await this.assembly(signal)).cycle.plan(either);
      });
    } catch (error) {
      if (signal.aborted || !planning.signal.aborted) throw error;
      return this.plan(signal);
    }
  }

  /** Assembles the new configuration before it replaces the running one. That step finds references that do not resolve. */
  async reload(signal: AbortSignal): Promise<void> {
    const loaded = await this.#deps.load();
    const before = this.#assembled;
    if (before !== undefined) {
      const next = await this.#assemble(loaded, signal);
      await this.#checkReload(next, before, signal);
      this.#assembled = next;
    }
    this.#loaded = loaded;
  }

  /** Throws if the reload must be refused. Reads fresh facts first: the cause may have ended since the last pass. */
  async #checkReload(next: A, before: A, signal: AbortSignal): Promise<void> {
    const objection = () => this.#deps.objection?.(next, before, this.#facts);
    if (objection() === undefined) return;
    await this.plan(signal).catch(() => undefined);
    const left = objection();
    if (left !== undefined) throw left;
  }

  /** Uses only acknowledgements that are on disk. With a full disk, a crash would take back one that is only in memory. */
  #durable(facts: Facts): Facts {
    const { acknowledged: _, closed: __, recordRead: ___, ...rest } = facts.state;
    const { acknowledged, closed, recordRead } = this.#deps.saved();
    const state = {
      ...rest,
      ...(acknowledged === undefined ? {} : { acknowledged }),
      ...(closed === undefined ? {} : { closed }),
      ...(recordRead === undefined ? {} : { recordRead }),
    };
    return { ...facts, state };
  }

  #publish(
    facts: Facts,
    { config, services, governor }: Pick<Assembled, 'config' | 'services' | 'governor'>,
  ): boolean {
    this.#facts = facts;
    this.#onFacts?.();
    const status = ownStatus(this.#durable(facts), config, services, governor.status);
    this.#status = status && this.#backlogs.measured(status, facts.at.mono);
    const news = statusFingerprint(this.#status);
    const changed = news !== this.#lastPublished;
    this.#lastPublished = news;
    return changed;
  }
}
