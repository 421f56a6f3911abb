/** A PostgreSQL server on this machine that listens on a socket: conda-forge's. */

import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must } from '../../../lab/bed/run.ts';
import { postgresqlMajor } from '../../../lab/cluster/images.ts';

/** The folder of PostgreSQL's programs. Other users run them, so they cannot lie in a checkout's cache. */
export const programs = async (top: string, version = postgresqlMajor): Promise<string> => {
  const into = ['-p', join(top, 'pg'), '--override-channels', '-c', 'conda-forge', `postgresql=${version}`];
  const env = process.env as Readonly<Record<string, string>>;
  await must(['micromamba', 'create', '-y', '-q', ...into], { env, timeoutMs: 600_000 });
  return join(top, 'pg/bin');
};

/** `address`: where it listens besides. */
export const startPostgresql = async (address = '', version = postgresqlMajor) => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pg-'));
  chownSync(top, 65_534, 65_534);
  const bin = await programs(top, version);
  const asNobody = (program: string, ...args: string[]) =>
    must(['runuser', '-u', 'nobody', '--', join(bin, program), '-D', join(top, 'data'), ...args], {
      timeoutMs: 300_000,
    });
  await asNobody('initdb', '--no-sync', '--auth=trust', '--username=postgres');
  await asNobody(
    'pg_ctl',
    'start',
    '-t',
    '240',
    '-l',
    join(top, 'log'),
    '-o',
    `-F -h '${address}' -k ${top}`,
  );
  const urlOf = (database: string, user: string): string =>
    `postgresql:///${database}?host=${top}&user=${user}`;
  return {
    top,
    bin,
    urlOf,
    /** The rows as `a|b` lines. */
    sql: async (input: string, url = urlOf('postgres', 'postgres')): Promise<string> =>
      (await must([join(bin, 'psql'), '-XqAt', '--set=ON_ERROR_STOP=1', url], { input })).trim(),
    stop: async (): Promise<void> => {
      await asNobody('pg_ctl', 'stop', '--mode=immediate');
      rmSync(top, { recursive: true, force: true });
    },
  };
};
