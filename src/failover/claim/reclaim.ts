/**
 * A writer that was taken for dead, and writes: it was back before its successor claimed, which waits for as long as it lives
 * (the claim rule). The recovery has moved every replica below that one. A new epoch of the writer settles it: the others
 * follow whoever holds the highest (the reopening rule in docs/roles.md). Pure.
 */
import type { ServerAddress } from '../../model/arbiter.ts';
import type { RoleRecord, VotersEntry, WriterEntry } from '../../model/roles.ts';
import { isHere, nameAt } from '../role/address.ts';
import { askAnew } from '../role/clear.ts';
import { currentRecovery, isRunning, successorOf } from '../role/evidence.ts';
import type { RoleDecision, RoleInput } from '../role/types.ts';
import { peerOf, provedByVoters, publishedBy } from '../role/voters.ts';
import { claimOf } from './claimant.ts';

const publishedAt = (input: RoleInput, entry: VotersEntry, { host }: ServerAddress) => {
  const voter = entry.members.find(({ address }) => address === host);
  return publishedBy(voter && peerOf(input, voter.instance), input.service);
};

/**
 * For the open writer; undefined while nobody else was named. With fast fencing the successor is open, and the higher epoch
 * counts. The new epoch closes the writer until it is opened: so that this takes a second, all that its opening asks for
 * must be there.
 */
export const decideReclaim = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: WriterEntry,
): RoleDecision | undefined => {
  const { arbiter, fencing } = input;
  if (arbiter?.kind !== 'known' || fencing === 'fast') return undefined;
  const view = arbiter.value;
  const recovery = currentRecovery(input, record, view);
  // A takeover closes the old writer itself. Acknowledged, each still names whom no epoch rules out: it would claim as soon
  // as this agent is silent, with the data of that day.
  if (recovery === undefined || (recovery.kind === 'takeover' && !recovery.acknowledged)) return undefined;
  const successor = successorOf(recovery);
  if (successor === undefined || isHere(input, successor)) return undefined;
  const opensAtOnce =
    publishedAt(input, entry, successor).readOnly === true &&
    !view.recoveries.some(isRunning) &&
    askAnew(input, view) === undefined &&
    provedByVoters(input, entry, top.epoch) !== undefined;
  if (!opensAtOnce) return undefined;
  return claimOf(input, record, entry, top, {
    recoveryUid: null,
    reason: 'the writer lived',
    because: `recovery ${recovery.uid} moved the replicas to ${nameAt(input, successor.host)}, and this server lives and writes`,
    // Nobody else has what it wrote since: with that asked for, none could succeed it before they caught up.
    baseGtid: top.baseGtid,
  });
};
