/** Backups and restores beside a live server, when the target stalls or memory runs out. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createGroups, killsForMemory, removeGroups } from '../../../lab/bed/cgroup.ts';
import { login, startMinio } from '../../../lab/s3/minio.ts';
import { faultyProxy } from '../../../lab/s3/troubled.ts';
import { backed } from '../../support/data/backed.ts';
import { configureBackups } from '../../support/data/configure.ts';

const insert = (table: string, kilobytes: number): string =>
  `INSERT INTO shop.${table} (what) SELECT RANDOM_BYTES(1000) FROM shop.seq_1_to_${kilobytes}`;

const create = (table: string, engine = 'InnoDB'): string =>
  `CREATE TABLE shop.${table} (id INT AUTO_INCREMENT PRIMARY KEY, what VARBINARY(1000)) ENGINE=${engine}`;

it('completes a backup whose target stalls until the server has overwritten its redo log', async () => {
  const { agent, server, at, ask, askRestored } = await backed(() => ['--innodb-log-file-size=64M']);
  const minio = await startMinio('backups');
  const way = await faultyProxy(minio.endpoint);
  onTestFinished(() => way.stop().then(minio.stop));
  const target = `target: 's3://backups/a', endpoint: '${way.endpoint}'`;
  configureBackups(agent, server, `{ ${target}, scratch: ${agent.link}/scratch }`);
  await server.query(['CREATE DATABASE shop', create('orders'), create('visits'), insert('orders', 100_000)]);

  const stall = way.stall('part');
  const backup = agent.run(['backup', 'now'], login);
  await Promise.race([stall.begun, backup]);
  for (let megabytes = 0; megabytes < 80; megabytes++) {
    await Promise.all([ask(insert('visits', 1_000)), sleep(200)]);
  }
  stall.end();

  expect(await backup).toMatchObject({ code: 0 });
  expect(await agent.run(['restore', '--into', at('back')], login)).toMatchObject({ code: 0 });
  const checksum = 'CHECKSUM TABLE shop.orders';
  expect(await askRestored('back', checksum)).toEqual([await ask(checksum)]);
}, 300_000);

it('lets the kernel kill the restore, and not the larger live server, when memory runs out', async () => {
  const bed = `restore-${process.pid}`;
  const groups = createGroups(bed, 'host', 300).map((group) => join(group, 'cgroup.procs'));
  onTestFinished(() => vi.waitFor(() => removeGroups(bed), { timeout: 30_000 }));
  const { agent, server, at, ask, backUp } = await backed(() => ['--max-heap-table-size=1G']);
  await server.query(['CREATE DATABASE shop', create('orders'), insert('orders', 1_000)]);
  await backUp();
  for (const group of groups) writeFileSync(group, readFileSync(at('pid')));
  await server.query(['SET sql_log_bin = 0', create('carts', 'MEMORY'), insert('carts', 180_000)]);

  const joining = `${groups.map((group) => `echo $$ >${group}`).join(' && ')} && exec "$@"`;
  const restore = agent.argv(['backup', 'verify', '--scratch', at('scratch')]);
  await once(spawn('setsid', ['sh', '-c', joining, 'sh', ...restore], { stdio: 'ignore' }), 'exit');

  expect(killsForMemory(bed, 'host')).toBeGreaterThan(0);
  expect(await ask('SELECT COUNT(*) AS n FROM shop.carts')).toEqual([{ n: 180_000 }]);
}, 300_000);
