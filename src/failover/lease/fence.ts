/** Whether every older writer is closed: proved, or waited for (the lease rule in docs/roles.md). Pure. */
import { newestVoters } from '../../membership/listed.ts';
import { lastKnown } from '../../model/reading.ts';
import type { OpenedEntry, RoleRecord, WriterEntry } from '../../model/roles.ts';
import { isFromTakeover, lastOpened, openedOf, sameHolder } from '../record/epochs.ts';
import { addressOf, nameAt } from '../role/address.ts';
import { successorOf } from '../role/evidence.ts';
import { type RoleInput, takeoverGraceMs } from '../role/types.ts';
import { isOff, isTerminatedAt, peerOf, publishedBy, wordOf } from '../role/voters.ts';
import { fenceEnd, formerTerms, termsOf } from './terms.ts';

export interface Fence {
  /** From this monotonic instant on nobody else is open. */
  readonly until: number;
  readonly previousClosed: OpenedEntry['previousClosed'];
  /** Whose closing nothing proves, by name. */
  readonly unproved: readonly string[];
}

/**
 * The instance has other data now, and the one server that its unit runs is closed: whichever data that is. It was looked
 * at after its agent had acknowledged a higher epoch, below which that agent opens nothing, the old data put back or not.
 * A static member's id is only what somebody wrote: the machine that claimed may run on beside one that took its place.
 */
const isReplaced = (input: RoleInput, { epoch, holder }: WriterEntry): boolean => {
  if (input.unproved === true) return false;
  if (holder.instance === input.self.instance) return !input.local.open;
  const word = wordOf(input, holder.instance);
  const { server, readOnly } = publishedBy(peerOf(input, holder.instance), input.service);
  const isOther = server !== undefined && server !== holder.server;
  return isOther && readOnly === true && word?.closedEpochs.includes(epoch) === true;
};

/**
 * `ack`: its own agent says that it closed this epoch and will not open it; an own older epoch counts, because this
 * server is seen closed or opens for the new one. `gone`: its machine is terminated, or stopped after t_claim.
 */
const closedBy = (input: RoleInput, entry: WriterEntry, claimed: number): 'ack' | 'gone' | undefined => {
  const { epoch, holder } = entry;
  if (sameHolder(holder, input.self)) return 'ack';
  const word = wordOf(input, holder.instance);
  const told = word?.holder !== undefined && sameHolder(word.holder, holder);
  if ((told && word.closedEpochs.includes(epoch)) || isReplaced(input, entry)) return 'ack';
  return isOff(input, holder.instance, claimed) ? 'gone' : undefined;
};

/** Epochs below this one, back to and including the newest that was opened: any of their holders may be open. */
export const mayBeOpen = (record: RoleRecord, below: number): readonly WriterEntry[] => {
  const opened = lastOpened(record)?.epoch ?? 0;
  return record.writers.filter((entry) => entry.epoch >= opened && entry.epoch < below);
};

/**
 * An epoch among them whose entry this reading lacks, though they are claimed one after the other: the store may be behind,
 * and its holder may be open like any other.
 */
const unread = (record: RoleRecord, below: number): readonly string[] => {
  const first = Math.max(1, lastOpened(record)?.epoch ?? 0);
  const epochs = Array.from({ length: Math.max(0, below - first) }, (_, i) => first + i);
  return epochs
    .filter((epoch) => record.writers.every((entry) => entry.epoch !== epoch))
    .map((epoch) => `whoever holds epoch ${epoch}`);
};

/**
 * A takeover opens its successor before that one claims (the closing rule): whom a recovery named that had ended before
 * this claim may be open without an epoch, and no lease bounds that, but the grace. Its agent's word that it is closed,
 * after it acknowledged this epoch, is a proof.
 */
const openWithoutEpoch = (input: RoleInput, top: WriterEntry, claimed: number): readonly string[] => {
  const recoveries = input.arbiter?.kind === 'known' ? input.arbiter.value.recoveries : [];
  const record = lastKnown(input.roles)?.value;
  const voters = record === undefined ? [] : (newestVoters(record)?.members ?? []);
  const named = recoveries
    .filter(({ uid }) => top.recoveries.includes(uid) || uid === top.recoveryUid)
    .filter(({ kind }) => kind === 'master' || kind === 'takeover')
    .flatMap((recovery) => {
      const successor = successorOf(recovery);
      if (successor !== undefined) return [successor.host];
      // Whom it chose before its leader died, nobody tells.
      const others = voters.filter(({ address }) => address !== recovery.failed.host);
      return recovery.endedAt === undefined ? others.map(({ address }) => address) : [];
    });
  return [...new Set(named)]
    .filter((address) => address !== input.self.address)
    .filter((address) => {
      const instance = voters.find((voter) => voter.address === address)?.instance;
      if (instance === undefined) return !isTerminatedAt(input, address);
      const closed = publishedBy(peerOf(input, instance), input.service).readOnly === true;
      const acknowledged = wordOf(input, instance)?.acknowledged === top.epoch;
      return !(closed && acknowledged) && !isOff(input, instance, claimed);
    })
    .map((address) => nameAt(input, address));
};

/** Fast fencing: the arbiter has opened it already. What no recovery chose is opened by its agent alone, and waits as ever. */
export const isOpenedByArbiter = ({ fencing }: RoleInput, { recoveryUid }: WriterEntry): boolean =>
  fencing === 'fast' && recoveryUid !== null;

/**
 * The end of the longest lease, each by its holder's own terms; one whose entry is not known has the longest of all.
 * `lastProof`: since when no voter has prolonged one. That bounds the lease of a holder whose questions are told from others,
 * where only voters prove anything.
 */
export const leasesOver = (
  { roleStore }: Pick<RoleInput, 'roleStore'>,
  holders: readonly Pick<WriterEntry, 'terms'>[],
  claimed: number,
  lastProof = claimed,
): number =>
  Math.max(
    ...holders.map((entry) => {
      const isBounded = roleStore === 'ssm' && entry.terms?.named === true;
      return fenceEnd(isBounded ? Math.min(claimed, lastProof) : claimed, termsOf(entry, roleStore));
    }),
  );

/** `claimed`: t_claim, since when a majority acknowledged the epoch. */
export const fenceOf = (input: RoleInput, record: RoleRecord, top: WriterEntry, claimed: number): Fence => {
  const older = mayBeOpen(record, top.epoch).map((entry) => ({
    entry,
    closed: closedBy(input, entry, claimed),
  }));
  const nameOf = ({ holder: { instance } }: WriterEntry): string =>
    nameAt(input, addressOf(input, instance) ?? instance);
  const open = older.filter(({ closed }) => closed === undefined).map(({ entry }) => entry);
  const unseen = unread(record, top.epoch);
  const unproved = [...open.map(nameOf), ...unseen];
  // Its agent may hang since it claimed: the server is still on the grace, and not on the lease of its epoch.
  const taken = open.filter((entry) => isFromTakeover(entry) && openedOf(record, entry.epoch) === undefined);
  const graced = isOpenedByArbiter(input, top)
    ? []
    : [...openWithoutEpoch(input, top, claimed), ...taken.map(nameOf)];
  if (graced.length > 0) {
    // Nothing tells by which version of an agent that server is held to the grace.
    const { closeMs, marginMs } = formerTerms;
    const until = claimed + takeoverGraceMs + closeMs + marginMs;
    return { until, previousClosed: 'lease', unproved: [...new Set([...unproved, ...graced])] };
  }
  if (unproved.length === 0) {
    const previousClosed = older.every(({ closed }) => closed === 'ack') ? 'ack' : 'gone';
    return { until: claimed, previousClosed, unproved };
  }
  if (isOpenedByArbiter(input, top)) return { until: claimed, previousClosed: 'none', unproved };
  const until = leasesOver(input, [...open, ...unseen.map(() => ({}))], claimed, input.claimed?.lastProof);
  return { until, previousClosed: 'lease', unproved };
};
