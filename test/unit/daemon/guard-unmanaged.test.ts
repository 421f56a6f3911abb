/** No service of the configuration speaks of the server that is open here: it is closed all the same, at the latest at its lease's end. */
import { describe, expect, it } from 'vitest';
import { defaultTerms } from '../../../src/model/lease.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { guardedServer, guardIn, unproved } from '../../support/fakes/guard.ts';

const { leaseMs } = defaultTerms;
const unmanaged = 'the configuration has no service for it';
const settle = () => new Promise((resolve) => setImmediate(resolve));

/** An agent that finds a lease of 3 s, and a configuration without its server. */
const inherited = async () => {
  const given = guardIn();
  const end = given.clock.now().mono + 3_000;
  given.file.record = { guarded: guardedServer(), end, pid: 1 };
  given.world.present = { mono: given.clock.now().mono, guarded: undefined, unmanaged };
  await runGuard(given.guard, AbortSignal.abort());
  given.guard.checkLease();
  return given;
};

describe('a server that no service manages', () => {
  it('keeps its existing lease until it expires, is reported without one, and is then fenced', async () => {
    const { guard, clock, climbed, file, said } = await inherited();
    expect(guard.view).toEqual({ kind: 'none', because: unmanaged });
    expect(guard.serving({ primary: true, replica: false, because: '' }).primary).toBe(false);
    // All voters would prove it.
    await guard.renew();
    clock.advance(2_999);
    guard.checkLease();
    expect([climbed.length, file.record?.guarded.start]).toEqual([0, 'start-1']);
    clock.advance(1);
    guard.checkLease();
    await settle();
    expect(climbed).toMatchObject([{ unit: 'mariadb.service' }]);
    expect(file.record).toBeUndefined();
    expect(said[0]).toBe(`mysql will be fenced when its lease expires: ${unmanaged}`);
    expect(said.at(-1)).toMatch(`because ${unmanaged}`);
    expect(said).toHaveLength(2);
  });

  it('stays writable if a configuration manages it again in time', async () => {
    const { guard, clock, climbed, world } = await inherited();
    clock.advance(2_000);
    world.present = { mono: clock.now().mono, guarded: guardedServer() };
    guard.checkLease();
    await guard.renew();
    clock.advance(2_000);
    guard.checkLease();
    expect([guard.view.kind, climbed.length]).toEqual(['held', 0]);
  });

  it('gets one lease period when it is found writable without a lease, and none the second time', async () => {
    const { guard, clock, climbed, world, file } = guardIn({ prove: async () => unproved });
    const open = () => {
      world.present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 0 }), unmanaged };
      guard.checkLease();
    };
    open();
    expect(file.record?.end).toBe(clock.now().mono + leaseMs);
    clock.advance(leaseMs);
    open();
    await settle();
    expect(climbed).toHaveLength(1);
    clock.advance(1);
    open();
    await settle();
    expect(climbed).toHaveLength(2);
  });

  it('has no more time than the lease of a file that this version cannot read', async () => {
    const { guard, clock, climbed, world, file } = guardIn();
    file.end = clock.now().mono + 700;
    await runGuard(guard, AbortSignal.abort());
    world.present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 0 }), unmanaged };
    guard.checkLease();
    expect(guard.remainingMs).toBe(700);
    clock.advance(700);
    guard.checkLease();
    expect(climbed).toHaveLength(1);
  });

  it('needs no guard while it is read-only or absent', () => {
    const { guard, clock, climbed, said, world } = guardIn();
    world.present = { mono: clock.now().mono, guarded: undefined, unmanaged };
    guard.checkLease();
    clock.advance(2 * leaseMs);
    guard.checkLease();
    expect([climbed, said, guard.remainingMs]).toEqual([[], [], undefined]);
  });
});
