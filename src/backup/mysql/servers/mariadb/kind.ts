/** Backups of MariaDB: mariadb-backup reads the running server's files, and prepares them after a restore. */

import { loginOptions } from '../../../../host/sql/login-options.ts';
import { isBefore } from '../../../../lib/version.ts';
import { OperatorError } from '../../../../model/errors.ts';
import { meansWritable } from '../../../../model/read-only.ts';
import { shareHere } from '../../../runner/share.ts';
import type { LogKind } from '../../binlogs/kind.ts';
import { listBinlogs } from '../../binlogs/local.ts';
import type { ServerKind } from '../../full/kind.ts';
import { isLaterSeries, onOwnSeries, seriesOf } from '../series.ts';
import { fromEarlierSeries } from '../upgrade.ts';
import { packMariadb } from './back-up.ts';
import { BinlogScan } from './binlog-scan.ts';
import { checkDataLinks } from './data-links.ts';
import { parseGtid, parsePosition } from './gtid.ts';
import { setPosition } from './position.ts';
import { mariadbPrograms, versionOf } from './programs.ts';
import { appliedIn, recoverMariadb } from './recover.ts';
import { replayUnder } from './replay.ts';
import { prepareMariadb, removeBackupToolFiles, unpackMariadb } from './restore.ts';
import { startScratch } from './scratch-server.ts';
import { assertIntact, upgradeMariadb } from './upgrade.ts';

const question = `SELECT @@global.log_bin_basename AS base, @@global.gtid_binlog_pos AS position,
  @@global.gtid_binlog_state AS state, @@global.server_id AS server,
  @@global.read_only AS closed`;

const readBinlogState: LogKind['read'] = async (sql, socket, ctx) => {
  const { row, logs } = await listBinlogs(sql, socket, question, ctx);
  const position = String(row['position']);
  const state = String(row['state']);
  const known = state.split(',').flatMap((text) => parseGtid(text) ?? []);
  const server = String(row['server']);
  const isOpen = meansWritable(row['closed']);
  return { logs, position: parsePosition(position), state: known, server, isOpen };
};

/** A missing server is reported where it is needed. */
const version: ServerKind['version'] = (signal) => versionOf(mariadbPrograms, signal).catch(() => '');

/** 10.8 changed the format of the redo log. */
const accept: ServerKind['accept'] = async ({ serverVersion: theirs }, signal) => {
  const own = await version(signal);
  if (isLaterSeries(theirs, own) || (isBefore(theirs, 10, 8) && isLaterSeries(own, '10.7')))
    throw new OperatorError(
      'refused',
      `the source server was MariaDB ${seriesOf(theirs)}, whose backups this host's ${seriesOf(own)} cannot prepare`,
      onOwnSeries(theirs),
    );
};

const fill: ServerKind['fill'] = async (directory, data, { manifest, signal, doing, use = 'serving' }) => {
  const share = await shareHere(use);
  const position = await unpackMariadb(data, directory, { share, signal });
  if (position !== manifest.position)
    throw new OperatorError(
      'failed',
      `its data goes up to "${position}", its manifest says "${manifest.position}"`,
      'use another backup',
    );
  doing('preparing it');
  const { server, serverVersion } = manifest;
  const prepare = () => prepareMariadb(directory, server, { share, signal });
  if (!isLaterSeries(await version(signal), serverVersion)) {
    await prepare();
    return recoverMariadb(directory, signal);
  }
  await fromEarlierSeries(serverVersion, async () => {
    await prepare();
    doing(`upgrading it from ${seriesOf(serverVersion)}`);
    await upgradeMariadb(directory, signal);
    await recoverMariadb(directory, signal);
    await assertIntact(directory, signal);
  });
};

export const mariadbKind: ServerKind = {
  tool: 'mariadb-backup',
  needs: {
    programs: [mariadbPrograms.backup, mariadbPrograms.stream],
    remedy: 'apt-get install mariadb-backup',
  },
  open: async ({ server: { socket, datadir }, ...input }) => {
    await checkDataLinks(datadir);
    const login = await loginOptions(input.sql, socket, { signal: input.signal, deadlineMs: 10_000 });
    const { streams } = await shareHere('serving');
    return { ...packMariadb({ socket, login, streams, ...input }), spool: input.copy.top };
  },
  version,
  accept,
  fill,
  start: (directory, { sql, signal }) => startScratch(directory, { sql, signal }),
  serve: (directory, { sql, signal, settings }) =>
    startScratch(directory, { sql, signal, settings: ['--skip-grant-tables', ...settings] }),
  clients: { dump: ['mariadb-dump', '--no-defaults'], load: ['mariadb', '--no-defaults'] },
  settle: async ({ sql: _, joining, ...input }) => {
    // Data from outside a cluster has no such table, and the statement must not fail. Activation recreates it.
    await setPosition({ ...input, first: joining ? [] : ['DROP TABLE IF EXISTS hostkeel.identity'] });
    await removeBackupToolFiles(input.directory);
  },
  logs: {
    read: readBinlogState,
    scan: (each) => new BinlogScan(each),
    replay: replayUnder([]),
    appliedIn: async (directory) => parsePosition((await appliedIn(directory)).join(',')),
  },
};
