/** The present configuration and what was made of it; replaced as a whole at a reload, kept when that fails. */
import type { AgentConfig } from '../model/config.ts';
import type { Facts } from '../model/facts.ts';
import type { PeerStatus } from '../model/peer.ts';
import type { Plan } from '../model/plan.ts';
import type { AgentState } from '../model/state.ts';
import type { BoundService } from '../services/bind.ts';
import type { Cycle, Progress } from './cycle.ts';
import type { Governor } from './governor.ts';
import { earlyStatus, type FirstFacts, ownStatus } from './own-status.ts';
import type { Snapshot } from './snapshot.ts';

/** What a configuration becomes once the host knows who it is. */
export interface Assembled {
  readonly config: AgentConfig;
  readonly services: readonly BoundService[];
  readonly governor: Governor;
  readonly cycle: Cycle;
  readonly collector: { readonly latest: FirstFacts };
}

export interface Loaded {
  readonly config: AgentConfig;
  /** Of the files that it was read from. */
  readonly digest: string;
}

/** Told of each pass's facts; answers whether what the peers may learn has changed. */
export type See = (facts: Facts, assembled: Pick<Assembled, 'config' | 'services' | 'governor'>) => boolean;

export interface AgentDeps<L extends Loaded, A extends Assembled> {
  readonly load: () => Promise<L>;
  /** `before`: what ran until a reload. */
  readonly assemble: (loaded: L, see: See, signal: AbortSignal, before: A | undefined) => Promise<A>;
  /** Why what runs here may not be replaced by this; undefined when it may. `facts`: the newest. */
  readonly objection?: (next: A, before: A, facts: Facts | undefined) => Error | undefined;
  /** The state as it is on disk. */
  readonly saved: () => AgentState;
}

/** What the daemon's other parts see of it. */
export interface PresentAgent {
  readonly config: AgentConfig;
  readonly assembled: Assembled | undefined;
  /** Of the configuration's files in force. */
  readonly digest: string;
  /** Of the newest pass, finished or not. */
  readonly facts: Facts | undefined;
  readonly status: PeerStatus | undefined;
  /** What was read last, also while the first pass is under way. */
  readonly latest: FirstFacts | undefined;
  /** What the peers are told: `status`, and before the first pass ends what is known by then. */
  readonly told: PeerStatus | undefined;
  /** `hooked`: a failover hook came since the last cycle. */
  run(signal: AbortSignal, progress?: Progress, hooked?: boolean): Promise<Snapshot>;
  /** What a cycle would do now; after the one that runs. */
  plan(signal: AbortSignal): Promise<Plan>;
  /** Rejects and keeps everything as it was when the new configuration is wrong. */
  reload(signal: AbortSignal): Promise<void>;
}

/**
 * What a peer had better hear of at once. What grows with time or with each write is read when it is asked for: were it
 * news, a cluster under load would keep all its agents awake; so would an effect that fails again and again, by its time.
 */
const newsOf = (status: PeerStatus | undefined): string =>
  JSON.stringify({ status }, (key, value: unknown) =>
    ['stableForMs', 'executed', 'lagSeconds', 'dataBytes', 'at'].includes(key) ? undefined : value,
  );

export class Agent<L extends Loaded, A extends Assembled> implements PresentAgent {
  readonly #deps: AgentDeps<L, A>;
  #loaded: L;
  #assembled: A | undefined;
  #facts: Facts | undefined;
  #status: PeerStatus | undefined;
  #news = '';
  /** A plan made while a cycle acts would show half of what it does. */
  #turn: Promise<unknown> = Promise.resolve();
  /** No cycle waits for a plan that somebody wants to see. */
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

  get told(): PeerStatus | undefined {
    if (this.#facts !== undefined || this.#assembled === undefined) return this.#status;
    const { collector, config, services } = this.#assembled;
    return earlyStatus(collector.latest, this.#deps.saved(), config, services);
  }

  async assembly(signal: AbortSignal): Promise<A> {
    this.#assembled ??= await this.#assemble(this.#loaded, signal);
    return this.#assembled;
  }

  #assemble(loaded: L, signal: AbortSignal): Promise<A> {
    const see: See = (facts, assembled) => this.#see(facts, assembled);
    return this.#deps.assemble(loaded, see, signal, this.#assembled);
  }

  async run(signal: AbortSignal, progress?: Progress, hooked = false): Promise<Snapshot> {
    this.#planning.abort();
    return this.#inTurn(async () => (await this.assembly(signal)).cycle.run(signal, progress, hooked));
  }

  async plan(signal: AbortSignal): Promise<Plan> {
    return this.#inTurn(async () => {
      this.#planning = new AbortController();
      const either = AbortSignal.any([signal, this.#planning.signal]);
      return (await this.assembly(signal)).cycle.look(either);
    });
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work, work);
    this.#turn = mine.catch(() => undefined);
    return mine;
  }

  /** What already runs is replaced only by what can run: a reference that stands for nothing shows here. */
  async reload(signal: AbortSignal): Promise<void> {
    const loaded = await this.#deps.load();
    const before = this.#assembled;
    if (before !== undefined) {
      const next = await this.#assemble(loaded, signal);
      await this.#agree(next, before, signal);
      this.#assembled = next;
    }
    this.#loaded = loaded;
  }

  /** What speaks against it may be over since the last pass. */
  async #agree(next: A, before: A, signal: AbortSignal): Promise<void> {
    const objection = () => this.#deps.objection?.(next, before, this.#facts);
    if (objection() === undefined) return;
    await this.plan(signal).catch(() => undefined);
    const left = objection();
    if (left !== undefined) throw left;
  }

  /** An acknowledgement that a crash would take back is none: a full disk must not make one. */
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

  #see(
    facts: Facts,
    { config, services, governor }: Pick<Assembled, 'config' | 'services' | 'governor'>,
  ): boolean {
    this.#facts = facts;
    this.#status = ownStatus(this.#durable(facts), config, services, governor.status);
    const news = newsOf(this.#status);
    const changed = news !== this.#news;
    this.#news = news;
    return changed;
  }
}
