/**
 * Random graphs with random failures, through the real plan and apply, killed once at each boundary of each run and resumed.
 * HOSTKEEL_GRAPHS=N plays more graphs, and prints the rates that docs/internals/hosts.md gives.
 */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Boundary } from '../../../../src/engine/apply/stage.ts';
import { decodeState } from '../../../../src/host/state/decode.ts';
import { Slots } from '../../../../src/lib/slots.ts';
import type { Outcome } from '../../../../src/model/plan.ts';
import type { DesiredStage, Want } from '../../../../src/model/want.ts';
import { stagesReport } from '../../../../src/status/reports/stages.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { file, stage } from '../../../support/engine/wants.ts';

const node = (index: number) =>
  fc.record({
    name: fc.constant(`s${index}`),
    dependsOn: fc.subarray(Array.from({ length: index }, (_, before) => `s${before}`)),
    required: fc.boolean(),
    /** How often its command fails before it works. */
    failures: fc.constantFrom(0, 0, 1, 2),
    /** How long its command takes, in turns of the microtask queue. */
    ticks: fc.integer({ min: 0, max: 30 }),
    installs: fc.boolean(),
  });

const graphs = fc.integer({ min: 2, max: 7 }).chain((size) =>
  fc.record({
    nodes: fc.tuple(...Array.from({ length: size }, (_, index) => node(index))),
    limit: fc.integer({ min: 1, max: 3 }),
  }),
);
type Graph = typeof graphs extends fc.Arbitrary<infer G> ? G : never;

const takes = async (ticks: number): Promise<void> => {
  for (let tick = 0; tick < ticks; tick += 1) await undefined;
};

class World {
  readonly host = new EngineHost();
  readonly wrong: string[] = [];
  readonly #graph: Graph;
  readonly #tries = new Map<string, number>();
  readonly #acted = new Set<string>();
  readonly #completed = new Set<string>();
  boundaries = 0;
  mostAtOnce = 0;

  constructor(graph: Graph) {
    this.#graph = graph;
    const { processes, packages, store } = this.host;
    for (const { name } of graph.nodes) packages.known.add(name);
    processes.runTransient = ([name = '']) => this.#act(name);
    const install = packages.install.bind(packages);
    const save = store.save.bind(store);
    let isLocked = false;
    packages.install = async (names) => {
      if (isLocked) this.wrong.push(`${names.join()} met the lock of the package manager`);
      isLocked = true;
      await takes(20);
      isLocked = false;
      await install(names);
    };
    store.save = (state) => {
      for (const [name, { result }] of Object.entries(state.stages)) {
        if (result === 'completed') this.#completed.add(name);
        else if (this.#completed.has(name)) this.wrong.push(`${name} is ${result} after it completed`);
      }
      return save(state);
    };
  }

  async #act(name: string) {
    const { failures = 0, ticks = 0 } = this.#graph.nodes.find((one) => one.name === name) ?? {};
    const tries = (this.#tries.get(name) ?? 0) + 1;
    this.#tries.set(name, tries);
    await takes(ticks);
    if (this.#acted.has(name)) this.wrong.push(`${name} acted twice`);
    if (tries > failures) this.#acted.add(name);
    const base = { signal: null, stdout: '', stderr: `${name} is not ready`, timedOut: false };
    return { ...base, code: tries > failures ? 0 : 1 };
  }

  #desired(): readonly DesiredStage[] {
    return this.#graph.nodes.map(({ name, dependsOn, required, installs }) => {
      const step = {
        id: `${name}/act`,
        kind: 'command.run',
        argv: [name],
        timeoutMs: 1,
        because: 'once',
      } as const;
      const wants: Want[] = [
        ...(installs ? [{ kind: 'package', anyOf: [name], because: 'it runs' } as const] : []),
        file(`/etc/${name}`, 'x'),
        ...(this.#acted.has(name) ? [] : [{ kind: 'do', step } as const]),
      ];
      return stage(name, wants, { dependsOn, required });
    });
  }

  /** Goes by what is on disk. */
  #checkOrder(name: string): void {
    const { nodes } = this.#graph;
    const needs = nodes.find((one) => one.name === name)?.dependsOn ?? [];
    for (const before of nodes.filter((one) => needs.includes(one.name))) {
      const result = this.host.store.saved.stages[before.name]?.result;
      const isDone = result === 'completed' && this.#acted.has(before.name);
      if (!isDone && (before.required || result !== 'failed'))
        this.wrong.push(`${name} before ${before.name}`);
    }
  }

  #checkWhole({ stages }: Outcome): void {
    const { saved } = this.host.store;
    const shown = stagesReport(saved, undefined, 0).stages;
    if (stages.length !== this.#graph.nodes.length) this.wrong.push('a stage has no result');
    for (const { name, result, reason, remedy, exit } of stages) {
      const isWhole = {
        completed: reason === 'as wanted' && exit === 'ok' && this.#acted.has(name),
        failed: reason.includes(`${name} is not ready`) && remedy !== undefined && exit === 'failed',
        skipped: /^stage s\d (failed|did not begin)$/.test(reason),
        waiting: false,
      }[result];
      const line = shown.find((one) => one.name === name);
      if (!isWhole || line?.state !== result || !reason.startsWith(line.reason))
        this.wrong.push(`${name} is ${result} (${reason}), and shown as ${line?.state} (${line?.reason})`);
    }
  }

  /** One pass. Undefined if the agent is killed in it, at the boundary with the number `killAt`. */
  async #pass(killAt: number): Promise<Outcome | undefined> {
    const dead = Promise.withResolvers<undefined>();
    const working = new Set<string>();
    let isDead = false;
    const onBoundary = (_: Boundary): Promise<void> | undefined => {
      isDead ||= this.boundaries++ === killAt;
      if (!isDead) return undefined;
      dead.resolve(undefined);
      return new Promise(() => undefined);
    };
    const pass = this.host.pass(this.#desired(), {
      limit: { slots: new Slots(this.#graph.limit), services: new Set(this.#graph.nodes.map((n) => n.name)) },
      onBoundary,
      onStep: ({ phase, stage: name }) => {
        if (phase !== 'begun') return void working.delete(name);
        this.#checkOrder(name);
        this.mostAtOnce = Math.max(this.mostAtOnce, working.add(name).size);
      },
    });
    return Promise.race([pass, dead.promise]);
  }

  /** Returns whether all stages completed. Each pass is a new process, after the backoff. */
  async run(killAt = -1): Promise<boolean> {
    for (let pass = 0; pass < 20; pass += 1) {
      const outcome = await this.#pass(killAt);
      // Commands that were under way end without the agent.
      if (outcome === undefined) await new Promise((resolve) => setImmediate(resolve));
      else this.#checkWhole(outcome);
      if (decodeState(JSON.stringify(this.host.store.saved)).kind !== 'state') this.wrong.push('unreadable');
      if (outcome?.changed === false && outcome.stages.every((s) => s.result === 'completed')) return true;
      this.host.reborn();
      this.host.clock.advance(121_000);
    }
    return false;
  }
}

it('completes each stage once, in order and within the limit, wherever the agent is killed', async () => {
  const asked = process.env['HOSTKEEL_GRAPHS'];
  const counts = { runs: 0, resumes: 0, atTheLimit: 0 };
  const played = async (graph: Graph, killAt?: number): Promise<World> => {
    const world = new World(graph);
    const hasCompleted = await world.run(killAt);
    expect({ killAt, hasCompleted, wrong: world.wrong }).toEqual({ killAt, hasCompleted: true, wrong: [] });
    expect(world.mostAtOnce).toBeLessThanOrEqual(graph.limit);
    const installs = world.host.packages.calls;
    expect(installs).toHaveLength(new Set(installs).size);
    counts[killAt === undefined ? 'runs' : 'resumes'] += 1;
    return world;
  };
  await fc.assert(
    fc.property(graphs, async (graph) => {
      const { boundaries, mostAtOnce } = await played(graph);
      if (graph.limit > 1 && mostAtOnce === graph.limit) counts.atTheLimit += 1;
      for (let killAt = 0; killAt < boundaries; killAt += 1) await played(graph, killAt);
    }),
    { numRuns: Number(asked ?? 15) },
  );
  if (asked !== undefined) console.log(counts);
  expect(counts.atTheLimit).toBeGreaterThan(0);
}, 600_000);
