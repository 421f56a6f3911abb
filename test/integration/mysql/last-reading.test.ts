/** What the fence learns of a commit that a client kills between its last reading and its SIGKILL, on a real MariaDB. */
import { mkdtempSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { lastReadingBy } from '../../../src/guard/fence/last-reading.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import type { Fenceable } from '../../../src/model/lease.ts';
import type { ServerState } from '../../../src/services/mysql/observed.ts';
import { observeKilledCommits } from '../../../src/services/mysql/rejoin/killed-commits.ts';
import { column, until } from '../../support/mysql/ask.ts';
import { formingMs, startLab } from '../../support/mysql/lab.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

const waiting = "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'";

it.for([
  ['a kill is ruled out if the commit still waits', false],
  ['a kill is not ruled out if the commit was answered after the reading', true],
] as const)('%s', { timeout: formingMs }, async ([, isKilled], { onTestFinished }) => {
  // In /dev/shm, MariaDB writes its redo log through a mapping, which leaves the file's time as it is.
  const onDisk = mkdtempSync('/var/tmp/hk-');
  const lab = await startLab(await mariadbPrograms(), {}, undefined, onDisk);
  onTestFinished(() => lab.stop());
  lab.world.recoveries = [];
  await lab.settle(lab.hosts, formingMs);
  const primary = lab.host('i-1');
  for (const statement of ['CREATE DATABASE app', 'CREATE TABLE app.t (a INT PRIMARY KEY)'])
    await primary.query(statement);
  for (const id of ['i-2', 'i-3']) await lab.host(id).query('STOP SLAVE IO_THREAD');

  const clock = systemClock();
  const sql = mysql2Sql(clock);
  const { socket } = primary;
  const seen = { readOnly: false, executed: '', semiSync: { unacknowledged: 0 } } as ServerState;
  observeKilledCommits(sql, socket, 'start', seen);
  const isAnswered = primary.query('INSERT INTO app.t VALUES (1)').then(
    () => true,
    () => false,
  );
  await until('the commit waits', async () => (await column(primary, waiting)).length > 0);
  const [id] = await column(primary, waiting);
  // A fence comes seconds after the commits have stalled, when InnoDB has written what it had left.
  await sleep(2_500);

  const read = lastReadingBy({ sql, clock, files: diskFiles({ root: '/', state: primary.dir }) });
  const limits = { signal: new AbortController().signal, deadlineMs: 1_000 };
  const keep = await read({ socket, start: 'start' } as Fenceable, limits);
  if (isKilled) await Promise.all([primary.query(`KILL QUERY ${id}`), isAnswered]);
  await primary.process.stop('SIGKILL');
  await keep();

  expect(await isAnswered).toBe(isKilled);
  expect(observeKilledCommits(sql, socket, 'start', undefined)?.later).toBe(isKilled ? undefined : false);
});
