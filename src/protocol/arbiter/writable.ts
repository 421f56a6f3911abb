/**
 * Finds the servers that Orchestrator has made writable, or may have, while it has that right (the takeover rule in
 * docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { activationOf, lastActivated, sameHolder } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { addressOf, isHere, nameAt } from '../terms/address.ts';
import { freshServer } from '../terms/server-report.ts';
import { type RoleInput, takeoverGraceMs } from '../terms/types.ts';
import { isOff, isTerminatedAt, recordStatusOf } from '../terms/voters.ts';
import { currentRecovery, movingRecoveries, settledBy, successorOf, unsettled } from './recoveries.ts';
import { recordsNoTakeovers, rulesOutTakeovers } from './right.ts';
import { chainedTo, unleased } from './takeovers.ts';

/** The takeover that may have made this server writable: the newest unclaimed one, or the one that led to the highest epoch. */
const takeoverOf = (input: RoleInput, record: RoleRecord, top: ClaimEntry) => {
  if (input.arbiter?.kind !== 'known') return undefined;
  const view = input.arbiter.value;
  const own = sameHolder(top.holder, input.self);
  const recovery = own
    ? movingRecoveries(input, record, view.recoveries).find((r) => r.uid === top.recoveryUid)
    : currentRecovery(input, record, view);
  if (recovery === undefined) return undefined;
  const successor = successorOf(recovery);
  return successor === undefined || isHere(input, successor) ? { recovery, view } : undefined;
};

/**
 * Whether a takeover made this server writable, and the old primary read-only. This server may then stay writable while it
 * claims the epoch, but `/primary` does not report it as the primary yet.
 */
export const hasMadeWritable = (input: RoleInput, record: RoleRecord, top: ClaimEntry): boolean => {
  const { openSince } = input.local;
  const opened = lastActivated(record);
  if (openSince === undefined || opened === undefined || recordsNoTakeovers(record)) return false;
  if (input.at.mono - openSince > takeoverGraceMs) return false;
  if (top.epoch !== opened.epoch && !sameHolder(top.holder, input.self)) return false;
  const holder = addressOf(input, opened.holder.instance);
  const seen = takeoverOf(input, record, top)?.view.servers.find((s) => s.address.host === holder);
  return seen?.alive === true && seen.readOnly;
};

/**
 * The address of the primary that this epoch directly succeeds. A takeover gives it no grace period: in every record that it can
 * have read, it either holds the highest epoch, and needs a lease, or sees this claim and fences its server.
 */
const predecessorOf = (input: RoleInput, record: RoleRecord, top: ClaimEntry) => {
  const opened = lastActivated(record);
  return opened?.epoch === top.epoch - 1 ? addressOf(input, opened.holder.instance) : undefined;
};

/**
 * Hosts that may be writable without an epoch. A takeover makes its successor writable before that host claims (the fencing
 * rule). So this applies to any host named by a recovery that ended before this claim. No lease limits it, only the takeover's
 * grace period. It is proved fenced once its agent has acknowledged this epoch and reports the server read-only.
 */
const writableWithoutEpoch = (
  input: RoleInput,
  record: RoleRecord,
  top: ClaimEntry,
  claimed: number,
): readonly string[] => {
  const view = input.arbiter?.kind === 'known' ? input.arbiter.value : undefined;
  const voters = newestVoters(record)?.members ?? [];
  const isElected = top.elected !== undefined && input.arbiter !== undefined;
  const isArbiterDown = isElected && view === undefined;
  const concerned = [
    ...settledBy(input, record, top),
    ...(view?.recoveries ?? []).filter(({ uid }) => uid === top.recoveryUid),
    ...(isElected && view !== undefined ? unsettled(record, view) : []),
  ];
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

export const withoutLease = (
  input: RoleInput,
  record: RoleRecord,
  top: ClaimEntry,
  unfenced: readonly ClaimEntry[],
  claimed: number,
): readonly string[] => {
  if (rulesOutTakeovers(input, record)) return [];
  // Its agent may have hung since the claim. Then the grace period limits the server, not the lease of its epoch.
  const taken = unfenced
    .filter((entry) => entry.takeover === true && activationOf(record, entry.epoch) === undefined)
    .map(({ holder: { instance } }) => nameAt(input, addressOf(input, instance) ?? instance));
  return [...writableWithoutEpoch(input, record, top, claimed), ...taken];
};
