/** The progress and the result of a switchover, from the record and the agents' reports about their servers. Pure. */

import type { SwitchoverOrder } from '../../model/election.ts';
import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import {
  type SwitchoverAnswer,
  type SwitchoverPlan,
  type SwitchoverProgress,
  type SwitchoverStep,
  switchoverSteps,
  unclaimedMs,
} from '../../model/switchover.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { serviceOf } from '../../protocol/terms/server-report.ts';
import { publishedOf, statusesOf } from './snapshot.ts';
import { noConnectionOn } from './target.ts';

/** A reading shows the old primary writable again only if taken this long after the failure, ms. Earlier ones may predate it. */
const withdrawnMs = 1_000;

/** An older reading of the record still counts, since entries never change. `mono`: when the answer came. */
export const progressOf = (
  { epoch, from, to }: SwitchoverPlan,
  answered: { readonly answer: SwitchoverAnswer; readonly mono: number } | undefined,
  facts: Facts,
  own: PeerStatus,
): SwitchoverProgress => {
  const record = lastKnown(facts.roles)?.value;
  const top = record === undefined ? undefined : highestClaim(record);
  const snapshot = { statuses: statusesOf({ facts, own }), service: serviceOf(own) ?? '' };
  const old = publishedOf(snapshot, from.instance);
  const next = publishedOf(snapshot, to.instance);
  const isLater = top !== undefined && top.epoch > epoch;
  const isReclaimed = isLater && top.holder.instance === from.instance;
  const moved = isLater && !isReclaimed;
  const claimed = moved && top.holder.instance === to.instance;
  const opened =
    claimed &&
    record !== undefined &&
    activationOf(record, top.epoch) !== undefined &&
    next.readOnly === false;
  const failed = answered?.answer.kind === 'failed' && !moved;
  const isNews = (facts.peersAsked ?? 0) - (answered?.mono ?? 0) >= withdrawnMs;
  const seen: { readonly [step in SwitchoverStep]: boolean } = {
    // Only the daemon knows that.
    checkpointing: false,
    claimed,
    opened,
    closed: opened && old.readOnly === true,
    follows: opened && old.readOnly === true && old.replicatesFrom === to.address,
    undone: failed && isNews && old.readOnly === false,
  };
  const steps = switchoverSteps.filter((name) => seen[name]);
  if (moved && !claimed) return { steps, result: 'overtaken' };
  if (opened) return { steps, result: 'done' };
  return failed ? { steps, result: 'failed', ...(isReclaimed && { reclaimed: top.epoch }) } : { steps };
};

/** An order that has led to no claim is withdrawn after this long, ms. */
const orderMs = 20_000;

/** The result of a switchover; undefined while it is in progress. `sinceMs`: the time since it was requested. */
export const answerTo = (
  { id }: SwitchoverOrder,
  { epoch, from, to }: SwitchoverPlan,
  sinceMs: number,
  facts: Facts,
  own: PeerStatus,
): SwitchoverAnswer | undefined => {
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  const isLater = top !== undefined && top.epoch > epoch;
  if (isLater && top.holder.instance !== from.instance) return { kind: 'done' };
  const snapshot = { statuses: statusesOf({ facts, own }), service: serviceOf(own) ?? '' };
  const old = publishedOf(snapshot, from.instance);
  const hasDeclined = old.declined === id && old.readOnly === false && sinceMs < unclaimedMs;
  if (hasDeclined && old.full) return { kind: 'failed', ...noConnectionOn(from.instance) };
  if (hasDeclined)
    return {
      kind: 'failed',
      because: `a lock or a running statement kept ${from.instance} from becoming read-only`,
      remedy: 'wait until it has ended, or disconnect its client: agent switchover --force --yes',
    };
  if (publishedOf(snapshot, to.instance).declined === id)
    return {
      kind: 'failed',
      because: `${to.instance} did not apply the last commits in time`,
      remedy: 'stop what blocks its applier, such as a dump, or name another host with --to',
    };
  return sinceMs < orderMs && old.declined !== id && !isLater
    ? undefined
    : {
        kind: 'failed',
        because: `${to.instance} has not claimed the next epoch in time`,
        remedy: 'try again, or name another host with --to',
      };
};
