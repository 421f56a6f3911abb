/** What a connection to a server costs: an idle daemon opens one each second. */
import { getHeapStatistics } from 'node:v8';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { messageOf } from '../../../src/lib/message.ts';
import { Secret } from '../../../src/model/secret.ts';
import { refusingMysql } from '../../support/bundle/refusing-mysql.ts';

let server: Awaited<ReturnType<typeof refusingMysql>>;
beforeAll(async () => {
  server = await refusingMysql();
});
afterAll(() => server.close());

it('allocates less than 400 KiB for a connection', async () => {
  const sql = mysql2Sql(systemClock());
  const credential = { username: 'monitor', password: new Secret('orders/monitor', '1', 'a') };
  const endpoint = { host: '127.0.0.1', port: server.port, credential };
  const connect = async (times: number): Promise<number> => {
    const before = getHeapStatistics().total_allocated_bytes;
    for (let n = 0; n < times; n += 1) {
      const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
      const refused = await sql.query(endpoint, [['SELECT 1']], ctx).catch(messageOf);
      if (refused !== said) throw new Error(`another answer than the server's: ${String(refused)}`);
    }
    return (getHeapStatistics().total_allocated_bytes - before) / times / 1024;
  };
  const said = `cannot log in as monitor at 127.0.0.1:${server.port}: ER_CON_COUNT_ERROR 1040: Too many connections`;
  // The client is loaded and compiled by the first ones.
  await connect(50);
  // An optimization by the compiler can fall into any batch, and only adds.
  expect(Math.min(await connect(20), await connect(20), await connect(20))).toBeLessThan(400);
});
