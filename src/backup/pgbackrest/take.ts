/** Decides which backup is due, and makes one. */

import { readFile } from '../../host/files/guarded.ts';
import { nextAfter } from '../../lib/cron.ts';
import { messageOf } from '../../lib/message.ts';
import { historyName } from '../../lib/postgresql-wal.ts';
import type { Schedule } from '../../model/backup.ts';
import { OperatorError } from '../../model/errors.ts';
import { archiveTimeoutMs, type Repository } from '../../model/repository.ts';
import { jobPatienceMs } from '../runner/unless-still.ts';
import {
  ownFolder,
  type RepositoryCatalog,
  readRepositoryCatalog,
  type Stored,
  timelineOf,
} from './catalog.ts';
import { retentionArguments } from './retention.ts';
import { lastRestoredIn, leadsTo, parseHistory } from './timelines.ts';
import { ask, pgbackrest, type Socket, type Work } from './tool.ts';

export type Kind = 'full' | 'incr';

/** A backup begins some time after the timer's run. Without this allowance each interval would grow by one run, ms. */
const slackMs = 300_000;

const isDue = ({ every, cron }: Schedule, { began }: Stored, now: number): boolean =>
  (cron === undefined ? began + every - slackMs : nextAfter(cron, began)) <= now;

/**
 * A time that was missed stays due. A server that began from a backup is on a new timeline, which needs its own.
 * `first`: an earlier timeline that only failovers separate from this one.
 */
export const dueNow = (
  { full, incremental }: Pick<Repository, 'full' | 'incremental'>,
  { backups }: RepositoryCatalog,
  timeline: number,
  now: number,
  first = timeline,
): Kind | undefined => {
  const newest = backups.at(-1);
  const newestFull = backups.findLast(({ isFull }) => isFull);
  if (newest === undefined || newestFull === undefined) return 'full';
  if (newestFull.timeline < first || newestFull.timeline > timeline || isDue(full, newestFull, now))
    return 'full';
  return incremental !== undefined && isDue(incremental, newest, now) ? 'incr' : undefined;
};

/** Of this host's own server. */
export const liveSocket = async (work: Work): Promise<Socket> => {
  const { server } = work.repository;
  const version = await readFile(`${server.datadir}/PG_VERSION`, 'utf8').catch(() => {
    throw new OperatorError(
      'unavailable',
      `there is no database in ${server.datadir} yet`,
      'agent status says why',
    );
  });
  return { ...server, version: version.trim() };
};

export const askServer = async (work: Work, sql: string): Promise<string> =>
  ask(work, await liveSocket(work), sql);

const timelineQuery = `SELECT coalesce((SELECT to_hex(received_tli) FROM pg_stat_wal_receiver), pg_walfile_name(pg_current_wal_lsn()))`;

/** Of a primary, or of a standby that streams. */
export const timelineNow = async (work: Work): Promise<number> =>
  timelineOf(await askServer(work, timelineQuery));

/** Whether the server runs and is no standby. */
export const isPrimary = (work: Work): Promise<boolean> =>
  askServer(work, 'SELECT pg_is_in_recovery()').then(
    (answer) => answer === 'f',
    () => false,
  );

/** Which backup is due on this server. A failover makes none due, unless it has left the last full one behind. */
export const dueHere = async (work: Work, catalog: RepositoryCatalog): Promise<Kind | undefined> => {
  const { repository } = work;
  const id = await timelineNow(work);
  const full = catalog.backups.findLast(({ isFull }) => isFull);
  const path = `${repository.server.datadir}/pg_wal/${historyName(id)}`;
  const history = repository.isShared ? await readFile(path, 'utf8').catch(() => '') : '';
  const isContinued = full !== undefined && leadsTo(full, parseHistory(id, history, 0));
  return dueNow(repository, catalog, id, Date.now(), isContinued ? lastRestoredIn(history) : id);
};

export const openRepositoryCatalog = async (work: Work): Promise<RepositoryCatalog> => {
  await ownFolder(work);
  return readRepositoryCatalog(work);
};

/** A gp3 volume's, in bytes a second. */
const usualRate = 125e6;

/**
 * pgBackRest gives a backup up if its WAL is late, however the archiver advances. So a large backup waits for about as long as a new
 * one would take.
 */
const waitForWal = async (work: Work): Promise<readonly string[]> => {
  const size = await askServer(work, 'SELECT sum(pg_database_size(oid)) FROM pg_database').catch(() => 0);
  const ms = Math.min((1_000 * Number(size)) / usualRate, jobPatienceMs);
  return ms > archiveTimeoutMs ? [`--archive-timeout=${Math.ceil(ms / 1_000)}`] : [];
};

/**
 * With blocks, an incremental backup stores only the changed parts of a file, and a restore over old data fetches only those. Debian 12's
 * pgBackRest could not read them. Every release that knows PostgreSQL 17 can.
 */
const inBlocks = async (work: Work): Promise<readonly string[]> =>
  Number((await liveSocket(work)).version) >= 17 ? ['--repo1-block'] : [];

/** Returns what is stored afterwards. pgBackRest removes what `keep` does not cover. `primary`: how a standby reaches it. */
export const takeBackup = async (
  work: Work,
  before: RepositoryCatalog,
  kind: Kind,
  verified: string | undefined,
  primary: readonly string[] = [],
): Promise<RepositoryCatalog> => {
  // pgBackRest refuses a promoted server until its first checkpoint, which is spread over minutes.
  if (work.repository.isShared && primary.length === 0)
    await askServer(work, 'SET statement_timeout = 0; CHECKPOINT');
  // A repository without a backup may have been set up for a database that is gone.
  if (before.backups.length === 0)
    await pgbackrest(work, before.hasStanza ? 'stanza-upgrade' : 'stanza-create', ...primary);
  await pgbackrest(
    work,
    'backup',
    `--type=${kind}`,
    ...(await waitForWal(work)),
    ...(await inBlocks(work)),
    ...(primary.length === 0 ? [] : ['--backup-standby', ...primary]),
    ...(await retentionArguments(work, before, { kind, verified, now: Date.now() })),
  );
  return readRepositoryCatalog(work);
};

const unarchived = async (work: Work): Promise<number> =>
  Number(await askServer(work, "SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"));

/** pgBackRest waits for a constant time, so it is asked again while the archiver catches up. */
const untilArchived = async (work: Work, before: number): Promise<unknown> =>
  pgbackrest(work, 'check').catch(async (error: unknown) => {
    const left = await unarchived(work).catch(() => before);
    if (left >= before) throw error;
    return untilArchived(work, left);
  });

/** Archives the WAL up to now. Recovery recognises a moment only by a later commit, so one is made first. */
export const archiveNow = async (work: Work): Promise<void> => {
  await askServer(work, 'SELECT txid_current()');
  await untilArchived(work, await unarchived(work));
  // That segment may have overtaken others of its batch. One that is begun now follows the whole batch.
  const left = await unarchived(work);
  if (left > 1) await untilArchived(work, left);
};

/** For work that can do without the last WAL. Only a primary can archive that. */
export const archiveFirst = async (work: Work, doing: (words: string) => void): Promise<void> => {
  try {
    if (await isPrimary(work)) await archiveNow(work);
  } catch (error) {
    work.signal.throwIfAborted();
    doing(`the last WAL is not archived: ${messageOf(error)}`);
  }
};
