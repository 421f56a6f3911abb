/** Runs `agent up`: a lane for each service, until a signal comes or all programs have exited for good. */

import { resolve } from 'node:path';
import { ConfigProblems } from '../config/problem.ts';
import type { BoundService } from '../engine/profile/bind.ts';
import { dependentsFirst } from '../lib/dependents-first.ts';
import { messageOf } from '../lib/message.ts';
import { type Exit, OperatorError } from '../model/errors.ts';
import { unitNameOf } from '../model/program.ts';
import { withRestartRequest } from '../model/state.ts';
import { type ForegroundAdapters, foregroundAdapters, foregroundState } from './adapters.ts';
import { type Publish, publisher, type Refused } from './home.ts';
import { checkGraceMs, Lane, type LaneDeps, type Rig } from './lane.ts';
import { mentionAfterMs, type UpOutput } from './output.ts';
import type { Programs } from './programs.ts';
import { endingOf, inForeground, upServiceStatusOf } from './report/service-state.ts';
import { takeRestartRequest } from './restart-request.ts';
import type { UpService, UpServiceStatus } from './types.ts';
import { type Chosen, choose, type RigDeps, remarksOf, rigUp, type UpRequest } from './wiring.ts';

/** Holds a lane for each service, and wakes a lane as soon as its dependencies are ready. */
class Lanes {
  readonly #deps: Omit<LaneDeps, 'isFree' | 'published'>;
  readonly #lanes = new Map<string, Lane>();
  readonly #published: LaneDeps['published'] = new Map();
  /** For each service, the dependents that wait for it. */
  readonly #held = new Map<string, Set<string>>();
  #services: Rig['config']['services'] = {};

  constructor(deps: Omit<LaneDeps, 'isFree' | 'published'>) {
    this.#deps = deps;
  }

  get(service: string): Lane | undefined {
    return this.#lanes.get(service);
  }

  /** The first dependency that is not ready. One without a lane runs elsewhere. */
  holder(service: string): string | undefined {
    return this.#services[service]?.dependsOn.find((name) => this.#lanes.get(name)?.isReady === false);
  }

  /** Ends the lanes of all other services, and returns their names. Their programs still run. */
  async keep(services: readonly string[]): Promise<readonly string[]> {
    const gone = [...this.#lanes].filter(([name]) => !services.includes(name));
    for (const [, lane] of gone) lane.stop();
    await Promise.all(gone.map(([, lane]) => lane.ended));
    for (const [name] of gone) this.#lanes.delete(name);
    return gone.map(([name]) => name);
  }

  /** Starts a lane for each new service, and gives the others their new configuration. */
  run(services: readonly BoundService[], rig: Rig): void {
    this.#services = rig.config.services;
    for (const service of services) {
      const { name } = service;
      const known = this.#lanes.get(name);
      if (known !== undefined) known.replace(service, rig);
      else {
        const deps = {
          ...this.#deps,
          published: this.#published,
          isFree: () => this.#isFree(name),
          notify: () => this.#notify(name),
        };
        this.#lanes.set(name, new Lane(service, rig, deps));
      }
    }
  }

  #isFree(service: string): boolean {
    const holder = this.holder(service);
    if (holder !== undefined)
      this.#held.set(holder, (this.#held.get(holder) ?? new Set<string>()).add(service));
    return holder === undefined;
  }

  #notify(by: string): void {
    if (this.#lanes.get(by)?.isReady === true) {
      const held = this.#held.get(by) ?? [];
      this.#held.delete(by);
      for (const service of held) if (this.#isFree(service)) this.#lanes.get(service)?.wake();
    }
    this.#deps.notify();
  }
}

export interface UpDeps extends Pick<RigDeps, 'env' | 'onBug'> {
  readonly voice: UpOutput;
  readonly programs: Programs;
}

/** Changes are collected for this long before they are shown, ms. With many services it is 1 ms for each, since a report lists all. */
const gatherMs = 20;

export class Up {
  readonly #adapters: ForegroundAdapters;
  readonly #request: UpRequest;
  readonly #deps: UpDeps;
  readonly #lanes: Lanes;
  readonly #publish: Publish;
  readonly #over = Promise.withResolvers<Exit | number>();
  /** By unit. */
  readonly #services = new Map<string, string>();
  #chosen: Chosen;
  #state: RigDeps['state'] | undefined;
  /** Loads follow one another. */
  #loading: Promise<void> = Promise.resolve();
  #loads = 0;
  #isEnding = false;
  #refused: Refused | undefined;
  #soon: NodeJS.Timeout | undefined;
  #later: NodeJS.Timeout | undefined;

  /** The caller holds the lock of the home. */
  constructor(request: UpRequest, chosen: Chosen, deps: UpDeps) {
    this.#request = request;
    this.#chosen = chosen;
    this.#deps = deps;
    this.#publish = publisher(request.home, request.file, (text) => deps.voice.say(text, 'error'));
    const { programs, onBug } = deps;
    this.#adapters = foregroundAdapters(request.home, programs);
    this.#lanes = new Lanes({ clock: programs.clock, notify: () => this.#notify(), onBug });
    programs.onChange = (unit) => {
      const service = this.#services.get(unit) ?? '';
      const exitCode = programs.states.get(unit)?.exitCode;
      if (exitCode !== undefined && this.#isEssential(service)) this.#endWith(service, exitCode);
      this.#lanes.get(service)?.wake();
      this.#notify();
    };
  }

  /** Resolves when all programs have exited for good, or an essential one has. */
  get over(): Promise<Exit | number> {
    return this.#over.promise;
  }

  start(): Promise<void> {
    return this.#inTurn(() => this.#take(this.#chosen));
  }

  /** A configuration that is wrong is refused, and the old one stays in force. */
  reload(): Promise<void> {
    return this.#inTurn(async () => {
      try {
        await this.#take(await choose(this.#request));
        this.#refused = undefined;
        this.#deps.voice.say(`${this.#request.file} is reloaded`);
      } catch (error) {
        if (!(error instanceof OperatorError)) this.#deps.onBug(error);
        const problems = error instanceof ConfigProblems ? error.problems : [];
        const files = new Set(problems.map(({ at }) => resolve(at?.file ?? this.#request.file)));
        this.#refused = { refusedConfiguration: messageOf(error), refusedFiles: [...files] };
        this.#deps.voice.say(
          `the reload is refused, and the old configuration stays in force: ${messageOf(error)}`,
          'error',
        );
      }
    });
  }

  /** Hands the requests of `agent restart` to the lanes. */
  takeRestartRequests(): void {
    for (const [unit, { mainPid, invocation }] of this.#deps.programs.states) {
      if (mainPid === undefined || !takeRestartRequest(this.#request.home, mainPid)) continue;
      // The request is in memory only, so a failed write does not lose it.
      this.#state?.update((state) => withRestartRequest(state, unit, invocation)).catch(() => undefined);
      this.#lanes.get(this.#services.get(unit) ?? '')?.wake();
    }
  }

  /** Stops each program after those that depend on it. A task that runs is ended first, because it may need them. */
  async stop(): Promise<void> {
    this.#isEnding = true;
    await this.#lanes.keep([]);
    await this.#adapters.sql.stop(checkGraceMs);
    await this.#adapters.units.stopAll((unit) => this.#needs(unit));
    await this.#loading;
    clearTimeout(this.#soon);
    clearTimeout(this.#later);
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    this.#loads += 1;
    const mine = this.#loading.then(work).finally(() => {
      this.#loads -= 1;
      this.#notify();
    });
    this.#loading = mine.catch(() => undefined);
    return mine;
  }

  async #take(chosen: Chosen): Promise<void> {
    const { voice } = this.#deps;
    this.#state ??= await foregroundState(this.#request.home);
    const { rig, services } = await rigUp(chosen, {
      ...this.#deps,
      adapters: this.#adapters,
      state: this.#state,
    });
    for (const remark of remarksOf(chosen, this.#request)) voice.say(remark);
    const gone = await this.#lanes.keep(services.map(({ name }) => name));
    await this.#retire(gone);
    if (this.#isEnding) return;
    this.#chosen = chosen;
    for (const { name } of services) voice.learn(name, chosen.label(name));
    for (const name of Object.keys(chosen.loaded.config.services)) this.#services.set(unitNameOf(name), name);
    this.#lanes.run(services, rig);
  }

  /** Stops the programs of services that a reload has removed, dependents first. Their data stays. */
  async #retire(gone: readonly string[]): Promise<void> {
    const started = new Set(gone.map(unitNameOf).filter((unit) => this.#deps.programs.states.has(unit)));
    const ctx = { signal: new AbortController().signal, deadlineMs: Number.POSITIVE_INFINITY };
    await dependentsFirst(
      started,
      (unit) => this.#needs(unit).map(unitNameOf),
      (unit) => started.has(unit) && this.#adapters.units.stop(unit, ctx),
    );
  }

  #needs(unit: string): readonly string[] {
    return this.#chosen.loaded.config.services[this.#services.get(unit) ?? '']?.dependsOn ?? [];
  }

  #isEssential(service: string): boolean {
    const { loaded, left } = this.#chosen;
    return loaded.config.services[service]?.options['essential'] === true && !left.has(service);
  }

  #end(exit: Exit | number, because: string): void {
    if (this.#isEnding) return;
    this.#isEnding = true;
    this.#deps.voice.say(because);
    this.#over.resolve(exit);
  }

  #endWith(service: string, exit: Exit | number): void {
    this.#end(exit, `stopping, because ${this.#chosen.label(service)} is essential and does not run`);
  }

  #notify(): void {
    this.#soon ??= setTimeout(() => this.#show(), Math.max(gatherMs, this.#services.size));
  }

  /** `known` has those that were worked out for this report. */
  #status(service: string, known: Map<string, UpServiceStatus>): UpServiceStatus {
    const found = known.get(service);
    if (found !== undefined) return found;
    const { over, ...rest } = this.#evaluate(service, known);
    // A pass that is due may still start it.
    const status = over === undefined || this.#lanes.get(service)?.isStale ? rest : { ...rest, over };
    known.set(service, status);
    return status;
  }

  #evaluate(service: string, known: Map<string, UpServiceStatus>): UpServiceStatus {
    const { label, left } = this.#chosen;
    const lane = this.#lanes.get(service);
    const unit = this.#deps.programs.states.get(unitNameOf(service));
    if (this.#isEnding) return endingOf(unit);
    if (lane === undefined) return { state: 'stopped', because: left.get(service) ?? '', over: 'ok' };
    const holder = this.#lanes.holder(service);
    const held =
      holder === undefined ? undefined : { name: label(holder), status: this.#status(holder, known) };
    const { stages, verdicts, wasReady, doing } = lane;
    return inForeground(
      upServiceStatusOf({ stages, verdicts, wasReady, doing, unit, note: unit?.note ?? '', held }),
      label,
    );
  }

  #row(service: string, { over, ...status }: UpServiceStatus): UpService {
    const { label, left, loaded } = this.#chosen;
    const lane = this.#lanes.get(service);
    const own = loaded.config.services[service];
    const tookMs = this.#state?.now().work?.[service]?.ms;
    return {
      name: label(service),
      ...status,
      ...this.#deps.programs.processOf(unitNameOf(service)),
      dependsOn: (own?.dependsOn ?? []).map(label),
      required: own?.stage.required === true,
      ...(tookMs === undefined ? {} : { tookMs }),
      ...(lane?.doing === undefined ? {} : { isWorking: true }),
      ...(left.has(service) ? { leftOut: true } : over === 'ok' && { finished: true }),
      checks: lane?.verdicts ?? [],
      ...(lane?.sqlClient && { sqlClient: lane.sqlClient }),
    };
  }

  #show(): void {
    this.#soon = undefined;
    const { loaded, label, left } = this.#chosen;
    const known = new Map<string, UpServiceStatus>();
    const all = Object.keys(loaded.config.services).map((name) => [name, this.#status(name, known)] as const);
    const rows = all.map(([name, status]) => this.#row(name, status));
    this.#publish(rows, this.#chosen.stamps, this.#refused);
    if (this.#isEnding) return;
    const isStale = (name: string): boolean => this.#lanes.get(name)?.isStale === true;
    const current = all.filter(
      ([name, { state }]) => !left.has(name) && (state === 'starting' || !isStale(name)),
    );
    const heldBack = current.filter(([name, status]) => this.#deps.voice.status(label(name), status));
    clearTimeout(this.#later);
    if (heldBack.length > 0) this.#later = setTimeout(() => this.#notify(), mentionAfterMs);
    if (this.#loads > 0) return;
    const ended = all.flatMap(([name, { over }]) => (over === undefined ? [] : [{ name, over }]));
    const essential = ended.find(({ name }) => this.#isEssential(name));
    if (essential !== undefined) this.#endWith(essential.name, essential.over);
    if (ended.length < all.length) return;
    const failed = ended.find(
      ({ name, over }) => over !== 'ok' && loaded.config.services[name]?.stage.required,
    );
    if (failed === undefined) this.#end('ok', 'all programs have exited');
    else this.#end(failed.over, 'no program is running, and at least one service failed');
  }
}
