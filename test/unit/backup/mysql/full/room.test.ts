/** How much of a disk a restore takes. */
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { checkRoom, whileRoom } from '../../../../../src/backup/mysql/full/room.ts';
import { abortIfDiskFills } from '../../../../../src/backup/store/room.ts';

const GiB = 1024 ** 3;
const room = (...free: readonly number[]) => {
  let looks = 0;
  return {
    directory: '/srv/back',
    remedy: 'name another: --into DIR',
    space: async () => ({ free: (free[looks++] ?? free.at(-1) ?? 0) * GiB, total: 100 * GiB }),
  };
};

describe('a restore', () => {
  const backup = { id: 'a', dataBytes: 10 * GiB };

  it('begins only where the server beside it keeps a reserve', async () => {
    await checkRoom(backup, room(16));
    await expect(checkRoom(backup, room(15.9))).rejects.toThrow(
      'backup a needs 11 GiB, and /srv/back has 15.9 GiB free, of which 5 GiB must stay free',
    );
  });

  it('names a directory that does not exist', async () => {
    const missing = { directory: '/no/such/place', remedy: 'name another: --into DIR' };
    await expect(checkRoom(backup, missing)).rejects.toMatchObject({
      message: 'there is no directory /no/such/place',
      remedy: missing.remedy,
    });
  });

  it('aborts when other processes use up that space', async () => {
    const piece = Buffer.alloc(40 * 1024 ** 2);
    async function* data(): AsyncGenerator<Buffer> {
      yield* [piece, piece, piece];
    }
    expect((await buffer(whileRoom(data(), room(20, 5)))).length).toBe(3 * piece.length);
    await expect(buffer(whileRoom(data(), room(20, 4.9)))).rejects.toThrow('/srv/back has only 4.9 GiB left');
  });

  it('also aborts while a server works on the data and nothing more is fetched', async () => {
    const never = new AbortController().signal;
    const work = (signal: AbortSignal) => sleep(600_000, 'whole', { signal });
    await expect(abortIfDiskFills(room(20, 4.9), never, work)).rejects.toThrow(
      '/srv/back has only 4.9 GiB left',
    );
    expect(await abortIfDiskFills(room(20), never, async () => 'whole')).toBe('whole');
  });
});

it('leaves a fifth of the data volume free, and names a size that would do', async () => {
  const backup = { id: 'a', dataBytes: 40 * GiB };
  const volume = '/var/lib/mysql';
  await checkRoom(backup, { ...room(62), volume });
  const refusal = await checkRoom(backup, { ...room(60), volume }).catch((error: unknown) => error);
  expect(refusal).toMatchObject({
    message:
      'backup a needs 41 GiB, and the data volume /var/lib/mysql has 60 GiB free, of which 21 GiB must stay free',
    remedy: 'enlarge the volume to 108 GiB, or name another: --into DIR',
  });
  const total = 108 * 0.97 * GiB;
  await checkRoom(backup, { ...room(), volume, space: async () => ({ free: total - 40 * GiB, total }) });
});
