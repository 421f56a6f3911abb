/** A read that does not wait for a source that hangs. */
import { expect, it, vi } from 'vitest';
import { Cached } from '../../../../src/engine/facts/cache.ts';
import { systemClock } from '../../../../src/host/clock/system.ts';
import { known } from '../../../../src/model/reading.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 12_000 };

it('keeps the previous answer, asks only once meanwhile, and has the new answer when it has come', async () => {
  const cached = new Cached<string>(systemClock());
  await cached.get(0, async () => 'old', ctx);
  const { promise, resolve } = Promise.withResolvers<string>();
  const ask = vi.fn(() => promise);
  expect(await cached.getOrLast(0, ask, ctx)).toMatchObject({ kind: 'known', value: 'old' });
  expect(await cached.getOrLast(0, ask, ctx)).toMatchObject({ kind: 'known', value: 'old' });
  expect(ask).toHaveBeenCalledOnce();
  resolve('new');
  await new Promise((done) => setImmediate(done));
  expect(await cached.getOrLast(60_000, ask, ctx)).toMatchObject({ value: 'new' });
});

it('never turns a failure back into an answer', async () => {
  const cached = new Cached<string>(systemClock());
  await cached.get(0, async () => 'old', ctx);
  await cached.get(0, () => Promise.reject(new Error('denied')), ctx);
  const reading = await cached.getOrLast(0, () => new Promise(() => undefined), ctx);
  expect(reading).toMatchObject({ kind: 'unknown' });
});

it("goes by an earlier process's value while its source hangs, and never takes that for an answer", async () => {
  const clock = systemClock();
  const cached = new Cached(clock, known('kept', clock.now()));
  const { promise, resolve } = Promise.withResolvers<string>();
  const ask = vi.fn(() => promise);
  const first = await cached.getUnlessHung(60_000, ask, ctx, 10);
  expect(first).toMatchObject({ kind: 'unknown', lastGood: { value: 'kept' }, since: expect.any(Number) });
  expect(await cached.getUnlessHung(60_000, ask, ctx, 10)).toEqual(first);
  expect(ask).toHaveBeenCalledOnce();
  resolve('new');
  await new Promise((done) => setImmediate(done));
  const slow = () => clock.sleep(300, ctx.signal).then(() => 'slow');
  expect(await cached.getUnlessHung(0, slow, ctx, 10)).toMatchObject({ kind: 'known', value: 'slow' });
});
