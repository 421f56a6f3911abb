/** A backup's stream while its reader stalls. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, expect, it } from 'vitest';
import { spooled } from '../../../../../src/backup/mysql/full/spool.ts';

const top = mkdtempSync(join(tmpdir(), 'hk-spool-'));
afterAll(() => rmSync(top, { recursive: true }));
const pieces = Array.from({ length: 40 }, (_, n) => randomBytes(1 + n * 9_001));
const roomy = async () => ({ free: 1e12, total: 1e12 });

const source = (error?: Error) => {
  const ended = Promise.withResolvers<void>();
  const seen = { given: 0 };
  async function* data(): AsyncGenerator<Buffer> {
    try {
      for (const piece of pieces) {
        seen.given += 1;
        yield piece;
      }
      if (error) throw error;
    } finally {
      ended.resolve();
    }
  }
  return { data: data(), ended: ended.promise, seen };
};

it('is read to its end meanwhile, arrives whole and in order, and leaves no file', async () => {
  const { data, ended } = source();
  const stream = spooled(data, top, roomy);
  const { value: first } = await stream.next();
  await ended;
  expect(readdirSync(top)).toEqual([]);
  expect(Buffer.concat([first, await buffer(stream)]).equals(Buffer.concat(pieces))).toBe(true);
});

it('waits for the reader where the disk has no room', async () => {
  const { data, seen } = source();
  const asked = Promise.withResolvers<void>();
  const stream = spooled(data, top, async () => {
    asked.resolve();
    return { free: 0, total: 1e12 };
  });
  const { value: first } = await stream.next();
  await asked.promise.then(() => sleep(20));
  expect(seen.given).toBe(2);
  expect(Buffer.concat([first, await buffer(stream)]).equals(Buffer.concat(pieces))).toBe(true);
});

it('fails as its source does, and ends that when the reader leaves', async () => {
  await expect(buffer(spooled(source(new Error('the tool died')).data, top, roomy))).rejects.toThrow(
    'the tool died',
  );
  const { data, ended, seen } = source();
  for await (const _ of spooled(data, top, roomy)) break;
  await ended;
  expect(seen.given).toBeLessThan(pieces.length);
});
