/** A failed reading is unknown, never an older answer that looks new. */
import { describe, expect, it } from 'vitest';
import { Cached } from '../../../../src/engine/facts/cache.ts';
import type { Clock } from '../../../../src/host/clock/port.ts';
import { known } from '../../../../src/model/reading.ts';

const setUp = () => {
  let mono = 1_000;
  const clock: Clock = { now: () => ({ wall: mono, mono }), sleep: () => Promise.resolve() };
  return { clock, advance: (ms: number) => (mono += ms) };
};

const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };

describe('a cached reading', () => {
  it('is asked again only when it is too old', async () => {
    const { clock, advance } = setUp();
    const cached = new Cached<number>(clock);
    let asked = 0;
    const ask = async () => ++asked;
    expect(await cached.get(100, ask, ctx)).toMatchObject({ kind: 'known', value: 1 });
    advance(99);
    expect(await cached.get(100, ask, ctx)).toMatchObject({ value: 1 });
    advance(1);
    expect(await cached.get(100, ask, ctx)).toMatchObject({ value: 2 });
  });

  it('is neither replaced nor made fresh by a slow answer that was asked for earlier', async () => {
    const { clock, advance } = setUp();
    const cached = new Cached<string>(clock);
    const slow = Promise.withResolvers<string>();
    const first = cached.get(0, () => slow.promise, ctx);
    advance(10);
    await cached.get(0, async () => 'newer', ctx);
    cached.expire();
    slow.resolve('older');
    expect(await first).toMatchObject({ value: 'newer' });
    expect(await cached.get(1_000, async () => 'newest', ctx)).toMatchObject({ value: 'newest' });
  });

  it('is as old as the question, not as the answer', async () => {
    const { clock, advance } = setUp();
    const reading = await new Cached<string>(clock).get(
      100,
      async () => {
        advance(40);
        return 'slow';
      },
      ctx,
    );
    expect(reading).toEqual(known('slow', { wall: 1_000, mono: 1_000 }));
  });

  it('is unknown after a failure, with the last good answer beside it', async () => {
    const { clock, advance } = setUp();
    const cached = new Cached<string>(clock);
    await cached.get(10, async () => 'good', ctx);
    advance(10);
    const reading = await cached.get(10, () => Promise.reject(new Error('throttled')), ctx);
    expect(reading).toEqual({
      kind: 'unknown',
      because: 'throttled',
      lastGood: known('good', { wall: 1_000, mono: 1_000 }),
    });
  });

  it('of an earlier process is shown, but never counts as fresh', async () => {
    const { clock } = setUp();
    const cached = new Cached<string>(clock, known('remembered', { wall: 1, mono: 999 }));
    const reading = await cached.get(1_000_000, () => Promise.reject(new Error('no network')), ctx);
    expect(reading).toMatchObject({
      kind: 'unknown',
      because: 'no network',
      lastGood: { value: 'remembered' },
    });
  });

  it('is asked at once after it was expired', async () => {
    const { clock } = setUp();
    const cached = new Cached<number>(clock);
    let asked = 0;
    const ask = async () => ++asked;
    await cached.get(1_000, ask, ctx);
    cached.expire();
    expect(await cached.get(1_000, ask, ctx)).toMatchObject({ value: 2 });
  });
});
