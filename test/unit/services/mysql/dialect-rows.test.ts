/** Rows as MariaDB 10.11 and MySQL 8.0, 8.4 and 9 answer them, and what is read from them. */
import { describe, expect, it } from 'vitest';
import type { Row } from '../../../../src/host/sql/port.ts';
import { describeText } from '../../../../src/model/secret.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../src/services/mysql/dialect/mysql.ts';
import { thread } from '../../../../src/services/mysql/dialect/rows.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';

const uuid = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

const mariadbRow: Row = {
  version: '10.11.14-MariaDB-0+deb12u2-log',
  server_id: 2,
  read_only: 1,
  skip_networking: 0,
  executed: '0-1-7,0-2-9',
  slave_pos: '0-1-7',
  semi_sync: 0,
  uptime: '3600',
};

const mysqlRow: Row = {
  version: '8.4.6',
  server_uuid: uuid,
  server_id: 3,
  read_only: 1,
  super_read_only: 1,
  skip_networking: 0,
  executed: `${uuid}:1-5,\n4e11fa47-71ca-11e1-9e33-c80aa9429562:1-2`,
  clones: 1,
};

const readMysql = (row: Partial<Row> = {}, more: Partial<Record<1 | 2 | 3 | 4, readonly Row[]>> = {}) =>
  mysql.readServer([
    [{ ...mysqlRow, ...row } as Row],
    more[1] ?? [],
    more[2] ?? [],
    more[3] ?? [],
    more[4] ?? [{ uptime: '12' }],
  ]);

describe('a MariaDB', () => {
  const read = (row: Partial<Row> = {}, grantees: readonly string[] = []) =>
    mariadb.readServer([[{ ...mariadbRow, ...row } as Row], grantees.map((grantee) => ({ grantee }))]);

  it('is read whole from two answers', () => {
    expect(mariadb.questions).toHaveLength(2);
    expect(read()).toEqual({
      version: '10.11.14-MariaDB-0+deb12u2-log',
      serverId: 2,
      readOnly: true,
      networking: true,
      executed: '0-1-7,0-2-9',
      blank: false,
      semiSyncSource: false,
      persisted: [],
      bypass: [],
      uptimeSeconds: 3600,
    });
  });

  it('is blank only when it neither wrote nor replicated anything', () => {
    expect(read({ executed: '', slave_pos: '' }).blank).toBe(true);
    // After a restore the binary log is empty, and the position tells of what is there.
    expect(read({ executed: '', slave_pos: '0-1-7' }).blank).toBe(false);
    expect(read({ executed: '0-1-1', slave_pos: '' }).blank).toBe(false);
  });

  it('that has networking off, is writable, and waits for replicas is read as such', () => {
    expect(read({ skip_networking: 1, read_only: 0, semi_sync: 1 })).toMatchObject({
      networking: false,
      readOnly: false,
      semiSyncSource: true,
    });
  });

  it('whose accounts may write in spite of read_only has them named, its own ones not', () => {
    const own = ["'root'@'localhost'", "'mysql'@'localhost'", "'mariadb.sys'@'localhost'"];
    expect(read({}, [...own, "'zoe'@'%'", "'app'@'%'", "'app'@'%'"]).bypass).toEqual([
      "'app'@'%'",
      "'zoe'@'%'",
    ]);
  });

  it('lets root from elsewhere not pass as the system’s root', () => {
    expect(read({}, ["'root'@'%'"]).bypass).toEqual(["'root'@'%'"]);
  });

  it('asks for the privilege that passes read_only by its name of 10.11', () => {
    expect(describeText(mariadb.questions[1] ?? [])).toContain("IN ('READ_ONLY ADMIN', 'SUPER')");
  });
});

describe('a MySQL', () => {
  it('is read whole from five answers', () => {
    expect(mysql.questions).toHaveLength(5);
    expect(readMysql()).toEqual({
      version: '8.4.6',
      serverId: 3,
      readOnly: true,
      superReadOnly: true,
      networking: true,
      executed: `${uuid}:1-5,4e11fa47-71ca-11e1-9e33-c80aa9429562:1-2`,
      blank: false,
      clones: true,
      semiSyncSource: false,
      lacksSemiSync: true,
      persisted: [],
      bypass: [],
      uptimeSeconds: 12,
    });
  });

  it.each(['8.0.43-0ubuntu0.22.04.1', '8.4.6', '9.4.0'])('%s keeps its version as it says it', (version) => {
    expect(readMysql({ version }).version).toBe(version);
  });

  it('is blank exactly when nothing was executed', () => {
    expect(readMysql({ executed: '' }).blank).toBe(true);
    expect(readMysql({ executed: '\n' }).blank).toBe(true);
    expect(readMysql({ executed: `${uuid}:1` }).blank).toBe(false);
  });

  it('with only read_only is distinguished from one with super_read_only', () => {
    expect(readMysql({ super_read_only: 0 })).toMatchObject({ readOnly: true, superReadOnly: false });
  });

  it('tells the names that SET PERSIST left', () => {
    expect(readMysql({}, { 2: [{ name: 'read_only' }, { name: 'max_connections' }] }).persisted).toEqual([
      'read_only',
      'max_connections',
    ]);
  });

  it('waits for replicas when the variable says ON; without the plugin there is no such variable', () => {
    const row = { name: 'rpl_semi_sync_source_enabled', value: 'ON' };
    expect(readMysql({}, { 3: [row] }).semiSyncSource).toBe(true);
    expect(readMysql({}, { 3: [{ ...row, value: 'OFF' }] }).semiSyncSource).toBe(false);
    expect(readMysql({}, { 3: [] }).semiSyncSource).toBe(false);
  });

  it.each(['GRANTEE', 'grantee'])(
    'of a version that writes the column as %s names who passes read_only',
    (name) => {
      const rows = ["'app'@'%'", "'mysql.session'@'localhost'", "'mysql.infoschema'@'localhost'"];
      expect(readMysql({}, { 1: rows.map((grantee) => ({ [name]: grantee })) }).bypass).toEqual([
        "'app'@'%'",
      ]);
    },
  );
});

describe('replication', () => {
  const mariadbStatus: Row = {
    Slave_IO_State: 'Waiting for master to send event',
    Master_Host: '10.0.0.1',
    Master_User: 'replication',
    Master_Port: 3306,
    Slave_IO_Running: 'Yes',
    Slave_SQL_Running: 'Yes',
    Seconds_Behind_Master: 0,
    Last_IO_Error: '',
    Last_SQL_Error: '',
  };
  const mysqlStatus: Row = {
    Source_Host: '10.0.0.1',
    Source_User: 'replication',
    Source_Port: 3306,
    Replica_IO_Running: 'Yes',
    Replica_SQL_Running: 'Yes',
    Seconds_Behind_Source: 0,
    Connect_Retry: 1,
    Source_Retry_Count: 86_400,
    Last_IO_Error: '',
    Last_SQL_Error: '',
  };
  const streaming = replicating({ retrieved: '' });

  it('that was never set up is none at all', () => {
    expect(mariadb.readReplication([], [])).toBeUndefined();
    expect(mysql.readReplication([], [])).toBeUndefined();
  });

  it('is parsed alike from the columns of both dialects', () => {
    expect(mariadb.readReplication([mariadbStatus], [])).toEqual(streaming);
    expect(mysql.readReplication([mysqlStatus], [])).toEqual(streaming);
  });

  it('without a reported lag has none, rather than a lag of 0', () => {
    expect(
      mariadb.readReplication([{ ...mariadbStatus, Seconds_Behind_Master: null }], []),
    ).not.toHaveProperty('lagSeconds');
    expect(mysql.readReplication([{ ...mysqlStatus, Seconds_Behind_Source: null }], [])).not.toHaveProperty(
      'lagSeconds',
    );
  });

  it.each([
    [
      "Could not execute Write_rows_v1 event on table shop.users; Duplicate entry 'ann' for key 'x@example.com' for key 'email', Error_code: 1062",
      "Could not execute Write_rows_v1 event on table shop.users; Duplicate entry '…' for key 'email', Error_code: 1062",
    ],
    [
      "Error 'Incorrect integer value: 'ann' for column 'n' at row 1' on query. Default database: 'shop'. Query: 'INSERT INTO t VALUES ('ann')'",
      "Error 'Incorrect integer value: '…' for column 'n' at row 1' on query. Default database: 'shop'. Query: 'INSERT INTO …'",
    ],
    [
      "Error 'Truncated incorrect DOUBLE value: 'ann'' on query. Default database: ''. Query: 'UPDATE t SET n = 'ann' + 1'",
      "Error 'Truncated incorrect DOUBLE value: '…'' on query. Default database: ''. Query: 'UPDATE t …'",
    ],
  ])('keeps the values out of the applier’s error, which any local user can read: %s', (said, shown) => {
    expect(mariadb.readReplication([{ ...mariadbStatus, Last_SQL_Error: said }], [])).toMatchObject({
      error: shown,
      applierError: shown,
    });
  });

  it('reports the receiver’s error before the applier’s', () => {
    const io = "error connecting to master 'replication@10.0.0.1:3306'";
    const both = { Last_IO_Error: io, Last_SQL_Error: 'Duplicate entry' };
    expect(mariadb.readReplication([{ ...mariadbStatus, ...both }], [])?.error).toBe(io);
    expect(mysql.readReplication([{ ...mysqlStatus, ...both, Last_IO_Error: '' }], [])?.error).toBe(
      'Duplicate entry',
    );
  });

  it.each([
    ['Yes', 'running'],
    ['Connecting', 'connecting'],
    ['Preparing', 'connecting'],
    ['No', 'stopped'],
    ['', 'stopped'],
    // A word of a newer server must not pass for a running thread.
    ['Perhaps', 'stopped'],
  ])('whose thread says %j is %s', (said, state) => {
    expect(thread(said)).toBe(state);
  });
});
