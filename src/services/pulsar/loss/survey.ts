/** Finds the ledgers that lack copies, one by one, for `agent ledgers`. */
import { placementOf } from '../bookkeeper/copies/census.ts';
import type { StoredLedger } from '../bookkeeper/copies/ledgers.ts';
import { type Owner, ownerOf } from '../bookkeeper/copies/owner.ts';
import { conditionOf, type StandingOf } from '../bookkeeper/copies/standing.ts';

export interface UnreadableLedger extends Owner, Pick<StoredLedger, 'path'> {
  readonly id: string;
  /** Undefined if it was still being written. */
  readonly entries: number | undefined;
  readonly bytes: number;
  /** Those of its bookies whose copies do not count. */
  readonly bookies: readonly string[];
}

export interface Survey {
  readonly total: number;
  readonly short: number;
  readonly unreachable: readonly UnreadableLedger[];
  readonly lost: readonly UnreadableLedger[];
}

export const surveyLedgers = async (
  all: AsyncIterable<StoredLedger> | Iterable<StoredLedger>,
  standingOf: StandingOf,
  unmendable: readonly string[] = [],
): Promise<Survey> => {
  const survey = {
    total: 0,
    short: 0,
    unreachable: [] as UnreadableLedger[],
    lost: [] as UnreadableLedger[],
  };
  for await (const { id, path, ledger } of all) {
    survey.total += 1;
    if (ledger === undefined) continue;
    const placement = placementOf(ledger);
    const condition = unmendable.includes(String(id)) ? 'lost' : conditionOf(placement, standingOf);
    if (condition === 'short') survey.short += 1;
    else if (condition !== 'whole') {
      const bookies = placement.named.filter((bookie) => standingOf(bookie) !== 'up');
      const { entries, bytes } = ledger;
      survey[condition].push({ id: String(id), path, entries, bytes, bookies, ...ownerOf(ledger) });
    }
  }
  return survey;
};
