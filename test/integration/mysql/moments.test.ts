/** Real servers of both kinds, whose binary logs are stored and replayed. */
import { describe } from 'vitest';
import { mariadbKind } from '../../../src/backup/mysql/servers/mariadb/kind.ts';
import { startScratch } from '../../../src/backup/mysql/servers/mariadb/scratch-server.ts';
import { mysqlKind } from '../../../src/backup/mysql/servers/mysql/kind.ts';
import type { MysqlPrograms } from '../../../src/backup/mysql/servers/mysql/programs.ts';
import { startMysqlScratch } from '../../../src/backup/mysql/servers/mysql/scratch-server.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { startAlone } from '../../support/mysql/alone.ts';
import { startAloneMysql } from '../../support/mysql/alone-mysql.ts';
import { momentSuite } from './scenarios/moment.ts';

const { signal } = new AbortController();
const sql = mysql2Sql(systemClock());

describe('MariaDB', () => {
  momentSuite({
    dialect: 'mariadb',
    start: async (top, more) => ({
      server: await startAlone(top, ['--log-slave-updates', '--gtid-strict-mode', ...more]),
      kind: mariadbKind,
    }),
    open: (directory) => startScratch(directory, { sql, signal }),
    serve: (directory) => [
      ...[
        '/usr/sbin/mariadbd',
        '--no-defaults',
        '--user=root',
        `--datadir=${directory}`,
        '--skip-networking',
      ],
      ...[`--tmpdir=${directory}`, '--log-bin=binlog', '--server-id=3', '--gtid-strict-mode'],
    ],
    status: 'SHOW SLAVE STATUS',
    follow: (address) => [
      `CHANGE MASTER TO master_host='${address}', master_user='follower', master_password='x', master_use_gtid=slave_pos`,
      'START SLAVE',
    ],
    position: 'SELECT @@gtid_binlog_pos AS position',
    waitFor: (position) => `SELECT MASTER_GTID_WAIT('${position}', 60) AS late`,
    leave: 'STOP SLAVE',
    accounts: [],
    strict: [],
  });
});

describe('MySQL', () => {
  let programs: MysqlPrograms;
  momentSuite({
    dialect: 'mysql',
    start: async (top, more) => {
      const server = await startAloneMysql(top, 0, ['--plugin-load-add=auth_socket.so', ...more]);
      ({ programs } = server);
      return { server, kind: mysqlKind(programs) };
    },
    open: (directory) => startMysqlScratch(directory, { sql, signal, programs }),
    serve: (directory) =>
      programs.server([
        ...[
          '--no-defaults',
          `--datadir=${directory}`,
          `--tmpdir=${directory}`,
          '--skip-networking',
          '--mysqlx=OFF',
        ],
        ...['--log-bin=binlog', '--server-id=3', '--gtid-mode=ON', '--enforce-gtid-consistency=ON'],
        '--secure-file-priv=NULL',
      ]),
    status: 'SHOW REPLICA STATUS',
    follow: (address) => [
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST='${address}', SOURCE_USER='follower', SOURCE_PASSWORD='x', SOURCE_AUTO_POSITION=1, GET_SOURCE_PUBLIC_KEY=1`,
      'START REPLICA',
    ],
    position: 'SELECT @@global.gtid_executed AS position',
    waitFor: (position) => `SELECT WAIT_FOR_EXECUTED_GTID_SET('${position}', 60) AS late`,
    leave: 'STOP REPLICA',
    accounts: ['CREATE USER root_alone@localhost IDENTIFIED WITH auth_socket'],
    strict: ["INSTALL COMPONENT 'file://component_validate_password'"],
  });
});
