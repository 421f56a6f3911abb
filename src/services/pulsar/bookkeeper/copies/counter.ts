/** Keeps a census of the ledgers, and takes the next one beside the cycles: a large cluster's takes longer than a cycle may wait. */
import { runningMs } from '../../../../lib/running.ts';
import type { Registry } from '../registry.ts';
import { type Census, takeCensus } from './census.ts';
import { eachLedger, type ReadZnodes } from './ledgers.ts';
import { OpenSizes } from './open-sizes.ts';
import { type Pace, paceAfter, workOf } from './pace.ts';

export interface Count extends Census {
  /** No bookie has come, gone or become read-only since the census began. So it has every ledger of those that take no writes. */
  readonly isCurrent: boolean;
  /** Of the copying, if that has begun. */
  readonly rate?: number | undefined;
}

/** The least time between two censuses, ms, and the same in multiples of what the last one took. */
const rests = {
  changed: { ms: 0, times: 1 },
  copying: { ms: 2_000, times: 4 },
  quiet: { ms: 60_000, times: 200 },
};

const keyOf = ({ cluster, known, writable, readOnly }: Registry): string =>
  JSON.stringify([cluster, known, writable, readOnly]);

export class Counter {
  readonly sizes = new OpenSizes();
  #last: { readonly census: Census; readonly key: string; readonly pace: Pace } | undefined;
  #ended = { at: Number.NEGATIVE_INFINITY, tookMs: 0 };
  #running: Promise<void> | undefined;
  readonly #now: () => number;

  constructor(now = runningMs) {
    this.#now = now;
  }

  /** Starts a census if one is due. Resolves when none runs; a failure keeps the last one. */
  refresh(registry: Registry, read: ReadZnodes): Promise<void> {
    if (this.#running === undefined && this.#isDue(registry)) {
      const began = this.#now();
      this.#running = takeCensus(this.sizes.addTo(eachLedger(read), registry))
        .then((census) => this.#keep(census, registry))
        .catch(() => undefined)
        .finally(() => {
          this.#ended = { at: this.#now(), tookMs: this.#now() - began };
          this.#running = undefined;
        });
    }
    return this.#running ?? Promise.resolve();
  }

  count(registry: Registry): Count | undefined {
    const last = this.#last;
    return last && { ...last.census, isCurrent: last.key === keyOf(registry), rate: last.pace.rate };
  }

  #isDue(registry: Registry): boolean {
    const last = this.#last;
    const { ms, times } =
      rests[last?.key !== keyOf(registry) ? 'changed' : last.pace.cost > 0 ? 'copying' : 'quiet'];
    return this.#now() - this.#ended.at >= Math.max(ms, times * this.#ended.tookMs);
  }

  #keep(census: Census, registry: Registry): void {
    const key = keyOf(registry);
    const left = census.groups.filter(({ named }) => named.some((id) => !registry.writable.includes(id)));
    const before = this.#last?.key === key ? this.#last.pace : undefined;
    this.#last = { census, key, pace: paceAfter(before, this.#now(), workOf(left)) };
  }
}
