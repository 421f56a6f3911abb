/** How real children are stopped: in which order, and with all of their group. */
import { expect, it, vi } from 'vitest';
import { unitNameOf } from '../../../src/model/program.ts';
import { isRunning } from '../../support/children/processes.ts';
import { shell } from '../../support/children/programs.ts';
import { ctx, patiently, rig } from '../../support/children/rig.ts';

const stubborn = 'trap "" TERM; sleep 1000 & echo $$ $!; wait';
const pidsIn = (lines: readonly string[]): readonly number[] => lines.join(' ').split(' ').map(Number);

it('stops a program only after all that need it, and independent ones side by side', async () => {
  const { home, units, start, said } = rig();
  const needs = {
    db: [],
    cache: [],
    migrated: ['db'],
    api: ['migrated', 'cache'],
    worker: ['db'],
    web: ['api'],
  };
  // Each of these two ends only when the other has been told to.
  const meets: { [service: string]: string } = { web: 'worker', worker: 'web' };
  for (const [service, after] of Object.entries(needs)) {
    const end = `date +%s%N; : >${service}; until [ -e ${meets[service] ?? service} ]; do sleep 0.01; done; sleep 0.05; date +%s%N`;
    const script = `trap '${end}; exit' TERM; echo 0; while :; do sleep 0.1 & wait; done`;
    await start(service, shell(service === 'migrated' ? 'echo 0' : script, { after, directory: home }));
    await vi.waitFor(() => expect(said(service)).toEqual(['0']), patiently);
  }
  await units.stopAll();
  const timeOf = (service: string, at: number) => BigInt(said(service)[at] ?? expect.unreachable(service));
  for (const [first, second] of [
    ['web', 'api'],
    ['api', 'db'],
    ['api', 'cache'],
    ['worker', 'db'],
  ] as const)
    expect(timeOf(first, 2), `${first} before ${second}`).toBeLessThan(timeOf(second, 1));
  expect(timeOf('web', 1)).toBeLessThan(timeOf('worker', 2));
  expect(timeOf('worker', 1)).toBeLessThan(timeOf('web', 2));
  expect(await units.start(unitNameOf('db'), ctx)).toMatchObject({
    result: 'canceled',
    unit: { active: 'inactive' },
  });
});

it('kills the group of a program that has not stopped in time', async () => {
  const { units, start, said } = rig();
  const { unit } = await start('a', shell(stubborn, { stop: { signal: 'SIGTERM', timeoutMs: 200 } }));
  await vi.waitFor(() => expect(said('a')).toHaveLength(1), patiently);
  const began = performance.now();
  expect(await units.stop(unit.name, ctx)).toMatchObject({ result: 'done', unit: { result: 'timeout' } });
  expect(performance.now() - began).toBeGreaterThan(195);
  expect(pidsIn(said('a')).filter(isRunning)).toEqual([]);
});

it('gives a server behind a shell its own signal and its time, although the shell ends at once', async () => {
  const { units, start, said } = rig();
  const server = 'trap "sleep 0.2; echo saved; exit" TERM; echo up; while :; do sleep 0.1 & wait; done';
  await start('a', shell(`sh -c '${server}'; :`));
  await start(
    'b',
    shell('trap "echo INT; exit" INT; echo up; while :; do sleep 0.05; done', {
      stop: { signal: 'SIGINT', timeoutMs: 20_000 },
    }),
  );
  await vi.waitFor(() => expect([...said('a'), ...said('b')]).toHaveLength(2), patiently);
  await units.stopAll();
  expect([said('a'), said('b')]).toEqual([
    ['up', 'saved'],
    ['up', 'INT'],
  ]);
});

it('kills all at once while the shutdown waits for one of them', async () => {
  const { units, start, said, state } = rig();
  const stop = { signal: 'SIGTERM', timeoutMs: 600_000 } as const;
  await start('db', shell(stubborn, { stop }));
  await start('web', shell(stubborn, { stop, after: ['db'] }));
  await vi.waitFor(() => expect([...said('db'), ...said('web')]).toHaveLength(2), patiently);
  const stopped = units.stopAll();
  await vi.waitFor(async () => expect((await state('web'))?.active).toBe('deactivating'), patiently);
  expect((await state('db'))?.active).toBe('active');
  await Promise.all([units.killAll(), stopped]);
  expect(pidsIn([...said('db'), ...said('web')]).filter(isRunning)).toEqual([]);
});

it('leaves nothing of a program that is stopped in the moment of its start, or whose files name a cycle', async () => {
  const { units, start, state } = rig();
  await start('a', shell('sleep 1000', { after: ['b'] }));
  const starting = start('b', shell('sleep 1000', { after: ['a'] }));
  await units.stopAll();
  expect((await starting).result).toBe('canceled');
  expect([await state('a'), await state('b')]).toMatchObject([
    { active: 'inactive' },
    { active: 'inactive' },
  ]);
});
