/** What differs between the databases whose rates are measured: their rows, their copy's unit, and their own tool. */
import type { Bed, Host } from '../../bed/index.ts';
import { must } from '../../bed/run.ts';
import { forgetLogs } from '../../cluster/logs.ts';
import { sql, until } from '../../cluster/look.ts';
import { selfSigned } from '../parts/backup.ts';

/** A second disk of each host, for restores, the copies by hand and a backup's scratch files. */
export const spare = '/srv/spare';
/** A hand-tuned tool has twice as many threads as the smallest machine has processors. */
const threads = 4;
const patiently = { timeoutMs: 3_600_000 };

export interface HandCopy {
  readonly bed: Bed;
  readonly donor: Host;
  readonly recipient: Host;
  readonly into: string;
}

export interface Database {
  readonly name: 'mariadb' | 'mysql' | 'postgresql';
  readonly title: string;
  /** The unit that receives a copy, and a path that exists only while the data arrives. */
  readonly copyUnit: string;
  readonly copyMark: string;
  /** Hidden from the recipient of a copy, which would otherwise fetch only a difference from there. */
  readonly repository?: string;
  /** Statements before the tables are created. */
  readonly setup: readonly string[];
  /** SQL for the numbers from 1 to `batchRows`, in the column `n`. */
  readonly numbers: string;
  /** SQL for so many random hexadecimal digits. */
  digits(count: number): string;
  tableBytes(host: Host): Promise<number>;
  /** So that no job replays or copies the logs of the filling. */
  settle(host: Host, isPrimary: boolean): Promise<unknown>;
  /** In Markdown. */
  readonly tool: string;
  /** Does what is not timed, and returns the copy. */
  byHand(copy: HandCopy): Promise<() => Promise<unknown>>;
}

const side = 90;
export const batchRows = side ** 2;

const innodb = {
  copyUnit: 'hostkeel-take-mysql.service',
  copyMark: '/var/lib/mysql/.hostkeel-init/data',
  // MySQL limits the depth of a recursion.
  numbers: `(WITH RECURSIVE r (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < ${side})
    SELECT (a.i - 1) * ${side} + b.i AS n FROM r AS a CROSS JOIN r AS b) AS numbers`,
  digits: (count) => `HEX(RANDOM_BYTES(${count / 2}))`,
  tableBytes: async (host) => Number.parseInt(await host.run(['du', '-sb', '/var/lib/mysql/bench']), 10),
} satisfies Partial<Database>;

/** Writes all changed pages, which moves the checkpoint. */
const flushPages = async (host: Host): Promise<void> => {
  const usual = await sql(host, 'SELECT @@innodb_max_dirty_pages_pct_lwm, @@innodb_max_dirty_pages_pct');
  const allow = (low: string, high: string) =>
    sql(host, `SET GLOBAL innodb_max_dirty_pages_pct = ${high}, innodb_max_dirty_pages_pct_lwm = ${low}`);
  const dirty = async () =>
    (await sql(host, "SHOW STATUS LIKE 'Innodb_buffer_pool_pages_dirty'")).split('\t');
  await allow('0', '0');
  await until(
    `${host.name} has written its pages`,
    async () => Number((await dirty())[1]) < 100,
    async () => (await dirty()).join(' '),
  );
  const [low = '', high = ''] = usual.split('\t');
  await allow(low, high);
};

const settleInnodb = async (host: Host): Promise<void> => {
  await forgetLogs(host);
  await flushPages(host);
};

const pipe = '/run/by-hand';

/** The hosts have no socat, so the machine's joins a named pipe in each. */
const mariadbByHand: Database['byHand'] = async ({ bed, donor, recipient, into }) => {
  const certificate = await selfSigned(bed.directory);
  for (const host of [donor, recipient]) await host.run(['sh', '-c', `rm -f ${pipe}; mkfifo ${pipe}`]);
  const pipeOf = (host: Host): string => `OPEN:/proc/${host.leaderPid()}/root${pipe}`;
  const socat = (from: string, to: string) =>
    must(['ip', 'netns', 'exec', bed.namespace, 'socat', '-u', '-b', '1048576', from, to], patiently);
  const tls = 'verify=0,cipher=AES128-GCM-SHA256';
  const give = `mariadb-backup --no-defaults --backup --stream=mbstream --parallel=${threads} --socket=/run/mysqld/mysqld.sock --target-dir=/tmp >${pipe}`;
  const take = `mkdir ${into}; mbstream -x --parallel=${threads} -C ${into} <${pipe}
    mariadb-backup --no-defaults --prepare --use-memory=512M --target-dir=${into}`;
  return () =>
    Promise.all([
      donor.run(['sh', '-ec', give], patiently),
      socat(pipeOf(donor), `OPENSSL:127.0.0.1:4444,${tls},retry=500,interval=0.02`),
      socat(`OPENSSL-LISTEN:4444,bind=127.0.0.1,reuseaddr,cert=${certificate},${tls}`, pipeOf(recipient)),
      recipient.run(['sh', '-ec', take], patiently),
    ]);
};

const cloner = { user: 'cloner', password: 'a-clone-by-hand' };

const mysqlByHand: Database['byHand'] = async ({ donor, recipient, into }) => {
  await sql(
    recipient,
    `SET GLOBAL clone_valid_donor_list = '${donor.address}:3306', clone_autotune_concurrency = OFF,
      clone_max_concurrency = ${threads}`,
  );
  const clone = `CLONE INSTANCE FROM '${cloner.user}'@'${donor.address}':3306 IDENTIFIED BY '${cloner.password}'
    DATA DIRECTORY = '${into}' REQUIRE SSL`;
  return () => recipient.run(['mysql'], { ...patiently, input: clone });
};

const postgresqlByHand: Database['byHand'] = async ({ donor, recipient, into }) => {
  const source = `${await sql(recipient, 'SHOW primary_conninfo')} host=${donor.address}`;
  const copy = ['pg_basebackup', '--checkpoint=fast', '--no-manifest', '--no-password', `--pgdata=${into}`];
  return () => recipient.run(['runuser', '-u', 'postgres', '--', ...copy, `--dbname=${source}`], patiently);
};

export const databases: readonly Database[] = [
  {
    ...innodb,
    name: 'mariadb',
    title: 'MariaDB',
    setup: [],
    settle: settleInnodb,
    tool: `\`mariadb-backup --parallel=${threads}\`, \`socat\`, \`mbstream --parallel=${threads}\`, \`--prepare\``,
    byHand: mariadbByHand,
  },
  {
    ...innodb,
    name: 'mysql',
    title: 'MySQL',
    setup: [
      `CREATE USER IF NOT EXISTS ${cloner.user} IDENTIFIED BY '${cloner.password}'`,
      `GRANT BACKUP_ADMIN ON *.* TO ${cloner.user}`,
    ],
    settle: settleInnodb,
    tool: `\`CLONE INSTANCE\` with ${threads} threads`,
    byHand: mysqlByHand,
  },
  {
    name: 'postgresql',
    title: 'PostgreSQL',
    copyUnit: 'hostkeel-db.fill.service',
    copyMark: '/var/lib/hostkeel-db/.hostkeel-copy/backup_label',
    repository: '/srv/backups',
    setup: ['CREATE EXTENSION IF NOT EXISTS pgcrypto'],
    numbers: `generate_series(1, ${batchRows}) AS n`,
    digits: (count) => `encode(gen_random_bytes(${count / 2}), 'hex')`,
    tableBytes: async (host) => Number(await sql(host, "SELECT pg_database_size('postgres')")),
    settle: async (host, isPrimary) => {
      // Otherwise autovacuum would write all new pages again during the jobs.
      const vacuum = ['runuser', '-u', 'postgres', '--', 'psql', '-c', 'VACUUM (FREEZE, ANALYZE)'];
      if (isPrimary) await host.run(vacuum, patiently);
      await sql(host, 'CHECKPOINT');
      if (isPrimary) await host.run(['agent', 'backup', 'logs'], patiently);
    },
    tool: '`pg_basebackup --checkpoint=fast --no-manifest`',
    byHand: postgresqlByHand,
  },
];
