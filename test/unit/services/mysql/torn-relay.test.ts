/** How a server shows a relay log that it cannot read: by the space that it counts for it, and MySQL also by its error. */
import { expect, it } from 'vitest';
import { mendedIndex } from '../../../../src/services/mysql/datadir/indexes.ts';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../src/services/mysql/dialect/mysql.ts';

it.each([
  ['0', 'No', 'No', true],
  ['256', 'No', 'No', undefined],
  ['0', 'No', 'Yes', undefined],
  ['0', 'Connecting', 'No', undefined],
])('with %s bytes, receiver %s and applier %s, damaged is %s', (space, io, sql, damaged) => {
  const row = {
    Master_Host: '10.0.0.1',
    Relay_Log_Space: space,
    Slave_IO_Running: io,
    Slave_SQL_Running: sql,
  };
  expect(mariadb.readReplication([row], [])?.relayDamaged).toBe(damaged);
  const renamed = { Relay_Log_Space: space, Replica_IO_Running: io, Replica_SQL_Running: sql };
  expect(mysql.readReplication([renamed], [])?.relayDamaged).toBe(damaged);
});

it.each([
  [13_117, 'corrupted data in log event', true],
  [13_117, 'binlog truncated in the middle of event; consider out of disk space', true],
  [13_117, 'I/O error reading the header from the binary log', true],
  [13_121, 'Relay log read failure: Could not parse relay log event entry.', true],
  [13_117, 'Fatal error: Failed during replica workers initialization', undefined],
  [1_062, "Duplicate entry 'corrupted data' for key 'PRIMARY'", undefined],
])("with MySQL's error %i, %s, damaged is %s", (code, message, damaged) => {
  const row = { Source_Host: '10.0.0.1', Last_SQL_Errno: String(code), Last_SQL_Error: message };
  expect(mysql.readReplication([row], [])?.relayDamaged).toBe(damaged);
});

it.each([
  ['No', 'No', { set_ups: 0, stops: 0 }, { relayDamaged: true }],
  ['No', 'No', { set_ups: 0, stops: 1 }, {}],
  ['No', 'No', { set_ups: 1, stops: 0 }, {}],
  ['Connecting', 'Yes', { set_ups: 0, stops: 1 }, { loginStale: true }],
  ['Connecting', 'Yes', { set_ups: 1, stops: 1 }, {}],
])('MariaDB with receiver %s and applier %s after %o has %o', (io, sql, counts, faults) => {
  const row = { Relay_Log_Space: '256', Slave_IO_Running: io, Slave_SQL_Running: sql, Last_IO_Errno: 1_045 };
  const { relayDamaged, loginStale } = mariadb.readReplication([row], [[counts]]) ?? {};
  expect({ relayDamaged, loginStale }).toEqual(faults);
});

it.each([
  ['binlog', '', './binlog.999999\n./binlog.1000000\n'],
  ['binlog', './binlog.999999\n./binl', './binlog.999999\n./binlog.1000000\n'],
  ['binlog', './binlog.999999\n', undefined],
  ['binlog', './binlog.1000001\n', undefined],
  ['relay', '\0\0\n', ''],
  ['relay', './relay.000002\n', ''],
  ['relay', '', undefined],
])('the index of %s with %j becomes %j', (log, text, mended) => {
  expect(mendedIndex(log, text, ['binlog.1000000', 'binlog.999999', 'binlog.index'])).toBe(mended);
});
