/** A writer whose disk stands still is found by its silence, and by nothing else. */
import { describe, expect, it } from 'vitest';
import { Prober, seenWritable, stalledMs } from '../../../src/guard/write-probe.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import type { Sql } from '../../../src/host/sql/port.ts';
import type { CallContext } from '../../../src/model/call.ts';
import { ProviderError } from '../../../src/model/errors.ts';
import type { Guarded, WriteProbe } from '../../../src/model/lease.ts';
import { defaultTerms } from '../../../src/model/lease.ts';
import { runGuard } from '../../support/failover/run-guard.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { guardedServer, guardIn } from '../../support/fakes/guard.ts';

const probe: WriteProbe = { statements: ['REPLACE'], intervalMs: 5_000, timeoutMs: 3_000, failures: 3 };
const silent = new ProviderError('timeout', 'no answer within 3000 ms', 'look');
const locked = new ProviderError('invalid', 'ER_LOCK_WAIT_TIMEOUT 1205', 'look');
const late = 'nothing is committed: 3 write probes in a row timed out after 3000 ms each';

/** One answer for each try; then the prober is stopped. A try that is not answered takes its time. */
const probed = async (
  answers: readonly ('committed' | ProviderError)[],
  server: (n: number) => Guarded | undefined = () => guardedServer({ probe }),
) => {
  const clock = new FakeClock();
  const stop = new AbortController();
  const tries: { readonly mono: number; readonly ctx: CallContext }[] = [];
  const said: string[] = [];
  const sql: Sql = {
    async query(_endpoint, _statements, ctx) {
      const answer = answers[tries.length];
      tries.push({ mono: clock.now().mono, ctx });
      if (answer === silent) clock.advance(probe.timeoutMs);
      if (answer instanceof Error) throw answer;
      return [];
    },
  };
  const say = (_: object, message: string): void => void said.push(message);
  const prober = new Prober({ clock, sql, log: { debug: say, info: say, warn: say, error: say } });
  let looks = 0;
  await prober.run(stop.signal, () => {
    looks += 1;
    const isOver = tries.length === answers.length || looks === 50;
    if (isOver) stop.abort();
    return isOver ? undefined : server(tries.length);
  });
  return { prober, clock, tries, said, looks };
};
const { epoch, start } = guardedServer();
const verdict = async (...args: Parameters<typeof probed>) =>
  (await probed(...args)).prober.stalled({ epoch, start });

describe('a write probe', () => {
  it.each([
    ['each is committed', ['committed', 'committed', 'committed'], undefined],
    ['fewer are silent', [silent, silent], undefined],
    ['as many are silent, but not in a row', [silent, silent, 'committed', silent, silent], undefined],
    ['as many are silent in a row', ['committed', silent, silent, silent], late],
    ['a lock or a refusal lies between', [silent, locked, silent, locked, silent], late],
    ['it is refused each time', [locked, locked, locked, locked], undefined],
  ] as const)('finds the server stalled or not when %s', async (_name, answers, expected) => {
    expect(await verdict(answers)).toBe(expected);
  });

  it('counts for one activation of one server', async () => {
    const other = (n: number) => guardedServer({ probe, start: n < 2 ? 'start-0' : 'start-1' });
    expect(await verdict([silent, silent, silent], other)).toBeUndefined();
    const { prober } = await probed([silent, silent, silent]);
    expect(prober.stalled({ epoch, start: 'start-2' })).toBeUndefined();
    expect(prober.stalled({ epoch: epoch + 1, start })).toBeUndefined();
  });

  it('keeps its verdict for five minutes: a cluster without a successor then tries again', async () => {
    const { prober, clock } = await probed([silent, silent, silent]);
    clock.advance(stalledMs - 3_000);
    expect(prober.stalled({ epoch, start })).toBe(late);
    clock.advance(3_000);
    expect(prober.stalled({ epoch, start })).toBeUndefined();
  });

  it('has its time and its interval, however long it takes', async () => {
    const { tries } = await probed(['committed', silent, 'committed']);
    expect(tries.map(({ mono }) => mono - (tries[0]?.mono ?? 0))).toEqual([0, 5_000, 10_000]);
    expect(tries.map(({ ctx }) => ctx.deadlineMs)).toEqual([3_000, 3_000, 3_000]);
  });

  it('is sent only if configured, and only to a writable server', async () => {
    expect((await probed(['committed'], () => guardedServer())).tries).toEqual([]);
    expect((await probed(['committed'], () => undefined)).tries).toEqual([]);
  });

  it.each([
    ['without a lease', undefined, guardedServer()],
    ['of another opening than the lease', guardedServer(), guardedServer({ start: 'start-2' })],
    ['that is closed', guardedServer(), guardedServer({ open: false })],
    ['that was not seen', guardedServer(), 'unknown' as const],
  ])('is not made on a server %s', (_name, leased, seen) => {
    expect(seenWritable(leased && { guarded: leased, end: 1, because: 'x' }, seen)).toBeUndefined();
    const both = guardedServer({ probe });
    expect(seenWritable({ guarded: guardedServer(), end: 1, because: 'x' }, both)).toBe(both);
  });
});

describe('a guard whose server is stalled', () => {
  it('fences it despite a valid lease, and takes no new lease while it counts as stalled', async () => {
    const { guard, world, climbed, clock, said } = guardIn();
    guard.checkLease();
    await guard.renew();
    guard.checkLease();
    expect(climbed).toEqual([]);
    world.stalled = late;
    guard.checkLease();
    await new Promise((resolve) => setImmediate(resolve));
    expect(climbed).toMatchObject([{ epoch: 3 }]);
    expect(said.at(-1)).toBe(`mysql was fenced by its agent in 40 ms by read_only: ${late}`);
    world.present = { mono: clock.now().mono + 1, guarded: guardedServer({ open: false }) };
    guard.checkLease();
    await guard.renew();
    expect(guard.view).toMatchObject({ kind: 'closed', because: expect.stringContaining(`now ${late}`) });
    delete world.stalled;
    await guard.renew();
    expect(guard.view).toMatchObject({ kind: 'held', epoch: 3 });
  });

  it('asks no voter meanwhile, so that the fence wait counts from the last renewal', async () => {
    let asked = 0;
    const { guard, world } = guardIn({
      prove: async () => {
        asked += 1;
        return { kind: 'proved', because: 'all voters' };
      },
    });
    guard.checkLease();
    await guard.renew();
    world.stalled = late;
    await guard.renew();
    expect(asked).toBe(1);
  });

  it('keeps renewing and checking the lease while a probe hangs', async () => {
    const stop = new AbortController();
    let hanging = 0;
    let proofs = 0;
    const { guard } = guardIn({
      clock: systemClock(),
      terms: { ...defaultTerms, pollMs: 100 },
      probe: {
        stalled: () => undefined,
        run: (signal) => {
          hanging += 1;
          return new Promise((resolve) => signal.addEventListener('abort', () => resolve()));
        },
      },
      prove: async () => {
        proofs += 1;
        return { kind: 'proved', because: 'all voters' };
      },
    });
    const running = runGuard(guard, stop.signal);
    await expect.poll(() => proofs).toBeGreaterThan(3);
    expect(hanging).toBe(1);
    stop.abort();
    await running;
  });
});
