/** The progress of a manual promotion, from the record and this host's own status. Pure. */

import type { Facts } from '../../model/facts.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { type PromotionProgress, type PromotionStep, promotionSteps } from '../../model/promotion.ts';
import { lastKnown } from '../../model/reading.ts';
import { activationOf, highestClaim, sameHolder } from '../../protocol/record/epochs.ts';
import { serverIn } from '../../protocol/terms/server-report.ts';

/** `epoch`: the one that this server claims, or was to claim. An older reading still counts, since entries never change. */
export const promotionProgress = (epoch: number, facts: Facts, own: PeerStatus): PromotionProgress => {
  const record = lastKnown(facts.roles)?.value;
  const entry = record?.writers.find((primary) => primary.epoch === epoch);
  const claimed = entry !== undefined && own.holder !== undefined && sameHolder(entry.holder, own.holder);
  const closed = claimed && record !== undefined && activationOf(record, epoch) !== undefined;
  const opened = closed && serverIn(own.services).readOnly === false;
  const seen: { readonly [step in PromotionStep]: boolean } = {
    claimed,
    acknowledged: claimed && (closed || facts.claimed?.epoch === epoch),
    closed,
    opened,
  };
  const steps = promotionSteps.filter((name) => seen[name]);
  if (opened) return { steps, result: 'done' };
  const highest = record === undefined ? 0 : (highestClaim(record)?.epoch ?? 0);
  const overtaken = (entry !== undefined && !claimed) || highest > epoch;
  return overtaken ? { steps, result: 'overtaken' } : { steps };
};
