/** What happens to the lease while something else is under way: a closing, a proof, another epoch. */
import { describe, expect, it } from 'vitest';
import type { FenceResult } from '../../../src/guard/fence/server.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import type { RenewalResult } from '../../../src/protocol/lease/decide.ts';
import { guardedServer, guardIn, proved, unproved } from '../../support/fakes/guard.ts';

const { leaseMs } = defaultTerms;
const primary = { primary: true, replica: false, because: 'open' };
const settle = () => new Promise((resolve) => setImmediate(resolve));

describe('while a server is being fenced', () => {
  const closing = async () => {
    const climb = Promise.withResolvers<FenceResult>();
    const asked: number[] = [];
    const given = guardIn({
      fenceServer: () => climb.promise,
      prove: async ({ epoch }) => {
        asked.push(epoch);
        return given.world.proof;
      },
    });
    given.guard.checkLease();
    await given.guard.renew();
    given.world.proof = { kind: 'higher', epoch: 4, because: 'i-2 has acknowledged epoch 4' };
    await given.guard.renew();
    const closed = () => climb.resolve({ by: 'read_only', wasOpen: true, because: '', ms: 40 });
    return { ...given, asked, closed };
  };

  it('it is no primary, though its lease has not ended', async () => {
    const { guard, closed } = await closing();
    expect(guard.remainingMs).toBe(leaseMs);
    expect(guard.serving(primary).primary).toBe(false);
    closed();
  });

  it('the lease is not renewed, and no second fencing begins', async () => {
    const { guard, world, asked, clock, closed, said } = await closing();
    world.proof = proved;
    await guard.renew();
    clock.advance(leaseMs);
    guard.checkLease();
    expect(asked).toEqual([3, 3]);
    closed();
    await settle();
    expect(said.filter((line) => line.includes('was fenced by its agent'))).toHaveLength(1);
  });
});

describe('a late renewal', () => {
  it('does not save a server whose fencing has begun', async () => {
    const climb = Promise.withResolvers<FenceResult>();
    const proof = Promise.withResolvers<RenewalResult>();
    const { guard, clock, file } = guardIn({ prove: () => proof.promise, fenceServer: () => climb.promise });
    guard.checkLease();
    clock.advance(leaseMs - 1);
    const proving = guard.renew();
    clock.advance(1);
    guard.checkLease();
    proof.resolve(proved);
    await proving;
    expect(guard.serving(primary).primary).toBe(false);
    climb.resolve({ by: 'read_only', wasOpen: true, because: '', ms: 40 });
    await settle();
    expect(file.record).toBeUndefined();
  });

  it('counts for the epoch that it was asked for, and for no other', async () => {
    const proof = Promise.withResolvers<RenewalResult>();
    const { guard, world, clock } = guardIn({ prove: () => proof.promise });
    guard.checkLease();
    const proving = guard.renew();
    clock.advance(1);
    world.present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 4, open: false }) };
    guard.checkLease();
    proof.resolve(proved);
    await proving;
    expect(guard.view.kind).toBe('none');
  });
});

describe('a higher epoch', () => {
  it('does not fence a server that is still read-only and will stay so', async () => {
    const { guard, world, climbed } = guardIn();
    world.present = { mono: 1, guarded: guardedServer({ open: false }) };
    world.proof = { kind: 'higher', epoch: 4, because: 'i-2 has acknowledged epoch 4' };
    guard.checkLease();
    await guard.renew();
    expect(climbed).toEqual([]);
    expect(guard.view).toMatchObject({ kind: 'none', because: 'i-2 has acknowledged epoch 4' });
  });
});

describe('a server that the fencing unit has fenced', () => {
  const { epoch, note } = guardedServer();
  it.each([
    ['ends the lease of that very start', 'start-1', undefined],
    ['leaves the lease of a later start alone', 'start-0', leaseMs],
  ])('%s', async (_what, start, remaining) => {
    const { guard, file, world } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.proof = unproved;
    file.leaveClosed({ epoch, start, note, since: 1, because: 'the lease was over' });
    guard.checkLease();
    expect(guard.remainingMs).toBe(remaining);
  });
});

it('a replica serves without any lease', () => {
  const { guard, world } = guardIn();
  world.present = { mono: 1, guarded: undefined };
  guard.checkLease();
  const replica = { primary: false, replica: true, because: 'it streams' };
  expect(guard.serving(replica)).toEqual(replica);
});
