/** An open server is on a lease: renewed by proofs, closed when they end, told apart from what a person closed. */
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import type { RenewalResult } from '../../../src/protocol/lease/decide.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { guardedServer, guardIn, unproved } from '../../support/fakes/guard.ts';

const { leaseMs } = defaultTerms;
const primary = { primary: true, replica: false, because: 'open' };
/** Lets what a closing does after its ladder happen. */
const settle = () => new Promise((resolve) => setImmediate(resolve));

describe('the lease', () => {
  it('expires L after each renewal was requested, and is written to the lease file', async () => {
    let answerAfter = 0;
    const { guard, clock, file, world } = guardIn({
      prove: async () => {
        clock.advance(answerAfter);
        return world.proof;
      },
    });
    guard.checkLease();
    const t0 = clock.now().mono;
    answerAfter = 800;
    await guard.renew();
    expect(file.record?.end).toBe(t0 + leaseMs);
    expect(guard.remainingMs).toBe(leaseMs - 800);
    clock.advance(200);
    answerAfter = 0;
    await guard.renew();
    expect(file.record).toMatchObject({ end: t0 + 1_000 + leaseMs, pid: 7, guarded: { epoch: 3 } });
    expect(guard.view).toMatchObject({ kind: 'held', epoch: 3, start: 'start-1' });
  });

  it('is held before a server becomes writable, and wakes the loop', async () => {
    const { guard, world, file, woken } = guardIn();
    world.present = { mono: 1, guarded: guardedServer({ open: false }) };
    guard.checkLease();
    expect(guard.view).toMatchObject({ kind: 'none', because: 'the lease has not been renewed yet' });
    expect(file.record).toBeUndefined();
    await guard.renew();
    expect(guard.view).toMatchObject({ kind: 'held', epoch: 3 });
    expect(woken).toEqual(['the lease is held']);
  });

  it('does not begin with a renewal that took longer than the lease lasts', async () => {
    const { guard, world, clock, file, climbed } = guardIn({
      prove: async () => {
        clock.advance(leaseMs);
        return { kind: 'proved', because: 'all voters' };
      },
    });
    world.present = { mono: 1, guarded: guardedServer({ open: false }) };
    guard.checkLease();
    await guard.renew();
    guard.checkLease();
    expect([file.record, climbed]).toEqual([undefined, []]);
  });

  it('is not held before activation if its file cannot be written', async () => {
    const { guard, world, file } = guardIn();
    world.present = { mono: 1, guarded: guardedServer({ open: false }) };
    file.trouble = new Error('ENOSPC');
    guard.checkLease();
    await guard.renew();
    expect(guard.view).toMatchObject({ kind: 'none', because: 'the lease cannot be written: ENOSPC' });
  });

  it('is not renewed if its file was never written: nothing would enforce it after a crash', async () => {
    const { guard, clock, file, climbed } = guardIn();
    file.trouble = new Error('ENOSPC');
    guard.checkLease();
    await guard.renew();
    clock.advance(leaseMs - 1);
    await guard.renew();
    guard.checkLease();
    expect([guard.remainingMs, climbed]).toEqual([1, []]);
    clock.advance(1);
    guard.checkLease();
    expect(climbed).toEqual([guardedServer()]);
  });

  it('is renewed if the file has an older lease, which only fences the server earlier', async () => {
    const { guard, clock, file } = guardIn();
    guard.checkLease();
    file.trouble = new Error('ENOSPC');
    clock.advance(1_000);
    await guard.renew();
    expect([guard.remainingMs, file.ends.length]).toEqual([leaseMs, 1]);
  });

  it('keeps the previous expiry when a renewal gets no answer', async () => {
    const { guard, clock, world, climbed } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.proof = unproved;
    clock.advance(leaseMs - 1);
    await guard.renew();
    guard.checkLease();
    expect(guard.serving(primary)).toEqual(primary);
    expect(climbed).toEqual([]);
  });

  it('is not extended by a renewal that was requested before a stall longer than the lease', async () => {
    const { guard, clock, climbed, file } = guardIn({
      prove: async () => {
        clock.advance(leaseMs + 1);
        return { kind: 'proved', because: 'all voters' };
      },
    });
    guard.checkLease();
    await guard.renew();
    expect(guard.serving(primary).primary).toBe(false);
    guard.checkLease();
    await settle();
    expect(climbed).toHaveLength(1);
    expect(file.record).toBeUndefined();
  });

  it('belongs to one start of one server: another one begins without', async () => {
    const { guard, world, file } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.present = { mono: 1, guarded: guardedServer({ start: 'start-2', open: false }) };
    guard.checkLease();
    expect(file.record).toBeUndefined();
    expect(guard.remainingMs).toBeUndefined();
  });

  it('is not extended by a change of epoch that no voter has renewed yet', async () => {
    const { guard, world, clock, file } = guardIn();
    guard.checkLease();
    await guard.renew();
    const end = file.record?.end;
    clock.advance(2_000);
    world.present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 4 }) };
    guard.checkLease();
    expect(file.record).toMatchObject({ end, guarded: { epoch: 4 } });
  });

  it('ends when the server becomes read-only, without fencing', async () => {
    const { guard, world, file, clock, climbed } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.present = { mono: clock.now().mono, guarded: undefined };
    guard.checkLease();
    clock.advance(2 * leaseMs);
    guard.checkLease();
    expect([file.record, climbed]).toEqual([undefined, []]);
  });
});

describe('a server whose lease is not renewed', () => {
  it('stops serving the instant that its lease expires, and is fenced', async () => {
    const { guard, clock, world, climbed, said, noted, woken, file } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.proof = unproved;
    clock.advance(leaseMs);
    await guard.renew();
    expect(guard.serving(primary)).toEqual({
      primary: false,
      replica: false,
      because: 'it has no lease: no voter answers',
    });
    guard.checkLease();
    expect(climbed).toEqual([guardedServer()]);
    await settle();
    expect(said.at(-1)).toBe(
      'mysql was fenced by its agent in 40 ms by read_only: its lease expired 0.0 s ago, because no voter answers',
    );
    expect(noted).toMatchObject([{ epoch: 3, start: 'start-1', note: guardedServer().note }]);
    expect(woken).toEqual(['its server was fenced']);
    expect(file.record).toBeUndefined();
    expect(guard.view.kind).toBe('closed');
    expect(guard.view.because).toMatch(
      /^fenced by its agent at 2027-.*: its lease expired 0\.0 s ago, because no voter answers; now no voter answers$/,
    );
  });

  it('is fenced at once when a voter has acknowledged a higher epoch', async () => {
    const { guard, world, climbed } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.proof = { kind: 'higher', epoch: 4, because: 'i-2 has acknowledged epoch 4' };
    await guard.renew();
    expect(climbed).toHaveLength(1);
    expect(guard.serving(primary).primary).toBe(false);
  });

  it('is fenced repeatedly until that succeeds', async () => {
    const { guard, clock, world, climbed, said, noted } = guardIn();
    world.proof = unproved;
    world.closes = {
      by: 'nothing',
      wasOpen: true,
      because: 'no answer; systemctl: refused',
      ms: 2_000,
    };
    guard.checkLease();
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    expect(said.at(-1)).toMatch(/^mysql could not be fenced, retrying: no answer; systemctl: refused;/);
    expect(noted).toEqual([]);
    world.closes = { by: 'kill', wasOpen: false, because: 'no answer', ms: 1_900 };
    guard.checkLease();
    await settle();
    expect(climbed).toHaveLength(2);
    expect(said.at(-1)).toMatch(/fenced by its agent in 1900 ms by kill \(no answer\)/);
    // What the first try had closed was open then.
    expect(noted).toHaveLength(1);
  });

  it('gets one lease period when it is found writable without a lease, and none after it was fenced', async () => {
    const { guard, clock, world, climbed, file } = guardIn();
    world.proof = unproved;
    guard.checkLease();
    expect(file.record?.end).toBe(clock.now().mono + leaseMs);
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    clock.advance(1);
    world.present = { mono: clock.now().mono, guarded: guardedServer() };
    guard.checkLease();
    await settle();
    expect(climbed).toHaveLength(2);
  });

  it('is not considered writable by a reading from before it was fenced', async () => {
    const { guard, clock, climbed, world } = guardIn();
    world.proof = unproved;
    guard.checkLease();
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    for (const _ of [1, 2, 3]) guard.checkLease();
    await settle();
    expect(climbed).toHaveLength(1);
  });

  it('may become writable again after a renewal, as in any activation', async () => {
    const { guard, clock, world } = guardIn();
    world.proof = unproved;
    guard.checkLease();
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    clock.advance(1);
    world.present = { mono: clock.now().mono, guarded: guardedServer({ open: false }) };
    guard.checkLease();
    expect(guard.view.kind).toBe('closed');
    world.proof = { kind: 'proved', because: 'all voters' };
    await guard.renew();
    expect(guard.view).toMatchObject({ kind: 'held', because: 'all voters' });
  });

  it('is not recorded as fenced by its agent if it was already read-only, with or without a pass', async () => {
    const { guard, clock, world, climbed, noted } = guardIn();
    guard.checkLease();
    await guard.renew();
    world.proof = unproved;
    world.closes = { by: 'read_only', wasOpen: false, because: '', ms: 40 };
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    expect([climbed.length, noted]).toEqual([1, []]);
  });

  it('stays recorded as fenced when a concurrent pass recorded it as writable', async () => {
    const { guard, clock, world, noted } = guardIn();
    world.proof = unproved;
    guard.checkLease();
    clock.advance(leaseMs);
    guard.checkLease();
    await settle();
    clock.advance(1);
    world.present = { mono: clock.now().mono, guarded: undefined };
    guard.checkLease();
    expect(noted).toHaveLength(2);
  });
});

describe('a new agent', () => {
  it('inherits the expiry of the lease, and never extends it', async () => {
    const stop = new AbortController();
    const clock = systemClock();
    const end = clock.now().mono + 150;
    const given = guardIn({ clock, prove: async () => unproved });
    given.file.record = { guarded: guardedServer(), end, pid: 1 };
    given.world.present = undefined;
    const running = runGuard(given.guard, stop.signal);
    expect(given.guard.remainingMs).toBeLessThanOrEqual(150);
    expect(given.guard.serving(primary).primary).toBe(true);
    await expect.poll(() => given.climbed.length).toBe(1);
    expect(clock.now().mono).toBeGreaterThanOrEqual(end);
    expect(given.file.ends).toEqual([]);
    expect(given.kept).not.toContain(true);
    stop.abort();
    await running;
  });

  it('keeps the inherited expiry until a pass sees the server, and drops it if the server is read-only', async () => {
    const inherited = async (present: 'unknown' | undefined) => {
      const given = guardIn({ prove: async () => unproved });
      const stop = new AbortController();
      const end = given.clock.now().mono + 3_000;
      given.file.record = { guarded: guardedServer(), end, pid: 1 };
      given.world.present = { mono: given.clock.now().mono, guarded: present };
      stop.abort();
      await runGuard(given.guard, stop.signal);
      given.guard.checkLease();
      return given;
    };
    const { guard, clock, climbed } = await inherited('unknown');
    expect(guard.remainingMs).toBe(3_000);
    clock.advance(3_000);
    guard.checkLease();
    expect(climbed).toHaveLength(1);
    expect((await inherited(undefined)).guard.remainingMs).toBeUndefined();
  });

  it('extends a lease in an unreadable file only by a renewal', async () => {
    const found = async (end: number | undefined, present: number) => {
      const given = guardIn({ prove: async () => unproved });
      given.file.end = end;
      given.world.present = { mono: present, guarded: guardedServer() };
      await runGuard(given.guard, AbortSignal.abort());
      given.guard.checkLease();
      return given;
    };
    const at = guardIn().clock.now().mono;
    expect((await found(undefined, at)).guard.remainingMs).toBe(leaseMs);
    const { guard, world, clock, climbed } = await found(at + 700, at);
    expect(guard.remainingMs).toBe(700);
    clock.advance(700);
    guard.checkLease();
    await settle();
    expect([climbed.length, (await found(0, at)).climbed.length]).toEqual([1, 1]);
    // Afterwards it is a file of its own.
    world.present = { mono: clock.now().mono + 1, guarded: guardedServer({ start: 'start-2' }) };
    guard.checkLease();
    expect(guard.remainingMs).toBe(leaseMs);
  });

  it('takes over the lease with its first renewal, and is watched for hangs from then on', async () => {
    const stop = new AbortController();
    const clock = systemClock();
    const given = guardIn({ clock });
    given.file.record = { guarded: guardedServer(), end: clock.now().mono + leaseMs / 2, pid: 1 };
    const running = runGuard(given.guard, stop.signal);
    await expect.poll(() => given.guard.remainingMs).toBeGreaterThan(0.7 * leaseMs);
    expect(given.climbed).toEqual([]);
    expect(given.kept[0]).toBe(true);
    stop.abort();
    await running;
  });

  it('records what the fencing unit did, and does not fence again', async () => {
    const { guard, file, noted, climbed, clock, world } = guardIn();
    world.present = undefined;
    const { epoch, start, note } = guardedServer();
    guard.checkLease();
    file.leaveClosed({ epoch, start, note, since: 1, because: 'the lease was over' });
    guard.checkLease();
    guard.checkLease();
    clock.advance(2 * leaseMs);
    guard.checkLease();
    await settle();
    expect(noted).toMatchObject([{ epoch: 3, because: 'the lease was over' }]);
    expect(climbed).toEqual([]);
  });
});

describe('a guard', () => {
  it('requests a renewal every P, and logs its own stalls', async () => {
    const stop = new AbortController();
    const asked: number[] = [];
    const clock = systemClock();
    let sleeping: (() => void) | undefined;
    const { guard, said } = guardIn({
      clock: {
        now: () => clock.now(),
        sleep: async (ms, signal) => {
          sleeping?.();
          await clock.sleep(ms, signal);
        },
      },
      terms: { ...defaultTerms, pollMs: 100, pauseMs: 100 },
      prove: async (): Promise<RenewalResult> => {
        asked.push(clock.now().mono);
        return { kind: 'proved', because: 'all' };
      },
    });
    const running = runGuard(guard, stop.signal);
    const patiently = { timeout: 20_000 };
    await expect.poll(() => asked.length, patiently).toBeGreaterThan(4);
    sleeping = () => {
      sleeping = undefined;
      setImmediate(() => {
        const end = clock.now().mono + 500;
        while (clock.now().mono < end);
      });
    };
    // A busy machine may have stalled it before.
    await expect.poll(() => guard.longestPauseMs, patiently).toBeGreaterThan(200);
    expect(said.join()).toContain('the agent did not run for ');
    stop.abort();
    await running;
  });
});
