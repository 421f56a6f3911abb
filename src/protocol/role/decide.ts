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
import { decideFirstEpoch } from './first-epoch.ts';
import { type RoleState, type Standing, stateOf } from './state.ts';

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
  voters: Exclude<VotersDecision, { kind: 'agreed' }>,
): RoleDecision => {
  if (voters.kind === 'refuse') return voters;
  if (voters.kind === 'claim')
    return { kind: 'create', entry: { key: voters.key, value: voters.value }, because: voters.because };
  const { until, for: whom, because, joins } = voters;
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

/** What a replica does about a primary that is lost or moves: it claims, elects or drains. A step comes before any wait. */
const inSuccession = (input: RoleInput, ...[record, entry, top]: Standing): RoleDecision | undefined => {
  const claim = decideClaim(input, record, entry, top);
  if (isStep(claim)) return claim;
  const election = decideElection(input, record, entry, top);
  if (isStep(election)) return election;
  if (claim?.kind === 'refuse') return claim;
  const leaving = whileMoving(input, record);
  return isStep(leaving) ? leaving : (claim ?? election ?? leaving);
};

const untilActive = (...[record, , top]: Standing): WaitDecision =>
  wait(
    `opened/${top.epoch}`,
    [top.holder.instance],
    `epoch ${top.epoch} succeeds ${lastActivated(record)?.epoch} and is not active yet`,
  );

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

const decideIn = (input: RoleInput, state: RoleState): RoleDecision => {
  switch (state.name) {
    case 'fencing':
      return { kind: 'close', because: state.because };
    case 'no store':
      return withoutStore(input, state.because);
    case 'no vote':
      return withoutVote(input, state.record, state.voters);
    case 'forming':
      return decideFirstEpoch(input, state.entry, state.top);
    case 'claimed': {
      const [record, entry, top] = state.standing;
      return decideOrdered({ input, record, entry, top }) ?? decideActivation(input, record, entry, top);
    }
    case 'read-only':
    case 'serving':
      return decidePrimary(input, ...state.standing);
    case 'following':
      return inSuccession(input, ...state.standing) ?? decideReplica(input, state.standing[2]);
    case 'between primaries':
      return inSuccession(input, ...state.standing) ?? untilActive(...state.standing);
  }
};

/** What comes before every state but a fence: a former primary's clients go, and the reading is trusted and acknowledged. */
const firstOfAll = (input: RoleInput): RoleDecision | undefined => {
  const { local, roles } = input;
  const last = local.open ? undefined : lastKnown(roles)?.value;
  const disconnect = last && decideDisconnect(input, last);
  if (disconnect !== undefined || roles.kind === 'unknown') return disconnect;
  return doubtOf(input, roles.value) ?? untilVotersAnswer(input, roles.value) ?? decideAcknowledgement(input);
};

const needsFreshRecord = ({ kind }: RoleDecision): boolean =>
  kind === 'open' || kind === 'create' || kind === 'admit';

export const decideRole = (input: RoleInput): RoleDecision => {
  const { roles, at } = input;
  const state = stateOf(input);
  const decision = (state.name === 'fencing' ? undefined : firstOfAll(input)) ?? decideIn(input, state);
  const ageMs = roles.kind === 'known' ? at.mono - roles.at.mono : 0;
  return needsFreshRecord(decision) && ageMs > freshMs
    ? wait('the role store is read again', ['the role store'], `the last reading is ${ageMs} ms old`)
    : decision;
};
