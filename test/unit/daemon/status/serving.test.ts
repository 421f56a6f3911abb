/** A load balancer gets the truth of now, or 503. */
import { describe, expect, it } from 'vitest';
import { ServingCache } from '../../../../src/daemon/status/serving.ts';
import type { Serving } from '../../../../src/model/verdict.ts';

const setUp = (answer: () => Promise<Serving | undefined>) => {
  let mono = 0;
  let asked = 0;
  const clock = { now: () => ({ wall: mono, mono }), sleep: () => Promise.resolve() };
  const cache = new ServingCache(clock, () => {
    asked += 1;
    return answer();
  });
  return { cache, asked: () => asked, advance: (ms: number) => (mono += ms) };
};

const open: Serving = { primary: true, replica: false, because: 'open' };

describe('the answer to load balancers', () => {
  it('is shared by probes that come together and asked again after half a second', async () => {
    const { cache, asked, advance } = setUp(async () => open);
    await Promise.all([cache.get(), cache.get()]);
    expect(asked()).toBe(1);
    advance(499);
    expect((await cache.get()).primary).toBe(true);
    expect(asked()).toBe(1);
    advance(1);
    await cache.get();
    expect(asked()).toBe(2);
  });

  it('is asked again after 50 ms only while a read-only server holds the lease', async () => {
    const answers = [{ ...open, primary: false }, open];
    const { cache, asked, advance } = setUp(async () => answers.shift());
    const seen: boolean[] = [];
    for (const holdsLease of [false, false, true, true]) {
      seen.push((await cache.get(holdsLease)).primary);
      advance(50);
    }
    expect({ seen, asked: asked() }).toEqual({ seen: [false, false, true, true], asked: 2 });
  });

  it("dates an interrupted replica's rows from its last lag, unless it was the primary in between", async () => {
    const stopped: Serving = { primary: false, replica: false, because: '' };
    const streams = { ...stopped, replica: true, lagSeconds: 2 };
    const interrupted = { ...stopped, interrupted: true as const };
    const answers: Serving[] = [interrupted, streams, interrupted, stopped, interrupted, open, interrupted];
    const { cache, advance } = setUp(async () => answers.shift());
    const stale: (number | undefined)[] = [];
    for (; answers.length > 0; advance(5_000)) stale.push((await cache.get()).staleSeconds);
    expect(stale).toEqual([undefined, undefined, 7, undefined, 17, undefined, undefined]);
  });

  it("dates a halted replica's rows too", async () => {
    const halted: Serving = { primary: false, replica: false, halted: 'stopped', because: '' };
    const answers: Serving[] = [{ primary: false, replica: true, lagSeconds: 2, because: '' }, halted];
    const { cache, advance } = setUp(async () => answers.shift());
    await cache.get();
    advance(5_000);
    expect((await cache.get()).staleSeconds).toBe(7);
  });

  it('is no when the service fails to answer', async () => {
    const { cache } = setUp(() => Promise.reject(new Error('socket gone')));
    expect(await cache.get()).toEqual({
      primary: false,
      replica: false,
      because: 'socket gone',
      silent: 'down',
    });
  });

  it('is no when the answer came too late to be true', async () => {
    const late = setUp(async () => {
      late.advance(501);
      return open;
    });
    expect(await late.cache.get()).toEqual({
      primary: false,
      replica: false,
      because: 'the service took 501 ms to answer',
      silent: 'slow',
    });
  });

  it('is no where no service has a primary', async () => {
    const { cache } = setUp(async () => undefined);
    expect((await cache.get()).because).toBe('no service here has a primary');
  });
});

it('calls a server slow, not down, when the signal ends its query', async () => {
  const { cache } = setUp(() => Promise.reject(new DOMException('', 'TimeoutError')));
  expect(await cache.get()).toMatchObject({ silent: 'slow', because: 'no answer in time' });
});

it.each([
  ['is slow', ['slow'], 4_000, true],
  ['has been slow for 5 s', ['slow'], 5_000, false],
  ['was down in between', ['down', 'slow'], 1_000, false],
  ['was read-only in between', [undefined, 'slow'], 1_000, false],
] as const)('a primary that %s', async (_, later, stepMs, isBusy) => {
  const answers = [open, ...later.map((silent) => ({ ...open, primary: false, ...(silent && { silent }) }))];
  const { cache, advance } = setUp(async () => answers.shift());
  while (answers.length > 0) {
    advance(stepMs);
    await cache.get();
  }
  expect(cache.wasPrimary).toBe(isBusy);
});
