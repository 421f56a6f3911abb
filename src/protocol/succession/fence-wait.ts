/**
 * Computes the fence wait: when every older primary is certainly read-only, by proof or because its lease has expired (the
 * lease rule in docs/internals/protocol.md). Pure.
 */

import { defaultTerms, longestTerms } from '../../model/lease.ts';
import type { ActivationEntry, ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { fenceEnd, termsOf } from '../lease/terms.ts';
import { lastActivated, sameHolder } from '../record/epochs.ts';
import { addressOf, nameAt } from '../terms/address.ts';
import { premisesReport, skipsWaitIn } from '../terms/premises-report.ts';
import { freshServer } from '../terms/server-report.ts';
import { type RoleInput, takeoverGraceMs } from '../terms/types.ts';
import { isOff, recordStatusOf, reportsOf } from '../terms/voters.ts';

export interface FenceWait {
  /** From this monotonic instant on, no other server is writable. */
  readonly until: number;
  readonly previousClosed: ActivationEntry['previousClosed'];
  /** Names of the hosts that are not proved fenced. */
  readonly unproved: readonly string[];
}

/**
 * The holder's instance now has other data, and its unit's only server is read-only, whichever data that runs on. This was seen
 * after its agent acknowledged a higher epoch. That agent activates no lower epoch, even if the old data is put back. Not for
 * static members: their ids are only configured, so the machine that claimed may still run beside its replacement.
 */
const isReplaced = (input: RoleInput, { epoch, holder }: ClaimEntry): boolean => {
  if (input.unproved === true) return false;
  if (holder.instance === input.self.instance) return !input.local.open;
  const status = recordStatusOf(input, holder.instance);
  const { server, readOnly } = freshServer(input, holder.instance);
  const isOther = server !== undefined && server !== holder.server;
  return isOther && readOnly === true && status?.closedEpochs.includes(epoch) === true;
};

/**
 * What proves an earlier holder fenced. `ack`: its agent reports that it has released the epoch for good. This server's own older
 * epochs count too, because it is seen read-only or becomes writable for the new epoch. `gone`: the machine is terminated, or was
 * seen stopped after t_claim.
 */
const fencedBy = (input: RoleInput, entry: ClaimEntry, claimed: number): 'ack' | 'gone' | undefined => {
  const { epoch, holder } = entry;
  if (sameHolder(holder, input.self)) return 'ack';
  const status = recordStatusOf(input, holder.instance);
  const reported = status?.holder !== undefined && sameHolder(status.holder, holder);
  if ((reported && status.closedEpochs.includes(epoch)) || isReplaced(input, entry)) return 'ack';
  return isOff(input, holder.instance, claimed) ? 'gone' : undefined;
};

/** The epochs below `below`, back to and including the newest activated one. Any of their holders may be writable. */
export const mayBeWritable = (record: RoleRecord, below: number): readonly ClaimEntry[] => {
  const opened = lastActivated(record)?.epoch ?? 0;
  return record.writers.filter((entry) => entry.epoch >= opened && entry.epoch < below);
};

/**
 * The epochs in that range that this reading lacks. Epochs are consecutive, so a gap means that the store may be lagging.
 * The unknown holder may be writable like any other.
 */
const unread = (record: RoleRecord, below: number): readonly string[] => {
  const first = Math.max(1, lastActivated(record)?.epoch ?? 0);
  const epochs = Array.from({ length: Math.max(0, below - first) }, (_, i) => first + i);
  return epochs
    .filter((epoch) => record.writers.every((entry) => entry.epoch !== epoch))
    .map((epoch) => `the unknown holder of epoch ${epoch}`);
};

/**
 * When the last of the holders' leases expires, each by its holder's own terms.
 * `lastProof`: the last time that a voter renewed a lease. It bounds a lease only if voters are the only source of renewals, and
 * the holder names its epoch when it asks for one.
 */
export const leasesOver = (
  { roleStore }: Pick<RoleInput, 'roleStore'>,
  holders: readonly Pick<ClaimEntry, 'terms'>[],
  claimed: number,
  lastProof = claimed,
): number =>
  Math.max(
    ...holders.map((entry) => {
      const isBounded = roleStore === 'ssm' && entry.terms.named === true;
      return fenceEnd(isBounded ? Math.min(claimed, lastProof) : claimed, termsOf(entry));
    }),
  );

/** A holder whose commits do not all wait for a voter is stopped only by its fence, so the wait includes the time for that. */
const withTimeToFence = (input: RoleInput, entry: ClaimEntry): Pick<ClaimEntry, 'terms'> => {
  const { primaryPremises } = premisesReport.anyAge(reportsOf(input, input.self.instance), input.service);
  return entry.terms.gated && skipsWaitIn(entry.epoch, primaryPremises)
    ? { terms: { ...entry.terms, closeMs: defaultTerms.closeMs } }
    : entry;
};

/** The fence wait of this host's claim. `claimed` is t_claim: when a majority had acknowledged the epoch. */
export const fenceWaitOf = (
  input: RoleInput,
  record: RoleRecord,
  top: ClaimEntry,
  claimed: number,
): FenceWait => {
  const older = mayBeWritable(record, top.epoch).map((entry) => ({
    entry,
    closed: fencedBy(input, entry, claimed),
  }));
  const nameOf = ({ holder: { instance } }: ClaimEntry): string =>
    nameAt(input, addressOf(input, instance) ?? instance);
  const open = older.filter(({ closed }) => closed === undefined).map(({ entry }) => entry);
  const unseen = unread(record, top.epoch);
  const unproved = [...open.map(nameOf), ...unseen];
  const graced = arbiter.withoutLease(input, record, top, open, claimed);
  if (graced.length > 0) {
    // No claim records the terms of the agent that enforces that grace period.
    const until = claimed + takeoverGraceMs + longestTerms.closeMs + defaultTerms.marginMs;
    return { until, previousClosed: 'lease', unproved: [...new Set([...unproved, ...graced])] };
  }
  if (unproved.length === 0) {
    const previousClosed = older.every(({ closed }) => closed === 'ack') ? 'ack' : 'gone';
    return { until: claimed, previousClosed, unproved };
  }
  const holders = [
    ...open.map((entry) => withTimeToFence(input, entry)),
    ...unseen.map(() => ({ terms: longestTerms })),
  ];
  const until = leasesOver(input, holders, claimed, input.claimed?.lastProof);
  return { until, previousClosed: 'lease', unproved };
};
