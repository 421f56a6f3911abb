/** The tags of an image follow from what the installed programs say of themselves. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { diskFiles } from '../../../src/host/files/disk.ts';
import type { Processes } from '../../../src/host/processes/port.ts';
import { imageTagsOfHost } from '../../../src/image/tags.ts';

const linked = (icu: string): string =>
  `\tlibc.so.6 => /lib/libc.so.6\n${icu && `\tlibicui18n.so.${icu} => /lib/libicui18n.so.${icu}\n`}`;

/** Each file, and what it prints. A program that prints nothing fails. */
const tagsWith = (programs: { readonly [path: string]: string }, icu = '76') => {
  const root = mkdtempSync(join(tmpdir(), 'hostkeel-tags-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const path of ['/usr/bin/env', ...Object.keys(programs)]) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
  const printed: typeof programs = { getconf: 'glibc 2.41\n', ldd: linked(icu), ...programs };
  const run: Processes['run'] = async ([program = '']) => {
    const stdout = printed[program] ?? '';
    return { code: stdout === '' ? 127 : 0, signal: null, stdout, stderr: '', timedOut: false };
  };
  const ports = {
    files: diskFiles({ root, state: '/state' }),
    processes: { run, runTransient: run as never },
  };
  return imageTagsOfHost(ports, '0.5.0', { signal: new AbortController().signal, deadlineMs: 1_000 });
};

it.each([
  ['none', {}],
  [
    'mariadb-11.8',
    {
      '/usr/sbin/mariadbd': 'mariadbd  Ver 11.8.3-MariaDB-0+deb13u1 from Debian for debian-linux-gnu',
      '/usr/sbin/mysqld': '',
    },
  ],
  [
    'mysql-8.4',
    { '/usr/sbin/mysqld': '/usr/sbin/mysqld  Ver 8.4.6 for Linux on x86_64 (MySQL Community Server - GPL)' },
  ],
  [
    'percona-8.0',
    { '/usr/sbin/mysqld': "mysqld  Ver 8.0.43-34 for Linux on x86_64 (Percona Server (GPL), Release '34')" },
  ],
  ['pulsar-4.0', { '/opt/pulsar/lib/org.apache.pulsar-pulsar-broker-common-4.0.8.jar': '' }],
])('%s sorts by no library', async (server, programs) => {
  expect(await tagsWith(programs)).toEqual({ server, collation: 'none', release: '0.5.0' });
});

it('names each PostgreSQL, and the libraries that it loads', async () => {
  const debian = {
    '/usr/lib/postgresql/17/bin/postgres': 'postgres (PostgreSQL) 17.6 (Debian 17.6-0+deb13u1)',
  };
  const client = { '/usr/lib/postgresql/18/bin/psql': '' };
  expect(await tagsWith({ ...debian, ...client })).toMatchObject({
    server: 'postgresql-17',
    collation: 'glibc-2.41 icu-76',
  });
  expect(
    await tagsWith({ ...debian, '/usr/pgsql-16/bin/postgres': 'postgres (PostgreSQL) 16.10' }, ''),
  ).toMatchObject({
    server: 'postgresql-16 postgresql-17',
    collation: 'glibc-2.41',
  });
});

it('does not take a broken server for none', async () => {
  await expect(tagsWith({ '/usr/sbin/mysqld': '' })).rejects.toThrow(
    '/usr/sbin/mysqld --no-defaults --version does not tell',
  );
});
