/** A wake-up is never lost, and many are one. */
import { describe, expect, it } from 'vitest';
import type { Clock } from '../../../../src/host/clock/port.ts';
import { jittered, Wakeups } from '../../../../src/host/clock/wakeups.ts';

const patientClock = (): Clock & { readonly slept: number[] } => {
  const slept: number[] = [];
  return {
    slept,
    now: () => ({ wall: 0, mono: 0 }),
    sleep: (ms, signal) => {
      slept.push(ms);
      return new Promise((resolve, reject) => {
        if (ms === 0) resolve();
        signal?.addEventListener('abort', () => reject(new Error('aborted')));
      });
    },
  };
};

const never = new AbortController().signal;

describe('a loop', () => {
  it('is busy from the end of a wait on, and at rest during one', async () => {
    let mono = 5;
    const wakeups = new Wakeups({ ...patientClock(), now: () => ({ wall: 0, mono }) });
    expect(wakeups.busySince).toBe(5);
    const waiting = wakeups.wait(1_000, never);
    expect(wakeups.busySince).toBeUndefined();
    mono = 9;
    wakeups.wake('news');
    await waiting;
    expect(wakeups.busySince).toBe(9);
  });
});

describe('wake-ups', () => {
  it('reach the other loop too, unless they are for this one alone', async () => {
    let others = 0;
    const wakeups = new Wakeups(patientClock(), () => {
      others += 1;
    });
    wakeups.wake('a peer');
    wakeups.wakeAlone('the role');
    expect([others, await wakeups.wait(3_000, never)]).toEqual([1, ['a peer', 'the role']]);
  });

  it('that came before the wait are answered at once, as one', async () => {
    const clock = patientClock();
    const wakeups = new Wakeups(clock);
    wakeups.wake('a hook');
    wakeups.wake('a peer');
    wakeups.wake('a hook');
    expect(await wakeups.wait(1000, never)).toEqual(['a hook', 'a peer']);
    expect(clock.slept).toEqual([]);
  });

  it('end a wait that has begun', async () => {
    const wakeups = new Wakeups(patientClock());
    const waiting = wakeups.wait(1000, never);
    wakeups.wake('a signal');
    expect(await waiting).toEqual(['a signal']);
  });

  it('are none when time ran out', async () => {
    expect(await new Wakeups(patientClock()).wait(0, never)).toEqual([]);
  });

  it('do not keep a stopping daemon waiting', async () => {
    const stop = new AbortController();
    const waiting = new Wakeups(patientClock()).wait(1000, stop.signal);
    stop.abort();
    expect(await waiting).toEqual([]);
  });
});

describe('jitter', () => {
  it('spreads an interval by a fifth to both sides', () => {
    expect([jittered(30_000, 0), jittered(30_000, 0.5), jittered(30_000, 0.999_999)]).toEqual([
      24_000, 30_000, 36_000,
    ]);
  });
});
