/** A real MariaDB crashes between the two phases of an ALTER: its replicas and a restore get past the START ALTER that is left. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startScratch } from '../../../src/backup/mysql/servers/mariadb/scratch-server.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { column, until } from '../../support/mysql/ask.ts';
import { type LabHost, sqlPort } from '../../support/mysql/host.ts';
import { formingMs, type Lab, startLab } from '../../support/mysql/lab.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';

const { signal } = new AbortController();
const rowsQuery = 'SELECT a FROM app.t ORDER BY a';
let lab: Lab;
let agent: Bundled;
let primary: LabHost;

const succeeds = async (...argv: readonly string[]): Promise<void> => {
  const { code, stderr } = await agent.run(argv);
  expect(code, stderr).toBe(0);
};

/** The ALTER is held right behind its START ALTER, by the wait for an acknowledgement that no replica sends. */
const crashInsideAlter = async (): Promise<void> => {
  await primary.query('SET GLOBAL rpl_semi_sync_master_timeout = 600000, rpl_semi_sync_master_enabled = 1');
  const altering = primary.query('ALTER TABLE app.t ADD b INT, ALGORITHM = COPY').catch(() => undefined);
  const waiting =
    "SELECT id AS a FROM information_schema.processlist WHERE state LIKE 'Waiting for semi-sync%'";
  await until('the ALTER waits', async () => (await column(primary, waiting)).length > 0);
  await primary.process.stop('SIGKILL');
  await altering;
};

beforeAll(async () => {
  const settings = { slave_parallel_threads: 4, binlog_alter_two_phase: 'ON' };
  lab = await startLab(await mariadbPrograms(), { durability: 'async', settings });
  primary = lab.host('i-1');
  await lab.settle(lab.hosts, formingMs);
  await primary.query('CREATE DATABASE app');
  await primary.query('CREATE TABLE app.t (a INT PRIMARY KEY)');
  await primary.query('INSERT INTO app.t VALUES (1)');

  agent = await bundled();
  mkdirSync(join(agent.directory, 'root/backups'));
  agent.write('secret.json', '{"monitor": "a", "peer": "b"}');
  const options = `{ socket: ${primary.socket}, datadir: ${primary.datadir}, backup: { target: /backups, logs: 1m } }`;
  agent.write(
    'agent.yaml',
    `cluster: { name: orders, provider: static, expected: 1, incarnation: inc-1, members: [{ id: i-1, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: ${agent.directory}/secret.json }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: ${options} } }
`,
  );
  await succeeds('backup', 'now', '--here');

  await lab.host('i-3').process.stop();
  await crashInsideAlter();
  await lab.settle([primary]);
  await primary.query('INSERT INTO app.t VALUES (2)');
}, 600_000);
afterAll(async () => {
  await lab?.stop();
  agent?.remove();
});

it.each([
  ['was connected', 'i-2'],
  ['replays the log later', 'i-3'],
])('a replica that %s applies the next write to the table', { timeout: 120_000 }, async (_, id) => {
  const replica = lab.host(id);
  const hasRows = async (): Promise<boolean> => {
    await primary.pass();
    await replica.pass();
    return (await column(replica, rowsQuery).catch(() => [])).length === 2;
  };
  await until('it has both rows', hasRows, 60_000);
  await lab.settle([primary, replica]);
  if (id === 'i-3') expect(replica.steps).toContain('mysql/role/sql.run/stop-workers');
  expect(await replica.query('SHOW CREATE TABLE app.t')).toEqual(
    await primary.query('SHOW CREATE TABLE app.t'),
  );
});

it('a restore has the write behind it', { timeout: 120_000 }, async () => {
  await succeeds('backup', 'logs');
  const directory = join(agent.directory, 'restored');
  await succeeds('restore', '--to', 'latest', '--into', directory);
  const server = await startScratch(directory, { sql: sqlPort, signal });
  try {
    const [rows] = await sqlPort.query(server, [[rowsQuery]], { signal, deadlineMs: 10_000 });
    expect(rows).toEqual([{ a: 1 }, { a: 2 }]);
  } finally {
    await server.stop();
  }
});
