/** Decides whether a primary switches over when its loss is announced (docs/failover.md). Pure. */

import type { Facts } from '../../model/facts.ts';
import { isDue, noticeText } from '../../model/notice.ts';
import { lastKnown } from '../../model/reading.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';
import { movableEpoch, whyPrimaryLeaves } from '../members/leaving.ts';
import { replacementOf } from '../members/replacement.ts';

export interface Leave {
  readonly cause: 'group' | 'spot' | 'event' | 'root';
  readonly epoch: number;
  readonly because: string;
  /** The replacement instance, which is worth waiting for. */
  readonly replacement?: string;
  /** The group does not hold this host yet, so the replacement cannot get its vote. */
  readonly draining?: true;
}

const othersOf = ({ peers }: Facts) => peers.flatMap(({ status }) => status ?? []);

/**
 * Why this primary should switch over now; a shutdown has steps of its own. `hooked`: this agent completes a termination hook.
 * Without one, the group may terminate the host in the middle of a switchover.
 */
export const leaveOf = (facts: Facts, hooked: boolean): Leave | undefined => {
  const { notice, at, members, identity } = facts;
  const epoch = movableEpoch(facts);
  if (epoch === undefined || notice?.kind === 'shutdown') return undefined;
  if (notice !== undefined && isDue(notice, at.wall))
    return { cause: notice.kind, epoch, because: `this host ${noticeText(notice)} and is the primary` };
  const because = hooked ? whyPrimaryLeaves(facts) : undefined;
  if (because === undefined || members.kind === 'unknown') return undefined;
  const self = lastKnown(identity)?.value.instance ?? '';
  const replacement = replacementOf(members.value, self, othersOf(facts));
  const { draining } = members.value.members.find(({ id }) => id === self) ?? {};
  return {
    cause: 'group',
    epoch,
    because,
    ...(replacement && { replacement }),
    ...(draining && { draining }),
  };
};

export type ShutdownStep =
  { readonly kind: 'move' } | { readonly kind: 'wait' | 'go'; readonly because: string };

/** The next step of a host that shuts down. */
export const shutdownStep = (facts: Facts): ShutdownStep => {
  const go = (because: string): ShutdownStep => ({ kind: 'go', because });
  const record = lastKnown(facts.roles)?.value;
  const top = record && highestClaim(record);
  if (record === undefined || top === undefined) return go('no primary is known');
  const { instance: holder } = top.holder;
  const isOwn = holder === lastKnown(facts.identity)?.value.instance;
  const others = othersOf(facts).filter(({ instance }) =>
    newestVoters(record)?.members.some((voter) => voter.instance === instance),
  );
  if (others.length === 0) return go('no other voter answers');
  // A switchover may need this host as its target, or for its majority.
  const isMoving =
    activationOf(record, top.epoch) === undefined ||
    others.some(
      ({ inquiry, switchover }) =>
        (inquiry !== undefined && !inquiry.checkpoints) || switchover !== undefined,
    );
  if (isMoving) return { kind: 'wait', because: 'a switchover or failover is in progress' };
  if (!isOwn) return go(`${holder} is the primary`);
  if (others.every(({ notice }) => notice?.kind === 'shutdown')) return go('the other voters shut down too');
  if (facts.arbiter === undefined && facts.election?.elects !== 'first')
    return go('neither Orchestrator nor the agents can switch this cluster over');
  if (facts.roles.kind === 'unknown') return { kind: 'wait', because: 'the role store does not answer' };
  return movableEpoch(facts) === undefined
    ? go('there is no automatic switchover during a pause, or in a group of size 0')
    : { kind: 'move' };
};
