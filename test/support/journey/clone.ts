/** A single PostgreSQL server on a further host is cloned from a cluster's backups, which are in a directory. */
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Bed, Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { nextSecond, sh, untilStatusSays } from '../clones.ts';
import { configure, sql, writeSecret } from '../postgresql/index.ts';

/** `primary` has a backup of the service `db`. `more`: options that the clone needs besides. */
export const cloneToSingleServer = async (bed: Bed, primary: Host, more: object = {}): Promise<void> => {
  const from = '/srv/backups';
  await sql(primary, "CREATE TABLE cloned AS SELECT 'before' AS word", 'shop');
  const to = await nextSecond();
  await sql(primary, 'DROP TABLE cloned', 'shop');
  await sh(primary, 'agent backup logs');
  const host = await bed.addHost({ name: 'staging', address: '10.77.0.41' });
  await must(['cp', '--archive', join(primary.root, from), join(host.root, '/srv')]);
  await host.writeFile('/etc/hostkeel/mask.sql', 'UPDATE cloned SET word = upper(word)');
  await writeSecret(host, { db: 'password-of-staging' });
  const clone = { of: 'db', from, to, sql: '/etc/hostkeel/mask.sql' };
  await configure(host, {
    db: { profile: 'postgresql', options: { database: 'shop', memory: '256MiB', clone, ...more } },
  });
  await host.boot('started');
  expect(await untilStatusSays(host, 'is healthy')).toContain(`a clone of db at ${to} UTC`);
  expect(await sql(host, 'TABLE cloned', 'shop')).toBe('BEFORE');
  await bed.removeHost(host.name);
};
