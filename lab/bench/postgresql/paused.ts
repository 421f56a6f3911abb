/** Debian's PgBouncer in front of Patroni, with the script by which an operator pauses it for a switchover. */
import type { Host } from '../../bed/index.ts';
import { type Cluster, postgresqlSecrets } from '../../cluster/cluster.ts';
import { sql } from '../../cluster/look.ts';
import { asShop } from '../../cluster/pooler.ts';
import { primaryHostOf } from '../../cluster/standing.ts';

export const throughPgbouncer = 'host=127.0.0.1 port=6432 user=shop dbname=shop';

const configPath = '/etc/pgbouncer/pgbouncer.ini';

const configFor = ({ address }: Host): string => `[databases]
shop = host=${address}

[pgbouncer]
listen_addr = 127.0.0.1
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
admin_users = shop
pool_mode = transaction
`;

export const addPgbouncer = async ({ bed, hosts }: Cluster): Promise<Host> => {
  const primary = await primaryHostOf(hosts);
  await sql(primary, `CREATE USER shop PASSWORD '${postgresqlSecrets.db}'`);
  await sql(primary, 'CREATE DATABASE shop OWNER shop');
  const host = await bed.addHost({ name: 'by-hand', address: '10.77.0.50' });
  await host.disable('hostkeel.service');
  await host.writeFile(configPath, configFor(primary), { mode: 0o644 });
  await host.writeFile('/etc/pgbouncer/userlist.txt', `"shop" "${postgresqlSecrets.db}"\n`, { mode: 0o644 });
  await host.boot();
  await host.run(['systemctl', 'start', 'pgbouncer']);
  return host;
};

/** It resumes as soon as the successor is promoted. patronictl would add its own start, and its wait. */
const script = String.raw`psql=/usr/lib/postgresql/17/bin/psql
console() { $psql -Xq '${throughPgbouncer} dbname=pgbouncer' "$@"; }
console -c PAUSE
exec 3<>"/dev/tcp/$FROM/8008"
printf 'POST /switchover HTTP/1.0\r\nContent-Length: %s\r\n\r\n%s' "$LENGTH" "$BODY" >&3
$psql -Xq "host=$TO user=shop" -c 'DO $$ BEGIN WHILE pg_is_in_recovery() LOOP PERFORM pg_sleep(0.02); COMMIT; END LOOP; END $$'
console -c RELOAD -c RESUME
cat <&3`;

export const pausedSwitchover = async (primary: Host, to: Host, pooler: Host): Promise<void> => {
  const body = JSON.stringify({ leader: primary.name, candidate: to.name });
  const env = {
    ...asShop.env,
    FROM: primary.address,
    TO: to.address,
    BODY: body,
    LENGTH: String(body.length),
  };
  await pooler.writeFile(configPath, configFor(to), { mode: 0o644 });
  await sql(primary, 'CHECKPOINT');
  await pooler.run(['bash', '-ec', script], { env, timeoutMs: 120_000 });
};
