/** MariaDB shows a relay log that it could not open only by the space that it counts for it. */
import { expect, it } from 'vitest';
import { mariadb } from '../../../../src/services/mysql/dialect/mariadb.ts';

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
});
