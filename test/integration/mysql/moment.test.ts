/** `agent backup logs` and `agent restore --to` as built, of a real MariaDB, to a directory. */
import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startScratch } from '../../../src/backup/mysql/servers/mariadb/scratch-server.ts';
import type { BackupReport } from '../../../src/backup/report/backup.ts';
import type { LogsReport } from '../../../src/backup/report/backup-logs.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';

const { signal } = new AbortController();
let agent: Bundled;
let server: Alone;
let replica: Alone;
/** Of this process alone. */
const address = `127.${(process.pid >> 8) & 255}.${process.pid & 255}.9`;

const done = async <T>(...argv: readonly string[]): Promise<T> => {
  const { code, stdout, stderr } = await agent.run([...argv, '--format', 'json']);
  expect({ code, stderr: code === 0 ? '' : stderr }).toEqual({ code: 0, stderr: '' });
  return JSON.parse(stdout) as T;
};
const logs = () => done<LogsReport>('backup', 'logs');
const due = () => agent.run(['backup', 'logs', '--due']);
const insert = (what: string) => server.query([`INSERT INTO shop.orders (what) VALUES ('${what}')`]);

/** The second after the present one, by the server's clock, once it has begun: what was written is before it, what follows is not. */
const nextSecond = async (): Promise<string> => {
  const { now, rest } = await server.query([
    'SELECT UNIX_TIMESTAMP() + 1 AS now, 1000 - MICROSECOND(NOW(6)) DIV 1000 AS rest',
  ]);
  await sleep(Number(rest) + 50);
  return new Date(Number(now) * 1_000).toISOString().slice(0, 19).replace('T', ' ');
};

const into = (name: string): string => join(agent.directory, name);

/** What the restored orders are. */
const ordersIn = async (directory: string): Promise<string> => {
  const sql = mysql2Sql(systemClock());
  const back = await startScratch(directory, { sql, signal });
  try {
    const statement = ['SELECT GROUP_CONCAT(what ORDER BY id) AS found FROM shop.orders'];
    const [[row = {}] = []] = await sql.query(back, [statement], { signal, deadlineMs: 60_000 });
    return String(row['found']);
  } finally {
    await back.stop();
  }
};

/** Whose logs the host stores. */
const configure = ({ socket, datadir }: Alone): void => {
  const options = `{ socket: ${socket}, datadir: ${datadir}, backup: { target: /backups, keep: 1, every: 24h, logs: 1m } }`;
  agent.write(
    'agent.yaml',
    `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: ${agent.directory}/secret.json }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: ${options} } }
`,
  );
};

const names = '--lower-case-table-names=1';

const startReplica = async (): Promise<void> => {
  mkdirSync(into('second'));
  replica = await startAlone(into('second'), [
    ...['--server-id=2', '--log-slave-updates', '--gtid-strict-mode', '--read-only', names],
  ]);
  await server.query([
    "CREATE USER follower IDENTIFIED BY 'x'",
    'GRANT REPLICATION SLAVE ON *.* TO follower',
  ]);
  await replica.query([
    `CHANGE MASTER TO master_host='${address}', master_user='follower', master_password='x', master_use_gtid=slave_pos`,
    'START SLAVE',
  ]);
};

const followed = async (): Promise<void> => {
  const { position } = await server.query(['SELECT @@gtid_binlog_pos AS position']);
  expect(await replica.query([`SELECT MASTER_GTID_WAIT('${position}', 60) AS late`])).toEqual({ late: 0 });
};

/** A statement that failed in part, and a transaction between the two ends of another: replicas expect both. */
const writeWhatOnlyReplicasRead = async (): Promise<void> => {
  await expect(server.query(['DROP USER late@localhost, nobody@localhost'])).rejects.toThrow('nobody');
  await server.query([
    "XA START 'long'",
    "INSERT INTO shop.orders (what) VALUES ('prepared')",
    "XA END 'long'",
    "XA PREPARE 'long'",
  ]);
  await insert('meanwhile');
  await server.query(["XA COMMIT 'long'"]);
};

beforeAll(async () => {
  agent = await bundled();
  mkdirSync(join(agent.directory, 'root/backups'));
  server = await startAlone(agent.directory, ['--skip-networking=0', `--bind-address=${address}`, names]);
  agent.write('secret.json', '{"monitor": "a", "peer": "b"}');
  configure(server);
  await server.query([
    'CREATE DATABASE shop',
    'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY, what VARCHAR(99))',
  ]);
}, 600_000);
afterAll(async () => {
  await replica?.stop();
  await server?.stop();
  agent?.remove();
}, 60_000);

it('goes back to the second before a table was dropped, by the logs of two servers', async () => {
  const early = await agent.run(['backup', 'logs']);
  expect(early).toMatchObject({ code: 4, stderr: expect.stringContaining('agent backup now') });
  const quiet = { code: 0, stdout: '', stderr: '' };
  expect(await due()).toEqual(quiet);
  await insert('in the backup');
  await done('backup', 'now');
  // From here on logs are encrypted, though the backup is not.
  agent.write('secret.json', '{"monitor": "a", "peer": "b", "backup-encryption": "a long text"}');
  await insert('in the first log');
  await server.query(['ALTER TABLE Shop.ORDERS ADD note INT']);
  expect(await due()).toMatchObject({ code: 0, stdout: expect.stringContaining('1 binary log up to') });
  expect(await due()).toEqual(quiet);
  // What is stored from here on has another key than the first log.
  const keys = '"backup-encryption": "another text", "backup-encryption-before": "a long text"';
  agent.write('secret.json', `{"monitor": "a", "peer": "b", ${keys}}`);
  // What only a server that knows accounts can do once more.
  await server.query([
    "CREATE USER late@localhost IDENTIFIED BY 'x'",
    'GRANT SELECT ON shop.* TO late@localhost',
  ]);
  await writeWhatOnlyReplicasRead();
  await insert('in the second log');
  const moment = await nextSecond();
  await insert('too late');
  await server.query(['DROP TABLE shop.orders']);
  await startReplica();
  await followed();
  configure(replica);
  const stored = await logs();
  expect(await logs()).toMatchObject({ logs: 0, position: stored.position });

  const { until } = await done<BackupReport>('backup', 'list');
  expect(until?.position).toBe(stored.position);
  const proved = await done<BackupReport>('backup', 'verify', '--logs', '--scratch', agent.directory);
  expect(proved.until?.position).toBe(stored.position);
  const late = await agent.run(['restore', '--into', into('late'), '--to', '2100-01-01 00:00']);
  expect(late).toMatchObject({ code: 4, stderr: expect.stringContaining(`go up to ${stored.position}`) });
  const restored = await done<BackupReport>('restore', '--into', into('back'), '--to', moment);
  expect(restored.until).toMatchObject({ position: restored.until?.last?.position, next: {} });
  expect(readdirSync(into('back')).filter((name) => /hostkeel|sock/.test(name))).toEqual([]);
  expect(await ordersIn(into('back'))).toBe(
    'in the backup,in the first log,prepared,meanwhile,in the second log',
  );

  const through = restored.until?.last?.position ?? '';
  const dry = await done<BackupReport>('restore', '--into', into('one'), '--to', through, '--dry-run');
  expect(dry.plan).toMatchObject({ through, logs: expect.any(Number), directory: into('one') });
  expect(existsSync(into('one'))).toBe(false);
  const same = await done<BackupReport>('restore', '--into', into('one'), '--to', through);
  expect(same.until?.last).toEqual(restored.until?.last);
  expect(await ordersIn(into('one'))).toBe(
    'in the backup,in the first log,prepared,meanwhile,in the second log',
  );
  const all = await done<BackupReport>('restore', '--into', into('all'), '--to', 'latest');
  expect(all.until?.position).toBe(stored.position);

  await replica.query(['STOP SLAVE']);
  configure(server);

  // Replaced once more, and not kept.
  await server.query(['CREATE DATABASE later']);
  await done('backup', 'now', '--here');
  agent.write('secret.json', '{"monitor": "a", "peer": "b", "backup-encryption": "a third text"}');
  await server.query(['CREATE DATABASE last']);
  expect(await due()).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('add the replaced key as "backup-encryption-before"'),
  });
  const look = readFileSync(into('root/var/lib/hostkeel/backup-logs.json'), 'utf8');
  expect(JSON.parse(look).failed.because).toContain('"backup-encryption-before"');
  const anew = () => agent.run(['backup', 'now', '--due']);
  expect(await anew()).toMatchObject({ code: 0, stdout: expect.stringContaining('encrypted') });
  expect(await anew()).toEqual(quiet);
  await server.query(['DROP DATABASE last']);
  await logs();
}, 600_000);
