/**
 * Where the configuration wants it: when a replica is to begin anew without a person. Never while the old data of an earlier time is
 * kept: so it happens once, and then somebody has to look.
 */
import type { Facts } from '../model/facts.ts';
import { lastKnown } from '../model/reading.ts';
import type { RebuildView } from '../model/rebuild.ts';

/** For so long the same cause has to be seen, ms: a failover may mend it, or a person. */
const patienceMs = 300_000;
/** Hosts that have it at once begin one after the other, ms. */
const apartMs = 60_000;

export class SelfRebuild {
  #since: { readonly cause: string; readonly mono: number } | undefined;

  /** Why it is to begin now; after that it has to wait as long again. */
  due({ cause, kept, going }: RebuildView, facts: Facts): string | undefined {
    const { mono } = facts.at;
    if (cause === undefined || kept.length > 0 || going !== undefined) {
      this.#since = undefined;
      return undefined;
    }
    if (this.#since?.cause !== cause) this.#since = { cause, mono };
    const own = lastKnown(facts.identity)?.value.instance ?? '';
    const rank = facts.peers.filter(({ instance }) => instance < own).length;
    if (mono - this.#since.mono < patienceMs + rank * apartMs) return undefined;
    this.#since = undefined;
    return cause;
  }
}
