/**
 * Decides whether this host claims the next epoch as the agents' choice
 * (the election rule in docs/internals/protocol.md). Pure.
 */

import type { OutageCause } from '../../../model/election.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../../model/roles.ts';
import { arbiter } from '../../arbiter/rules.ts';
import { nameOfVoter } from '../../record/digest.ts';
import { addressOf, nameAt } from '../../terms/address.ts';
import { type RoleDecision, type RoleInput, type WaitDecision, wait } from '../../terms/types.ts';
import { claimOf, lacking } from '../claim/claimant.ts';
import { unproved } from '../claim/proved.ts';
import { evidenceOf, unprovable } from '../handover.ts';
import { isLost, type Move, moveOf } from './move.ts';

/** How long each candidate waits for the next better one to claim, ms. */
export const turnMs = 3_000;
/** The same where a later candidate would then wait as after a takeover, because a replica is below the first, ms. */
const chainedTurnMs = 10_000;
const causes: { readonly [cause in OutageCause]: string } = {
  silent: 'its agent does not answer',
  down: 'its server is down',
  hung: 'its server does not answer',
  closed: 'its server stays read-only',
  resigned: 'its disk is stalled or full',
};

const holderName = (input: RoleInput, { holder: { instance } }: ClaimEntry): string =>
  nameAt(input, addressOf(input, instance) ?? instance);

/** The wait of a candidate for the arbiter and for better candidates; undefined when its turn has come. */
const untilTurn = (input: RoleInput, record: RoleRecord, move: Move): WaitDecision | undefined => {
  const { kind, candidates, because } = move;
  const rank = candidates.findIndex(({ instance }) => instance === input.self.instance);
  const { outage } = input.election ?? {};
  if (kind === 'switchover' && rank === 0) return undefined;
  const others = wait('the next epoch is claimed', candidates.slice(0, 1).map(nameOfVoter), because);
  if (rank < 0 || outage?.votedAt === undefined) return others;
  const from = Math.max(outage.votedAt, outage.since + arbiter.headStartMs(input, outage));
  const isChained = arbiter.hasChained(input, record, candidates[0]?.address ?? '');
  const due = from + rank * (isChained ? chainedTurnMs : turnMs);
  if (input.at.mono >= due) return undefined;
  const forArbiter = wait('a recovery names a successor, or the agents elect one', ['Orchestrator'], because);
  return { ...(input.at.mono < from ? forArbiter : others), due };
};

/** The decision when the primary is lost and no replica can succeed it. */
const withoutSuccessor = (input: RoleInput, record: RoleRecord, top: ClaimEntry): RoleDecision => {
  const lost = `a majority of the voters has lost ${top.holder.instance}`;
  const evidence = evidenceOf(input, record);
  const doubted = evidence?.absent.filter((one) => one.durability?.witness?.epoch !== evidence.opened.epoch);
  if (evidence !== undefined && evidence.primary === undefined && doubted !== undefined && doubted.length > 0)
    return unprovable(
      { ...evidence, absent: doubted, dropped: [] },
      `${lost}, and this server could succeed it`,
    );
  return wait(
    'a replica may be promoted',
    ['the replicas'],
    `${lost}; every replica is paused, leaving, barred or empty`,
  );
};

/**
 * The next step of an election, for a voter that does not hold the highest epoch. Undefined while the agents do not move the
 * primary.
 */
export const decideElection = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision | undefined => {
  const move = moveOf(input, record);
  if (move === undefined)
    return isLost(input, record, top.epoch) ? withoutSuccessor(input, record, top) : undefined;
  const { kind } = move;
  const { outage } = input.election ?? {};
  const from = holderName(input, top);
  const isOrdered = kind === 'switchover' || outage === undefined;
  const reason = isOrdered ? `switchover from ${from}` : `election after ${from}: ${causes[outage.cause]}`;
  const because = `${move.because}, and this server is the successor`;
  const loss = isOrdered
    ? {}
    : { lostAt: input.at.wall - (input.at.mono - outage.since), skippedArbiter: outage.skipsArbiter };
  return (
    untilTurn(input, record, move) ??
    unproved(input, record, because) ??
    lacking(input, top, because) ??
    claimOf(input, record, entry, top, { recoveryUid: null, reason, because, elected: kind, ...loss })
  );
};
