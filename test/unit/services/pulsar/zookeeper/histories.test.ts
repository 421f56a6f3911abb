/** An ensemble grows while hosts are lost, restart and come back in any order: no write is ever lost, and it comes to rest. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { slotsIn } from '../../../../../src/services/pulsar/zookeeper/members.ts';
import type { Machine } from '../../../../support/zookeeper/machine.ts';
import { type Sight, World } from '../../../../support/zookeeper/world.ts';

const weights = {
  pass: 10,
  tick: 4,
  round: 3,
  join: 2,
  lose: 2,
  attach: 2,
  cut: 1,
  boot: 2,
  crash: 1,
  'cut all': 1,
  reinstall: 1,
} as const;

interface Event {
  readonly kind: keyof typeof weights;
  readonly host: number;
  readonly sight: Sight;
}

const seldom = <T>(...values: readonly T[]) =>
  fc.option(fc.constantFrom(...values), { freq: 3, nil: undefined });
const sights = fc
  .tuple(seldom('silent' as const, 'old' as const), seldom('silent' as const, 'partial' as const))
  .map(([store, cloud]): Sight => ({ ...(store ? { store } : {}), ...(cloud ? { cloud } : {}) }));
const kinds = Object.entries(weights).map(([kind, weight]) => ({
  weight,
  arbitrary: fc.constant(kind as Event['kind']),
}));
const events = fc.array(
  fc.record<Event>({ kind: fc.oneof(...kinds), host: fc.nat({ max: 9 }), sight: sights }),
  {
    minLength: 20,
    maxLength: 70,
    size: 'max',
  },
);
/** For how long it has grown before anything happens: not at all, half-way, to its end. */
const ages = fc.constantFrom(0, 6, 9, 12, 15, 30);

/** The disks of a lost host come to a new one. */
const attach = (world: World, lost: Machine): void => {
  const { volume } = lost;
  lost.volume = {};
  world.add(5, volume);
};

const happen = (world: World, { kind, host: index, sight }: Event): void => {
  const alive = world.hosts.filter(({ life }) => life !== 'gone');
  if (kind === 'tick') world.tick(index);
  if (kind === 'round') world.rounds(1);
  if (kind === 'join' && alive.length < 6) world.add(5);
  if (kind === 'cut all') for (const host of alive) host.cut('off');
  const host = world.hosts[index];
  if (host?.life === 'gone' && kind === 'attach' && host.volume.log !== undefined) attach(world, host);
  if (host === undefined || host.life === 'gone') return;
  if (kind === 'pass') world.pass(host, sight);
  if (kind === 'lose') host.cut('gone');
  if (kind === 'cut') host.cut('off');
  if (kind === 'boot') host.life = 'on';
  if (kind === 'crash' && host.loaded !== undefined) host.start();
  if (kind === 'reinstall') host.reinstall();
};

const quorumOf = (count: number): number => Math.floor(count / 2) + 1;

/** Who has each slot now. */
const holdersIn = (world: World): ReadonlyMap<number, Machine> =>
  new Map(
    (world.record().slots ?? []).flatMap(({ slot, instance }) => {
      const host = world.hosts.find(({ id }) => id === instance);
      return host === undefined ? [] : [[slot, host]];
    }),
  );

/** With whom the servers that have data run, or would after a start. */
const ensemblesIn = (world: World): readonly (readonly number[])[] =>
  [...holdersIn(world).values()]
    .filter(({ life, volume }) => life !== 'gone' && volume.log !== undefined)
    .flatMap(({ settings, server }) => [slotsIn(settings.text), [...(server?.peers.keys() ?? [])]])
    .filter(({ length }) => length > 0);

const expectCommonServer = (world: World): void => {
  const ensembles = new Map(ensemblesIn(world).map((slots) => [slots.join(), slots]));
  for (const [one, a] of ensembles)
    for (const [other, b] of ensembles) {
      const all = new Set([...a, ...b]).size;
      expect(quorumOf(a.length) + quorumOf(b.length), `${one} and ${other}`).toBeGreaterThan(all);
    }
};

/** What a person does whom the agents tell what they wait for: data that is over goes away, that of lost servers comes back. */
const mend = (world: World): void => {
  for (const host of world.hosts) {
    if (host.stop?.kind !== 'refuse' || host.stop.because.includes('majority')) continue;
    host.reinstall();
    host.volume = {};
  }
  const needed = new Set([1, 2, 3, ...world.servers.flatMap((s) => [...s.peers.keys()])]);
  for (const [slot, host] of holdersIn(world))
    if (host.life === 'gone' && needed.has(slot)) attach(world, host);
};

/** Whether nobody restarts any more, and all are well. */
const rests = (world: World): boolean => {
  const starts = world.hosts.map((host) => host.starts);
  world.rounds(5);
  return world.isWell && world.hosts.every((host, i) => host.starts === starts[i]);
};

const settle = (world: World): boolean => {
  for (let attempt = 0; attempt < 4; attempt += 1) {
    if (attempt > 0) mend(world);
    for (const host of world.hosts) if (host.life === 'off') host.life = 'on';
    for (let time = 0; time < 15; time += 1) if (rests(world)) return true;
  }
  return false;
};

/** Blank disks came in the place of so many that nobody can tell whether the others have everything. */
const isLost = (world: World): boolean => {
  const holders = [...holdersIn(world).values()];
  return holders.filter(({ volume }) => volume.log !== undefined).length < quorumOf(holders.length);
};

it('loses no write, and comes to rest', { timeout: 240_000 }, async () => {
  let grown = 0;
  await fc.assert(
    fc.property(ages, events, (age, history) => {
      const world = new World();
      world.rounds(8);
      if (age > 0) for (const _ of [4, 5]) world.add(5);
      world.rounds(age);
      for (const event of history) {
        happen(world, event);
        expectCommonServer(world);
      }
      expect(settle(world) || isLost(world)).toBe(true);
      if (holdersIn(world).size === 5) grown += 1;
    }),
    { numRuns: 60 },
  );
  // The histories reach what they are about.
  expect(grown).toBeGreaterThan(20);
});
