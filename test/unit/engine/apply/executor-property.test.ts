/** Whatever graph, failures and crashes: no stage before its prerequisites, nothing done twice, and it ends well. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { DesiredStage } from '../../../../src/model/want.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { passOrDie } from '../../../support/engine/kill.ts';
import { file, stage } from '../../../support/engine/wants.ts';

interface Node {
  readonly dependsOn: readonly number[];
  readonly required: boolean;
  /** How often its act fails before it works. */
  readonly failures: number;
}

const nodes: fc.Arbitrary<readonly Node[]> = fc.integer({ min: 1, max: 7 }).chain((size) =>
  fc.tuple(
    ...Array.from({ length: size }, (_, index) =>
      fc.record({
        dependsOn:
          index === 0
            ? fc.constant([])
            : fc.uniqueArray(fc.integer({ min: 0, max: index - 1 }), { maxLength: 3 }),
        required: fc.boolean(),
        failures: fc.integer({ min: 0, max: 2 }),
      }),
    ),
  ),
);
const crashes = fc.array(fc.option(fc.integer({ min: 0, max: 25 }), { nil: undefined }), { maxLength: 8 });

const nameOf = (index: number): string => `s${index}`;
const confOf = (name: string): string => `/etc/${name}`;

/** What each stage has to do once, and may never do twice. */
class World {
  readonly host = new EngineHost();
  readonly acts = new Map<string, number>();
  readonly wrong: string[] = [];
  readonly #left: Map<string, number>;
  readonly #graph: readonly Node[];

  constructor(graph: readonly Node[]) {
    this.#graph = graph;
    this.#left = new Map(graph.map((node, index) => [nameOf(index), node.failures]));
    this.host.processes.runTransient = async ([name = '']) => this.#act(name);
  }

  async #act(name: string) {
    const left = this.#left.get(name) ?? 0;
    const base = { signal: null, stdout: '', stderr: 'not yet', timedOut: false };
    this.#checkOrder(name);
    this.#left.set(name, left - 1);
    if (left > 0) return { ...base, code: 1 };
    this.acts.set(name, (this.acts.get(name) ?? 0) + 1);
    return { ...base, code: 0 };
  }

  #done(name: string): boolean {
    return this.acts.has(name) && this.host.files.tree.has(confOf(name));
  }

  #checkOrder(name: string): void {
    const node = this.#graph[Number(name.slice(1))];
    for (const before of node?.dependsOn ?? []) {
      const optional = this.#graph[before]?.required === false;
      const tried = (this.#graph[before]?.failures ?? 0) > (this.#left.get(nameOf(before)) ?? 0);
      if (!this.#done(nameOf(before)) && !(optional && tried))
        this.wrong.push(`${name} before ${nameOf(before)}`);
    }
  }

  /** As a profile would say it: what is done already is not asked for again. */
  desired(): readonly DesiredStage[] {
    return this.#graph.map((node, index) => {
      const name = nameOf(index);
      const step = {
        id: `${name}/command.run/act`,
        kind: 'command.run',
        argv: [name],
        timeoutMs: 1,
        because: 'once',
      } as const;
      const wants = [
        file(confOf(name), 'x'),
        ...(this.acts.has(name) ? [] : [{ kind: 'do', step } as const]),
      ];
      return stage(name, wants, { dependsOn: node.dependsOn.map(nameOf), required: node.required });
    });
  }
}

describe('any graph with any failures and crashes', () => {
  it('keeps its order, acts at most once, and completes when the failures are over', async () => {
    await fc.assert(
      fc.property(nodes, crashes, async (graph, kills) => {
        const world = new World(graph);
        for (const at of kills) {
          await passOrDie(world.host, world.desired(), at === undefined ? undefined : { at });
          world.host.clock.advance(60_000);
        }
        for (let rest = 0; rest < 25; rest += 1) {
          await world.host.pass(world.desired());
          world.host.clock.advance(60_000);
        }
        expect(world.wrong).toEqual([]);
        expect([...world.acts].toSorted()).toEqual(graph.map((_, index) => [nameOf(index), 1]));
        const results = graph.map((_, index) => world.host.state.stages[nameOf(index)]?.result);
        expect(new Set(results)).toEqual(new Set(['completed']));
      }),
      { numRuns: 150 },
    );
  }, 60_000);

  it('is killed where the test says: the harness itself can fail', async () => {
    const world = new World([{ dependsOn: [], required: true, failures: 0 }]);
    expect(await passOrDie(world.host, world.desired(), { at: 4 })).toEqual({
      killed: 'between s0/command.run/act',
    });
    expect(world.acts.get('s0')).toBe(1);
    expect(world.host.state.stages['s0']?.changed).toEqual(['/etc/s0']);
  });
});
