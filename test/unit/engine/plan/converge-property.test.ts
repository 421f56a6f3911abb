/** Whatever happened before: a host comes to rest, its services have loaded what is wanted, and the plan is empty. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isEmpty } from '../../../../src/model/plan.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { passOrDie } from '../../../support/engine/kill.ts';
import { service } from '../../../support/engine/wants.ts';

const names = ['db', 'proxy'] as const;
const settings = fc.record({ cold: fc.constantFrom('1', '2'), hot: fc.constantFrom('1', '2') });
const name = fc.constantFrom(...names);

/** What the world does between two passes of the agent. */
const events = fc.oneof(
  fc.record({ kind: fc.constant('want' as const), name, settings }),
  fc.record({ kind: fc.constant('edit' as const), name, settings }),
  fc.record({ kind: fc.constant('delete' as const), name }),
  fc.record({ kind: fc.constant('restart' as const), name }),
  fc.record({ kind: fc.constant('stop' as const), name }),
  fc.record({
    kind: fc.constant('pass' as const),
    kill: fc.option(fc.integer({ min: 0, max: 20 }), { nil: undefined }),
  }),
);
type WorldEvent = typeof events extends fc.Arbitrary<infer E> ? E : never;

const conf = (of: string): string => `/etc/${of}.conf`;
const setting = (text: string, key: string): string => new RegExp(`${key}=(\\d)`).exec(text)?.[1] ?? 'none';

/** A host that knows what its services really have in memory, which the agent can only infer. */
class World {
  readonly host = new EngineHost();
  readonly loaded = new Map<string, { cold: string; hot: string }>();
  readonly wanted = new Map<string, { cold: string; hot: string }>(
    names.map((of) => [of, { cold: '1', hot: '1' }]),
  );

  constructor() {
    for (const of of names) this.host.units.put(`${of}.service`);
    const { units } = this.host;
    const { start, restart, reload } = units;
    units.start = (unit) => this.#after(start.call(units, unit), unit, 'all');
    units.restart = (unit) => this.#after(restart.call(units, unit), unit, 'all');
    units.reload = (unit) => this.#after(reload.call(units, unit), unit, 'hot');
  }

  async #after<T>(job: Promise<T>, unit: string, what: 'all' | 'hot'): Promise<T> {
    const done = await job;
    this.#read(unit.replace('.service', ''), what);
    return done;
  }

  #read(of: string, what: 'all' | 'hot'): void {
    const text = this.host.files.tree.get(conf(of))?.content ?? '';
    const cold = what === 'all' ? setting(text, 'cold') : (this.loaded.get(of)?.cold ?? 'none');
    this.loaded.set(of, { cold, hot: setting(text, 'hot') });
  }

  desired() {
    return names.map((of) => {
      const { cold = '', hot = '' } = this.wanted.get(of) ?? {};
      return service(of, cold, hot);
    });
  }

  async happen(event: WorldEvent): Promise<void> {
    const { host } = this;
    host.clock.advance(1000);
    switch (event.kind) {
      case 'want':
        this.wanted.set(event.name, event.settings);
        return;
      case 'edit':
        host.files.put(conf(event.name), `cold=${event.settings.cold}\nhot=${event.settings.hot}\n`);
        return;
      case 'delete':
        host.files.tree.delete(conf(event.name));
        return;
      case 'restart':
        host.units.restartedByItself(`${event.name}.service`);
        this.#read(event.name, 'all');
        return;
      case 'stop':
        host.units.put(`${event.name}.service`, { active: 'failed', result: 'signal' });
        return;
      case 'pass':
        await passOrDie(host, this.desired(), event.kill === undefined ? undefined : { at: event.kill });
    }
  }
}

describe('after any history', () => {
  it('the host converges, and what runs has loaded what is wanted', async () => {
    await fc.assert(
      fc.property(fc.array(events, { maxLength: 14 }), async (history) => {
        const world = new World();
        for (const event of history) await world.happen(event);
        world.host.clock.advance(60_000);
        await world.host.converge(world.desired());
        for (const of of names) {
          expect(world.host.units.of(`${of}.service`).active).toBe('active');
          expect(world.loaded.get(of)).toEqual(world.wanted.get(of));
        }
        expect(isEmpty(await world.host.plan(world.desired()))).toBe(true);
      }),
      { numRuns: 500 },
    );
  }, 60_000);

  it('the second run writes nothing, calls nothing and restarts nothing', async () => {
    const world = new World();
    await world.host.converge(world.desired());
    const before = [world.host.files.calls.length, world.host.units.calls.length, world.host.store.saves];
    world.host.reborn();
    await world.host.converge(world.desired());
    expect([world.host.files.calls.length, world.host.units.calls.length, world.host.store.saves]).toEqual(
      before,
    );
  });
});
