/** Syncs beside a program that writes. */
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { writingBehind } from '../../../../src/backup/runner/write-behind.ts';

const { signal } = new AbortController();

it('ends the work when a sync fails, with the error of that sync', async () => {
  const work = (either: AbortSignal) =>
    sleep(600_000, 0, { signal: either }).catch(() => either.throwIfAborted());
  await expect(writingBehind('/nowhere/at/all', signal, work)).rejects.toThrow(/^sync: .*nowhere/);
}, 60_000);

it("rejects with the work's own error", async () => {
  await expect(writingBehind(tmpdir(), signal, () => Promise.reject(new Error('tar died')))).rejects.toThrow(
    'tar died',
  );
});
