/** Work on a disk that others fill, too. */
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { whileFree } from '../../../../../../src/backup/mysql/servers/mysql/back-up.ts';

const never = new AbortController().signal;
const GiB = 1024 ** 3;

const begin = () => {
  const bytes = { free: GiB };
  const told: string[] = [];
  const room = {
    directory: '/copies',
    remedy: 'name another',
    space: async () => ({ free: bytes.free, total: GiB }),
  };
  async function* make(signal: AbortSignal): AsyncGenerator<Buffer> {
    try {
      yield Buffer.from('a');
      yield Buffer.from('b');
    } finally {
      told.push(signal.aborted ? 'removed early' : 'removed');
    }
  }
  return { bytes, told, data: whileFree(room, never, make) };
};

it('hands on all of it where there is room', async () => {
  const { data, told } = begin();
  const pieces: Buffer[] = [];
  for await (const piece of data) pieces.push(piece);
  expect(pieces.join('')).toBe('ab');
  expect(told).toEqual(['removed']);
});

it('removes its files before the disk is full, even while the reader is stalled', async () => {
  const { data, told, bytes } = begin();
  await data.next();
  bytes.free = 0;
  await expect.poll(() => told, { timeout: 30_000 }).toEqual(['removed early']);
  // Never the end of whole data.
  await expect(data.next()).rejects.toThrow('/copies has only 0 B left');
});

it('ends work that has nothing to read yet', async () => {
  const waiting = whileFree(
    { directory: '/copies', remedy: 'name another', space: async () => ({ free: 0, total: GiB }) },
    never,
    async function* (signal) {
      await sleep(600_000, undefined, { signal });
      yield Buffer.from('late');
    },
  );
  await expect(waiting.next()).rejects.toThrow('has only 0 B left');
});
