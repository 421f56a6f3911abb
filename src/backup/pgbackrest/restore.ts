/** Restores a backup into a directory and replays the WAL there. What comes out is a server that was shut down cleanly. */

import { dirname, join } from 'node:path';
import { rm } from '../../host/files/guarded.ts';
import { messageOf } from '../../lib/message.ts';
import { showProgress, showSize } from '../../lib/quantity.ts';
import { OperatorError } from '../../model/errors.ts';
import { endFetchingScript, restoreCommand } from '../../model/wal-transfer.ts';
import { makeDirectoryFor } from '../runner/scratch.ts';
import { shareHere } from '../runner/share.ts';
import { isAccessible } from '../runner/tool.ts';
import { writingBehind } from '../runner/write-behind.ts';
import { freeBytes } from '../store/room.ts';
import { timelineOf } from './catalog.ts';
import { lowLimits, type Settings, withScratchServer } from './scratch-server.ts';
import { coverLive } from './tablespaces.ts';
import { type End, noteBeginning, type Route } from './timelines.ts';
import {
  ask,
  client,
  pgbackrest,
  pgbackrestOf,
  programOf,
  runAsServer,
  type Socket,
  type Work,
} from './tool.ts';

export interface Restore extends Work, Route {
  readonly to: End;
  /** Ours alone: what is there is removed first, and after a failure. */
  readonly directory: string;
  readonly runtime: string;
  readonly service: string;
  /** Where tablespaces go. Absent: the data is to become the host's own, and they go where they were. */
  readonly tablespaces?: string;
  /** The data is removed after its use, and nothing that then happens to its server is an error. */
  readonly isThrowaway?: boolean;
  readonly doing: (words: string) => void;
}

export interface Reached {
  readonly position: string;
  /** The last commit that was replayed, in ISO 8601; absent if there was none. */
  readonly at?: string;
}

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''").replaceAll('%', '%%')}'`;

const targetOf = ({ to, backup, timeline }: Restore): Settings => {
  // A number needs a history file, which the backup's own timeline may lack.
  const along = {
    recovery_target_timeline: to === undefined || timeline === backup.timeline ? 'current' : `${timeline}`,
  };
  if (to === 'latest') return along;
  const common = { ...along, recovery_target_action: 'promote' };
  if (to === undefined) return { ...common, recovery_target: 'immediate' };
  const time = new Date(to.moment).toISOString().replace('T', ' ').replace('Z', '+00');
  return { ...common, recovery_target_time: time, recovery_target_inclusive: 'off' };
};

/** Without a command nothing is archived, but the new timeline's files stay marked for the host's own server. */
const keepingWal: Settings = { archive_mode: 'on', archive_command: '' };

/** Beside the host's running server, a restore leaves that server its share. */
const workersFor = async ({ repository }: Restore): Promise<number> => {
  const isServing = await isAccessible(join(repository.server.datadir, 'postmaster.pid'));
  return (await shareHere(isServing ? 'serving' : 'idle')).streams;
};

/** Also after the restore was cancelled. */
const endFetching = ({ repository, directory }: Restore): Promise<unknown> =>
  runAsServer({ repository, signal: AbortSignal.timeout(30_000) }, [
    ...['sh', '-c', endFetchingScript, 'sh', directory],
    ...pgbackrestOf(repository),
  ]).catch(() => undefined);

const settingsOf = (restore: Restore, workers: number): Settings => {
  const { repository, directory, tablespaces } = restore;
  const get = restoreCommand(pgbackrestOf(repository), directory, workers, quoted);
  return {
    // The server takes any exit code up to 125 for the end of the archive. pgBackRest means that only by 1.
    restore_command: `${get}; code=$?; [ $code -le 1 ] || code=255; exit $code`,
    ...targetOf(restore),
    ...(tablespaces === undefined && keepingWal),
  };
};

const reachedOf = async (restore: Restore, at: Socket): Promise<Reached> => {
  const lsn = 'pg_last_wal_replay_lsn()';
  const sql = `SELECT ${lsn}, pg_walfile_name(${lsn}), floor(extract(epoch FROM pg_last_xact_replay_timestamp()) * 1000)`;
  const [position = '', segment = '', ms = ''] = (await ask(restore, at, sql)).split('|');
  const { lastSegment = '', id } = restore.backup;
  // A missing segment ends the recovery as the end of the archive does. The first 8 digits are the timeline.
  const isToEnd = restore.to === 'latest' && timelineOf(lastSegment) === restore.timeline;
  if (isToEnd && segment.slice(8) < lastSegment.slice(8))
    throw new OperatorError(
      'failed',
      `the WAL after backup ${id} has a gap: it ends at ${position}, but the archive continues to ${lastSegment}`,
      'restore the backup alone, or to a time before the gap; if the server still runs, make a new backup',
    );
  return { position, ...(ms === '' ? {} : { at: new Date(Number(ms)).toISOString() }) };
};

/**
 * The recovery has left its generous limits in the control file. A member starts as a standby, which must have at least those. So one more
 * start writes low ones.
 */
const lowerLimits = async (restore: Restore, prepared: number): Promise<void> => {
  const settings = { ...keepingWal, ...lowLimits(prepared) };
  try {
    await withScratchServer({ ...restore, version: restore.backup.version, settings }, async () => undefined);
  } catch (error) {
    restore.signal.throwIfAborted();
    restore.doing(`the limits of the recovery stay until the primary restarts: ${messageOf(error)}`);
  }
};

export const needRoom = async ({ directory, backup }: Restore): Promise<void> => {
  const needed = backup.line.dataBytes ?? 0;
  const free = await freeBytes(dirname(directory));
  if (free >= needed) return;
  throw new OperatorError(
    'unavailable',
    `backup ${backup.id} needs ${showSize(needed)}, and the disk of ${dirname(directory)} has ${showSize(free)} left`,
    'make room, or name a directory on another disk',
  );
};

export const discard = async ({ directory, tablespaces }: Restore): Promise<void> => {
  for (const path of [directory, tablespaces])
    if (path !== undefined) await rm(path, { recursive: true, force: true, maxRetries: 10 });
};

const showEveryMs = 30_000;

/** Reads pgBackRest's lines such as `restore file base/1/1249 (440KB, 12.34%)`, and shows the time left. */
const showFetching = ({ backup, doing }: Restore): ((output: string) => void) => {
  const began = performance.now();
  const total = backup.line.dataBytes ?? 0;
  let shown = began;
  return (output) => {
    const percent = Number([...output.matchAll(/, ([\d.]+)%\)/g)].at(-1)?.[1] ?? 0);
    const now = performance.now();
    const bytes = Math.round((total * percent) / 100);
    if (bytes === 0 || now - shown < showEveryMs) return;
    shown = now;
    doing(`fetched ${showProgress({ bytes, total }, now - began)}`);
  };
};

/** Restores and recovers the backup, and calls `use` while the scratch server runs. */
export const restoreWith = async <T extends object>(
  restore: Restore,
  use: (at: Socket) => Promise<T>,
): Promise<T & { readonly reached: Reached }> => {
  const { backup, directory, tablespaces, signal, doing } = restore;
  const { user } = restore.repository.server;
  await discard(restore);
  await needRoom(restore);
  await programOf(restore, backup.version, 'postgres');
  try {
    const made = [directory, ...(tablespaces === undefined ? [] : [tablespaces])];
    for (const path of made) await makeDirectoryFor(user, path, signal, { mode: 0o700 });
    doing(`fetching backup ${backup.id}, ${showSize(backup.line.dataBytes ?? 0)}`);
    const elsewhere = tablespaces === undefined ? [] : [`--tablespace-map-all=${tablespaces}`];
    // Newer pgBackRest refuses a backup that does not lead to the latest timeline. The server gets its own target.
    const set = [`--set=${backup.id}`, '--target-timeline=current'];
    const args = [...set, `--pg1-path=${directory}`, ...elsewhere, '--log-level-console=detail'];
    const workers = await workersFor(restore);
    const fetching = { ...restore, onOutput: showFetching(restore) };
    await writingBehind(directory, signal, (until) =>
      pgbackrest({ ...fetching, signal: until }, 'restore', `--process-max=${workers}`, ...args),
    );
    doing('replaying its WAL');
    const { prefix = [], relink } = tablespaces === undefined ? {} : await coverLive(restore, tablespaces);
    const apart = { ...restore, version: backup.version, settings: settingsOf(restore, workers), prefix };
    const { result, prepared } = await withScratchServer(apart, async (at) => {
      await endFetching(restore);
      const reached = await reachedOf(restore, at);
      const count = await ask(restore, at, 'SELECT count(*) FROM pg_prepared_xacts');
      await ask(restore, at, 'ALTER SYSTEM RESET restore_command');
      await ask(restore, at, 'ALTER SYSTEM RESET recovery_target_timeline');
      // A server that is later started on a copy must neither write into the archive, nor consume the slots of its subscriptions.
      if (tablespaces !== undefined)
        for (const setting of ['archive_mode = off', 'max_logical_replication_workers = 0'])
          await ask(restore, at, `ALTER SYSTEM SET ${setting}`);
      return { result: { ...(await use(at)), reached }, prepared: Number(count) };
    });
    if (tablespaces === undefined && restore.repository.isShared) await lowerLimits(restore, prepared);
    if (restore.isThrowaway) await discard(restore);
    else await (relink === undefined ? noteBeginning(restore, directory, new Date()) : relink(directory));
    return result;
  } catch (error) {
    await endFetching(restore);
    await discard(restore);
    throw error;
  }
};

/** Reads every row of every database, and counts the tables. */
export const readAll = async (work: Work, at: Socket): Promise<{ readonly tables: number }> => {
  // -2: a DROP DATABASE was interrupted.
  const names = await ask(
    work,
    at,
    'SELECT json_agg(datname) FROM pg_database WHERE datallowconn AND datconnlimit <> -2',
  );
  let tables = 0;
  for (const name of JSON.parse(names) as readonly string[]) {
    // SQL_ASCII converts nothing. Another encoding may lack a character that the database has.
    await client(work, at, ['pg_dump', '--no-sync', '--encoding=SQL_ASCII', '--file=/dev/null'], name);
    tables += Number(await ask(work, at, 'SELECT count(*) FROM pg_stat_user_tables', name));
  }
  return { tables };
};
