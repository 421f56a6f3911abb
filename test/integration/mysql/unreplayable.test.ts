/** A transaction that a real MariaDB cannot replay: what a new cluster can begin with instead is named, and can be had. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { binlogCatalog } from '../../../src/backup/mysql/binlogs/catalog.ts';
import { showPoint } from '../../../src/backup/mysql/binlogs/point.ts';
import { replayLogs } from '../../../src/backup/mysql/binlogs/replay.ts';
import { chooseStart, orBefore } from '../../../src/backup/mysql/full/begin.ts';
import { readCatalog } from '../../../src/backup/mysql/full/catalog.ts';
import { findObstacles } from '../../../src/backup/mysql/full/obstacles.ts';
import { restoreInto } from '../../../src/backup/mysql/full/restore.ts';
import { mariadbKind } from '../../../src/backup/mysql/servers/mariadb/kind.ts';
import { directoryStore } from '../../../src/backup/store/directory.ts';
import { parseBegin } from '../../../src/config/begin.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { mysql2Sql } from '../../../src/host/sql/mysql2.ts';
import { type Bundled, bundled } from '../../support/bundle/bundled.ts';
import { type Alone, startAlone } from '../../support/mysql/alone.ts';

const { signal } = new AbortController();
let agent: Bundled;
let server: Alone;

beforeAll(async () => {
  agent = await bundled();
  mkdirSync(join(agent.directory, 'root/backups'));
  server = await startAlone(agent.directory, []);
  agent.write('secret.json', '{"monitor": "a", "peer": "b"}');
  const options = `{ socket: ${server.socket}, datadir: ${server.datadir}, backup: { target: /backups, logs: 1m } }`;
  agent.write(
    'agent.yaml',
    `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: ${agent.directory}/secret.json }
roles: { provider: file, path: ${agent.directory}/roles }
services: { mysql: { profile: mysql, options: ${options} } }
`,
  );
}, 600_000);
afterAll(async () => {
  await server?.stop();
  agent?.remove();
}, 60_000);

const store = async (...argv: readonly string[]): Promise<void> => {
  const { code, stderr } = await agent.run(['backup', ...argv]);
  expect({ code, stderr: code === 0 ? '' : stderr }).toEqual({ code: 0, stderr: '' });
};

/** Up to which transaction the data goes that a cluster would begin with. */
const begin = async (which: string, name: string): Promise<string> => {
  const catalog = { store: directoryStore(join(agent.directory, 'root/backups')), folder: 'orders/backups' };
  const start = await chooseStart(
    catalog,
    await readCatalog(catalog, signal),
    parseBegin(which) ?? { which },
    signal,
  );
  if (start === undefined) throw new Error('there is a backup');
  const { manifest, steps, moment } = start;
  const directory = join(agent.directory, name);
  mkdirSync(directory);
  const room = { directory, remedy: '' };
  const common = { secret: undefined, zstd: { program: undefined }, signal, doing: () => undefined };
  await restoreInto(directory, room, { ...common, catalog, manifest, like: server.datadir });
  const replaying = {
    kind: mariadbKind.logs,
    ...common,
    catalog: binlogCatalog(catalog.store, manifest),
    steps,
    moment,
    room,
  };
  const sql = mysql2Sql(systemClock());
  const { last } = await orBefore(start, () => replayLogs(directory, { ...replaying, sql }));
  return last === undefined ? manifest.position : showPoint(last);
};

it('names the second of the transaction, and begins with all before it', async () => {
  await server.query([
    'CREATE DATABASE shop',
    'CREATE TABLE shop.carts (id INT PRIMARY KEY) ENGINE=MEMORY',
    'INSERT INTO shop.carts VALUES (1)',
    "SET GLOBAL binlog_format = 'ROW'",
  ]);
  const found = await findObstacles(mysql2Sql(systemClock()), server.socket, { signal, deadlineMs: 30_000 });
  expect(found).toMatchObject([{ prevents: 'replay', because: expect.stringContaining('shop.carts') }]);
  await store('now');
  // Into another second than that in which the backup ended, and each into one of its own.
  await sleep(1_100);
  await server.query(['CREATE TABLE shop.orders (id INT PRIMARY KEY)']);
  const { position } = await server.query(['SELECT @@gtid_binlog_pos AS position']);
  await sleep(1_100);
  await server.query(['DELETE FROM shop.carts WHERE id = 1']);
  await store('logs');
  const error = await begin('latest', 'all').catch(String);
  expect(error).toContain(`cannot be replayed beyond ${position}`);
  const [, instead = ''] = /set backup.begin to "(.+ to .+)"/.exec(error) ?? [];
  expect(await begin(instead, 'before')).toBe(position);
}, 300_000);
