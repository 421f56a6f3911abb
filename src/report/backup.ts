/** Backups for people: `agent backup`. */
import { columns } from '../lib/columns.ts';
import { showDuration, showSize } from '../lib/quantity.ts';
import type { RestorePlan } from './restore-plan.ts';
import { counted, type Style } from './style.ts';

export interface BackupLine {
  readonly id: string;
  /** Why it cannot be restored; absent when nothing speaks against it. What its data is worth, only a restore tells. */
  readonly problem?: string;
  readonly began?: string;
  readonly ended?: string;
  /** The instance that it was made on. */
  readonly host?: string;
  readonly cluster?: string;
  readonly incarnation?: string;
  readonly serverVersion?: string;
  readonly dialect?: 'mariadb' | 'mysql';
  /** GTIDs up to which the data goes. */
  readonly position?: string;
  readonly dataBytes?: number;
  readonly storedBytes?: number;
  readonly encrypted?: boolean;
}

/** What a directory for backups lies on. */
export interface BackupDisk {
  /** Its mount point. */
  readonly mount: string;
  readonly freeBytes: number;
}

interface Reached {
  readonly position: string;
  readonly at: string;
}

/** A moment between backups, by the binary logs. */
export interface Until {
  /** Everything before it is there. */
  readonly at: string;
  /** GTIDs up to which the data goes. */
  readonly position: string;
  /** Of a restore: the last transaction that was replayed, and the first that was left out. */
  readonly last?: Reached;
  readonly next?: Reached;
}

export interface BackupReport {
  readonly schema: 'hostkeel/backup/1';
  readonly target: string;
  readonly cluster: string;
  /** Of `list`: the present one. */
  readonly incarnation?: string;
  /** The newest last; of `now` and `verify` the one that it is about. */
  readonly backups: readonly BackupLine[];
  /** Of `now`: ids of old ones that are gone. */
  readonly removed?: readonly string[];
  /** Of `now` where the target is a directory. */
  readonly disk?: BackupDisk;
  /** Of a restore: what it was to do. */
  readonly plan?: RestorePlan;
  /** Of a restore that was done: where the data is now. */
  readonly directory?: string;
  /** Of `list`: up to when one can go back. Of a restore to a moment, and a proof with logs: up to where the data goes. */
  readonly until?: Until;
  /** Of `verify`: how many tables were read. */
  readonly tables?: number;
}

const sealing = ({ encrypted }: BackupLine): string => (encrypted ? 'encrypted' : 'not encrypted');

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
  ];
};

const second = (iso: string): string => iso.slice(0, 19).replace('T', ' ');

/** The first that can be named after it. */
const nextSecond = (iso: string): string =>
  second(new Date(Math.ceil(Date.parse(iso) / 1_000) * 1_000).toISOString());

export const backupsText = (report: BackupReport, now: number, style: Style): string => {
  const { backups, cluster, incarnation, target, until } = report;
  if (backups.length === 0) return `no backup of ${cluster} in ${target}`;
  const isOther = (line: BackupLine): boolean =>
    line.incarnation !== undefined && (line.incarnation !== incarnation || line.cluster !== cluster);
  const names = backups.some(isOther);
  const newest = backups.findLast((line) => line.problem === undefined && !isOther(line));
  const span =
    until === undefined || newest?.ended === undefined
      ? []
      : [`to any second from ${nextSecond(newest.ended)} to ${second(until.at)} UTC: agent restore --to`];
  return [...columns(backups.map((line) => row(line, now, style, names))), ...span].join('\n');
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

export const provedText = ({ backups, tables = 0, until }: BackupReport, style: Style): string =>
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

/** Where a second is cut, or none was named, the data goes beyond its beginning. */
const untilText = ({ at, position, last, next }: Until): readonly string[] => [
  last !== undefined && second(last.at) >= second(at)
    ? `its last transaction is ${last.position} of ${second(last.at)} UTC`
    : `its data is that before ${second(at)} UTC, up to ${position || 'no transaction'}${last === undefined ? '' : ` of ${second(last.at)}`}`,
  ...(next === undefined ? [] : [`the next one, ${next.position} of ${second(next.at)}, is left out`]),
];

/** A server on restored data that nobody else reaches, and a dump of a table out of it. */
const startOf = {
  mariadb: {
    server: 'mariadbd',
    alone: '--skip-networking --skip-grant-tables --skip-slave-start',
    dump: 'mariadb-dump',
  },
  mysql: {
    server: 'mysqld',
    alone: '--skip-networking --skip-grant-tables --skip-replica-start --skip-log-bin',
    // Else the dump would say of the writer that it has all transactions of the backup.
    dump: 'mysqldump --set-gtid-purged=OFF',
  },
} as const;

/** With the next thing to type: nobody remembers it on the day on which it is needed. */
export const restoredText = ({ backups, directory = '', until }: BackupReport, style: Style): string => {
  const { server, alone, dump } = startOf[backups[0]?.dialect ?? 'mariadb'];
  return [
    ...backups.map(({ id, position }) =>
      style.good(`backup ${id} is in ${directory}, up to ${until?.position ?? position}`),
    ),
    ...(until === undefined ? [] : untilText(until)),
    'a server on it that nobody else reaches, and a table out of it:',
    `  ${server} --defaults-file=${directory}/backup-my.cnf --user=mysql --datadir=${directory} \\`,
    `    --socket=${directory}/s.sock ${alone} &`,
    `  ${dump} --socket=${directory}/s.sock DATABASE TABLE > table.sql`,
  ].join('\n');
};
