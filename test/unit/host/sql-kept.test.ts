/** Readings that follow each other share a connection, and a kept one never makes a server look down. */
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { KeptConnections } from '../../../src/host/sql/kept.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const keeping = () => {
  const kept = new KeptConnections<number>();
  const open = new Set<number>();
  let count = 0;
  const connector = {
    open: async () => {
      open.add(++count);
      return count;
    },
    close: (id: number) => void open.delete(id),
  };
  const use = (read = async (id: number) => id, { signal } = new AbortController()) =>
    kept.use('server', connector, signal, read);
  return { open, use };
};

it('keeps one connection for two seconds from its login', async () => {
  const { open, use } = keeping();
  expect([await use(), await use()]).toEqual([1, 1]);
  expect(await Promise.all([use(), use()])).toEqual([1, 2]);
  expect(open.size).toBe(1);
  vi.advanceTimersByTime(2_000);
  expect(open.size).toBe(0);
});

it('repeats a reading on a new connection if the kept one has failed, and only then', async () => {
  const { open, use } = keeping();
  await use();
  expect(await use(async (id) => (id === 1 ? Promise.reject(new Error('gone')) : id))).toBe(2);
  await expect(use(() => Promise.reject(new Error('down')))).rejects.toThrow('down');
  expect(open.size).toBe(0);
});

it('closes the connection of a reading that is aborted', async () => {
  const { open, use } = keeping();
  const stop = new AbortController();
  const aborting = async (id: number) => {
    stop.abort(new Error('too late'));
    return id;
  };
  await expect(use(aborting, stop)).rejects.toThrow('too late');
  expect(open.size).toBe(0);
});
