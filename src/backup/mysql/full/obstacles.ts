/**
 * Finds what a backup or a replay cannot bring back, so that operators know before they need a restore. The queries run rarely and
 * with a short timeout, because a server may have a hundred thousand tables.
 */
import type { Sql } from '../../../host/sql/port.ts';
import type { Obstacle, ObstaclesSeen } from '../../../model/backup.ts';
import type { CallContext } from '../../../model/call.ts';
import { readSourceServer } from '../servers/source.ts';
import type { DialectName } from './manifest.ts';

interface Kind extends Pick<Obstacle, 'prevents' | 'remedy'> {
  /** What follows SELECT. Each row has a `name`. */
  readonly question: string;
  readonly because: (names: string) => string;
  /** Not an obstacle if backups carry MySQL's keyring. */
  readonly needsKeyring?: true;
}

const tablesWhere = (
  condition: string,
): string => `CONCAT(table_schema, '.', table_name, ' (', engine, ')') AS name
  FROM information_schema.tables WHERE table_type = 'BASE TABLE' AND ${condition}
  AND table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`;

const toInnodb = 'run ALTER TABLE … ENGINE=InnoDB on the primary, then agent backup now';

const common = (status: string): readonly Kind[] => [
  {
    prevents: 'replay',
    question: tablesWhere("engine = 'MEMORY'"),
    because: (names) => `a replay stops at the first change of ${names}, whose rows are in no backup`,
    remedy: toInnodb,
  },
  {
    prevents: 'replay',
    question: `variable_value AS name FROM ${status}.global_status
      WHERE variable_name IN ('Slave_open_temp_tables', 'Replica_open_temp_tables') AND variable_value > 0 GROUP BY 1`,
    because: (count) =>
      `clients log statements and have temporary tables open (${count}): a replay stops at one that is older than its backup`,
    remedy: 'leave binlog_format at ROW in their sessions, then run agent backup now',
  },
];

const kinds: { readonly [dialect in DialectName]: readonly Kind[] } = {
  mariadb: [
    {
      prevents: 'restore',
      question: tablesWhere(
        "engine NOT IN ('InnoDB', 'Aria', 'MyISAM', 'MRG_MyISAM', 'CSV', 'ARCHIVE', 'ROCKSDB', 'BLACKHOLE', 'MEMORY')",
      ),
      because: (names) =>
        `the rows of ${names} are outside the server and in no backup, and a replay stops at their first change`,
      remedy: 'back them up where they are, and do not write to them through this server',
    },
    {
      prevents: 'restore',
      question: `plugin_name AS name FROM information_schema.plugins
        WHERE plugin_type = 'ENCRYPTION' AND plugin_status = 'ACTIVE' AND plugin_name <> 'file_key_management'`,
      because: (name) =>
        `the keys of encrypted tables come from ${name}, which a restore cannot reach: it runs without a network`,
      remedy: 'keep the keys in a file, with file_key_management',
    },
    ...common('information_schema'),
  ],
  mysql: [
    {
      prevents: 'backup',
      question: tablesWhere("engine NOT IN ('InnoDB', 'MEMORY', 'BLACKHOLE', 'FEDERATED')"),
      because: (names) => `a backup would lack ${names}: MySQL copies only InnoDB's tables`,
      remedy: toInnodb,
    },
    {
      prevents: 'backup',
      question: `path AS name FROM information_schema.innodb_datafiles WHERE path LIKE '/%' AND path LIKE '%.ibd'
        AND LOCATE(@@global.datadir, path) <> 1`,
      because: (names) =>
        `MySQL cannot copy ${names} on its own host: a DATA DIRECTORY or tablespace is outside the data directory`,
      remedy:
        'move the table on the primary: ALTER TABLE … TABLESPACE=innodb_system, then TABLESPACE=innodb_file_per_table',
    },
    {
      prevents: 'restore',
      question: "name FROM information_schema.innodb_tablespaces WHERE encryption = 'Y'",
      because: (names) => `the key of ${names} is in this host's keyring, which is in no backup`,
      remedy:
        'add "backup-encryption" to the secret, and use component_keyring_file with its global configuration; backups then carry the keyring',
      needsKeyring: true,
    },
    ...common('performance_schema'),
  ],
};

/** At most this many are named of each kind. */
const most = 3;

/** The server itself aborts a query after ten seconds. */
const limited = {
  mariadb: 'SET STATEMENT max_statement_time = 10 FOR SELECT',
  mysql: 'SELECT /*+ MAX_EXECUTION_TIME(10000) */',
} as const;

export const findObstacles = async (
  sql: Sql,
  socket: string,
  ctx: CallContext,
  isWanted: (kind: Pick<Kind, 'prevents' | 'needsKeyring'>) => boolean = () => true,
): Promise<readonly Obstacle[]> => {
  const { dialect } = await readSourceServer(sql, socket, ctx);
  const found: Obstacle[] = [];
  for (const { question, because, prevents, remedy } of kinds[dialect].filter(isWanted)) {
    const [rows = []] = await sql.query(
      { socket },
      [[`${limited[dialect]} ${question} LIMIT ${most + 1}`]],
      ctx,
    );
    const names = rows.map(({ name }) => String(name)).toSorted();
    const named = names.length > most ? [...names.slice(0, most), 'others'] : names;
    if (names.length > 0) found.push({ prevents, remedy, because: because(named.join(', ')) });
  }
  return found;
};

/** Interval between two scheduled audits, ms. */
const auditEveryMs = 3_600_000;

/** Returns `seen` while it is recent, and otherwise queries again. A failed query is not retried before the usual interval. */
export const renewObstacles = async (
  seen: ObstaclesSeen | undefined,
  now: number,
  ask: () => Promise<readonly Obstacle[]>,
): Promise<ObstaclesSeen> =>
  seen !== undefined && now >= seen.at && now - seen.at < auditEveryMs
    ? seen
    : { at: now, found: await ask().catch(() => seen?.found ?? []) };
