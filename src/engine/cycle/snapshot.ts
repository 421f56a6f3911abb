/** What the daemon last learned and did: what its listeners and `agent status` show. */
import { messageOf } from '../../lib/message.ts';
import type { Facts } from '../../model/facts.ts';
import type { LeaseView } from '../../model/lease.ts';
import type { Outcome, Plan } from '../../model/plan.ts';
import type { Instant } from '../../model/time.ts';
import type { Verdict } from '../../model/verdict.ts';
import { SelectionQueue } from './selection-queue.ts';

export interface Snapshot {
  readonly at: Instant;
  readonly facts: Facts;
  readonly plan: Plan;
  readonly outcome: Outcome;
  /** Health as of the end of the cycle; empty before the first checks. */
  readonly verdicts: readonly Verdict[];
  readonly durationMs: number;
  /** Converged: every required stage is completed and nothing waits. */
  readonly converged: boolean;
  /** The primary is moving, or has just moved. */
  readonly urgent: boolean;
}

export const showingLease = (snapshot: Snapshot, lease: LeaseView): Snapshot => ({
  ...snapshot,
  facts: { ...snapshot.facts, lease },
});

/** How a cycle ended: with a snapshot, or by an error. */
export interface Ended {
  /** When the cycle began. */
  readonly at: Instant;
  readonly snapshot?: Snapshot;
  readonly error?: unknown;
}

/** Holds the newest snapshot, and the callers that wait for the next cycle to end. */
export class StatusBoard {
  #latest: Snapshot | undefined;
  #next = Promise.withResolvers<Ended>();
  readonly startedAt: Instant;
  readonly chosen = new SelectionQueue();
  cycles = 0;
  /** Why the newest configuration was refused, if it was. */
  refused: string | undefined;
  /** What the running cycle is doing; undefined at rest, and in a cycle that only reads. */
  doing: string | undefined = 'reading the host identity, the group, the secret and the role record';
  /** Why nothing would fence this host's server after the agent exits, as of the last cycle. */
  unfenced: string | undefined;
  #failure: string | undefined;

  constructor(startedAt: Instant) {
    this.startedAt = startedAt;
  }

  get latest(): Snapshot | undefined {
    return this.#latest;
  }

  /** The newest cycle failed, so the latest snapshot may be old. */
  get isFailing(): boolean {
    return this.#failure !== undefined;
  }

  /** Why the newest cycle failed. */
  get failure(): string | undefined {
    return this.#failure;
  }

  post(snapshot: Snapshot): void {
    this.#failure = undefined;
    this.doing = undefined;
    this.#latest = snapshot;
    this.cycles += 1;
    this.#notify({ at: snapshot.at, snapshot });
  }

  /** Marks the host as not converged during a role change, because the next snapshot may be seconds away. */
  unconverge(): void {
    this.#latest &&= { ...this.#latest, converged: false };
  }

  /** Records a failed cycle, and passes the error to the waiting callers. */
  failed(at: Instant, error: unknown): void {
    this.#failure = messageOf(error);
    this.doing = undefined;
    this.#notify({ at, error });
  }

  #notify(ended: Ended): void {
    this.#next.resolve(ended);
    this.#next = Promise.withResolvers();
  }

  next(): Promise<Ended> {
    return this.#next.promise;
  }
}
