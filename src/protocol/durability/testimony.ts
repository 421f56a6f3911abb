/**
 * Derives what a replica can say of the commits that it acknowledged, from its state and its agent's notes (the successor
 * rule in docs/internals/protocol.md). Pure.
 */

import type { DurabilityReport } from '../terms/durability-report.ts';
import type { Gtids } from '../terms/types.ts';

/**
 * Noted when the relay log had these marks, and the primary then reported `needs`. Whatever the replica acknowledged before
 * is in `needs`. Whatever it acknowledges afterwards stays in its relay log, as long as one mark does not change.
 */
export type WitnessNote = {
  readonly epoch: number;
  readonly voters: number;
  readonly marks: readonly string[];
  readonly needs: string;
};

/** Noted before the receiver is stopped, and again with `gtids` afterwards. From then on the relay log may be lost. */
export type DrainNote = {
  readonly epoch: number;
  /** The agent itself stopped the receiver, so it starts it again if the primary stays. */
  readonly resumes: boolean;
  readonly gtids?: string;
  readonly witness?: NonNullable<DurabilityReport['witness']>;
};

export interface Replica {
  /** Its replication is set up from the epoch's primary. */
  readonly follows: boolean;
  readonly receives: boolean;
  readonly marks: readonly string[];
  /** What it has executed or received of other servers' transactions. */
  readonly holds: string;
}

export interface Notes {
  readonly witness?: WitnessNote | undefined;
  readonly drain?: DrainNote | undefined;
}

export const unionOf = (...sets: readonly (string | undefined)[]): string =>
  [...new Set(sets.flatMap((set) => (set ?? '').split(',')))].filter((part) => part !== '').join(',');

/** The note is of this epoch, and the relay log was not dropped since. */
export const isCurrent = (
  note: WitnessNote | undefined,
  epoch: number,
  marks: readonly string[],
): note is WitnessNote => note?.epoch === epoch && note.marks.some((mark) => marks.includes(mark));

/** What this replica reports as a witness. `epoch`: the newest that was activated. */
export const testimonyOf = (
  epoch: number,
  { follows, receives, marks, holds }: Replica,
  notes: Notes,
  gtid: Pick<Gtids, 'contains'>,
): Pick<DurabilityReport, 'witness' | 'received'> => {
  const drained = notes.drain?.epoch === epoch && notes.drain.gtids !== undefined ? notes.drain : undefined;
  const noted = notes.witness;
  const isWhole = isCurrent(noted, epoch, marks) && gtid.contains(holds, noted.needs);
  const witness = drained?.witness ?? (isWhole ? { epoch, voters: noted.voters } : undefined);
  if (!follows && drained === undefined && witness === undefined) return {};
  const isNoted = drained?.gtids !== undefined && (!follows || gtid.contains(drained.gtids, holds));
  const final = isNoted && !(follows && receives);
  const gtids = final ? drained.gtids : unionOf(drained?.gtids, holds);
  return { ...(witness === undefined ? {} : { witness }), received: { epoch, gtids, final } };
};
