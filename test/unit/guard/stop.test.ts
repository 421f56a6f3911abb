/** The fence of a server that has no read-only mode. */
import { expect, it, vi } from 'vitest';
import { withStopFence } from '../../../src/guard/fence/stop.ts';

const present = import.meta.filename;
const absent = `${import.meta.filename}.absent`;

/** The unit is `deactivating` for `stopMs`, and then runs again. */
const fence = (unless: readonly string[], stopMs: number, onSignalled = vi.fn()) => {
  let now = 0;
  const run = vi.fn();
  const clock = {
    now: () => ({ mono: 0 }),
    sleep: async (ms: number) => {
      now += ms;
    },
  };
  const states = async () => [
    now < stopMs
      ? { active: 'deactivating', sub: '', invocation: 'old' }
      : { active: 'active', sub: '', invocation: 'new' },
  ];
  const driver = withStopFence(
    {} as never,
    { clock, units: { states }, processes: { run } } as never,
    onSignalled,
  );
  const server = {
    unit: 'db.service',
    start: 'old',
    socket: '',
    closing: [],
    stop: { signal: 'SIGINT', unless },
  } as const;
  const left = () => ({ signal: new AbortController().signal, deadlineMs: 1_000 - now });
  return driver.close(server, left, vi.fn()).then(() => ({ signals: run.mock.calls.length, tookMs: now }));
};

it('stops a server that may have been promoted, and waits for its end', async () => {
  expect(await fence([present, absent], 500)).toEqual({ signals: 1, tookMs: 500 });
});

it('spares a standby, and a later start of the server', async () => {
  expect(await fence([present, present], 500)).toMatchObject({ signals: 0 });
  expect(await fence([absent], 0)).toMatchObject({ signals: 0 });
});

it('fails at its deadline, so that the server is killed, and has reported its signal by then', async () => {
  const onSignalled = vi.fn();
  await expect(fence([absent], 5_000, onSignalled)).rejects.toThrow('in time');
  expect(onSignalled).toHaveBeenCalledOnce();
});
