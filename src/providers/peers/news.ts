/**
 * Tells the agents that follow this one of each change in its status: their request is held until there is one (the news rule in
 * docs/internals/protocol.md).
 */
import type { Clock } from '../../host/clock/port.ts';
import { holdMs, type News, newsId } from '../../model/peer.ts';
import { randomId } from './exchange.ts';

export class OwnNews {
  readonly #clock: Clock;
  readonly #run = randomId().slice(0, 12);
  #number = 0;
  readonly #held = new Set<AbortController>();
  /** When each address last sent a request that could be held, ms since boot. */
  readonly #followers = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get latest(): Pick<News, 'run' | 'number'> {
    return { run: this.#run, number: this.#number };
  }

  announce(): void {
    this.#number += 1;
    for (const held of this.#held) held.abort();
  }

  /** Whether the agent there gets news without being woken. */
  isFollowedFrom(address: string): boolean {
    return this.#clock.now().mono - (this.#followers.get(address) ?? Number.NEGATIVE_INFINITY) < 2 * holdMs;
  }

  /** Waits for news after that id, and returns for how many ms. An empty id asks for the status at once. */
  async after(id: string, from: string): Promise<number> {
    const began = this.#clock.now().mono;
    if (id !== '') this.#followers.set(from, began);
    if (id !== newsId(this.latest)) return 0;
    const held = new AbortController();
    this.#held.add(held);
    await this.#clock.sleep(holdMs, held.signal).catch(() => undefined);
    this.#held.delete(held);
    return this.#clock.now().mono - began;
  }
}
