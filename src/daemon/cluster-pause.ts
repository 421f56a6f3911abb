/**
 * A pause of the whole cluster, and its end before its time: one more word in the role store, which any agent carries out
 * (the pause rule in docs/roles.md). Nothing is remembered here: an agent that dies in between leaves what it wrote, or nothing.
 */
import { createIfOurs } from '../failover/effects/create.ts';
import { decodeRecord, encode } from '../failover/record/entries.ts';
import { clusterPause, decidePause } from '../failover/recovery/pause.ts';
import type { Clock } from '../host/clock/port.ts';
import type { CallContext } from '../model/call.ts';
import { OperatorError } from '../model/errors.ts';
import type { Facts } from '../model/facts.ts';
import { known, lastKnown, type Reading, unknown } from '../model/reading.ts';
import type { ClusterPause } from '../model/roles.ts';
import type { PauseRecord } from '../model/state.ts';
import type { RoleStore } from '../providers/roles/port.ts';
import { type ClusterPauseReport, clusterPauseReport } from '../report/cluster-pause.ts';
import type { BoundService } from '../services/bind.ts';
import type { ClusterPauseControl, Control } from './http/routes.ts';
import type { Log } from './loop.ts';
import type { Snapshot } from './snapshot.ts';

/** The store of an incarnation, and that what was read of it is no longer the newest. */
export interface RoleWriting {
  store(incarnation: string): RoleStore;
  expire(): void;
}

export interface ClusterPausesDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** Undefined before this host knows who it is. */
  readonly roles: () => RoleWriting | undefined;
  /** None before this host knows who it is. */
  readonly services: () => readonly Pick<BoundService, 'recovers'>[];
  readonly control: Pick<Control, 'pause' | 'resume'>;
  /** One that begins now. */
  readonly cycle: () => Promise<Snapshot>;
}

/** How it ends is what is different in the newest word. */
type Word = Pick<ClusterPause, 'by' | 'reason' | 'until'>;

/** All readings and creates of one word, ms. */
const storeMs = 15_000;
/** Several people may speak at once: each but the first takes the next number. */
const attempts = 5;
/** For how long a word is waited for to be carried out, and between two looks, ms. */
const carryOutMs = { all: 20_000, between: 500 };

const iso = (ms: number): string => new Date(ms).toISOString();

/** A number is taken by whatever stands there, also by what cannot be read. */
const nextOf = (keys: readonly string[]): number =>
  Math.max(0, ...keys.map((key) => Number(/^pause\/(\d+)$/.exec(key)?.[1] ?? 0))) + 1;

/** Whether what recovers the cluster does so now; undefined where nothing does. */
const recoveriesOf = (
  facts: Facts,
  services: readonly Pick<BoundService, 'recovers'>[],
): Reading<boolean | undefined> | undefined => {
  const { arbiter } = facts;
  if (arbiter === undefined) return services.map((s) => s.recovers(facts)).find((r) => r !== undefined);
  return arbiter.kind === 'unknown' ? unknown(arbiter.because) : known(arbiter.value.enabled, arbiter.at);
};

/** It is asked only whether it can hear of it: without a quorum nothing can be switched off. */
const refuseWithout = (recoveries: ReturnType<typeof recoveriesOf>): void => {
  if (recoveries === undefined)
    throw new OperatorError(
      'refused',
      'nothing on this host recovers the cluster, so there is nothing to switch off',
      'without --cluster agent pause holds this agent alone',
    );
  if (recoveries.kind === 'unknown')
    throw new OperatorError(
      'unavailable',
      `recoveries cannot be switched off now: ${recoveries.because}`,
      'ask again when agent check shows a quorum; without --cluster agent pause holds this agent alone',
    );
};

/** What kept this cycle from switching recoveries, where it can tell. */
const hindranceOf = ({ facts, plan, outcome }: Snapshot, enabled: boolean): string | undefined => {
  if (facts.roles.kind === 'unknown') return `the role store cannot be read: ${facts.roles.because}`;
  const because = decidePause(facts.roles, enabled, facts.at)?.because;
  const stage = plan.stages.find(({ steps }) => steps.some((step) => step.because === because));
  return outcome.stages.find(({ name, result }) => name === stage?.name && result === 'failed')?.reason;
};

export class ClusterPauses implements ClusterPauseControl {
  readonly #deps: ClusterPausesDeps;

  constructor(deps: ClusterPausesDeps) {
    this.#deps = deps;
  }

  async pause(record: PauseRecord & { readonly until: number }): Promise<ClusterPauseReport> {
    const { facts } = await this.#deps.cycle();
    refuseWithout(recoveriesOf(facts, this.#deps.services()));
    const { by, reason, until } = record;
    const word = await this.#say(facts, () => ({ by, reason, until: iso(until) }));
    await this.#deps.control.pause({ ...record, word });
    return this.#carriedOut('disabled');
  }

  /** Where nothing is paused, nothing is said; the pause of this agent ends in any case. */
  async resume(by: string): Promise<ClusterPauseReport> {
    const { clock, control, cycle } = this.#deps;
    const { facts } = await cycle();
    const now = iso(clock.now().wall);
    const word = await this.#say(facts, (newest) =>
      newest !== undefined && newest.until > now ? { by, reason: 'agent resume', until: now } : undefined,
    );
    await control.resume();
    return this.#carriedOut(word === 0 ? undefined : 'enabled');
  }

  /**
   * One cycle is not always enough. Its reading may fail. Or its call does: all agents carry out a word, and a bookie refuses
   * the second of two at the same moment. Such a cycle ends with what it read before the call. `wanted` undefined: one look.
   */
  async #carriedOut(wanted: 'enabled' | 'disabled' | undefined): Promise<ClusterPauseReport> {
    const { clock, roles, cycle, services } = this.#deps;
    const end = clock.now().mono + carryOutMs.all;
    for (;;) {
      roles()?.expire();
      const snapshot = await cycle();
      const { facts } = snapshot;
      const recoveries = recoveriesOf(facts, services());
      const report = clusterPauseReport(recoveries, clusterPause(facts.roles, facts.at));
      if (wanted === undefined || recoveries === undefined || report.recoveries === wanted) return report;
      if (clock.now().mono >= end) {
        const because = report.because ?? hindranceOf(snapshot, report.recoveries === 'enabled');
        return because === undefined ? report : { ...report, because };
      }
      await clock.sleep(carryOutMs.between);
    }
  }

  /** Answers the number of what was said; 0 where nothing had to be. */
  async #say(facts: Facts, wordOf: (newest: ClusterPause | undefined) => Word | undefined): Promise<number> {
    const incarnation = lastKnown(facts.members)?.value.incarnation;
    const instance = lastKnown(facts.identity)?.value.instance;
    const roles = this.#deps.roles();
    if (roles === undefined || incarnation === undefined || instance === undefined)
      throw new OperatorError('tempfail', 'this agent does not know itself yet', 'ask again in a moment');
    const store = roles.store(incarnation);
    const ctx = { signal: AbortSignal.timeout(storeMs), deadlineMs: storeMs };
    for (let attempt = 0; attempt < attempts; attempt += 1) {
      const number = await this.#create(store, instance, wordOf, ctx);
      if (number !== undefined) return number;
    }
    throw new OperatorError('tempfail', 'others pause the cluster at the same time', 'ask again in a moment');
  }

  /** Undefined where somebody else took the number. */
  async #create(
    store: RoleStore,
    instance: string,
    wordOf: (newest: ClusterPause | undefined) => Word | undefined,
    ctx: CallContext,
  ): Promise<number | undefined> {
    const { clock, log } = this.#deps;
    const entries = await store.list(ctx);
    const word = wordOf(decodeRecord(entries).pauses?.at(-1));
    if (word === undefined) return 0;
    const number = nextOf(entries.map(({ key }) => key));
    const { key, value } = encode.pause({ number, instance, at: iso(clock.now().wall), ...word });
    const { ours } = await createIfOurs(store, key, value, ctx);
    if (ours) log.warn({ until: word.until }, `${key} in the role store, by ${word.by}: ${word.reason}`);
    return ours ? number : undefined;
  }
}
