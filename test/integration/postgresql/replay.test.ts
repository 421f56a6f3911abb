/** What the agent reads from a real server's files about the WAL that a restart would replay. */

import { afterAll, beforeEach, expect, it } from 'vitest';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { hasLittleToReplay } from '../../../src/services/postgresql/cluster/replay.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';

const { top, sql, stop } = await startPostgresql();
afterAll(stop);
beforeEach(async () => void (await sql('CHECKPOINT')));

const isLittle = () => hasLittleToReplay(`${top}/data`, diskFiles({ root: '/', state: top }));
const write = (mib: number) =>
  sql(
    `SELECT count(pg_logical_emit_message(true, '', repeat('x', 1 << 20))) FROM generate_series(1, ${mib})`,
  );
const switchSegments = (count: number) =>
  sql("SELECT pg_logical_emit_message(true, '', ''); SELECT pg_switch_wal();".repeat(count));

it('counts the WAL since the last checkpoint, and no recycled segment', async () => {
  await write(40);
  expect(await isLittle()).toBe(true);
  await write(60);
  expect(await isLittle()).toBe(false);
  await sql('CHECKPOINT');
  const recycled = 'SELECT count(*) FROM pg_ls_waldir() WHERE name > pg_walfile_name(pg_current_wal_lsn())';
  expect(Number(await sql(recycled))).toBeGreaterThan(4);
  expect(await isLittle()).toBe(true);
});

it('looks past the segments that a quiet server has switched for its archive', async () => {
  await switchSegments(10);
  expect(await isLittle()).toBe(true);
  await write(100);
  expect(await isLittle()).toBe(false);
});
