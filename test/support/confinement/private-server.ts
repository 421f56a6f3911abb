/** Runs on a host: starts a private MySQL on a directory, runs a script beside it, and dies without stopping it. */
import { execSync } from 'node:child_process';
import { mysqlPrograms as programs } from '../../../src/backup/mysql/servers/mysql/programs.ts';
import { startMysqlScratch } from '../../../src/backup/mysql/servers/mysql/scratch-server.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';

const [directory = '', script = ''] = process.argv.slice(2);
await startMysqlScratch(directory, {
  sql: mysql2Sql(systemClock()),
  signal: new AbortController().signal,
  programs,
});
execSync(script, { stdio: 'inherit' });
process.exit(0);
