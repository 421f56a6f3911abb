/** How much is left to copy, and how long that will take. Pure. */
import type { Work } from '../../../../cluster/reports/ledgers.ts';

/** Opening a ledger and updating its metadata take about as long as copying this many bytes. */
const bytesPerLedger = 256 * 1024;

export const costOf = ({ ledgers, bytes }: Work): number => bytes + ledgers * bytesPerLedger;

/** `rate`: the cost that is worked off in a ms. */
export const workOf = (groups: readonly Work[], rate?: number): Work => {
  const work = {
    ledgers: groups.reduce((sum, { ledgers }) => sum + ledgers, 0),
    bytes: groups.reduce((sum, { bytes }) => sum + bytes, 0),
    ...(groups.some(({ hasOpen }) => hasOpen) && { hasOpen: true }),
  };
  return { ...work, leftMs: rate === undefined ? undefined : Math.ceil(costOf(work) / rate / 1000) * 1000 };
};

/** The last count before the copying began, and the rate since then. */
export interface Pace {
  readonly mono: number;
  readonly cost: number;
  readonly ledgers: number;
  readonly rate?: number;
}

export const paceAfter = (before: Pace | undefined, mono: number, work: Work): Pace => {
  const [cost, { ledgers }] = [costOf(work), work];
  if (before === undefined || ledgers >= before.ledgers || cost === 0 || mono <= before.mono)
    return { mono, cost, ledgers };
  // The cost grows when open ledgers are closed, and their size becomes known.
  const done = Math.max(before.cost - cost, ((before.ledgers - ledgers) * cost) / ledgers);
  return { ...before, rate: done / (mono - before.mono) };
};
