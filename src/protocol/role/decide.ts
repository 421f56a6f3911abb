/**
 * Makes one decision about this server's role from one reading (the rules from record to store-outage in
 * docs/internals/protocol.md). Fencing comes first and needs no role store. Activation needs the epoch confirmed in the same
 * pass. Pure.
 */

import { lastKnown } from '../../model/reading.ts';
import type { ClaimEntry, RoleRecord } from '../../model/roles.ts';
import { activationOf, highestClaim, lastActivated, sameHolder } from '../record/epochs.ts';
import type { VotersDecision } from '../record/voters/listed.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { decideAcknowledgement, doubtOf } from '../succession/acknowledge.ts';
import { unapplied } from '../succession/claim/claimant.ts';
import { decideClaim } from '../succession/claim/decide.ts';
import { decideDisconnect, drainOf } from '../succession/drain.ts';
import { decideElection } from '../succession/election/decide.ts';
import { decideOrdered } from '../succession/promotion/decide.ts';
import { addressOf } from '../terms/address.ts';
import { untilVotersAnswer } from '../terms/lost-state.ts';
import { freshServer } from '../terms/server-report.ts';
import {
  freshMs,
  type RefuseDecision,
  type RoleDecision,
  type RoleInput,
  type WaitDecision,
  wait,
} from '../terms/types.ts';
import { executedWhileWritable, peerOf } from '../terms/voters.ts';
import { decideActivation, decidePrimary, decideWithoutStore } from './activate.ts';
import { refuseWithoutGtids } from './adopted.ts';
import { mustFence } from './fence.ts';
import { decideFirstEpoch } from './first-epoch.ts';

const decideReplica = (input: RoleInput, top: ClaimEntry): RoleDecision => {
  const { holder, epoch } = top;
  if (holder.instance === input.self.instance) {
    return {
      kind: 'refuse',
      exit: 'refused',
      because: `epoch ${epoch} was activated on this instance with server identity ${holder.server}, but the data directory now has ${input.self.server}`,
      remedy:
        'put the data directory of the primary back, or promote a server that has the data: agent promote --writer-gone',
    };
  }
  const withoutGtids = refuseWithoutGtids(input, [input.self]);
  if (withoutGtids !== undefined) return withoutGtids;
  const address = addressOf(input, holder.instance);
  if (address === undefined) {
    return wait('the address of the primary is known', [holder.instance], `it holds epoch ${epoch}`);
  }
  if (!input.local.reachable) {
    return {
      kind: 'admit',
      because: `${holder.instance} is the primary of epoch ${epoch}: this server becomes its replica`,
    };
  }
  const published = freshServer(input, holder.instance);
  const executed = published.server === holder.server ? published.executed : undefined;
  return { kind: 'follow', epoch, writer: holder, address, ...(executed === undefined ? {} : { executed }) };
};

/**
 * A host that is not a voter replicates from the writable primary, so that it can become a voter. It never claims or becomes
 * writable, because the checks that ask "every voter" would miss it (the activation rule).
 */
const withoutVote = (
  input: RoleInput,
  record: RoleRecord,
  { until, for: whom, because, joins }: Extract<VotersDecision, { kind: 'wait' }>,
): RoleDecision => {
  const top = highestClaim(record);
  const isOpen = top !== undefined && activationOf(record, top.epoch) !== undefined;
  return joins === undefined || !isOpen || sameHolder(top.holder, input.self)
    ? wait(until, whom, because)
    : decideReplica(input, top);
};

/**
 * Handles a rejected replica. The arbiter has put this replica below a server that had less, and that source has rejected it. It
 * has nothing to drain, but the note of a drain makes its agent set replication up again once the next primary is writable.
 */
const turnedAway = (
  { local, durability }: RoleInput,
  epoch: number,
  because: string,
): RoleDecision | undefined =>
  local.source !== undefined && local.receives === false && durability?.report.received === undefined
    ? { kind: 'drain', step: 'note', epoch, because }
    : undefined;

/** A replica's next step while the primary moves. Undefined while it stays. */
const whileMoving = (input: RoleInput, record: RoleRecord): RoleDecision | undefined => {
  const drain = drainOf(input, record);
  const opened = lastActivated(record);
  if (drain === undefined || opened === undefined) return undefined;
  const { because, next } = drain;
  const isLeft = input.local.source === addressOf(input, opened.holder.instance);
  return (
    next ??
    (isLeft ? unapplied(input, because) : turnedAway(input, opened.epoch, because)) ??
    wait('the next primary is writable', ['its agent'], because)
  );
};

const isStep = (
  decision: RoleDecision | undefined,
): decision is Exclude<RoleDecision, WaitDecision | RefuseDecision> =>
  decision !== undefined && decision.kind !== 'wait' && decision.kind !== 'refuse';

const fromRecord = (input: RoleInput, record: RoleRecord): RoleDecision => {
  const { voters } = input;
  const first = decideAcknowledgement(input);
  if (first !== undefined) return first;
  if (voters.kind === 'wait') return withoutVote(input, record, voters);
  if (voters.kind === 'refuse') return voters;
  if (voters.kind === 'claim') {
    const { key, value, because } = voters;
    return { kind: 'create', entry: { key, value }, because };
  }
  const { entry } = voters;
  const top = highestClaim(record);
  const opened = lastActivated(record);
  if (opened === undefined || top === undefined) return decideFirstEpoch(input, entry, top);
  const isOpen = opened.epoch === top.epoch;
  if (sameHolder(top.holder, input.self)) {
    if (isOpen) return decidePrimary(input, record, entry, top);
    return decideOrdered({ input, record, entry, top }) ?? decideActivation(input, record, entry, top);
  }
  const claim = decideClaim(input, record, entry, top);
  if (isStep(claim)) return claim;
  const election = decideElection(input, record, entry, top);
  if (isStep(election)) return election;
  if (claim?.kind === 'refuse') return claim;
  const leaving = whileMoving(input, record);
  if (isStep(leaving)) return leaving;
  const waiting = claim ?? election ?? leaving;
  if (waiting !== undefined) return waiting;
  if (isOpen) return decideReplica(input, top);
  return wait(
    `opened/${top.epoch}`,
    [top.holder.instance],
    `epoch ${top.epoch} succeeds ${opened.epoch} and is not active yet`,
  );
};

/**
 * Without the role store, the active epoch of the last reading goes on: its holder is reactivated, and the others follow it while it
 * is writable. Nothing is claimed or drained (the store-outage rule).
 */
const withoutStore = (input: RoleInput, because: string): RoleDecision => {
  const silent = wait('the role store is read', ['the role store'], because);
  const record = lastKnown(input.roles)?.value;
  const list = record === undefined ? undefined : newestVoters(record);
  const top = record === undefined ? undefined : highestClaim(record);
  if (record === undefined || list === undefined || top === undefined) return silent;
  if (input.acknowledged?.epoch !== top.epoch || activationOf(record, top.epoch) === undefined) return silent;
  if (sameHolder(top.holder, input.self)) return decideWithoutStore(input, record, list, top);
  const isWritable =
    executedWhileWritable(peerOf(input, top.holder.instance), input.service, top) !== undefined;
  const follows = isWritable && !input.local.open && doubtOf(input, record) === undefined;
  const decision = follows ? decideReplica(input, top) : silent;
  return decision.kind === 'follow' ? decision : silent;
};

const needsFreshRecord = ({ kind }: RoleDecision): boolean =>
  kind === 'open' || kind === 'create' || kind === 'admit';

const decide = (input: RoleInput): RoleDecision => {
  const { roles } = input;
  if (roles.kind === 'unknown') return withoutStore(input, roles.because);
  const doubt = doubtOf(input, roles.value) ?? untilVotersAnswer(input, roles.value);
  if (doubt !== undefined) return doubt;
  const decision = fromRecord(input, roles.value);
  const ageMs = input.at.mono - roles.at.mono;
  return needsFreshRecord(decision) && ageMs > freshMs
    ? wait('the role store is read again', ['the role store'], `the last reading is ${ageMs} ms old`)
    : decision;
};

export const decideRole = (input: RoleInput): RoleDecision => {
  const because = input.local.open ? mustFence(input) : undefined;
  if (because !== undefined) return { kind: 'close', because };
  const record = input.local.open ? undefined : lastKnown(input.roles)?.value;
  return (record && decideDisconnect(input, record)) ?? decide(input);
};
