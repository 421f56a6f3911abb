/** A step for a database's journey: an operator on another machine runs a client of their own, as the declared user `app`. */
import { mkdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { ensurePackages } from '../../../lab/apt.ts';
import { cached } from '../../../lab/bed/cache.ts';
import { asOperator, type OperatorOptions } from '../../../lab/cluster/operator.ts';
import { driverOf } from '../../../lab/database/index.ts';
import { programs } from '../postgresql/server.ts';
import { life, roles } from './database.ts';

export const psql = async (): Promise<string> => {
  const build = async (directory: string): Promise<void> => void (await programs(directory));
  return join(await cached({ name: 'psql', inputs: ['17'], build }), 'pg/bin/psql');
};

/** The client for the cluster's servers. */
export const usualClient = async (): Promise<string> => {
  if (life.hosts.some((host) => driverOf(host).name === 'postgresql')) return psql();
  await ensurePackages(['mariadb-client-core']);
  return '/usr/bin/mariadb';
};

export const plugin = join(import.meta.dirname, '../start/bin/session-manager-plugin');

let laptops = 0;

/** The environment of a machine that has these programs, and no other client. */
export const laptopWith = (...own: readonly string[]) => {
  const { bed } = life.cluster;
  laptops += 1;
  const top = join(bed.directory, `laptop-${laptops}`);
  for (const folder of ['bin', 'tmp']) mkdirSync(join(top, folder), { recursive: true });

  for (const path of [...own, '/usr/bin/sleep']) symlinkSync(path, join(top, 'bin', basename(path)));
  return {
    PATH: join(top, 'bin'),
    TMPDIR: join(top, 'tmp'),
    START_BED: bed.name,
    START_NODE: process.execPath,
  };
};

export const sqlFromAfar = (words: readonly string[], options: OperatorOptions & { input?: string }) =>
  asOperator(life.cluster, ['sql', '--group', 'orders', ...words], options);

export const opensTheClient = async (): Promise<void> => {
  const [primary] = await roles();
  const env = laptopWith(plugin, await usualClient());
  const isPostgresql = driverOf(primary).name === 'postgresql';
  const statement = isPostgresql
    ? 'SELECT session_user, pg_is_in_recovery() AS replica'
    : 'SELECT current_user(), @@read_only';
  expect(await sqlFromAfar(['--user', 'app', '-e', statement], { env })).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(isPostgresql ? /^ app +\| f$/m : /^app@%\t(0|OFF)$/m),
    stderr: '',
  });
};
