/** What the agent reads from a real standby. A failover rests on its position being whole. */

import { chownSync, writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import type { ServicePorts } from '../../../src/engine/profile/ports.ts';
import { diskFiles } from '../../../src/host/files/disk.ts';
import type { Sql } from '../../../src/host/sql/port.ts';
import { withPostgres } from '../../../src/host/sql/postgres.ts';
import { historyName } from '../../../src/lib/postgresql-wal.ts';
import { positions, withTag } from '../../../src/services/postgresql/cluster/position.ts';
import { readServerState } from '../../../src/services/postgresql/cluster/server-state.ts';
import type { Input } from '../../../src/services/postgresql/options.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

const primary = await startPostgresql();
const folder = `${primary.top}/standby`;
const data = `${folder}/data`;
const run = (program: string, ...args: string[]) =>
  must(['runuser', '-u', 'nobody', '--', `${primary.bin}/${program}`, '-D', data, ...args]);
const start = (more = '') =>
  run(
    'pg_ctl',
    'start',
    '-l',
    `${folder}/log`,
    '-o',
    `-h '' -k ${folder} --wal_retrieve_retry_interval=250 ${more}`,
  );
const sql = (text: string) => primary.sql(text, `postgresql:///postgres?host=${folder}&user=postgres`);
const receiveFrom = (conninfo: string) =>
  sql(`ALTER SYSTEM SET primary_conninfo = '${conninfo}'; SELECT pg_reload_conf()`);
const attach = () => receiveFrom(`host=${primary.top} user=postgres`);

const single = inputOf({ directory: folder });
const input = {
  ...single,
  config: { ...single.config, foreground: { home: folder, directory: folder } },
} as Input;
const ports = {
  sql: withPostgres({} as Sql),
  files: diskFiles({ root: '/', state: folder }),
} as unknown as ServicePorts;
const read = () =>
  readServerState(input, ports, { signal: new AbortController().signal, deadlineMs: 20_000 });
const patiently = { timeout: 30_000 };

/** Returns the end of the primary's WAL, once the standby has received it. */
const commit = async (text: string): Promise<string> => {
  const end = await primary.sql(`${text}; SELECT pg_current_wal_flush_lsn()`);
  await expect.poll(() => sql(`SELECT pg_last_wal_receive_lsn() >= '${end}'`), patiently).toBe('t');
  return `1:${end}`;
};
const has = async (position: string) => positions.contains((await read())?.executed ?? '', position);

afterAll(async () => {
  await run('pg_ctl', 'stop', '--mode=immediate').finally(primary.stop);
});

it('is not drained, and after a crash has no position, until it has replayed all that it received', async () => {
  await run('pg_basebackup', '-RN', '-cfast', '-h', primary.top, '-U', 'postgres');
  await start('--recovery_min_apply_delay=1h');
  const end = await commit('CREATE TABLE orders (note text)');
  await receiveFrom('');
  expect([(await read())?.isDrained, await has(end)]).toEqual([false, false]);
  await run('pg_ctl', 'stop', '--mode=immediate');
  await start('--recovery_min_apply_delay=1h');
  expect(await read()).toBeUndefined();
  await run('pg_ctl', 'stop');
  await start();
  await expect.poll(read, patiently).toMatchObject({ isDrained: true });
  expect(await has(end)).toBe(true);
});

it('is drained although the last thing it received is the beginning of a record', async () => {
  const isPartial = () => sql('SELECT pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() > 80000');
  // The WAL writer flushes only whole pages of it, unless a periodic record follows.
  await expect
    .poll(async () => {
      await attach();
      await primary.sql("SELECT pg_logical_emit_message(false, 'long', repeat('x', 100000)), pg_sleep(1)");
      await receiveFrom('');
      await expect.poll(read, patiently).toMatchObject({ isWaiting: true });
      return isPartial();
    }, patiently)
    .toBe('t');
  await expect.poll(read, patiently).toMatchObject({ isDrained: true });
});

it('has the tag in its position after a promotion', async () => {
  const history = `${data}/pg_wal/${historyName(1)}`;
  writeFileSync(history, withTag('', 'abc'));
  chownSync(history, 65_534, 65_534);
  await sql('SELECT pg_promote()');
  expect(await read()).toMatchObject({
    readOnly: false,
    executed: expect.stringMatching(/^1:[^,]+,2\.abc:/),
  });
});
