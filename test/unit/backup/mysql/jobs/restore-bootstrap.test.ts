/** A backup on its way into the agent's own directory, for a new cluster and for a new member. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { serverKinds } from '../../../../../src/backup/mysql/full/kinds.ts';
import {
  type BeginOptions,
  beginHere,
  joinHere,
} from '../../../../../src/backup/mysql/jobs/restore-bootstrap.ts';
import * as targets from '../../../../../src/backup/mysql/jobs/target.ts';
import { copyDirectory } from '../../../../../src/model/copy.ts';
import { backups } from '../../../../support/data/backups.ts';

const { catalog, take, incarnationId, signal } = backups();

afterEach(() => void vi.restoreAllMocks());

// MySQL's is unpacked by tar, which makes none.
it.each([beginHere, joinHere])('has an empty directory to be unpacked into (%#)', async (fetch) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-begin-'));
  onTestFinished(() => rmSync(top, { recursive: true }));
  const into = join(top, copyDirectory);
  mkdirSync(into);
  await take(0, { plain: true });
  const target = {
    catalog,
    incarnationId: async () => incarnationId,
    keys: async () => ({}),
    settings: { server: { datadir: top } },
  };
  vi.spyOn(targets, 'openTarget').mockResolvedValue(target as unknown as targets.Target);
  vi.spyOn(targets, 'needTools').mockResolvedValue();
  vi.spyOn(serverKinds.mariadb, 'accept').mockResolvedValue();
  vi.spyOn(serverKinds.mariadb, 'fill').mockImplementation(async (directory) => {
    throw new Error(`unpacked among ${readdirSync(directory).length} files`);
  });
  await expect(fetch({ into, which: 'latest', signal } as BeginOptions)).rejects.toThrow('among 0 files');
});
