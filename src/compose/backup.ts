/** Makes and lists backups for `agent backup`. This runs in a process of its own, never in the daemon. */
import { mkdir, rm } from 'node:fs/promises';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { tryLogs } from '../data/backup/begin.ts';
import { markOf, newId } from '../data/backup/id.ts';
import { serverKinds } from '../data/backup/kinds.ts';
import { wayFrom } from '../data/backup/logs/plan.ts';
import { showPoint } from '../data/backup/logs/point.ts';
import { logShelf } from '../data/backup/logs/shelf.ts';
import { tidyLogs } from '../data/backup/logs/tidy.ts';
import type { Life } from '../data/backup/manifest.ts';
import { rehearse } from '../data/backup/rehearse.ts';
import { refusePlain } from '../data/backup/sealing.ts';
import { lookAt, type Shelf, type Shelved, wholeOf } from '../data/backup/shelf.ts';
import { takeBackup } from '../data/backup/take.ts';
import { tidy } from '../data/backup/tidy.ts';
import { hostZstd } from '../data/codec/zstd.ts';
import { lookAtSource, partOf, refuseStale, refuseWriter } from '../data/source.ts';
import { acquireLock, type Lock } from '../host/lock/agent.ts';
import { copyNoteFile } from '../model/backup-copy.ts';
import { ProviderError } from '../model/errors.ts';
import { type BackupReport, diskText, type Until } from '../report/backup.ts';
import { counted } from '../report/style.ts';
import {
  type BackupOptions,
  dialectHere,
  lineOf,
  needTools,
  niceness,
  openTarget,
  type Target,
} from './backup-target.ts';

/** Leaves leftovers in place if this host may not delete. Without `keep`, the IAM policy does not allow it. */
const tidyIfAllowed = (...args: Parameters<typeof tidy>): Promise<readonly string[]> =>
  tidy(...args).catch((error: unknown) => {
    if (args[1].keep === undefined && error instanceof ProviderError && error.fault === 'denied') return [];
    throw error;
  });

/** A host that stores no binary logs needs no permission to list them. */
const unlessDenied = <T>(asked: Promise<T>): Promise<T | undefined> =>
  asked.catch((error: unknown) => {
    if (error instanceof ProviderError && error.fault === 'denied') return undefined;
    throw error;
  });

export interface NowOptions extends BackupOptions {
  /** Allow a backup of the primary. */
  readonly here: boolean;
  /** Allow a backup without a key, although the previous one was encrypted. */
  readonly unencrypted: boolean;
  readonly onBytes: (bytes: number) => void;
}

/** Allows one backup at a time on a host. */
export const lockBackups = ({ paths }: Pick<BackupOptions, 'paths'>): Lock =>
  acquireLock(join(paths.runtime, 'backup.lock'));

/** The caller holds the lock. */
export const makeBackup = async (target: Target, options: NowOptions): Promise<BackupReport> => {
  const { paths, signal, here, unencrypted, onBytes } = options;
  const { settings, shelf, sql, ctx, host, report, ...ask } = target;
  const scratch = join(paths.state, 'backup');
  try {
    const { socket } = settings.server;
    const server = await lookAtSource(sql, socket, ctx);
    refuseWriter(server, here);
    const [secret, life] = [await ask.secret(), await ask.life()];
    if (secret === undefined && !unencrypted) refusePlain(await lookAt(shelf, signal), life);
    setPriority(niceness);
    await tidyIfAllowed(shelf, { host, life, keep: undefined, now: Date.now() }, signal);
    await rm(scratch, { recursive: true, force: true });
    await mkdir(scratch, { recursive: true, mode: 0o700 });
    const kind = serverKinds[server.dialect];
    const note = join(paths.state, copyNoteFile);
    const copy = { top: settings.scratch ?? '/var/tmp', mark: markOf(host), note };
    const zstd = await hostZstd();
    const reading = { sql, server: settings.server, scratch, copy, zstd, signal, onBytes };
    const manifest = await takeBackup({
      shelf,
      source: await kind.open(reading),
      about: {
        id: newId(host, new Date()),
        ...life,
        host: host.instance,
        dialect: server.dialect,
        serverVersion: server.version,
        stateBefore: server.state,
        nameCase: server.nameCase,
        fromWriter: server.open,
        tool: kind.tool,
      },
      secret,
      now: () => new Date(),
      signal,
    });
    const { keep } = settings;
    const keeping = { host, life, keep, now: Date.now(), made: manifest.id };
    const removed = keep === undefined ? [] : await tidy(shelf, keeping, signal);
    if (keep !== undefined) await unlessDenied(tidyLogs(shelf, life, signal));
    return { ...report([lineOf(manifest)]), removed, ...(await ask.disk()) };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
};

export const backUpNow = async (options: NowOptions): Promise<BackupReport> => {
  const target = await openTarget(options);
  await needTools(await dialectHere(target.settings));
  const lock = lockBackups(options);
  try {
    const { settings, sql, ctx } = target;
    const { isCopied: _, ...server } = await lookAtSource(sql, settings.server.socket, ctx);
    if (!options.here) refuseStale(await partOf(sql, settings.server.socket, server, ctx));
    return await makeBackup(target, options);
  } finally {
    lock.release();
  }
};

/** For `agent doctor`: tests this host's permissions on the backup target. Returns a summary of what is stored. */
export const tryTarget = async (options: BackupOptions): Promise<string> => {
  const { settings, shelf, life, ...ask } = await openTarget(options);
  await needTools(await dialectHere(settings));
  const present = await life();
  const places = [shelf, ...(settings.logs === undefined ? [] : [logShelf(shelf.store, present)])];
  for (const place of places) await rehearse(place, settings.keep !== undefined, options.signal);
  const shelved = await lookAt(shelf, options.signal);
  if (settings.begin !== undefined) await tryLogs(shelf, shelved, options.signal);
  const { own } = wholeOf(shelved, present);
  const ended = own.at(-1)?.ended;
  const last = ended === undefined ? '' : `, the newest of ${ended}`;
  const { disk } = await ask.disk();
  const room = disk === undefined ? '' : `; ${diskText(disk)}`;
  return `${shelf.store.where}: ${counted(own.length, 'backup')}${last}${room}`;
};

/** The latest point that can be restored from the newest backup and the binary logs after it. */
const reachNow = async (
  { store }: Shelf,
  shelved: readonly Shelved[],
  life: Life,
  signal: AbortSignal,
): Promise<Until | undefined> => {
  const { own } = wholeOf(shelved, life);
  const last = own.at(-1);
  const at = shelved.find(({ id }) => id === last?.id)?.at;
  if (last === undefined || at === undefined) return undefined;
  const { reach } = (await unlessDenied(wayFrom(store, { at, manifest: last }, signal))) ?? {};
  return reach && { at: new Date(reach.at).toISOString(), position: showPoint(reach.position) };
};

export const listBackups = async (options: BackupOptions): Promise<BackupReport> => {
  const { shelf, report, life } = await openTarget(options);
  const shelved = await lookAt(shelf, options.signal);
  const lines = shelved.map(({ id, manifest, problem }) => ({
    ...(manifest === undefined ? { id } : lineOf(manifest)),
    ...(problem === undefined ? {} : { problem }),
  }));
  // The list works without the incarnation, as on a host that is in no group.
  const own = await life().catch(() => undefined);
  if (own === undefined) return report(lines);
  const until = await reachNow(shelf, shelved, own, options.signal);
  return { ...report(lines), incarnation: own.incarnation, ...(until && { until }) };
};
