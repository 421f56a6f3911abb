/** A MariaDB host in memory that the profile can look at; every part can be changed before. */

import type { ServicePorts } from '../../../src/engine/profile/profile.ts';
import type { Row } from '../../../src/host/sql/port.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { encodeMarker } from '../../../src/services/mysql/datadir/marker.ts';
import { observe } from '../../../src/services/mysql/observe.ts';
import type { Observed } from '../../../src/services/mysql/observed.ts';
import { AnsweringSql } from '../fakes/answering-sql.ts';
import { FakeClock } from '../fakes/clock.ts';
import { FakeFiles } from '../fakes/files.ts';
import { FakeUnits } from '../fakes/units.ts';
import * as by from './mysql.ts';
import { inputOf } from './mysql-stages.ts';

export const serverRow: Row = {
  version: '10.11.14-MariaDB',
  server_id: 1,
  read_only: 1,
  skip_networking: 0,
  executed: '0-1-7',
  slave_pos: '',
  semi_sync: 0,
  uptime: '60',
};
export const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };

/** It answers and has its marker. */
export const host = () => {
  const clock = new FakeClock();
  const files = new FakeFiles(clock)
    .put('/usr/sbin/mariadbd', '')
    .put('/var/lib/mysql', '', { type: 'directory' })
    .put('/var/lib/mysql/.hostkeel.json', encodeMarker(by.marker()))
    .put('/var/lib/mysql/ibdata1', '');
  const units = new FakeUnits(clock).put('mariadb.service', {
    active: 'active',
    sub: 'running',
    invocation: 'run-1',
  });
  const sql = new AnsweringSql()
    .on('SHOW SLAVE STATUS', [])
    .on('information_schema.tables', [])
    .on('rpl_semi_sync%', [])
    .on('semi-sync ACK', [])
    .on('PASSWORD VALIDATION', [])
    .on('CURRENT_USER()', [])
    .on('Threads_connected', [])
    .on('@@version', [serverRow])
    .on('user_privileges', []);
  // The profile asks for no more than these.
  const ports = { files, units, sql } as Partial<ServicePorts> as ServicePorts;
  const look = (options = {}, more: Partial<Facts> = {}, earlier?: Observed) =>
    observe(inputOf(options), { ...by.facts('i-1', more), earlier }, ports, ctx);
  return { files, units, sql, look };
};
