/** The reports of `agent backup` and `agent restore`, and their text. */

import { columns } from '../../lib/columns.ts';
import { showDuration, showSize } from '../../lib/quantity.ts';
import { counted, type Style } from '../../lib/style.ts';
import type { Obstacle, RestorableRange, Retention } from '../../model/backup.ts';
import type { RestorePlan } from './restore-plan.ts';

export interface BackupLine {
  readonly id: string;
  /** Why the backup cannot be restored; absent if no problem is known. Only a restore shows whether its data is good. */
  readonly problem?: string;
  readonly began?: string;
  readonly ended?: string;
  /** The instance that it was made on. */
  readonly host?: string;
  readonly cluster?: string;
  readonly incarnation?: string;
  readonly serverVersion?: string;
  readonly dialect?: 'mariadb' | 'mysql' | 'postgresql';
  /** Only for PostgreSQL. */
  readonly type?: 'full' | 'incremental';
  /** Only for PostgreSQL: the database has gone back to before this backup since. */
  readonly givenUp?: boolean;
  /** GTIDs up to which the data goes, or PostgreSQL's WAL position. */
  readonly position?: string;
  readonly dataBytes?: number;
  readonly storedBytes?: number;
  readonly encrypted?: boolean;
  /** For `list`: when it was last verified, and why that failed if it did. */
  readonly verified?: { readonly at: string; readonly failed?: string };
}

/** The disk that holds a backup directory. */
export interface BackupDisk {
  /** Its mount point. */
  readonly mount: string;
  readonly freeBytes: number;
}

interface Reached {
  readonly position: string;
  readonly at: string;
}

/** A point in time between backups, reached through the binary logs. */
export interface Until {
  /** Everything written before this time is included. */
  readonly at: string;
  /** GTIDs up to which the data goes. */
  readonly position: string;
  /** For a restore: the last transaction that was replayed, and the first that was left out. */
  readonly last?: Reached;
  readonly next?: Reached;
}

export interface RestoredTable {
  readonly name: string;
  readonly rows: number;
  /** The new name of the table that it has replaced. */
  readonly former?: string;
  /** What the table had then, and does not have now. */
  readonly leftOut: readonly string[];
  /** Only for PostgreSQL: the statements for what the table had got since, and has lost. */
  readonly undone?: readonly string[];
  /** The rows that a foreign key would refuse now. */
  readonly orphans: readonly string[];
}

export interface BackupReport {
  readonly schema: 'hostkeel/backup/1';
  readonly target: string;
  readonly cluster: string;
  /** Only for PostgreSQL, of which a host may have several. */
  readonly service?: string;
  /** For `list`: the current incarnation. */
  readonly incarnation?: string;
  /** For `list`: the retention in force, as `backup.keep` is written. */
  readonly keep?: string;
  /** The newest comes last. For `now` and `verify`: only the backup in question. */
  readonly backups: readonly BackupLine[];
  /** For `now`: ids of the old backups that were removed. */
  readonly removed?: readonly string[];
  /** For `now`, if the target is a directory. */
  readonly disk?: BackupDisk;
  /** For a restore: its plan. */
  readonly plan?: RestorePlan;
  /** For a finished restore: where the data is now. */
  readonly directory?: string;
  /** For a finished restore of PostgreSQL: who starts a server on it, and with which `pg_ctl`. */
  readonly start?: { readonly user: string; readonly program: string };
  /** For `list`: the latest restorable point. For a point-in-time restore, or `verify` with logs: how far the data goes. */
  readonly until?: Until;
  /** For `list`, and a restore with `--dry-run`: the times that can be restored, the oldest first. */
  readonly ranges?: readonly RestorableRange[];
  /** For `list`: why the ranges could not be read. */
  readonly rangesUnknown?: string;
  /** For `list`: what this host's server has that would not come back. */
  readonly obstacles?: readonly Obstacle[];
  /** For a finished restore of tables: each of them, and the first. */
  readonly restoredTables?: readonly RestoredTable[];
  readonly table?: RestoredTable;
  /** For `verify`: how many tables were read. */
  readonly tables?: number;
}

const sealing = ({ encrypted }: BackupLine): string => (encrypted ? 'encrypted' : 'not encrypted');

export const verifiedText = ({ verified }: Pick<BackupLine, 'verified'>, style: Style): readonly string[] => {
  if (verified === undefined) return [];
  return [
    verified.failed === undefined ? 'verified' : style.bad(`failed its verification: ${verified.failed}`),
  ];
};

const row = (line: BackupLine, now: number, style: Style, names: boolean): readonly string[] => {
  const { id, problem, ended = '', dataBytes = 0, storedBytes = 0, position, host = '' } = line;
  if (problem !== undefined) return [id, style.bad(problem)];
  return [
    id,
    `${showDuration(now - Date.parse(ended))} old`,
    `${showSize(dataBytes)} in ${showSize(storedBytes)}`,
    sealing(line),
    ...(names ? [`of ${line.cluster}, incarnation ${line.incarnation}`] : []),
    `by ${host}`,
    `up to ${position === '' ? 'no transaction' : position}`,
    ...verifiedText(line, style),
  ];
};

const second = (iso: string): string => iso.slice(0, 19).replace('T', ' ');

export const rangesText = (ranges: readonly RestorableRange[], style: Style): readonly string[] =>
  ranges.flatMap(({ from, to, stops }) => [
    `agent restore --to reaches every second from ${second(from)} to ${second(to)} UTC`,
    ...(stops === undefined ? [] : [style.bad(`then comes a gap: ${stops}`)]),
  ]);

export const backupsText = (report: BackupReport, now: number, style: Style): string => {
  const { backups, cluster, incarnation, target, ranges = [], obstacles = [] } = report;
  if (backups.length === 0) return `no backup of ${cluster} in ${target}`;
  const isOther = (line: BackupLine): boolean =>
    line.incarnation !== undefined && (line.incarnation !== incarnation || line.cluster !== cluster);
  const names = backups.some(isOther);
  return [
    ...columns(backups.map((line) => row(line, now, style, names))),
    ...rangesText(ranges, style),
    ...obstacles.flatMap(({ because, remedy }) => [style.bad(`but ${because}`), `  remedy: ${remedy}`]),
  ].join('\n');
};

export const diskText = ({ mount, freeBytes }: BackupDisk): string =>
  `${mount === '/' ? "the system's own disk" : `the disk at ${mount}`} has ${showSize(freeBytes)} left`;

export const takenText = ({ backups, target, removed = [], disk }: BackupReport, style: Style): string =>
  [
    ...backups.flatMap((line) => {
      const { id, dataBytes = 0, storedBytes = 0, began = '', ended = '' } = line;
      const took = showDuration(Date.parse(ended) - Date.parse(began));
      const size = `${showSize(dataBytes)} in ${showSize(storedBytes)}, ${sealing(line)}, ${took}`;
      return [style.good(`backup ${id} is in ${target}: ${size}`)];
    }),
    ...(removed.length === 0 ? [] : [`removed ${counted(removed.length, 'old backup')}`]),
    ...(disk === undefined ? [] : [diskText(disk)]),
  ].join('\n');

export const verifyReportText = ({ backups, tables = 0, until }: BackupReport, style: Style): string =>
  [
    ...backups.map(
      ({ id, position }) => `backup ${id} restores: ${counted(tables, 'table')} in order, up to ${position}`,
    ),
    ...(until === undefined
      ? []
      : [`its binary logs replay, up to ${until.position} of ${second(until.at)} UTC`]),
  ]
    .map((line) => style.good(line))
    .join('\n');

/** If the restore ends within a second, or no second was named, the data goes beyond that second's start. */
const untilText = ({ at, position, last, next }: Until): readonly string[] => [
  last !== undefined && second(last.at) >= second(at)
    ? `its last transaction is ${last.position} of ${second(last.at)} UTC`
    : `it has the data from before ${second(at)} UTC, up to ${position || 'no transaction'}${last === undefined ? '' : ` of ${second(last.at)}`}`,
  ...(next === undefined ? [] : [`the next one, ${next.position} of ${second(next.at)}, is left out`]),
];

export const tableText = ({ restoredTables = [], until }: BackupReport, style: Style): string =>
  restoredTables
    .flatMap(({ name, rows, former, leftOut, undone = [], orphans }, n) => [
      style.good(`${name} is in the cluster, with ${counted(rows, 'row')}`),
      'its columns, indexes and values were compared with those in the backup, and are equal',
      ...(former === undefined
        ? []
        : [`the table that it replaces is ${former}; drop it when it is no longer needed`]),
      ...(leftOut.length === 0 ? [] : [style.warn(`it is without ${leftOut.join(', ')}`)]),
      ...undone.map((statement) => style.warn(`a later change is undone: ${statement}`)),
      ...orphans.map(style.warn),
      ...(until === undefined || n < restoredTables.length - 1 ? [] : untilText(until)),
    ])
    .join('\n');

/** Commands that start an isolated server on restored data, and dump a table from it. */
const startOf = {
  mariadb: {
    server: 'mariadbd',
    alone: '--skip-networking --skip-grant-tables --skip-slave-start',
    dump: 'mariadb-dump',
  },
  mysql: {
    server: 'mysqld',
    alone: '--skip-networking --skip-grant-tables --skip-replica-start --skip-log-bin',
    // Otherwise, loading the dump would tell the primary that it has all the backup's transactions.
    dump: 'mysqldump --set-gtid-purged=OFF',
  },
} as const;

/** Includes the next commands to type, because nobody remembers them on the day they are needed. */
export const restoredText = ({ backups, directory = '', until }: BackupReport, style: Style): string => {
  const { server, alone, dump } = startOf[backups[0]?.dialect === 'mysql' ? 'mysql' : 'mariadb'];
  return [
    ...backups.map(({ id, position }) =>
      style.good(`backup ${id} is in ${directory}, up to ${until?.position ?? position}`),
    ),
    ...(until === undefined ? [] : untilText(until)),
    'to start an isolated server on this data and dump a table:',
    `  ${server} --defaults-file=${directory}/backup-my.cnf --user=mysql --datadir=${directory} \\`,
    `    --socket=${directory}/s.sock ${alone} &`,
    `  ${dump} --socket=${directory}/s.sock --max-allowed-packet=1G --skip-add-drop-table DATABASE TABLE > table.sql`,
  ].join('\n');
};

/** As `backup.keep` is written. */
export const showKeep = (keep: Retention | undefined): string => {
  if (keep === undefined) return 'all';
  return 'count' in keep ? `${keep.count}` : showDuration(keep.ms);
};
