/** A data directory out of the stream of a MySQL server's backup. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import type { Manifest } from '../../../../../src/backup/mysql/full/manifest.ts';
import { mysqlKind } from '../../../../../src/backup/mysql/servers/mysql/kind.ts';

const serverVersion = '8.4.2';
const server = () => ['echo', `mysqld Ver ${serverVersion}`];

const fill = (directory: string, data: Readable) =>
  mysqlKind({ server }).fill(directory, data, {
    manifest: { serverVersion } as Manifest,
    signal: new AbortController().signal,
    doing: () => undefined,
  });

it('is whole also when the last file is compared with its manifest after its last byte', async () => {
  const top = mkdtempSync(join(tmpdir(), 'hk-fill-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  for (const name of ['data', 'back']) mkdirSync(join(top, name));
  writeFileSync(join(top, 'data/ibdata1'), 'rows');
  const packed = execFileSync('tar', ['--create', `--directory=${top}`, 'data']);
  const late = async function* (found: string) {
    yield packed;
    await sleep(300);
    if (found !== '') throw new Error(found);
  };
  await fill(join(top, 'back'), Readable.from(late('')));
  expect(readFileSync(join(top, 'back/ibdata1'), 'utf8')).toBe('rows');
  await expect(fill(join(top, 'back'), Readable.from(late('it was changed')))).rejects.toThrow('was changed');
});
