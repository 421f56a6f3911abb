/** Clients of the poolers on applications' hosts, which must notice nothing. */
import { expect } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { describeRequests } from '../../../lab/client/requests.ts';
import { type Cluster, postgresqlSecrets } from '../../../lab/cluster/cluster.ts';
import {
  asShop,
  poolerAuthority,
  poolerPort,
  startPgbench,
  throughPooler,
} from '../../../lab/cluster/pooler.ts';
import { patiently } from '../postgresql/cluster.ts';
import { startPool } from './pool.ts';

/** The answer, or the error. `more`: further parameters of the connection. */
export const askPooler = async (host: Host, statement: string, more = ''): Promise<string> => {
  const { stdout, stderr } = await host.exec(
    ['psql', '-XwqAt', `${throughPooler} ${more}`, '-c', statement],
    { ...asShop, timeoutMs: 120_000 },
  );
  return (stdout + stderr).trim();
};

const poolAt = async (bed: Cluster['bed'], host: Host, number: number) => {
  const ssl = { ca: await host.readFile(poolerAuthority), host: host.address };
  const login = {
    host: host.address,
    port: poolerPort,
    user: 'shop',
    password: postgresqlSecrets.db,
    database: 'shop',
    ssl,
  };
  return startPool(bed, {
    driver: 'postgresql',
    login,
    table: 'numbers',
    first: number * 1e7,
    workers: 6,
    betweenMs: 300,
    prelude: 'SELECT pg_sleep(0.1)',
  });
};

/** Does the work under node-postgres's pool through each pooler, and pgbench with prepared statements through the first. */
export const unnoticed = async (
  { bed }: Cluster,
  poolers: readonly [Host, ...Host[]],
  work: () => Promise<unknown>,
): Promise<void> => {
  const [first] = poolers;
  const rowsOf = async (table: string) => Number(await askPooler(first, `SELECT count(*) FROM ${table}`));
  const untilWritten = async () => {
    const before = await rowsOf('pgbench_history');
    await expect.poll(() => rowsOf('pgbench_history'), patiently).toBeGreaterThan(before);
  };
  await askPooler(first, 'DROP TABLE IF EXISTS numbers; CREATE TABLE numbers (n INT PRIMARY KEY)');
  await first.run(['pgbench', '--initialize', throughPooler], { ...asShop, timeoutMs: 300_000 });
  const pgbench = await startPgbench(first);
  const pools = await Promise.all(poolers.map((host, i) => poolAt(bed, host, i)));
  await untilWritten();
  await work();
  const [{ errors, transactions }, ...seen] = await Promise.all([
    pgbench.stop(),
    ...pools.map((stop) => stop()),
  ]);
  console.log([`pgbench: ${transactions} transactions`, ...seen.map(describeRequests)].join('\n'));
  expect.soft(errors).toBe('');
  for (const { failed, dropped = 0 } of seen)
    expect.soft({ failed: failed.slice(0, 5), dropped }).toEqual({ failed: [], dropped: 0 });
  expect(await rowsOf('pgbench_history')).toBe(transactions);
  expect(await rowsOf('numbers')).toBe(seen.flatMap(({ acknowledged }) => acknowledged).length);
};
