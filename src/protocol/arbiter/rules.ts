/**
 * All that the protocol asks about an arbiter, which is Orchestrator. Where a cluster has none, as with PostgreSQL, it names no
 * successor, makes no server writable and has no host wait. Pure.
 */

import type { SeenRecovery } from '../../model/arbiter.ts';
import type { ArbiterOrders, Election, Outage, OutageCause } from '../../model/election.ts';
import type { Facts } from '../../model/facts.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import type { ElectionInput } from '../terms/election-input.ts';
import type { ServerReport } from '../terms/server-report.ts';
import type { Advice, RoleInput, WaitDecision } from '../terms/types.ts';
import { beforeOpened, beforeWritable, isQuiet, keepsReadOnly, untilAsked } from './activation.ts';
import { hasChained, headStartMs, isBarred, isSkipped, isStarting, seesReadOnly } from './election.ts';
import { banOn, trackOrders } from './orders.ts';
import { reclaim } from './reclaim.ts';
import { recoveryOf, settledNow } from './recoveries.ts';
import { claimsNoTakeovers } from './right.ts';
import { successor } from './successor.ts';
import { isBypassed, mayKeepView } from './view.ts';
import { hasMadeWritable, withoutLease } from './writable.ts';

/** `top`: the highest claim. */
type Reading = [input: RoleInput, record: RoleRecord, entry: VotersEntry, top: ClaimEntry];

interface ArbiterRules {
  // Reading.
  /** Whether the agents move the primary without it. */
  isBypassed(facts: Facts): boolean;
  /** Whether the next pass may go by its answer from `askedAt`. */
  mayKeepView(last: Facts, now: Pick<Facts, 'at' | 'claimed'>, askedAt: number): boolean;

  // The vote.
  /** What an operator has ordered in it, as far as any agent knows. */
  trackOrders(
    before: ArbiterOrders | undefined,
    input: ElectionInput,
    primary: string | undefined,
  ): ArbiterOrders | undefined;
  /** Why those orders forbid replacing that primary. */
  banOn(orders: ArbiterOrders | undefined, primary: string | undefined, now: number): string | undefined;
  /** Whether it may only be slow to start, after a power cut of all hosts. */
  isStarting(before: Election | undefined, input: ElectionInput): boolean;
  /** Whether it sees the server at this address alive and read-only, and so has nothing to recover. */
  seesReadOnly(input: ElectionInput, address: string | undefined): boolean;

  // The choice.
  /** Whether an operator has excluded the server at this address from promotion. */
  isBarred(input: Pick<RoleInput, 'arbiter'>, address: string): boolean;
  /** Whether the agents go first in this outage. `holder`: the report about the lost server. */
  isSkipped(
    input: ElectionInput,
    record: RoleRecord,
    cause: OutageCause,
    holder: ServerReport | undefined,
  ): boolean;
  /** How long the candidates leave the choice to it, from the beginning of the outage; ms. */
  headStartMs(input: RoleInput, outage: Outage): number;
  /** Whether it has put a replica below the server at this address. */
  hasChained(input: RoleInput, record: RoleRecord, address: string): boolean;

  // Draining.
  /** The recovery that moves the primary, or still may. */
  recoveryOf(input: RoleInput, record: RoleRecord): SeenRecovery | undefined;
  /** Whether there is an arbiter, and it does not answer this host. */
  isSilent(input: RoleInput): boolean;

  // The claim.
  /** Whom a recovery makes the next primary. Advice is for this host. */
  successor(...reading: Reading): Advice | 'another host' | undefined;
  /** The claim by which a writable primary takes its replicas back after a false death. */
  reclaim(...reading: Reading): Advice | undefined;
  /** Whether no recovery stands against a claim that the primary plans. */
  isQuiet(input: RoleInput, record: RoleRecord): boolean;
  /** The wait for an answer that is newer than the record. */
  untilAsked(input: RoleInput): WaitDecision | undefined;
  /** Whether a claim records that it can make no server writable. */
  claimsNoTakeovers(input: RoleInput, record: RoleRecord | undefined, entry: VotersEntry): boolean;
  /** The recoveries that a claim settles, apart from its `own`. `all`: the running ones too. */
  settled(
    input: RoleInput,
    record: RoleRecord | undefined,
    own?: string | null,
    all?: boolean,
  ): readonly string[];

  // Fencing.
  /** Whether this server may stay writable for now without an active epoch. */
  hasMadeWritable(input: RoleInput, record: RoleRecord, top: ClaimEntry): boolean;
  /** Names the hosts that it may have made writable, and that no lease limits. `unfenced`: earlier claims without a proof. */
  withoutLease(
    input: RoleInput,
    record: RoleRecord,
    top: ClaimEntry,
    unfenced: readonly ClaimEntry[],
    claimed: number,
  ): readonly string[];

  // The activation.
  /** What comes before the `opened` entry. `claimed`: t_claim. */
  beforeOpened(...reading: [...Reading, claimed: number]): Advice | undefined;
  /** What comes before the server is made writable. `isFirst`: it has not been writable in this epoch. */
  beforeWritable(...reading: [...Reading, isFirst: boolean]): Advice | undefined;
  /** Why a primary on which somebody set read_only may still be meant to stay so. Only agents that elect alone can rule that out at once. */
  keepsReadOnly(...reading: Reading): string | undefined;
}

export const arbiter: ArbiterRules = {
  isBypassed,
  mayKeepView,
  trackOrders,
  banOn,
  isStarting,
  seesReadOnly,
  isBarred,
  isSkipped,
  headStartMs,
  hasChained,
  recoveryOf,
  isSilent: (input) => input.arbiter?.kind === 'unknown',
  successor,
  reclaim,
  isQuiet,
  untilAsked,
  claimsNoTakeovers,
  settled: settledNow,
  hasMadeWritable,
  withoutLease,
  beforeOpened,
  beforeWritable,
  keepsReadOnly,
};
