/**
 * Programs that use Debian 13's drivers. Each runs eight clients at once, and each client sends a statement of its own 25 times with
 * a parameter. A line of output says of one answer whether it was right: `true`, `false`, or `error` and why.
 */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { type Host, type Image, withAgent, withPackages } from '../../../lab/bed/index.ts';
import { postgresqlPackages } from '../../../lab/cluster/images.ts';

export const answersOfEach = 8 * 25;

const packages = [
  ...['haproxy', 'pgbouncer', 'python3-psycopg', 'libpostgresql-jdbc-java', 'default-jdk-headless'],
  ...['golang-go', 'golang-github-lib-pq-dev', 'golang-github-jackc-pgx-v4-dev'],
];

export const driversImage = async (): Promise<Image> =>
  withAgent(
    await withPackages(
      await postgresqlPackages(),
      'drivers',
      packages,
      'systemctl disable haproxy pgbouncer',
    ),
  );

/** For a host that runs. */
export const buildClients = async (host: Host): Promise<void> => {
  await cp(join(import.meta.dirname, 'drivers'), join(host.root, 'srv/drivers'), { recursive: true });
  await host.run(['sh', '-ec', 'for name in libpq pgx; do go build -o $name/clients $name/main.go; done'], {
    cwd: '/srv/drivers',
    env: { GO111MODULE: 'off', GOPATH: '/usr/share/gocode', GOCACHE: '/srv/go', CGO_ENABLED: '0' },
    timeoutMs: 1_200_000,
  });
};

export const programs = {
  'lib/pq': ['/srv/drivers/libpq/clients'],
  pgx: ['/srv/drivers/pgx/clients'],
  psycopg: ['python3', '/srv/drivers/clients.py'],
  pgjdbc: ['java', '-cp', '/usr/share/java/postgresql.jar', '/srv/drivers/Clients.java'],
} as const;
