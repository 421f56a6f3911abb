import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { directoryStore } from '../../../../src/backup/store/directory.ts';
import { putText } from '../../../../src/backup/store/port.ts';
import { readOnly } from '../../../../src/backup/store/read-only.ts';

it("reads another cluster's store, and changes nothing in it", async () => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-origin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const { signal } = new AbortController();
  await putText(directoryStore(top), 'a/file', 'text', signal);
  const store = readOnly(directoryStore(top));
  for (const write of [
    () => putText(store, 'a/file', 'other', signal),
    () => store.create('a/new', '', signal),
    () => store.remove('a/file', signal),
    () => store.discard('a', signal),
  ])
    await expect(write()).rejects.toThrow('only read');
  expect(await store.read('a/file', signal)).toBe('text');
  expect(readdirSync(join(top, 'a'))).toEqual(['file']);
});
