/** Decides when a pass may go by Orchestrator's last answer (the news rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import { highestClaim, lastActivated } from '../record/epochs.ts';

/** How long an answer is kept, ms. */
const keptMs = 1_000;

/** The agents move the primary themselves, and the hook aborts its recoveries meanwhile. */
export const isBypassed = ({ roles, election, switchover, peers }: Facts): boolean => {
  const record = lastKnown(roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined) return false;
  if (top !== lastActivated(record)) return top.elected !== undefined;
  const orders = [switchover, ...peers.map(({ status }) => status?.switchover)];
  return election?.outage?.skipsArbiter === true || orders.some((order) => order?.epoch === top.epoch);
};

/**
 * `last`: the pass before. `askedAt`: when the answer was asked for, ms since boot. A claimant asks once after a majority has
 * acknowledged its claim, because it must know of every takeover until then. One that has not answered is not asked in vain again.
 */
export const mayKeepView = (
  last: Facts,
  { at, claimed }: Pick<Facts, 'at' | 'claimed'>,
  askedAt: number,
): boolean => {
  if (!isBypassed(last)) return false;
  return last.arbiter?.kind === 'unknown' || (at.mono - askedAt < keptMs && askedAt >= (claimed?.mono ?? 0));
};
