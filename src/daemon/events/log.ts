/**
 * This host's copy of the event log, and its exchange with the peers. A request names the digest of the asker's copy. A peer whose
 * own differs answers with its log, and then asks in turn. So news spreads without a cycle, and equal copies cost nothing.
 */
import { isFields } from '../../lib/json.ts';
import { sha256 } from '../../lib/sha256.ts';
import { type ClusterEvent, decodeEvents, mergeEvents } from '../../model/event.ts';

export interface EventsAnswer {
  readonly digest: string;
  /** Absent if the asker has the same. */
  readonly log?: readonly ClusterEvent[];
}

const rememberedDigests = 64;

export class EventLog {
  #events: readonly ClusterEvent[] = [];
  #digest = 'empty';
  /** Of the copies that this one includes. Agents with other limits never get equal copies, and would ask each other for ever. */
  #included: readonly string[] = [];
  /** Counts the reasons to ask the peers: this host has news, or one of them has. */
  news = 0;

  get events(): readonly ClusterEvent[] {
    return this.#events;
  }

  get digest(): string {
    return this.#digest;
  }

  has(id: string): boolean {
    return this.#events.some((event) => event.id === id);
  }

  add(events: unknown): void {
    const decoded = decodeEvents(events);
    if (decoded.length === 0) return;
    this.#events = mergeEvents(this.#events, decoded);
    const digest = sha256(JSON.stringify(this.#events)).slice(0, 32);
    if (digest === this.#digest) return;
    this.#include(this.#digest);
    this.#digest = digest;
    this.news += 1;
  }

  answer(askersDigest: string): EventsAnswer {
    const digest = this.#digest;
    if (askersDigest === digest) return { digest };
    if (!this.#included.includes(askersDigest)) this.news += 1;
    return { digest, log: this.#events };
  }

  /** False if the peer sent none, as `agent once` does. */
  take(answer: unknown): boolean {
    if (!isFields(answer) || typeof answer['digest'] !== 'string') return false;
    this.add(answer['log']);
    this.#include(answer['digest']);
    return true;
  }

  #include(digest: string): void {
    this.#included = [...new Set([digest, ...this.#included])].slice(0, rememberedDigests);
  }
}
