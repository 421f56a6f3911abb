/**
 * A takeover's successor is open before it claims: its guard closes it when that takes too long (the fencing rule in
 * docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { takeoverGraceMs as graceMs } from '../../../src/protocol/terms/types.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { guardedServer, guardIn } from '../../support/fakes/guard.ts';

const { leaseMs } = defaultTerms;
const primary = { primary: true, replica: false, because: 'open' };
/** Lets what a closing does after its ladder happen. */
const settle = () => new Promise((resolve) => setImmediate(resolve));

describe('a server that is writable without an epoch', () => {
  /** Open since 4 s. */
  const takenOver = () => {
    const asked: number[] = [];
    const given = guardIn({
      prove: async ({ epoch }) => {
        asked.push(epoch);
        return given.world.proof;
      },
    });
    const until = given.clock.now().mono + graceMs - 4_000;
    const open = guardedServer({ epoch: 0, until });
    given.world.present = { mono: given.clock.now().mono, guarded: open };
    return { ...given, asked, open, until };
  };

  it('is fenced at its deadline, which no renewal extends, even if no pass ever finishes', async () => {
    const { guard, clock, file, climbed, said, asked, open, until } = takenOver();
    guard.checkLease();
    await guard.renew();
    expect(file.record).toMatchObject({ end: until, guarded: { epoch: 0, until } });
    clock.advance(graceMs - 4_001);
    guard.checkLease();
    expect(climbed).toEqual([]);
    clock.advance(1);
    guard.checkLease();
    expect(climbed).toEqual([open]);
    await settle();
    expect(said.at(-1)).toBe(
      'mysql was fenced by its agent in 40 ms by read_only: it was made writable without holding an epoch, and its time to claim one ran out 0.0 s ago',
    );
    expect([asked, file.record]).toEqual([[], undefined]);
  });

  it('is not reported as primary meanwhile: a deadline is not a lease', () => {
    const { guard } = takenOver();
    guard.checkLease();
    const because = 'it was made writable without holding an epoch';
    expect(guard.view).toMatchObject({ kind: 'none', because });
    expect(guard.serving(primary)).toMatchObject({ primary: false, because: `it has no lease: ${because}` });
  });

  it('keeps its original deadline when the agent restarts', async () => {
    const stop = new AbortController();
    const clock = systemClock();
    const end = clock.now().mono + 150;
    const given = guardIn({ clock });
    const open = guardedServer({ epoch: 0, until: end });
    given.file.record = { guarded: open, end, pid: 1 };
    given.world.present = { mono: clock.now().mono, guarded: { ...open, until: end + graceMs } };
    const running = runGuard(given.guard, stop.signal);
    await expect.poll(() => given.climbed.length).toBe(1);
    expect(clock.now().mono).toBeGreaterThanOrEqual(end);
    stop.abort();
    await running;
  });

  it('gets a lease once its epoch is claimed', async () => {
    const { guard, world, clock, file, climbed } = takenOver();
    guard.checkLease();
    clock.advance(2_000);
    world.present = { mono: clock.now().mono, guarded: guardedServer({ epoch: 4 }) };
    guard.checkLease();
    await guard.renew();
    expect(file.record).toMatchObject({ end: clock.now().mono + leaseMs, guarded: { epoch: 4 } });
    expect(guard.serving(primary).primary).toBe(true);
    for (let s = 0; s < 30; s += 1) {
      clock.advance(1_000);
      await guard.renew();
      guard.checkLease();
    }
    expect(climbed).toEqual([]);
  });

  it('gets a new deadline when another takeover makes it writable', async () => {
    const { guard, world, clock, climbed, open } = takenOver();
    guard.checkLease();
    clock.advance(graceMs);
    guard.checkLease();
    await settle();
    clock.advance(1_000);
    world.present = { mono: clock.now().mono, guarded: undefined };
    guard.checkLease();
    clock.advance(1_000);
    world.present = {
      mono: clock.now().mono,
      guarded: { ...open, until: clock.now().mono + graceMs },
    };
    guard.checkLease();
    clock.advance(graceMs - 1);
    guard.checkLease();
    await settle();
    expect(climbed).toHaveLength(1);
    clock.advance(1);
    guard.checkLease();
    expect(climbed).toHaveLength(2);
  });
});
