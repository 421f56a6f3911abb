/** How much is left to copy, and how long that will take. */
import type { Work } from '../../../../cluster/reports/ledgers.ts';
import { bookiesOf } from '../ledger.ts';
import type { StoredLedger } from './ledgers.ts';

/** Opening a ledger and updating its metadata take about as long as copying this many bytes. */
const bytesPerLedger = 256 * 1024;

const costOf = ({ ledgers, bytes }: Work): number => bytes + ledgers * bytesPerLedger;

/** `rate`: the cost that is worked off in a ms. */
export const workOf = (groups: readonly Work[], rate?: number): Work => {
  const work = {
    ledgers: groups.reduce((sum, { ledgers }) => sum + ledgers, 0),
    bytes: groups.reduce((sum, { bytes }) => sum + bytes, 0),
    ...(groups.some(({ hasOpen }) => hasOpen) && { hasOpen: true }),
  };
  return { ...work, leftMs: rate === undefined ? undefined : Math.ceil(costOf(work) / rate / 1000) * 1000 };
};

/** Small ledgers are done first, and say little. So an estimate needs this share of the work, or this much time and an average ledger. */
const enough = { share: 0.1, ms: 60_000 };

/** Follows the copying from one census to the next. A ledger that is deleted meanwhile is no progress. */
export class Pace {
  /** The cost that is worked off in a ms. */
  rate: number | undefined;
  /** The ledgers on a bookie that takes no writes. */
  left: ReadonlySet<bigint> = new Set();
  /** The time of the last census before the copying began. */
  #since = 0;
  #done = 0;

  async *follow(
    all: AsyncIterable<StoredLedger>,
    writable: readonly string[],
    now: number,
  ): AsyncGenerator<StoredLedger> {
    const left = new Set<bigint>();
    const costs = { left: 0, done: this.#done };
    for await (const stored of all) {
      const { id, ledger, openBytes } = stored;
      const cost = costOf({ ledgers: 1, bytes: openBytes ?? ledger?.bytes ?? 0 });
      if (ledger !== undefined && bookiesOf(ledger).some((one) => !writable.includes(one))) {
        left.add(id);
        costs.left += cost;
      } else if (this.left.has(id)) costs.done += cost;
      yield stored;
    }
    this.left = left;
    this.#done = left.size === 0 ? 0 : costs.done;
    if (this.#done === 0) this.#since = now;
    const ms = now - this.#since;
    const isTypical = ms >= enough.ms && costs.done * left.size >= costs.left;
    const isEnough = isTypical || costs.done >= enough.share * (costs.done + costs.left);
    this.rate = ms > 0 && isEnough ? costs.done / ms : undefined;
  }
}
