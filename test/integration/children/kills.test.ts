/** Real children that are killed at random. The clock stands still unless the test moves it, but delays are real. */
import { readdirSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { forgetAfterMs, unitNameOf } from '../../../src/model/program.ts';
import { allProcesses, isRunning, seen } from '../../support/children/processes.ts';
import { shell } from '../../support/children/programs.ts';
import { ctx, patiently, rig } from '../../support/children/rig.ts';

const seed = Number(process.env['HOSTKEEL_SEED'] ?? 1);
const services = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'];
const backoffMs = 1;
const maxBackoffMs = 6;

const rounds = await fc.sample(
  fc.noBias(
    fc.record({
      victims: fc.subarray(services, { minLength: 1, maxLength: 4 }),
      signal: fc.constantFrom('SIGKILL', 'SIGTERM', 'SIGINT', 'SIGHUP'),
      passes: fc.constantFrom(0, 0, 0, 0, 0, 1, forgetAfterMs / 2, forgetAfterMs - 1),
    }),
  ),
  { seed, numRuns: 1_000 },
);

const watched = () => {
  const time = { mono: 0 };
  const slept: number[] = [];
  const started = new Map<string, () => void>();
  const notes = new Map<string, string>();
  const sleep = (ms: number, signal?: AbortSignal) => {
    slept.push(ms);
    return systemClock().sleep(ms, signal);
  };
  const subject = rig({
    clock: { now: () => ({ wall: Date.now(), mono: time.mono }), sleep },
    changed(unit, note, { sub }) {
      if (sub === 'auto-restart') notes.set(unit, note);
      if (sub === 'running') started.get(unit)?.();
    },
  });
  const nextStart = (unit: string) => new Promise<void>((resolve) => started.set(unit, resolve));
  return { ...subject, time, slept, notes, nextStart };
};

it(`keeps the backoff, its reset and the peace of the others through 1,000 kills (seed ${seed})`, async () => {
  const { units, start, said, time, slept, notes, nextStart } = watched();
  const model = services.map((service) => ({
    service,
    unit: unitNameOf(service),
    since: 0,
    delay: 0,
    restarts: 0,
  }));
  for (const [i, service] of services.entries()) {
    const restart = { policy: i % 2 ? 'always' : 'on_failure', backoffMs, maxBackoffMs } as const;
    const plain = { argv: ['sleep', '1000'] };
    await start(service, shell('sleep 1000 & echo $!; wait', { restart, ...(i < 2 ? {} : plain) }));
  }
  const states = () => units.states(services.map(unitNameOf), ctx);
  const descriptors = readdirSync('/proc/self/fd').length;
  const pids: number[] = [];
  const counts = { resets: 0, atMost: 0 };
  for (const { victims, signal, passes } of rounds) {
    if (pids.length >= 1_000) break;
    time.mono += passes;
    slept.length = 0;
    const before = await states();
    const hit = model.filter(({ service }) => victims.includes(service));
    const back = hit.map(({ unit }) => nextStart(unit));
    for (const its of hit) {
      const isForgotten = time.mono - its.since >= forgetAfterMs;
      counts.resets += Number(isForgotten && its.delay > backoffMs);
      its.delay = isForgotten || its.delay === 0 ? backoffMs : Math.min(its.delay * 2, maxBackoffMs);
      counts.atMost += Number(its.delay === maxBackoffMs);
      Object.assign(its, { since: time.mono, restarts: its.restarts + 1 });
      const pid = before.find(({ name }) => name === its.unit)?.mainPid ?? expect.unreachable();
      pids.push(pid);
      // A shell puts off INT while it starts a command.
      process.kill(pid, its.service < 'c' ? 'SIGKILL' : signal);
    }
    await Promise.all(back);
    expect(slept.toSorted()).toEqual(hit.map(({ delay }) => delay).toSorted());
    for (const { unit, delay } of hit) expect(notes.get(unit)).toContain(`starts again in ${delay} ms`);
    const after = await states();
    expect(after.map(({ sub, restarts }) => [sub, restarts])).toEqual(
      model.map(({ restarts }) => ['running', restarts]),
    );
    const spared = (_: unknown, i: number) => !victims.includes(services[i] ?? '');
    expect(after.filter(spared)).toEqual(before.filter(spared));
  }
  expect(pids.length).toBeGreaterThanOrEqual(1_000);
  expect(Math.min(counts.resets, counts.atMost)).toBeGreaterThan(50);
  await units.stopAll();
  expect(readdirSync('/proc/self/fd').length).toBeLessThanOrEqual(descriptors);
  const grandchildren = [...said('a'), ...said('b')].map(Number);
  expect(grandchildren.length).toBeGreaterThan(20);
  expect(grandchildren.filter((pid) => seen(pid)?.command === 'sleep 1000')).toEqual([]);
  const mine = allProcesses().filter(({ parent }) => parent === process.pid);
  expect(mine.filter(({ command, isZombie }) => isZombie || command.includes('sleep 1000'))).toEqual([]);
});

it('really waits between restarts, also when it is asked to start, while another program restarts by itself', async () => {
  const { units, start, said, state } = rig();
  const restart = { policy: 'always', backoffMs: 50, maxBackoffMs: 200 } as const;
  await start(
    'stuck',
    shell('exit 1', { restart: { ...restart, backoffMs: 600_000, maxBackoffMs: 600_000 } }),
  );
  await start('quick', shell('date +%s%3N', { restart }));
  await vi.waitFor(() => expect(said('quick').length).toBeGreaterThan(4), patiently);
  const times = said('quick').map(Number);
  for (const [i, delay] of [50, 100, 200, 200].entries())
    expect((times[i + 1] ?? 0) - (times[i] ?? 0)).toBeGreaterThanOrEqual(delay - 1);
  const asked = await units.start(unitNameOf('stuck'), { ...ctx, deadlineMs: 50 });
  expect(asked).toMatchObject({ result: 'timeout', unit: { sub: 'auto-restart', restarts: 0 } });
  const { unit } = await start('quick', shell('echo changed; exec sleep 1000', { restart }));
  await vi.waitFor(() => expect(said('quick')).toContain('changed'), patiently);
  expect((await units.restart(unit.name, ctx)).unit.restarts).toBe(0);
  expect(isRunning((await state('quick'))?.mainPid ?? 0)).toBe(true);
});
