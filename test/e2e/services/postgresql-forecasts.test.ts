/** A single PostgreSQL server has the forecasts of a cluster's primary. */
import { expect, it } from 'vitest';
import { useBed } from '../../../lab/bed/fixture.ts';
import { statusSaying, typeRemedyOn } from '../../support/forecasts-on-hosts.ts';
import { configure, once, postgresqlImage, sql, writeSecret } from '../../support/postgresql/index.ts';

const fixture = useBed('pg-forecast', postgresqlImage, [{ name: 'pg1' }]);

it('is degraded by a sequence at its end, and down while its database is read-only', async () => {
  const host = fixture.bed.host('pg1');
  await writeSecret(host, { db: 'a password of the application' });
  await configure(host, { db: { profile: 'postgresql', options: { database: 'shop' } } });
  const { code, said } = await once(host);
  expect(code, said).toBe(0);
  await sql(host, "CREATE TABLE orders (id serial); SELECT setval('orders_id_seq', 2147483000)", 'shop');
  await host.run(['systemctl', 'start', 'hostkeel']);
  await typeRemedyOn(
    host,
    await statusSaying(host, 1, /is degraded[\s\S]*the sequence public.orders_id_seq/),
  );
  await statusSaying(host, 0, /is healthy/);
  await sql(host, 'ALTER DATABASE shop SET default_transaction_read_only = on');
  await typeRemedyOn(host, await statusSaying(host, 1, /is down[\s\S]*is on for the database shop/));
  await statusSaying(host, 0, /is healthy/);
  await sql(host, 'INSERT INTO orders DEFAULT VALUES', 'shop');
});
