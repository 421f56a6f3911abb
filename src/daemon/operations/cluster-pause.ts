/**
 * Pauses the whole cluster, or ends such a pause early. Either adds one entry to the role store, which any agent
 * carries out (the pause rule in docs/internals/protocol.md). No state is kept here: an agent that dies midway has written it or has not.
 */

import { createIfOurs } from '../../engine/apply/create-entry.ts';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import type { BoundService } from '../../engine/profile/bind.ts';
import { again, poll } from '../../lib/poll.ts';
import type { CallContext } from '../../model/call.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import { known, lastKnown, type Reading, unknown } from '../../model/reading.ts';
import type { ClusterPause } from '../../model/roles.ts';
import type { PauseRecord } from '../../model/state.ts';
import { decodeRecord, encode } from '../../protocol/record/entries.ts';
import { clusterPause, decidePause } from '../../protocol/record/pause.ts';
import type { RoleStore } from '../../providers/role-store/port.ts';
import { type ClusterPauseReport, clusterPauseReport } from '../../status/reports/cluster-pause.ts';
import type { CycleControl } from './control.ts';
import { identityUnread, type OperationDeps } from './operation.ts';

/** Gives the role store of an incarnation. `expire` marks the cached reading of it as stale. */
export interface RoleWriting {
  store(incarnation: string): RoleStore;
  expire(): void;
}

export interface ClusterPausesDeps extends Pick<OperationDeps, 'clock' | 'log' | 'cycle'> {
  /** Undefined until the host's identity is known. */
  readonly roles: () => RoleWriting | undefined;
  /** Empty until the host's identity is known. */
  readonly services: () => readonly Pick<BoundService, 'recovers'>[];
  readonly control: Pick<CycleControl, 'pause' | 'resume'>;
}

/** A pause entry. A pause is ended early by a newer entry with a different `until`. */
type PauseEntry = Pick<ClusterPause, 'by' | 'reason' | 'until'>;

/** Timeout for all reads and creates of one entry, ms. */
const storeMs = 15_000;
/** Several operators may write at once. The loser of the race tries the next number. */
const attempts = 5;
/** How long to wait for an entry to take effect, and the polling interval, ms. */
const carryOutMs = { all: 20_000, between: 500 };

const iso = (ms: number): string => new Date(ms).toISOString();

/** The next free number. An entry that cannot be decoded still occupies its number. */
const nextOf = (keys: readonly string[]): number =>
  Math.max(0, ...keys.map((key) => Number(/^pause\/(\d+)$/.exec(key)?.[1] ?? 0))) + 1;

/** Whether automatic recovery is enabled now; undefined if no service here recovers the cluster. */
const recoveriesOf = (
  facts: Facts,
  services: readonly Pick<BoundService, 'recovers'>[],
): Reading<boolean | undefined> | undefined => {
  const { arbiter } = facts;
  if (arbiter === undefined) return services.map((s) => s.recovers(facts)).find((r) => r !== undefined);
  return arbiter.kind === 'unknown' ? unknown(arbiter.because) : known(arbiter.value.enabled, arbiter.at);
};

/** Refuses a pause that could not be carried out: without a quorum, recoveries cannot be switched off. */
const refuseWithout = (recoveries: ReturnType<typeof recoveriesOf>): void => {
  if (recoveries === undefined)
    throw new OperatorError(
      'refused',
      'no service on this host performs automatic recovery, so there is nothing to pause',
      'to pause only this agent, run agent pause without --cluster',
    );
  if (recoveries.kind === 'unknown')
    throw new OperatorError(
      'unavailable',
      `recoveries cannot be switched off now: ${recoveries.because}`,
      'try again when agent check shows a quorum; to pause only this agent, run agent pause without --cluster',
    );
};

/** Why this cycle could not switch recoveries on or off, if known. */
const failureReasonOf = ({ facts, plan, outcome }: Snapshot, enabled: boolean): string | undefined => {
  if (facts.roles.kind === 'unknown') return `the role store cannot be read: ${facts.roles.because}`;
  const because = decidePause(facts.roles, enabled, facts.at)?.because;
  const stage = plan.stages.find(({ steps }) => steps.some((step) => step.because === because));
  return outcome.stages.find(({ name, result }) => name === stage?.name && result === 'failed')?.reason;
};

export class ClusterPauses {
  readonly #deps: ClusterPausesDeps;

  constructor(deps: ClusterPausesDeps) {
    this.#deps = deps;
  }

  async pause(record: PauseRecord & { readonly until: number }): Promise<ClusterPauseReport> {
    const { facts } = await this.#deps.cycle();
    refuseWithout(recoveriesOf(facts, this.#deps.services()));
    const { by, reason, until } = record;
    const number = await this.#append(facts, () => ({ by, reason, until: iso(until) }));
    await this.#deps.control.pause({ ...record, word: number });
    return this.#awaitEffect('disabled');
  }

  /** Writes no entry if the cluster is not paused. This agent's own pause ends in any case. */
  async resume(by: string): Promise<ClusterPauseReport> {
    const { clock, control, cycle } = this.#deps;
    const { facts } = await cycle();
    const now = iso(clock.now().wall);
    const number = await this.#append(facts, (newest) =>
      newest !== undefined && newest.until > now ? { by, reason: 'agent resume', until: now } : undefined,
    );
    await control.resume();
    return this.#awaitEffect(number === 0 ? undefined : 'enabled');
  }

  /**
   * Runs cycles until recoveries are as `wanted`; just one if that is undefined. One cycle is not always enough, because its
   * reading or its call may fail: all agents carry out the entry, and a bookie refuses the second of two simultaneous calls.
   * Such a cycle ends with what it read before the call.
   */
  async #awaitEffect(wanted: 'enabled' | 'disabled' | undefined): Promise<ClusterPauseReport> {
    const { clock, roles, cycle, services } = this.#deps;
    return poll({ everyMs: carryOutMs.between, withinMs: carryOutMs.all, clock }, async (isOver) => {
      roles()?.expire();
      const snapshot = await cycle();
      const { facts } = snapshot;
      const recoveries = recoveriesOf(facts, services());
      const report = clusterPauseReport(recoveries, clusterPause(facts.roles, facts.at));
      if (wanted === undefined || recoveries === undefined || report.recoveries === wanted) return report;
      if (!isOver()) return again;
      const because = report.because ?? failureReasonOf(snapshot, report.recoveries === 'enabled');
      return because === undefined ? report : { ...report, because };
    });
  }

  /** Writes the entry and returns its number; 0 if none was needed. */
  async #append(
    facts: Facts,
    entryOf: (newest: ClusterPause | undefined) => PauseEntry | undefined,
  ): Promise<number> {
    const incarnation = lastKnown(facts.members)?.value.incarnation;
    const instance = lastKnown(facts.identity)?.value.instance;
    const roles = this.#deps.roles();
    if (roles === undefined || incarnation === undefined || instance === undefined) throw identityUnread();
    const store = roles.store(incarnation);
    const ctx = { signal: AbortSignal.timeout(storeMs), deadlineMs: storeMs };
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      const number = await this.#create(store, instance, entryOf, ctx);
      if (number !== undefined) return number;
    }
    throw new OperatorError(
      'tempfail',
      'other hosts are pausing or resuming the cluster at the same time',
      'try again in a moment',
    );
  }

  /** Tries to create the next entry. Returns its number, 0 if none is needed, or undefined if another host took the number. */
  async #create(
    store: RoleStore,
    instance: string,
    entryOf: (newest: ClusterPause | undefined) => PauseEntry | undefined,
    ctx: CallContext,
  ): Promise<number | undefined> {
    const { clock, log } = this.#deps;
    const entries = await store.list(ctx);
    const entry = entryOf(decodeRecord(entries).pauses?.at(-1));
    if (entry === undefined) return 0;
    const number = nextOf(entries.map(({ key }) => key));
    const { key, value } = encode.pause({ number, instance, at: iso(clock.now().wall), ...entry });
    const { ours } = await createIfOurs(store, key, value, ctx);
    if (ours)
      log.warn(
        { until: entry.until },
        `${entry.by} set the cluster's pause to end at ${entry.until}: ${entry.reason} (${key})`,
      );
    return ours ? number : undefined;
  }
}
