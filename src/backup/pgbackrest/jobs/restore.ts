/** `agent backup verify` and `agent restore --into` with pgBackRest: a restore beside whatever runs here. */

import { dirname, join, resolve } from 'node:path';
import { rename, rmdir } from '../../../host/files/guarded.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { Doing, RestoreRequest } from '../../backups.ts';
import type { BackupReport } from '../../report/backup.ts';
import { planText, type RestorePlan } from '../../report/restore-plan.ts';
import { openNotes, runJob } from '../../runner/job.ts';
import { withScratch } from '../../runner/scratch.ts';
import { isAccessible } from '../../runner/tool.ts';
import { abortIfDiskFills, freeBytes, requireRoom } from '../../store/room.ts';
import { readRepositoryCatalog, type Stored } from '../catalog.ts';
import { verifierAmong } from '../members.ts';
import { discard, needRoom, type Restore, readAll, restoreWith } from '../restore.ts';
import { preloadedIn } from '../scratch-server.ts';
import { isPrimary } from '../take.ts';
import { type End, routeTo } from '../timelines.ts';
import { programOf, runAsServer, writeAsServer } from '../tool.ts';
import { causeOf } from './backup.ts';
import { type OpenRepository, readVerifyNotes, verifyJobOf, withServiceLock } from './open.ts';

export interface RepositoryRestore extends RestoreRequest {
  readonly to: End;
}

/** The socket directory of a scratch server. */
export const runtimeOf = ({ paths, service }: OpenRepository, kind: string): string =>
  join(paths.runtime, `${kind}-${service}`);

export const untilOf = (
  backup: Stored,
  to: End,
  reached: { readonly position: string; readonly at?: string },
) =>
  to === undefined
    ? {}
    : { until: { position: reached.position, at: reached.at ?? new Date(backup.ended).toISOString() } };

const needPlace = async (open: OpenRepository, parent: string): Promise<void> => {
  if ((await runAsServer(open, ['test', '-d', parent, '-a', '-x', parent])).code === 0) return;
  throw new OperatorError(
    'unavailable',
    `${parent} is not a directory that ${open.repository.server.user} may enter`,
    'name a place such as /srv or /var/tmp',
  );
};

export interface ScratchRestore extends Restore {
  /** The scratch directory as the operator knows it. */
  readonly shown: string;
  /** Refuses unless there is room for the backup's data, or else for `bytes`. */
  readonly needRoom: (bytes?: number) => Promise<void>;
}

/**
 * Calls `use` with a restore into the scratch place. The caller holds a lock for `kind`. The restore's signal is aborted before
 * the disk runs short, which the live server may share.
 */
export const withScratchRestore = <T>(
  open: OpenRepository,
  wanted: RepositoryRestore,
  {
    kind,
    scratch = open.repository.scratch,
  }: { readonly kind: string; readonly scratch: string | undefined },
  use: (restore: ScratchRestore) => Promise<T>,
): Promise<T> => {
  const remedy = 'name a directory with more room: backup.scratch, or --scratch DIR';
  return withScratch({ scratch, volume: dirname(open.repository.server.datadir), remedy }, async (room) => {
    const route = await routeTo(open, await readRepositoryCatalog(open), wanted);
    const { id, line } = route.backup;
    const directory = join(room.directory, `hostkeel-${kind}-${open.service}`);
    await needPlace(open, room.directory);
    const restore = {
      ...open,
      ...wanted,
      ...route,
      directory,
      tablespaces: `${directory}.tablespaces`,
      runtime: runtimeOf(open, kind),
      shown: room.volume ?? room.directory,
    };
    await discard(restore);
    const need = (bytes = line.dataBytes ?? 0) => requireRoom(`backup ${id} needs`, bytes, room);
    await need();
    return abortIfDiskFills(room, open.signal, (signal) => use({ ...restore, signal, needRoom: need }));
  });
};

/** `shown`: the directory that the operator knows. */
export const showPlan = async (
  { backup, directory, doing }: Restore,
  shown: string,
): Promise<RestorePlan> => {
  const plan = {
    directory: shown,
    neededBytes: backup.line.dataBytes ?? 0,
    freeBytes: await freeBytes(dirname(directory)),
  };
  for (const line of [`backup ${backup.id}`, ...planText(plan, backup.line)]) doing(line);
  return plan;
};

export const verifyRepositoryBackup = (
  open: OpenRepository,
  wanted: RepositoryRestore,
  scratch = open.repository.scratch,
): Promise<BackupReport | undefined> =>
  runJob(open, verifyJobOf(open), async (notes) => {
    const status = await readVerifyNotes(open);
    const { backup } = await routeTo(open, await readRepositoryCatalog(open), wanted);
    const { id } = backup;
    await notes.write({ ...status, proving: { id, at: Date.now(), scratch } });
    try {
      const { tables, reached } = await withScratchRestore(
        open,
        { ...wanted, id },
        { kind: 'proof', scratch },
        (restore) => restoreWith(restore, (at) => readAll(restore, at)).finally(() => discard(restore)),
      );
      const { failed: _, ...passed } = status;
      await notes.write({ ...passed, proved: { id, at: Date.now() } });
      return { ...open.report([backup]), tables, ...untilOf(backup, wanted.to, reached) };
    } catch (error) {
      const isUnfit = error instanceof OperatorError && error.exit === 'unavailable';
      const failed = { id, at: Date.now(), because: causeOf(error), ...(isUnfit && { isUnfit }) };
      await notes.write(open.signal.aborted ? status : { ...status, failed });
      throw error;
    }
  });

/** After a failure the next try waits for this part of the interval, since each one fetches all data. */
const restShare = 8;

/** Undefined if none is due, or there is no backup yet. */
export const verifyIfDue = async (open: OpenRepository, doing: Doing): Promise<BackupReport | undefined> => {
  const { verify } = open.repository;
  if (verify === undefined) return undefined;
  const notes = await openNotes(open, verifyJobOf(open));
  const status = await readVerifyNotes(open);
  const members = await open.members();
  const verifier = verifierAmong(members, {
    isPrimary: await isPrimary(open),
    failedAt: status.failed?.at ?? 0,
  });
  const idle = verifier === members.self ? undefined : `it is the turn of ${verifier}`;
  await notes.write({ ...status, idle });
  if (idle !== undefined) return undefined;
  const isWithin = (then: { readonly at: number } | undefined, ms: number): boolean =>
    then !== undefined && then.at <= status.at && status.at - then.at < ms;
  if (
    status.failed === undefined
      ? isWithin(status.proved, verify)
      : isWithin(status.failed, verify / restShare)
  )
    return undefined;
  const { backups } = await readRepositoryCatalog(open).catch(async (error: unknown) => {
    await notes.write({ ...status, unseen: { at: status.at, because: causeOf(error) } });
    throw error;
  });
  return backups.length === 0
    ? undefined
    : verifyRepositoryBackup(open, { id: undefined, to: 'latest', doing });
};

/** Settings for a server on a copy. The ones in the data may be the host's own, with its port and its socket. */
const writeSettings = async (
  open: OpenRepository,
  { directory, backup }: Restore,
  into: string,
): Promise<void> => {
  const text = (value: string): string => `'${value.replaceAll(/['\\]/g, '$&$&')}'`;
  const lines = [
    "listen_addresses = ''",
    `unix_socket_directories = ${text(`"${into}"`)}`,
    `hba_file = ${text(`${into}/apart_hba.conf`)}`,
    'max_prepared_transactions = 200',
    'max_worker_processes = 0',
    `shared_preload_libraries = ${text(await preloadedIn(open, directory, backup.version))}`,
  ];
  await writeAsServer(open, join(directory, 'apart.conf'), `${lines.join('\n')}\n`);
  await writeAsServer(open, join(directory, 'apart_hba.conf'), 'local all all peer\n');
};

export const restoreInto = (
  open: OpenRepository,
  wanted: RepositoryRestore,
  given: string,
  isDry: boolean,
): Promise<BackupReport> =>
  withServiceLock(open, 'restore', async () => {
    const into = resolve(given);
    const { user, datadir } = open.repository.server;
    if (`${into}/`.startsWith(`${datadir}/`))
      throw new OperatorError(
        'refused',
        `${datadir} is the live server's data directory`,
        'name another directory, or set backup.begin',
      );
    const directory = `${into}.hostkeel-restoring`;
    const tablespaces = `${into}.hostkeel-tablespaces`;
    // Tablespaces without an unfinished restore belong to an earlier copy.
    for (const path of (await isAccessible(directory)) ? [into] : [into, tablespaces])
      if (await isAccessible(path))
        throw new OperatorError('refused', `${path} already exists`, 'name a new directory');
    await needPlace(open, dirname(into));
    const { backup, timeline } = await routeTo(open, await readRepositoryCatalog(open), wanted);
    const restore = {
      ...open,
      ...wanted,
      backup,
      timeline,
      directory,
      tablespaces,
      runtime: runtimeOf(open, 'restore'),
    };
    const plan = await showPlan(restore, into);
    const pgCtl = await programOf(open, backup.version, 'pg_ctl');
    if (isDry) return needRoom(restore).then(() => ({ ...open.report([backup]), plan }));
    const { reached } = await restoreWith(restore, async () => ({}));
    await writeSettings(open, restore, into);
    await rename(directory, into);
    // It fails, as it should, unless the directory is empty.
    await rmdir(tablespaces).catch(() => undefined);
    const start = { user, program: pgCtl };
    return { ...open.report([backup]), plan, directory: into, start, ...untilOf(backup, wanted.to, reached) };
  });
