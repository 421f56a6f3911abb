/** Backups of MySQL: the server clones itself, and the archive is a plain data directory. */
import { OperatorError } from '../../../../model/errors.ts';
import { meansWritable } from '../../../../model/read-only.ts';
import { writingBehind } from '../../../runner/write-behind.ts';
import type { LogKind } from '../../binlogs/kind.ts';
import { listBinlogs } from '../../binlogs/local.ts';
import type { ServerKind } from '../../full/kind.ts';
import { unpackConfined } from '../confined.ts';
import { isLaterSeries, seriesOf } from '../series.ts';
import { adoptSettings } from '../server-settings.ts';
import { fromEarlierSeries } from '../upgrade.ts';
import { backUpMysql, tarRecords } from './back-up.ts';
import { MysqlScan } from './binlog-scan.ts';
import { parseExecuted } from './executed.ts';
import { type MysqlPrograms, mysqlPrograms, versionOf } from './programs.ts';
import { replayOf } from './replay.ts';
import { startMysqlScratch, upgradeMysql } from './scratch-server.ts';
import { settleMysql } from './settle.ts';
import { openRefusal } from './versions.ts';

/** A log lists only the transactions of earlier logs. Purged or cloned transactions are in none. */
const question = `SELECT @@global.log_bin_basename AS base, @@global.gtid_purged AS purged,
  @@global.gtid_executed AS position, @@global.server_uuid AS server,
  @@global.read_only AS closed`;

const readBinlogState: LogKind['read'] = async (sql, socket, ctx) => {
  const { row, logs } = await listBinlogs(sql, socket, question, ctx);
  const known = parseExecuted(String(row['purged']));
  const position = parseExecuted(String(row['position']));
  return {
    logs: known === undefined ? logs : logs.map((log) => ({ ...log, known })),
    position,
    state: position === undefined ? [] : [position],
    server: String(row['server']).toLowerCase(),
    isOpen: meansWritable(row['closed']),
  };
};

const executed = 'SELECT @@global.gtid_executed AS executed';

export const mysqlKind = (programs: MysqlPrograms = mysqlPrograms): ServerKind => ({
  tool: 'CLONE LOCAL DATA DIRECTORY',
  needs: {
    programs: ['/usr/sbin/mysqld'],
    remedy: 'install a MySQL server of the same release series as the data',
  },
  open: (input) => backUpMysql(input, programs),
  version: (signal) => versionOf(programs, signal),
  accept: async ({ serverVersion }, signal) => {
    const refusal = openRefusal(serverVersion, await versionOf(programs, signal));
    if (refusal !== undefined) throw refusal;
  },
  fill: async (directory, data, { manifest, signal, doing }) => {
    // tar must read past the archive's end: the last volume is checked against the manifest only when fully read.
    const unpack = ['tar', '--extract', '--ignore-zeros', '--strip-components=1', '--no-same-owner'];
    const argv = [...unpack, tarRecords, '--read-full-records'];
    await writingBehind(directory, signal, (either) => unpackConfined(directory, argv, data, either));
    await adoptSettings(directory, manifest.server);
    const { serverVersion } = manifest;
    if (!isLaterSeries(await versionOf(programs, signal), serverVersion)) return;
    doing(`upgrading it from ${seriesOf(serverVersion)}`);
    await fromEarlierSeries(serverVersion, () => upgradeMysql(directory, signal, programs));
  },
  start: async (directory, { manifest, sql, signal }) => {
    const server = await startMysqlScratch(directory, { sql, signal, programs });
    try {
      const [[row] = []] = await sql.query({ socket: server.socket }, [[executed]], {
        signal,
        deadlineMs: 60_000,
      });
      const found = String(row?.['executed'] ?? '').replaceAll(/\s/g, '');
      if (found === manifest.position) return server;
      throw new OperatorError(
        'failed',
        `its data goes up to "${found}", its manifest says "${manifest.position}"`,
        'use another backup',
      );
    } catch (error) {
      await server.stop();
      throw error;
    }
  },
  serve: (directory, input) => startMysqlScratch(directory, { ...input, programs }),
  clients: {
    dump: [
      'mysqldump',
      '--no-defaults',
      '--set-gtid-purged=OFF',
      '--no-tablespaces',
      '--column-statistics=0',
    ],
    load: ['mysql', '--no-defaults'],
  },
  settle: (input) => settleMysql(input, programs),
  logs: {
    read: readBinlogState,
    scan: (each, known) => new MysqlScan(each, known),
    replay: replayOf(programs),
  },
});
