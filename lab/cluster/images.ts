/** What the hosts of a cluster are made from. */
import {
  baseImage,
  type Distribution,
  type Image,
  mariadbImage,
  mysqlServerImage,
  packageFiles,
  securityUpdates,
  sidImage,
  withAgent,
  withPackages,
  withPrograms,
  withRepository,
} from '../bed/index.ts';
import { type Baked, baked, forClusters } from '../image/baked.ts';
import { sourceImage } from '../image/source.ts';
import { buildOrchestratorDeb, orchestratorNeeds } from '../orchestrator/index.ts';
import { perconaImage } from '../percona/image.ts';

export type ServerName = 'mariadb' | 'mysql';

/** `percona`: MySQL in packages like Percona's, none of which is installed. */
export type Installation = ServerName | 'percona' | 'postgresql';

/**
 * As hosts are without an image of their own: the server is there and disabled, and the agent installs Orchestrator from a
 * repository. `tools`: Debian packages that they have besides, for tests that look from inside.
 */
export const installingImage = async (
  dist?: string,
  tools: readonly string[] = [],
  name: ServerName = 'mariadb',
): Promise<Image> => {
  const deb = await buildOrchestratorDeb();
  const server = await (name === 'mysql' ? mysqlServerImage() : mariadbImage());
  const equipped = tools.length === 0 ? server : await withPackages(server, 'tools', tools);
  const needed = await packageFiles(server, orchestratorNeeds);
  return withRepository(await withAgent(equipped, dist), [deb, ...needed]);
};

/** `deb`: the agent's package, as `withPackage` takes it. */
export const bakedCluster = async (distribution: Distribution = 'debian-12', deb?: string): Promise<Baked> =>
  baked({ image: 'mysql-orchestrator', distribution, source: await sourceImage(distribution, deb) });

/** MariaDB 11.8 on Debian 13, baked on the packages of a cloud image. */
export const debian13Image = async (): Promise<Image> =>
  withPrograms(await forClusters((await bakedCluster('debian-13')).image));

/**
 * A host of the bed sees the memory of the whole machine and has little of it: MySQL takes as much for the book-keeping of a
 * buffer pool of that size as it may use at all.
 */
export const small = `services:
  mysql:
    options:
      settings: { innodb_buffer_pool_size: 64M }
`;

/** Of the hosts whose scenario names none. */
export const postgresqlMajor = Number(process.env['HOSTKEEL_POSTGRESQL'] ?? 17);

/** Debian 13's PostgreSQL 17 or sid's 18, without its cluster `main`. It has pgBackRest, so that all tests share one layer. */
export const postgresqlPackages = async (major = postgresqlMajor): Promise<Image> => {
  if (major !== 17 && major !== 18) throw new Error('HOSTKEEL_POSTGRESQL must be 17 or 18');
  return withPackages(
    await (major === 17 ? baseImage('debian-13') : sidImage()),
    'pgbackrest',
    [`postgresql-${major}`, 'perl', 'pgbackrest'],
    `pg_dropcluster ${major} main`,
  );
};

/** With HAProxy, for a router. */
const postgresqlClusterImage = async (dist?: string): Promise<Image> => {
  const packages = await withPackages(
    await postgresqlPackages(),
    'haproxy',
    ['haproxy'],
    'systemctl disable haproxy',
  );
  return withAgent(packages, dist);
};

/**
 * MariaDB's is the image that Packer makes; hosts with MySQL have none, and install. `dist` names a folder of programs that
 * they run instead of the package's.
 */
export const clusterImage = async (dist?: string, server?: Installation): Promise<Image> => {
  if (server === 'postgresql') return postgresqlClusterImage(dist);
  if (server === 'percona')
    return forClusters(await perconaImage(dist), {
      'etc/hostkeel/conf.d/10-small.yaml': `${small}      dialect: mysql\n`,
    });
  if (server === 'mysql') return mysqlImageWith([], dist);
  return withPrograms(await forClusters((await bakedCluster()).image), dist);
};

/** `tools`: further Debian packages. */
export const mysqlImageWith = async (tools: readonly string[], dist?: string): Promise<Image> =>
  forClusters(await installingImage(dist, tools, 'mysql'), { 'etc/hostkeel/conf.d/10-small.yaml': small });

const mariadbPackages = [
  ...['server', 'server-core', 'client', 'client-core', 'backup', 'common'].map((part) => `mariadb-${part}`),
  'libmariadb3',
];

/** MariaDB's baked image, whose repository has a later release of that series. */
export const updatableMariadbImage = async (): Promise<Image> =>
  withRepository(await clusterImage(), await securityUpdates(mariadbPackages));

/** Debian 12's PostgreSQL 15 without its cluster `main`, with pgBackRest and HAProxy. */
export const postgresql15Packages = async (): Promise<Image> =>
  withPackages(
    await baseImage(),
    'postgresql-15',
    ['postgresql-15', 'perl', 'pgbackrest', 'haproxy'],
    'pg_dropcluster 15 main; systemctl disable haproxy',
  );

/** With the agent, and a repository that has a later minor version and the exporter. */
export const updatablePostgresqlImage = async (): Promise<Image> =>
  withRepository(await withAgent(await postgresql15Packages()), [
    ...(await securityUpdates(['postgresql-15', 'postgresql-client-15', 'libpq5'])),
    ...(await packageFiles(await postgresql15Packages(), ['prometheus-postgres-exporter'])),
  ]);

/** PostgreSQL's on Debian 13, whose agent can install PgBouncer from a repository. */
export const poolerImage = async (): Promise<Image> =>
  withRepository(
    await postgresqlClusterImage(),
    await packageFiles(await postgresqlPackages(), ['pgbouncer']),
  );

/** The same on Debian 12, whose PgBouncer carries no prepared statements. */
export const olderPoolerImage = async (): Promise<Image> => {
  const packages = await postgresql15Packages();
  return withRepository(await withAgent(packages), await packageFiles(packages, ['pgbouncer']));
};
