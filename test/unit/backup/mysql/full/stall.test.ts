/** Whether others go on to wait for a backup. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { abortIfStalled } from '../../../../../src/backup/mysql/full/stall.ts';

const minute = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const making = () => {
  const seen = { told: 0, isHeld: false, onBytes: (_: number): void => undefined };
  const until = Promise.withResolvers<string>();
  const moving = {
    heartbeat: async () => {
      seen.told += 1;
    },
    isHeld: async () => seen.isHeld,
    signal: new AbortController().signal,
  };
  const ended = abortIfStalled(moving, (signal, onBytes) => {
    seen.onBytes = onBytes;
    signal.addEventListener('abort', () => until.reject(signal.reason));
    return until.promise;
  }).catch((error: Error) => error.message);
  return { seen, ended, end: () => until.resolve('made') };
};

it('repeats the heartbeat only if data has arrived since the last', async () => {
  const { seen, ended, end } = making();
  await vi.advanceTimersByTimeAsync(20 * minute);
  expect(seen.told).toBe(1);
  seen.onBytes(5);
  await vi.advanceTimersByTimeAsync(20 * minute);
  expect(seen.told).toBe(2);
  end();
  expect(await ended).toBe('made');
  expect(vi.getTimerCount()).toBe(0);
});

it('does not count redo log as progress while the tool waits for a lock', async () => {
  const { seen, ended } = making();
  seen.isHeld = true;
  for (let minutes = 0; minutes < 60; minutes += 5) {
    seen.onBytes(minutes + 1);
    await vi.advanceTimersByTimeAsync(5 * minute);
  }
  expect(seen.told).toBe(1);
  expect(await ended).toContain('made no progress for an hour');
});

it('has no time limit while the backup makes progress', async () => {
  const { seen, ended, end } = making();
  for (let hours = 1; hours <= 50; hours++) {
    seen.onBytes(hours);
    await vi.advanceTimersByTimeAsync(55 * minute);
  }
  end();
  expect(await ended).toBe('made');
});
