/** Reads from the role record what became of an old primary's commits (the rejoin rule in docs/internals/protocol.md). Pure. */
import type { ClaimEntry, Holder, RoleRecord } from '../../model/roles.ts';
import { activationOf, highestClaim, sameHolder } from './epochs.ts';

/** A server's last epoch as the primary, and the epochs that were activated after it. */
export interface Succession {
  readonly held: ClaimEntry;
  readonly next: ClaimEntry;
  /** From `next` to the current epoch. */
  readonly later: readonly ClaimEntry[];
}

/**
 * The epochs since this server was the primary. Undefined unless the server was a primary, and another one holds the highest
 * epoch and has activated it.
 */
export const successionOf = (record: RoleRecord, holder: Holder): Succession | undefined => {
  const opened = record.writers.filter(({ epoch }) => activationOf(record, epoch) !== undefined);
  const held = opened.findLast((entry) => sameHolder(entry.holder, holder));
  if (held === undefined || opened.at(-1) !== highestClaim(record)) return undefined;
  const later = opened.filter(({ epoch }) => epoch > held.epoch);
  const [next] = later;
  return next === undefined ? undefined : { held, next, later };
};

/**
 * Whether what the old primary has beyond the current one was never acknowledged. A successor that was proved by the old
 * primary itself had all of its commits, so anything more was written on the read-only server, by somebody who got an OK.
 */
export const isProved = (record: RoleRecord, { held, next, later }: Succession): boolean => {
  // A takeover may have made the server writable for an epoch that was never activated.
  const mayHaveWritten = record.writers.some(
    (entry) => entry.epoch > held.epoch && sameHolder(entry.holder, held.holder) && entry.takeover === true,
  );
  const keptAll = ({ epoch, holder }: ClaimEntry, i: number): boolean =>
    activationOf(record, epoch)?.handover?.kind === 'complete' ||
    sameHolder(holder, (later[i - 1] ?? held).holder);
  const first = activationOf(record, next.epoch)?.handover;
  const byReplicas = first?.kind === 'complete' && first.by === 'replicas';
  return held.lossless !== undefined && byReplicas && !mayHaveWritten && later.every(keptAll);
};
