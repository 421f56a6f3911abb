/** An ensemble of agents with the whole engine, in memory: formed, a host replaced, a reboot, an old host come back. */
import { describe, expect, it } from 'vitest';
import { unitName } from '../../../../../src/services/pulsar/zookeeper/places.ts';
import { Ensemble } from '../../../../support/zookeeper/ensemble.ts';

const formed = async (): Promise<Ensemble> => {
  const world = new Ensemble();
  await world.rounds(12);
  return world;
};

const slots = ({ entries }: Ensemble) => [...entries.keys()].filter((k) => k.startsWith('slots/')).toSorted();

describe('an ensemble', () => {
  it('forms, starts each server once, and rests', async () => {
    const world = await formed();
    expect(world.hosts.map((h) => [h.starts, h.last?.converged])).toEqual([
      [1, true],
      [1, true],
      [1, true],
    ]);
    expect(slots(world)).toEqual(['slots/zookeeper/1/1', 'slots/zookeeper/2/1', 'slots/zookeeper/3/1']);
    for (const { files } of world.hosts) expect(files.tree.has('/var/lib/zookeeper/initialize')).toBe(true);
    const calls = world.hosts.map((h) => h.files.calls.length);
    await world.rounds(5);
    expect(world.hosts.map((h) => h.files.calls.length)).toEqual(calls);
  });

  it('takes a replacement in before any other server restarts, one by one, the leader last', async () => {
    const world = await formed();
    expect(world.network.leader()).toBe('10.0.0.1');
    world.lose(2);
    const heir = world.add(4);
    await world.untilRestart();
    expect(slots(world)).toContain('slots/zookeeper/2/2');
    expect([heir.starts, heir.files.tree.has('/var/lib/zookeeper/initialize')]).toEqual([1, false]);
    await world.rounds(60);
    // The first by its id leads, and would have the first turn.
    expect(world.restarted).toEqual([3, 1]);
    expect(heir.starts).toBe(1);
    expect([...world.entries.keys()].filter((k) => k.startsWith('ticket-done/'))).toHaveLength(2);
    for (const { number, last } of world.hosts) if (number !== 2) expect(last?.converged).toBe(true);
  });

  it('loads a new address everywhere within one restart interval, and holds the launch hook until then', async () => {
    const world = await formed();
    world.lose(2);
    const heir = world.add(4);
    const awaited = () => heir.last && heir.service.launchCondition?.(heir.last.facts)?.for;
    await world.untilRestart();
    expect(awaited()).toContain('i-1 (10.0.0.1, slot 1)');
    await world.rounds(5);
    expect(world.restarted).toEqual([3, 1]);
    expect(awaited()).toBeUndefined();
  });

  it('grows to five by one server after the other, and restarts nobody while a new one is on its way', async () => {
    const world = await formed();
    for (const number of [4, 5]) world.add(number, 5);
    await world.untilRestart();
    expect(slots(world)).toEqual([1, 2, 3, 4].map((slot) => `slots/zookeeper/${slot}/1`));
    expect(world.hosts.map((h) => h.starts).toSorted()).toEqual([0, 1, 1, 1, 2]);
    await world.rounds(150);
    expect(slots(world)).toHaveLength(5);
    expect(world.hosts.map((h) => h.starts).slice(0, 3)).toEqual([3, 3, 3]);
    for (const { last } of world.hosts) expect(last?.converged).toBe(true);
  });

  it('stops a server whose slot another one has, when it comes back', async () => {
    const world = await formed();
    world.lose(2);
    world.add(4);
    await world.rounds(8);
    const [, old] = world.hosts;
    if (old === undefined) throw new Error('no host');
    world.powered.set('10.0.0.2', old);
    await world.rounds(1);
    expect(old.units.of(unitName).active).toBe('inactive');
    const [stage] = old.last?.outcome.stages ?? [];
    expect(stage?.reason).toContain('slot 2 (epoch 1) of this data is superseded');
    await world.rounds(3);
    expect(old.starts).toBe(1);
  });

  it('comes up again from a power cut while the store is unreachable, and nothing else is touched', async () => {
    const world = await formed();
    world.silent = true;
    const writes = world.hosts.map((h) => h.files.calls.length);
    for (const host of world.hosts) host.units.put(unitName, { active: 'inactive', sub: 'dead' });
    await world.rounds(2);
    expect(world.hosts.map((h) => h.units.of(unitName).active)).toEqual(['active', 'active', 'active']);
    expect(world.hosts.map((h) => h.files.calls.length)).toEqual(writes);
    world.silent = false;
    await world.rounds(5);
    expect(world.hosts.map((h) => h.starts)).toEqual([2, 2, 2]);
  });
});
