/**
 * Runs `agent rebuild` in the daemon: replaces a server's data with a copy from other hosts, until it has caught up. The
 * order is kept in memory only, and ends once the old data is moved aside. From then on, the state on disk drives the rest.
 */

import type { Measure } from '../../host/processes/size.ts';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Facts } from '../../model/facts.ts';
import type { RebuildOrder, RebuildPlan, RebuildStep, RebuildView } from '../../model/rebuild.ts';
import type { Objection } from '../../model/switchover.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { type RebuildReport, rebuildReport } from '../../status/reports/rebuild.ts';
import { hasRoom, type RebuildRoom } from '../../status/reports/rebuild-room.ts';
import { freshMs, type OperationDeps } from './operation.ts';
import { SelfRebuild } from './self-rebuild.ts';
import { SelfRepair } from './self-repair.ts';

export interface RebuildRequest {
  /** Delete the old data instead of keeping it. */
  readonly discards: boolean;
  /** Rebuild even if the server is healthy. */
  readonly anyway: boolean;
  /** Copy the primary's data, even if its logs or a replica could supply it. */
  readonly copies?: boolean;
}

export interface RebuildDeps extends OperationDeps {
  /** What the server waits for, or why it failed, according to a cycle that began after `since` (ms since boot). */
  readonly waiting: (service: string, since: number) => string | undefined;
  /** Ends the stages' backoff, which would otherwise delay the order. */
  readonly retry: () => Promise<void>;
  readonly measure: (directory: string) => Promise<Measure>;
}

/** How long a refusal must last to drop the order, ms. One slow peer should not make the operator ask again. */
const patienceMs = 10_000;

/** Lifetime of a rebuild order, ms. It begins again after the server's shutdown, which has no limit. */
const orderMs = 1_800_000;

const orderExpired: Objection = {
  because: `the old data was not moved aside within ${orderMs / 60_000} minutes`,
  remedy: 'see what the server is doing (agent explain), then try again',
};

/** Why the old data cannot be moved aside, or new data could not take its place. */
const placeProblems = ({ link, mounts }: Measure, datadir: string): readonly Objection[] => {
  if (link !== undefined) {
    const because = `${datadir} is a link to ${link}: the agent does not rebuild a data directory behind a symbolic link`;
    const remedy = `stop the agent and the server, mount the disk at ${datadir} itself (mount --bind), and start the agent`;
    return [{ because, remedy }];
  }
  if (mounts.length === 0) return [];
  const because = `${mounts.join(', ')} is mounted inside the data directory, and cannot be moved aside with the rest`;
  const remedy = 'stop the server and the agent, empty the data directory by hand, and start the agent';
  return [{ because, remedy }];
};

const removalRunning: Objection = {
  because: 'old data is being removed from this data directory',
  remedy: 'try again when the removal has finished: agent rebuild --forget shows what is left',
};

const notAside: Objection = {
  because: 'a rebuild was requested, and has not moved the old data aside yet',
  remedy: 'try again after that: agent rebuild shows the progress',
};

const notReplicating: Objection = {
  because: 'this server does not replicate from the primary: the kept data may be all that it has',
  remedy: 'wait until it replicates, or delete the kept data anyway with --discard',
};

type Go = Extract<RebuildOrder, { readonly kind: 'go' }>;

interface Begun {
  readonly plan: RebuildPlan;
  readonly room: RebuildRoom;
  readonly mono: number;
  /** Set until the old data is moved aside. */
  readonly order?: Go;
  /** When the server was last seen to shut down, ms since boot. */
  readonly stoppingAt?: number;
  /** Since when the rebuild has been refused, ms since boot. */
  readonly refusedSince?: number;
  /** Why the order was dropped. */
  readonly dropped?: readonly Objection[];
}

interface PendingRemoval {
  /** The old data that the operator was shown. Data kept later is not removed. */
  readonly kept: readonly string[];
  /** Another removal is still running. */
  readonly waits: boolean;
}

/** The steps of this rebuild only. An earlier rebuild may have produced the server that is now being replaced. */
const stepsOf = ({ going }: RebuildView, plan: RebuildPlan | undefined): readonly RebuildStep[] =>
  going === undefined || (plan !== undefined && plan.server !== going.of) ? [] : going.steps;

export class Rebuild {
  readonly #deps: RebuildDeps;
  readonly #self = new SelfRebuild();
  readonly #repair: SelfRepair;
  #openRequests: readonly RebuildRequest[] = [];
  #forgets: PendingRemoval | undefined;
  #begun: Begun | undefined;

  constructor(deps: RebuildDeps) {
    this.#deps = deps;
    this.#repair = new SelfRepair(deps, (discards) => this.ask({ discards, anyway: false }, true, true));
  }

  /** The order for the next pass. It is checked again against the last pass's facts. */
  order(): RebuildOrder | undefined {
    const go = this.#go();
    if (go !== undefined) return go;
    const { facts } = this.#deps.agent;
    const view = facts && this.#viewOf(facts)?.view;
    const cause = view && this.#self.due(view, facts);
    if (cause !== undefined) this.#beginAutomatically(cause);
    this.#forgets = this.#leftToForget();
    if (this.#forgets !== undefined) return { kind: 'forget', kept: this.#forgets.kept };
    const order = this.#repair.order(view, this.#openRequests.length > 0);
    const wantsCopy = this.#openRequests.some(({ copies }) => copies);
    return order?.kind === 'look' && wantsCopy ? { ...order, copy: 'primary' } : order;
  }

  /** With `go`, starts it unless it is refused, and does not wait for its end. */
  async ask(request: RebuildRequest, go: boolean, repairs = false): Promise<RebuildReport> {
    const { view, service } = await this.#readWithDonors(request);
    // A rebuild that has begun needs no new decision, unless its new server failed.
    const isGoing = view.going !== undefined && view.going.broken !== true;
    if (isGoing || this.#begun?.order !== undefined) return this.progress();
    const { decision } = view;
    const plan = decision.kind === 'well' && request.anyway ? decision.plan : decision;
    if (plan.kind !== 'plan') return rebuildReport(plan, { kept: view.kept });
    const measure = await this.#deps.measure(plan.datadir);
    const unfit = placeProblems(measure, plan.datadir);
    const reasons = [...unfit, ...(this.#isRemoving() ? [removalRunning] : [])];
    const refusal = rebuildReport({ kind: 'refuse', reasons }, { kept: view.kept });
    if (reasons.length > 0) return unfit.length > 0 ? { ...refusal, unfit: true } : refusal;
    const { bytes: dataBytes } = measure;
    const room = { ...(dataBytes === undefined ? {} : { dataBytes }), discards: request.discards };
    const shown = { kept: view.kept, room };
    if (repairs && !hasRoom(plan, room)) return { ...rebuildReport(plan, shown), unfit: true };
    if (!go || !hasRoom(plan, room)) return rebuildReport(plan, shown);
    await this.#begin(plan, room, service, repairs);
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
        'check the server: agent status; or preview a rebuild: agent rebuild',
      );
    const { view, service } = found;
    const now = clock.now();
    if (now.mono - facts.at.mono > freshMs) wakeups.wake('a rebuild is watched');
    const { plan, room, mono, dropped } = this.#begun ?? {};
    const isNew = view.server !== undefined && view.server !== plan?.server;
    const isOver = isNew && view.going === undefined && dropped === undefined;
    const hasFailed = view.going?.failed === true && stepsOf(view, plan).length > 0;
    const waiting = this.#deps.waiting(service, mono ?? 0);
    const begun = {
      steps: isOver ? (['aside', 'filled', 'follows'] as const) : stepsOf(view, plan),
      ...(isOver ? { result: 'done' as const } : {}),
      ...(hasFailed ? { result: 'failed' as const } : {}),
      ...(dropped === undefined ? {} : { result: 'dropped' as const }),
      elapsedMs: mono === undefined ? Math.max(0, now.wall - (view.going?.at ?? now.wall)) : now.mono - mono,
      ...(waiting === undefined || isOver ? {} : { waiting }),
    };
    const shown = { kept: view.kept, begun, ...(room === undefined ? {} : { room }) };
    return rebuildReport(dropped === undefined ? plan : { kind: 'refuse', reasons: dropped }, shown);
  }

  /** With `go`, removes the old data that earlier rebuilds kept. */
  async forget(request: RebuildRequest, go: boolean): Promise<RebuildReport> {
    const { view } = await this.#readWithDonors(request);
    const isNeeded = !view.whole && view.kept.length > 0 && !request.discards;
    // Refuse while an order is pending: its directory is already listed as kept, and is about to receive the data.
    const reasons = this.#begun?.order === undefined ? (isNeeded ? [notReplicating] : []) : [notAside];
    if (reasons.length > 0) return rebuildReport({ kind: 'refuse', reasons }, { kept: view.kept });
    if (go && view.kept.length > 0) {
      this.#forgets = { kept: view.kept, waits: view.removing };
      this.#deps.log.warn({ kept: view.kept }, 'removing old data at the request of an operator');
      this.#deps.wakeups.wake('old data is to be removed');
    }
    return rebuildReport(undefined, { kept: view.kept, forgets: go });
  }

  /** Runs a cycle that also asks who could supply the data. Peers are asked that only for a request. */
  async #readWithDonors(
    request: RebuildRequest,
  ): Promise<{ readonly view: RebuildView; readonly service: string }> {
    this.#openRequests = [...this.#openRequests, request];
    try {
      const found = this.#viewOf((await this.#deps.cycle()).facts);
      if (found !== undefined) return found;
    } finally {
      this.#openRequests = this.#openRequests.toSpliced(this.#openRequests.indexOf(request), 1);
    }
    throw new OperatorError(
      'refused',
      'this host runs no database cluster',
      'run the command on a database host',
    );
  }

  #viewOf(facts: Facts): { readonly view: RebuildView; readonly service: string } | undefined {
    for (const service of this.#deps.agent.assembled?.services ?? []) {
      const view = service.assessRebuild(facts);
      if (view !== undefined) return { view, service: service.name };
    }
    return undefined;
  }

  async #begin(plan: RebuildPlan, room: RebuildRoom, service: string, repairs: boolean): Promise<void> {
    const { clock, log, wakeups, retry } = this.#deps;
    const { server, errant, copy } = plan;
    const order: Go = {
      kind: 'go',
      server,
      discards: room.discards,
      ...(copy && { copy }),
      ...(repairs && { repairs }),
    };
    this.#begun = { plan, room, mono: clock.now().mono, order };
    log.warn(
      { service, errant, discards: room.discards },
      'rebuilding this server from the data of the other hosts',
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
    // The old data has been moved aside. From now on, the state on disk drives the rebuild.
    if (view.seen && view.server !== order.server) {
      this.#begun = rest;
      return undefined;
    }
    if (view.stopping) rest.stoppingAt = now;
    if (now - (rest.stoppingAt ?? begun.mono) >= orderMs) return this.#drop(begun, [orderExpired]);
    const { decision } = view;
    const since = decision.kind === 'refuse' ? (begun.refusedSince ?? now) : undefined;
    if (decision.kind === 'refuse' && now - (since ?? now) >= patienceMs)
      return this.#drop(begun, decision.reasons);
    const isPublished = serverReport.anyAge(status, service).rebuilds;
    const published = order.toldSince === undefined && isPublished ? { ...order, toldSince: now } : order;
    this.#begun = { ...rest, order: published, ...(since === undefined ? {} : { refusedSince: since }) };
    return published;
  }

  /** An automatic rebuild is requested as an operator would, and refused for the same reasons. */
  #beginAutomatically(cause: string): void {
    const { log } = this.#deps;
    log.warn({ cause }, 'this server cannot replicate, and the configuration enables an automatic rebuild');
    const warn = (because: string): void =>
      log.warn({}, `the automatic rebuild cannot start now: ${because}`);
    void this.ask({ discards: false, anyway: false }, true).then(
      ({ reasons }) => {
        if (reasons.length > 0) warn(reasons.map(({ because }) => because).join('; '));
      },
      (error: unknown) => warn(messageOf(error)),
    );
  }

  /** The pending removal; undefined once the data is being removed or is gone. */
  #leftToForget(): PendingRemoval | undefined {
    if (this.#forgets === undefined) return undefined;
    const { facts } = this.#deps.agent;
    const view = facts && this.#viewOf(facts)?.view;
    if (view === undefined) return this.#forgets;
    const { kept, waits } = this.#forgets;
    const isThere = kept.some((path) => view.kept.includes(path));
    return isThere && (waits || !view.removing) ? { kept, waits: waits && view.removing } : undefined;
  }

  /** A rebuild must wait for a removal, which might also delete the directory that receives the old data. */
  #isRemoving(): boolean {
    const { facts } = this.#deps.agent;
    return this.#forgets !== undefined || (facts && this.#viewOf(facts)?.view.removing) === true;
  }

  #drop({ order: _, ...begun }: Begun, reasons: readonly Objection[]): undefined {
    this.#begun = { ...begun, dropped: reasons };
    this.#deps.log.warn({}, `the rebuild is canceled: ${reasons.map(({ because }) => because).join('; ')}`);
  }
}
