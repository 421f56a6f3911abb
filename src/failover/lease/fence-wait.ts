/**
 * Computes the fence wait: when every older primary is certainly read-only, by proof or because its lease has expired (the
 * lease rule in docs/internals/protocol.md). Pure.
 */

import { activationOf, isFromTakeover, lastActivated, sameHolder } from '../../cluster/record/epochs.ts';
import { newestVoters } from '../../cluster/voters/listed.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ActivationEntry, ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { chainedTo, unleased } from '../election/takeovers.ts';
import { addressOf, nameAt } from '../role/address.ts';
import { successorOf, unsettled } from '../role/evidence.ts';
import { freshServer } from '../role/server-report.ts';
import { type RoleInput, takeoverGraceMs } from '../role/types.ts';
import { isOff, isTerminatedAt, recordStatusOf } from '../role/voters.ts';
import { fenceEnd, formerTerms, termsOf } from './terms.ts';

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
 * The address of the primary that this epoch directly succeeds. A takeover gives it no grace period: in every record that it can
 * have read, it either holds the highest epoch, and needs a lease, or sees this claim and fences its server.
 */
const predecessorOf = (input: RoleInput, record: RoleRecord | undefined, top: ClaimEntry) => {
  const opened = record && lastActivated(record);
  return opened?.epoch === top.epoch - 1 ? addressOf(input, opened.holder.instance) : undefined;
};

/**
 * Hosts that may be writable without an epoch. A takeover makes its successor writable before that host claims (the fencing
 * rule). So this applies to any host named by a recovery that ended before this claim. No lease limits it, only the takeover's
 * grace period. It is proved fenced once its agent has acknowledged this epoch and reports the server read-only.
 */
const writableWithoutEpoch = (input: RoleInput, top: ClaimEntry, claimed: number): readonly string[] => {
  const recoveries = input.arbiter?.kind === 'known' ? input.arbiter.value.recoveries : [];
  const record = lastKnown(input.roles)?.value;
  const voters = record === undefined ? [] : (newestVoters(record)?.members ?? []);
  const isElected = top.elected !== undefined && record !== undefined && input.arbiter !== undefined;
  const later = isElected && input.arbiter?.kind === 'known' ? unsettled(record, input.arbiter.value) : [];
  const isArbiterDown = isElected && input.arbiter?.kind === 'unknown';
  const concerned = recoveries.filter(
    (one) => top.recoveries.includes(one.uid) || one.uid === top.recoveryUid || later.includes(one),
  );
  const named = concerned
    .filter(({ kind }) => kind === 'master' || kind === 'takeover')
    .flatMap((recovery) => {
      const successor = successorOf(recovery);
      if (successor !== undefined) return [successor.host];
      // If the raft leader died during the recovery, it is unknown which successor it had chosen.
      const others = voters.filter(({ address }) => address !== recovery.failed.host);
      return recovery.endedAt === undefined ? others.map(({ address }) => address) : [];
    });
  // A running takeover may make its successor writable after that host has reported.
  const mayRun = isArbiterDown || (isElected && concerned.some(({ endedAt }) => endedAt === undefined));
  const chained = mayRun ? chainedTo(input, record) : [];

  return [...new Set([...named, ...chained, ...(isArbiterDown ? unleased(record) : [])])]
    .filter((address) => address !== input.self.address && address !== predecessorOf(input, record, top))

    .filter((address) => {
      const instance = voters.find((voter) => voter.address === address)?.instance;
      if (instance === undefined) return !isTerminatedAt(input, address);
      const closed = freshServer(input, instance).readOnly === true;
      const acknowledged = recordStatusOf(input, instance)?.acknowledged === top.epoch;
      const isProved = closed && acknowledged && !chained.includes(address);
      return !isProved && !isOff(input, instance, claimed);
    })
    .map((address) => nameAt(input, address));
};

/** With fast fencing, Orchestrator has already made a recovery's successor writable. Any other claimant waits for the fence. */
export const isPromotedByArbiter = ({ fencing }: RoleInput, { recoveryUid }: ClaimEntry): boolean =>
  fencing === 'fast' && recoveryUid !== null;

/**
 * When the last of the holders' leases expires, each by its holder's own terms. An unknown entry gets the longest terms.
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
      const isBounded = roleStore === 'ssm' && entry.terms?.named === true;
      return fenceEnd(isBounded ? Math.min(claimed, lastProof) : claimed, termsOf(entry, roleStore));
    }),
  );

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
  // Its agent may have hung since the claim. Then the grace period limits the server, not the lease of its epoch.
  const taken = open.filter(
    (entry) => isFromTakeover(entry) && activationOf(record, entry.epoch) === undefined,
  );
  const graced = isPromotedByArbiter(input, top)
    ? []
    : [...writableWithoutEpoch(input, top, claimed), ...taken.map(nameOf)];
  if (graced.length > 0) {
    // The version of the agent that enforces that grace period is unknown, so use the longest terms.
    const { closeMs, marginMs } = formerTerms;
    const until = claimed + takeoverGraceMs + closeMs + marginMs;
    return { until, previousClosed: 'lease', unproved: [...new Set([...unproved, ...graced])] };
  }
  if (unproved.length === 0) {
    const previousClosed = older.every(({ closed }) => closed === 'ack') ? 'ack' : 'gone';
    return { until: claimed, previousClosed, unproved };
  }
  if (isPromotedByArbiter(input, top)) return { until: claimed, previousClosed: 'none', unproved };
  const until = leasesOver(input, [...open, ...unseen.map(() => ({}))], claimed, input.claimed?.lastProof);
  return { until, previousClosed: 'lease', unproved };
};
