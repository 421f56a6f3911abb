/**
 * A server's data is given up for that of the others: from the question to the moment when the new server follows. The order is in
 * memory only, and ends when the old data is put aside; what follows stands on the disk and goes on by itself.
 */
import type { Clock } from '../host/clock/port.ts';
import type { Measure } from '../host/processes/size.ts';
import { messageOf } from '../lib/message.ts';
import { OperatorError } from '../model/errors.ts';
import type { Facts } from '../model/facts.ts';
import type { RebuildOrder, RebuildPlan, RebuildStep, RebuildView } from '../model/rebuild.ts';
import type { Objection } from '../model/switchover.ts';
import { type RebuildReport, rebuildReport } from '../report/rebuild.ts';
import { hasRoom, type RebuildRoom } from '../report/rebuild-room.ts';
import type { PresentAgent } from './agent.ts';
import type { RebuildControl, RebuildWish } from './http/rebuild.ts';
import type { Log } from './loop.ts';
import { late, notAside, notWhole, orderMs, placeProblems, removed } from './rebuild-refusals.ts';
import { SelfRebuild } from './self-rebuild.ts';
import type { Snapshot } from './snapshot.ts';
import type { Wakeups } from './wakeups.ts';

export interface RebuildDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly wakeups: Wakeups;
  readonly agent: Pick<PresentAgent, 'assembled' | 'facts' | 'status'>;
  /** One that begins now. */
  readonly cycle: () => Promise<Snapshot>;
  /** What the server waits for, or why it failed, by a cycle that began since then; ms since boot. */
  readonly waiting: (service: string, since: number) => string | undefined;
  /** A stage that rests after a failure would let the order wait. */
  readonly retry: () => Promise<void>;
  readonly measure: (directory: string) => Promise<Measure>;
}

/** One peer that answers late is no reason to ask the person again, ms. */
const patienceMs = 10_000;
/** While somebody watches, no reading is older than this, ms. */
const freshMs = 1_000;

type Go = Extract<RebuildOrder, { readonly kind: 'go' }>;

interface Begun {
  readonly plan: RebuildPlan;
  readonly room: RebuildRoom;
  readonly mono: number;
  /** Until the old data is put aside. */
  readonly order?: Go;
  /** Since when something speaks against it, ms since boot. */
  readonly refusedSince?: number;
  /** Why the order stands no more. */
  readonly dropped?: readonly Objection[];
}

interface Forgets {
  /** What a person saw: whatever is kept from now on stays. */
  readonly kept: readonly string[];
  /** Other data is being removed still. */
  readonly waits: boolean;
}

/** Of this rebuild: one before it may have ended with a server that is given up now. */
const stepsOf = ({ going }: RebuildView, plan: RebuildPlan | undefined): readonly RebuildStep[] =>
  going === undefined || (plan !== undefined && plan.server !== going.of) ? [] : going.steps;

export class Rebuild implements RebuildControl {
  readonly #deps: RebuildDeps;
  readonly #self = new SelfRebuild();
  #looking = 0;
  #forgets: Forgets | undefined;
  #begun: Begun | undefined;

  constructor(deps: RebuildDeps) {
    this.#deps = deps;
  }

  /** What each pass is told; judged anew by what the last one saw. */
  order(): RebuildOrder | undefined {
    const go = this.#go();
    if (go !== undefined) return go;
    this.#beginItself();
    this.#forgets = this.#leftToForget();
    if (this.#forgets !== undefined) return { kind: 'forget', kept: this.#forgets.kept };
    return this.#looking > 0 ? { kind: 'look' } : undefined;
  }

  async ask(wish: RebuildWish, go: boolean): Promise<RebuildReport> {
    const { view, service } = await this.#look();
    // It was begun already: there is nothing to decide any more, unless the new server came to nothing.
    const isGoing = view.going !== undefined && view.going.broken !== true;
    if (isGoing || this.#begun?.order !== undefined) return this.progress();
    const { decision } = view;
    const plan = decision.kind === 'well' && wish.anyway ? decision.plan : decision;
    if (plan.kind !== 'plan') return rebuildReport(plan, { kept: view.kept });
    const measure = await this.#deps.measure(plan.datadir);
    const reasons = [...placeProblems(measure, plan.datadir), ...(this.#isRemoving() ? [removed] : [])];
    if (reasons.length > 0) return rebuildReport({ kind: 'refuse', reasons }, { kept: view.kept });
    const { bytes: dataBytes } = measure;
    const room = { ...(dataBytes === undefined ? {} : { dataBytes }), discards: wish.discards };
    const shown = { kept: view.kept, room };
    if (!go || !hasRoom(plan, room)) return rebuildReport(plan, shown);
    await this.#begin(plan, room, service);
    return this.progress();
  }

  progress(): RebuildReport {
    const { clock, agent, wakeups } = this.#deps;
    const { facts } = agent;
    const found = facts && this.#viewOf(facts);
    if (facts === undefined || found === undefined || (found.view.going ?? this.#begun) === undefined)
      throw new OperatorError(
        'failed',
        'no rebuild is under way on this host',
        'see how its server is: agent status; or ask what a rebuild would do: agent rebuild',
      );
    const { view, service } = found;
    const now = clock.now();
    if (now.mono - facts.at.mono > freshMs) wakeups.wake('a rebuild is watched');
    const { plan, room, mono, dropped } = this.#begun ?? {};
    const isNew = view.server !== undefined && view.server !== plan?.server;
    const isOver = isNew && view.going === undefined && dropped === undefined;
    const waiting = this.#deps.waiting(service, mono ?? 0);
    const begun = {
      steps: isOver ? (['aside', 'filled', 'follows'] as const) : stepsOf(view, plan),
      ...(isOver ? { result: 'done' as const } : {}),
      ...(dropped === undefined ? {} : { result: 'dropped' as const }),
      elapsedMs: mono === undefined ? Math.max(0, now.wall - (view.going?.at ?? now.wall)) : now.mono - mono,
      ...(waiting === undefined || isOver ? {} : { waiting }),
    };
    const shown = { kept: view.kept, begun, ...(room === undefined ? {} : { room }) };
    return rebuildReport(dropped === undefined ? plan : { kind: 'refuse', reasons: dropped }, shown);
  }

  async forget(wish: RebuildWish, go: boolean): Promise<RebuildReport> {
    const { view } = await this.#look();
    const isNeeded = !view.whole && view.kept.length > 0 && !wish.discards;
    // Its place is among what is kept already, and is filled in a moment.
    const reasons = this.#begun?.order === undefined ? (isNeeded ? [notWhole] : []) : [notAside];
    if (reasons.length > 0) return rebuildReport({ kind: 'refuse', reasons }, { kept: view.kept });
    if (go && view.kept.length > 0) {
      this.#forgets = { kept: view.kept, waits: view.removing };
      this.#deps.log.warn({ kept: view.kept }, 'a person has old data removed');
      this.#deps.wakeups.wake('old data is to be removed');
    }
    return rebuildReport(undefined, { kept: view.kept, forgets: go });
  }

  /** Only for a question is anybody asked who could give the data. */
  async #look(): Promise<{ readonly view: RebuildView; readonly service: string }> {
    this.#looking += 1;
    try {
      const found = this.#viewOf((await this.#deps.cycle()).facts);
      if (found !== undefined) return found;
    } finally {
      this.#looking -= 1;
    }
    throw new OperatorError('refused', 'no service of this host has a writer', 'run it on a host with one');
  }

  #viewOf(facts: Facts): { readonly view: RebuildView; readonly service: string } | undefined {
    for (const service of this.#deps.agent.assembled?.services ?? []) {
      const view = service.rebuild(facts);
      if (view !== undefined) return { view, service: service.name };
    }
    return undefined;
  }

  async #begin(plan: RebuildPlan, room: RebuildRoom, service: string): Promise<void> {
    const { clock, log, wakeups, retry } = this.#deps;
    const { server, errant } = plan;
    const order = { kind: 'go', server, discards: room.discards } as const;
    this.#begun = { plan, room, mono: clock.now().mono, order };
    log.warn(
      { service, errant, discards: room.discards },
      'this server is to begin anew with the data of the others',
    );
    await retry();
    wakeups.wake('a rebuild was asked for');
  }

  #go(): Go | undefined {
    const begun = this.#begun;
    const { facts, status } = this.#deps.agent;
    const found = facts && this.#viewOf(facts);
    if (begun?.order === undefined || found === undefined) return begun?.order;
    const { view, service } = found;
    const { order, refusedSince: _, ...rest } = begun;
    const now = this.#deps.clock.now().mono;
    // It is put aside: from now on the disk says what is to be done.
    if (view.seen && view.server !== order.server) {
      this.#begun = rest;
      return undefined;
    }
    if (now - begun.mono >= orderMs) return this.#drop(begun, [late]);
    const { decision } = view;
    const since = decision.kind === 'refuse' ? (begun.refusedSince ?? now) : undefined;
    if (decision.kind === 'refuse' && now - (since ?? now) >= patienceMs)
      return this.#drop(begun, decision.reasons);
    const isTold = status?.services[service]?.['rebuilds'] === true;
    const told = order.toldSince === undefined && isTold ? { ...order, toldSince: now } : order;
    this.#begun = { ...rest, order: told, ...(since === undefined ? {} : { refusedSince: since }) };
    return told;
  }

  /** It is asked for as a person would, and refused for the same reasons. */
  #beginItself(): void {
    const { agent, log } = this.#deps;
    const { facts } = agent;
    const view = facts && this.#viewOf(facts)?.view;
    const cause = view && this.#self.due(view, facts);
    if (cause === undefined) return;
    log.warn({ cause }, 'this server cannot follow by itself, and the configuration wants it rebuilt');
    const tell = (because: string): void => log.warn({}, `it is not rebuilt now: ${because}`);
    void this.ask({ discards: false, anyway: false }, true).then(
      ({ reasons }) => {
        if (reasons.length > 0) tell(reasons.map(({ because }) => because).join('; '));
      },
      (error: unknown) => tell(messageOf(error)),
    );
  }

  /** Nothing once it is being removed, or gone. */
  #leftToForget(): Forgets | undefined {
    if (this.#forgets === undefined) return undefined;
    const { facts } = this.#deps.agent;
    const view = facts && this.#viewOf(facts)?.view;
    if (view === undefined) return this.#forgets;
    const { kept, waits } = this.#forgets;
    const isThere = kept.some((path) => view.kept.includes(path));
    return isThere && (waits || !view.removing) ? { kept, waits: waits && view.removing } : undefined;
  }

  /** The place of data that is given up now might be removed with the rest. */
  #isRemoving(): boolean {
    const { facts } = this.#deps.agent;
    return this.#forgets !== undefined || (facts && this.#viewOf(facts)?.view.removing) === true;
  }

  #drop({ order: _, ...begun }: Begun, reasons: readonly Objection[]): undefined {
    this.#begun = { ...begun, dropped: reasons };
    this.#deps.log.warn({}, `the rebuild is dropped: ${reasons.map(({ because }) => because).join('; ')}`);
  }
}
