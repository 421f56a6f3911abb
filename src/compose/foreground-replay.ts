/**
 * Starts the programs of a recipe without loading the engine, which takes most of the time and memory of `agent up`. It decides
 * nothing: when a program ends or fails to start, or a reload is asked for, the engine takes over for good.
 */
import type { Exit } from '../model/errors.ts';
import type { Standing, UpService } from '../model/foreground.ts';
import { unitNameOf } from '../model/program.ts';
import type { LoadedRecord } from '../model/state.ts';
import { endingOf, standingOf } from '../report/standing.ts';
import type { Publish } from './foreground-home.ts';
import type { Conductor, Programs } from './foreground-programs.ts';
import type { Recipe } from './foreground-recipe.ts';
import type { Voice } from './foreground-voice.ts';

export interface ReplayDeps {
  readonly programs: Programs;
  readonly voice: Voice;
  readonly publish: Publish;
  /** Called when it has started what it can. */
  readonly settled: () => void;
  /** `started`: by unit, what the engine would have recorded of the starts so far. */
  readonly engine: (started: { readonly [unit: string]: LoadedRecord }) => Promise<Conductor>;
}

/** Loading the engine holds up this process. A restart with a short backoff goes first, ms. */
const graceMs = 50;

export class Replay implements Conductor {
  readonly #recipe: Recipe;
  readonly #deps: ReplayDeps;
  readonly #over = Promise.withResolvers<Exit>();
  readonly #started: { [unit: string]: LoadedRecord } = {};
  #starting: Promise<void> = Promise.resolve();
  #engine: Promise<Conductor> | undefined;
  #due: NodeJS.Timeout | undefined;
  #isEnding = false;

  constructor(recipe: Recipe, deps: ReplayDeps) {
    this.#recipe = recipe;
    this.#deps = deps;
    deps.programs.onChange = (unit) => this.#changed(unit);
  }

  get over(): Promise<Exit> {
    return this.#over.promise;
  }

  start(): Promise<void> {
    this.#starting = this.#startAll();
    return this.#starting;
  }

  async reload(): Promise<void> {
    await (await this.#handOver().catch(() => undefined))?.reload();
  }

  async stop(): Promise<void> {
    this.#isEnding = true;
    clearTimeout(this.#due);
    const engine = await this.#engine?.catch(() => undefined);
    await (engine === undefined ? this.#deps.programs.units.stopAll() : engine.stop());
  }

  async #startAll(): Promise<void> {
    const { programs, voice } = this.#deps;
    const { remarks, rows, starts } = this.#recipe;
    for (const remark of remarks) voice.say(remark);
    for (const [service, { name, leftOut }] of rows) if (leftOut !== true) voice.learn(service, name);
    const ctx = { signal: new AbortController().signal, deadlineMs: Number.POSITIVE_INFINITY };
    for (const wave of starts) {
      if (this.#due !== undefined || this.#isEnding) break;
      const begun = wave.map(async ({ service, loaded }) => {
        const { unit } = await programs.units.start(unitNameOf(service), ctx);
        this.#started[unit.name] = { ...loaded, invocation: unit.invocation };
      });
      await Promise.all(begun);
    }
    for (const row of this.#show()) if (row.state === 'running') voice.standing(row.name, row);
    this.#deps.settled();
  }

  #changed(unit: string): void {
    if (!this.#isEnding && this.#deps.programs.heard.get(unit)?.mainPid === undefined)
      this.#due ??= setTimeout(() => void this.#handOver().catch(() => undefined), graceMs);
    if (this.#due !== undefined || this.#isEnding) setImmediate(() => this.#engine ?? this.#show());
  }

  /** An engine that cannot start ends `agent up`, as it does at a first start. */
  #handOver(): Promise<Conductor> {
    clearTimeout(this.#due);
    if (this.#engine !== undefined) return this.#engine;
    this.#engine = this.#starting.then(async () => {
      const engine = await this.#deps.engine(this.#started);
      if (!this.#isEnding) await engine.start();
      return engine;
    });
    this.#over.resolve(this.#engine.then(({ over }) => over));
    return this.#engine;
  }

  #standing(service: string): Standing {
    const unit = this.#deps.programs.heard.get(unitNameOf(service));
    if (this.#isEnding) return endingOf(unit);
    if (unit?.mainPid !== undefined) return { state: 'running', because: '' };
    const none = { stages: [], verdicts: [], wasReady: false, doing: undefined, held: undefined };
    return standingOf({ ...none, unit, note: unit?.note ?? '' });
  }

  #show(): readonly UpService[] {
    const rows = this.#recipe.rows.map(([service, row]): UpService => {
      if (row.leftOut === true) return row;
      const now = { ...this.#standing(service), ...this.#deps.programs.processOf(unitNameOf(service)) };
      // The only check of a plain command is that its process runs.
      return { ...row, ...now, ...(now.pid === undefined && { checks: [] }) };
    });
    this.#deps.publish(rows);
    return rows;
  }
}
