/** A PostgreSQL without an agent on a host: conda-forge's, which has extensions for versions that Debian lacks. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import type { Host } from '../../../lab/bed/index.ts';
import { must } from '../../../lab/bed/run.ts';
import { sql } from '../../../lab/cluster/look.ts';
import { patiently } from './cluster.ts';

export const startPlainPostgresql = async (host: Host, packages: readonly string[]): Promise<void> => {
  const top = mkdtempSync(join(tmpdir(), 'hostkeel-pg-'));
  const into = [
    '-p',
    join(top, 'pg'),
    '--relocate-prefix',
    '/opt/pg',
    '--override-channels',
    '-c',
    'conda-forge',
  ];
  const env = process.env as Readonly<Record<string, string>>;
  try {
    await must(['micromamba', 'create', '-y', '-q', ...into, ...packages], { env, timeoutMs: 600_000 });
    await must(['cp', '-a', join(top, 'pg'), join(host.root, 'opt/pg')], { timeoutMs: 600_000 });
  } finally {
    rmSync(top, { recursive: true, force: true });
  }
  await host.boot();
  const start = `install -d -o postgres /srv/plain /run/postgresql
    runuser -u postgres -- /opt/pg/bin/initdb -D /srv/plain --no-sync --locale=C.UTF-8 --auth-local=trust
    echo 'host all all all scram-sha-256' >> /srv/plain/pg_hba.conf
    systemd-run --unit=plain --uid=postgres /opt/pg/bin/postgres -D /srv/plain -h '*' -k /run/postgresql --wal_level=logical --timezone=UTC`;
  await host.run(['sh', '-ec', start], { cwd: '/', timeoutMs: 300_000 });
  await vi.waitFor(() => sql(host, 'SELECT'), patiently);
};
