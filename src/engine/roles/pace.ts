/** Decides when the roles' loop runs its next pass if nothing wakes it, and when the cycle gives way to it. Pure. */

import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import { duesIn, type Outcome, type Plan, waitsLocally } from '../../model/plan.ts';
import { isMoving } from '../../protocol/succession/election/outage.ts';
import { calm, hasNewCause, trackUrgency, type Urgency } from './urgency.ts';

/** For how long clients are taken to wait for a new primary, ms. An outage that lasts longer waits for something else. */
const awaitedMs = 15_000;
/** The time between two passes: while clients wait for this host's server, while they wait for another, while the roles are urgent otherwise, and while a step is repeated without end; ms. */
const pausesMs = { ownServer: 100, awaited: 300, urgent: 800, slow: 1_000 };
/** A wait for this host's own server is looked at again after a quarter of the time since the last step, and not sooner than this; ms. */
const leastLocalMs = 10;
/** While the primary moves, the cycle gives way for this long after a step or news, ms. */
const givesWayMs = 500;
/** More passes with steps than any chain of wants needs. */
const mostChanges = 60;

/** When this agent will vote against a primary that has served until now. One that is only read-only may be waiting for its cycle. */
const lossDueOf = ({ election }: Facts): number | undefined =>
  election?.hasSeenPrimary && election.outage?.cause !== 'closed' ? election.outage?.voteDue : undefined;

export class Pace {
  #urgency: Urgency = calm;
  /** These times are ms since boot. */
  #hookedAt: number | undefined;
  #movingSince: number | undefined;
  #changedAt = 0;
  #busyUntil = 0;
  #lossDue = 0;
  #changes = 0;
  /** Passes in a row that have asked to be repeated at once. */
  #repeats = 0;
  #wasMoving = false;

  get urgent(): boolean {
    return this.#urgency.urgent;
  }

  /** Until when the cycle should leave the processors to the roles, ms since boot. */
  get busyUntil(): number {
    return this.#busyUntil;
  }

  /** Until when the primary may still return, or when that wait has last ended; ms since boot. */
  get lossDue(): number {
    return this.#lossDue;
  }

  /** Whether clients wait for the next pass. */
  isAwaited(now: number): boolean {
    return this.#movingSince !== undefined && now - this.#movingSince < awaitedMs;
  }

  hooked(now: number): void {
    this.#hookedAt = now;
  }

  /** Returns whether the facts have a new cause of urgency, which the peers may not know yet. */
  see(facts: Facts): boolean {
    const before = this.#urgency;
    this.#urgency = trackUrgency(before, facts, this.#hookedAt);
    this.#wasMoving = this.#movingSince !== undefined;
    this.#movingSince = isMoving(facts) ? (this.#movingSince ?? facts.at.mono) : undefined;
    this.#lossDue = lossDueOf(facts) ?? Math.min(this.#lossDue, facts.at.mono);
    return hasNewCause(before, this.#urgency);
  }

  /** Takes note of the pass whose facts were seen last. Returns the time until the next, ms. */
  passed({ plan, outcome, facts, wasWoken }: Passed, timing: AgentConfig['timing'], now: number): number {
    const { changed, stages } = outcome;
    if ((changed || wasWoken) && (this.#wasMoving || this.#movingSince !== undefined))
      this.#busyUntil = now + givesWayMs;
    this.#changes = changed ? this.#changes + 1 : 0;
    if (changed) this.#changedAt = now;
    if (changed) return this.#changes < mostChanges ? 0 : pausesMs.slow;
    const voteDue = facts.election?.outage?.voteDue ?? Number.POSITIVE_INFINITY;
    const dueMs = Math.min(voteDue, ...duesIn(plan, facts.at.mono)) - now;
    this.#repeats = dueMs < leastLocalMs ? this.#repeats + 1 : 0;
    const isSettled = stages.every(({ result }) => result === 'completed' || result === 'skipped');
    const localMs = this.urgent ? Math.max(leastLocalMs, (now - this.#changedAt) / 4) : pausesMs.slow;
    return Math.min(
      // At rest, each cycle brings a pass.
      isSettled ? 2 * timing.cycleMs : timing.formingCycleMs,
      Math.max(dueMs, this.#repeats ** 2 - 1),
      ...(waitsLocally(plan) ? [localMs] : []),
      ...(this.urgent ? [pausesMs.urgent] : []),
      ...(this.isAwaited(now) ? [waitsLocally(plan) ? pausesMs.ownServer : pausesMs.awaited] : []),
    );
  }
}

export interface Passed {
  readonly facts: Facts;
  readonly plan: Plan;
  readonly outcome: Outcome;
  readonly wasWoken: boolean;
}
