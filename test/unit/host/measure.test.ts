/** What is known of a directory before it is put aside. */
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { measure, mountsBelow } from '../../../src/host/processes/size.ts';
import { ownFolder } from '../../support/engine/folder.ts';

it('is measured without what was given up there earlier', async () => {
  const folder = await ownFolder();
  await mkdir(join(folder, 'lost+found'));
  await writeFile(join(folder, 'lost+found/old'), 'x'.repeat(2 ** 20));
  await writeFile(join(folder, 'new'), 'x'.repeat(2 ** 18));
  const { bytes = 0, mounts } = await measure(folder, new AbortController().signal);
  expect(bytes).toBeGreaterThanOrEqual(2 ** 18);
  expect(bytes).toBeLessThan(2 ** 19);
  expect(mounts).toEqual([]);
});

it('is measured a second time without the logs, which no copy brings', async () => {
  const folder = await ownFolder();
  await writeFile(join(folder, 'binlog.000001'), 'x'.repeat(2 ** 20));
  await writeFile(join(folder, 'binlog.ibd'), 'x'.repeat(2 ** 18));
  const { bytes = 0, copyBytes = 0 } = await measure(folder, new AbortController().signal);
  expect(bytes).toBeGreaterThanOrEqual(2 ** 20 + 2 ** 18);
  expect(copyBytes).toBeGreaterThanOrEqual(2 ** 18);
  expect(copyBytes).toBeLessThan(2 ** 20);
});

it('a link says so, and is measured behind it', async () => {
  const folder = await ownFolder();
  await mkdir(join(folder, 'disk'));
  await writeFile(join(folder, 'disk/new'), 'x'.repeat(2 ** 18));
  await symlink('disk', join(folder, 'data'));
  const { bytes, link } = await measure(`${folder}/data/`, new AbortController().signal);
  expect(link).toBe(join(folder, 'disk'));
  expect(bytes).toBeGreaterThanOrEqual(2 ** 18);
  expect(await measure(join(folder, 'disk'), new AbortController().signal)).not.toHaveProperty('link');
});

it('file systems that are mounted inside are named, and the directory itself is none of them', () => {
  const line = (path: string) => `36 35 98:0 / ${path} rw,noatime master:1 - ext4 /dev/vdb rw`;
  const table = ['/', '/data', '/data2', '/data/binlogs', '/data/my\\040logs'].map(line).join('\n');
  expect(mountsBelow('/data', table)).toEqual(['/data/binlogs', '/data/my logs']);
});
