/** Backups of MariaDB: mariadb-backup reads the running server's files, and prepares them after a restore. */
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { OperatorError } from '../../model/errors.ts';
import type { ServerKind } from '../backup/kind.ts';
import { packMariadb } from './back-up.ts';
import { BinlogScan } from './binlog-scan.ts';
import { lookAtBinlogs } from './binlogs.ts';
import { setPosition } from './position.ts';
import { mariadbPrograms } from './programs.ts';
import { replay } from './replay.ts';
import { prepareMariadb, tidyMariadb, unpackMariadb } from './restore.ts';
import { startScratch } from './scratch-server.ts';
import { assertSameSeries } from './series.ts';

const fill: ServerKind['fill'] = async (directory, data, { manifest, signal, doing }) => {
  const position = await unpackMariadb(data, directory, signal);
  if (position !== manifest.position)
    throw new OperatorError(
      'failed',
      `its data goes up to "${position}", its manifest says "${manifest.position}"`,
      'use another backup',
    );
  doing('preparing it');
  await prepareMariadb(directory, signal);
  // Every server on this data reads backup-my.cnf, where mariadb-backup writes only InnoDB's settings.
  if (manifest.nameCase === undefined) return;
  const line = `lower_case_table_names=${manifest.nameCase}`;
  await appendFile(join(directory, 'backup-my.cnf'), `\n[mysqld]\n${line}\n`);
};

export const mariadbKind: ServerKind = {
  tool: 'mariadb-backup',
  needs: {
    programs: [mariadbPrograms.backup, mariadbPrograms.stream],
    remedy: 'apt-get install mariadb-backup',
  },
  open: async ({ server: { socket }, ...input }) => packMariadb({ socket, ...input }),
  // MariaDB opens data that earlier versions wrote.
  accept: async () => undefined,
  fill,
  start: (directory, { sql, signal }) => startScratch(directory, { sql, signal }),
  acceptFirst: ({ serverVersion }, signal) => assertSameSeries(serverVersion, mariadbPrograms, signal),
  settle: async ({ sql: _, joining, ...input }) => {
    // Data from outside a cluster has no such table, and the statement must not fail. Opening for writes recreates it.
    await setPosition({ ...input, first: joining ? [] : ['DROP TABLE IF EXISTS hostkeel.identity'] });
    await tidyMariadb(input.directory);
  },
  logs: { look: lookAtBinlogs, scan: (each) => new BinlogScan(each), replay },
};
