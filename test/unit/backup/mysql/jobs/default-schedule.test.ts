/** When the default schedule begins by itself, and which cluster keeps 14 days. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { BackupOptions } from '../../../../../src/backup/backups.ts';
import type { BackupCatalog } from '../../../../../src/backup/mysql/full/catalog.ts';
import { inheritDefaults } from '../../../../../src/backup/mysql/full/defaults.ts';
import { keepOf } from '../../../../../src/backup/mysql/jobs/backup-now.ts';
import { hasBegun } from '../../../../../src/backup/mysql/jobs/default-schedule.ts';
import type { Target } from '../../../../../src/backup/mysql/jobs/target.ts';
import { directoryStore } from '../../../../../src/backup/store/directory.ts';
import { freeBytes } from '../../../../../src/backup/store/room.ts';
import { defaultKeep } from '../../../../../src/model/backup.ts';
import { backupStartFile, decodeBackupStart } from '../../../../../src/model/backup-start.ts';
import { taking } from '../../../../support/data/backups.ts';

// It would start a unit of this machine.
vi.mock('../../../../../src/backup/runner/tool.ts', async (original) => ({
  ...(await original<object>()),
  runTool: async () => undefined,
}));

const { signal } = new AbortController();
const voters = ['i-1', 'i-2', 'i-3'];
let top = '';
beforeEach(() => {
  top = mkdtempSync(join(tmpdir(), 'default-schedule-'));
});
afterEach(() => rmSync(top, { recursive: true }));

const folder = (name: string): string => {
  mkdirSync(join(top, name), { recursive: true });
  return join(top, name);
};
const catalogAt = (name: string): BackupCatalog => ({
  store: directoryStore(folder(name)),
  folder: 'orders/backups',
});

const targetOf = (instance: string, { isNew = false, incarnation = 'one', at = 'shared' } = {}) =>
  ({
    settings: { target: { kind: 'directory' }, server: { datadir: folder('data'), dialect: 'mariadb' } },
    catalog: catalogAt(at),
    host: { instance },
    voters,
    incarnationId: async () => ({ cluster: 'orders', incarnation }),
    isNew: async () => isNew,
  }) as unknown as Target;

/** One run of a host's timer. Returns why the schedule is held back, as the agent reads it. */
const run = async (...given: Parameters<typeof targetOf>): Promise<string> => {
  const state = folder(given[0]);
  const isBegun = await hasBegun(targetOf(...given), { paths: { state }, signal } as BackupOptions);
  const { held } = decodeBackupStart(readFileSync(join(state, backupStartFile), 'utf8')) ?? {};
  expect(isBegun).toBe(held === undefined);
  return held?.because ?? 'begun';
};

const runAll = async (cluster?: Parameters<typeof targetOf>[1]): Promise<string> => {
  for (const voter of voters) await run(voter, cluster);
  return run('i-1', cluster);
};

const backUp = (incarnation: string) =>
  taking(catalogAt('shared'))(incarnation.length, { of: { cluster: 'orders', incarnation } });

it('begins in an existing cluster once its last voter has written to the target, and stays through new hosts', async () => {
  await backUp('one');
  expect(await run('i-1')).toMatch(/not known to be shared with i-2, i-3$/);
  expect(await run('i-2')).toMatch(/not known to be shared with i-3$/);
  expect([await run('i-3'), await run('i-1')]).toEqual(['begun', 'begun']);
  await backUp('other');
  expect(await run('i-9', { incarnation: 'one-rewind-1' })).toBe('begun');
});

it('does not begin where each host has a directory of its own', async () => {
  for (const voter of [...voters, ...voters])
    expect(await run(voter, { at: `of-${voter}` })).toContain('shared with');
});

it('does not begin without room', async () => {
  const table = join(folder('data'), 'orders.ibd');
  writeFileSync(table, '');
  truncateSync(table, await freeBytes(top));
  expect(await runAll()).toContain('the first backups need');
  rmSync(table);
  expect(await runAll()).toBe('begun');
});

it.each([true, false])("does not begin beside another cluster's backups (new: %s)", async (isNew) => {
  await backUp('other');
  expect(await runAll({ isNew })).toMatch(/backups of another cluster under this name .*incarnation other/);
});

it('begins at once in a new cluster, also in one that began from those backups', async () => {
  expect(await run('i-1', { isNew: true })).toBe('begun');
  await backUp('one');
  await inheritDefaults(catalogAt('shared'), { incarnation: 'one' }, { incarnation: 'heir' }, signal);
  expect(await run('i-2', { incarnation: 'heir' })).toBe('begun');
});

const keep = (cluster: Parameters<typeof targetOf>[1]) => keepOf(targetOf('i-1', cluster), signal, true);

it('keeps 14 days where a new cluster began an empty repository, also after a rewind and in its heir', async () => {
  expect(await keep({ isNew: true })).toEqual(defaultKeep);
  await backUp('one');
  await inheritDefaults(catalogAt('shared'), { incarnation: 'one' }, { incarnation: 'heir' }, signal);
  for (const incarnation of ['one', 'one-rewind-1', 'heir'])
    expect(await keep({ incarnation })).toEqual(defaultKeep);
  expect(await keep({ isNew: true, incarnation: 'stranger' })).toBeUndefined();
});

it('keeps all in an existing cluster, and in a new one that begins from its backups', async () => {
  expect(await keep({})).toBeUndefined();
  await backUp('one');
  await inheritDefaults(catalogAt('shared'), { incarnation: 'one' }, { incarnation: 'heir' }, signal);
  expect(await keep({ isNew: true, incarnation: 'heir' })).toBeUndefined();
});
