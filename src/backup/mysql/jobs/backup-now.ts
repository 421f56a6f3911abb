/** Makes and lists backups for `agent backup`. This runs in a process of its own, never in the daemon. */

import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { listScratch } from '../../../host/volumes/scratch.ts';
import { counted } from '../../../lib/style.ts';
import { defaultKeep, type Obstacle, type Retention } from '../../../model/backup.ts';
import { copyNoteFile } from '../../../model/backup-copy.ts';
import { backupLock } from '../../../model/backup-status.ts';
import { OperatorError, ProviderError } from '../../../model/errors.ts';
import { dataVolume } from '../../../model/scratch.ts';
import type { BackupOptions, BackupRequest } from '../../backups.ts';
import { type BackupReport, diskText, showKeep } from '../../report/backup.ts';
import { holding, takeLock } from '../../runner/job.ts';
import { roomAt, type ScratchPlace, withScratch } from '../../runner/scratch.ts';
import type { Room } from '../../store/room.ts';
import { binlogCatalog } from '../binlogs/catalog.ts';
import { readArchive, replayRouteIn } from '../binlogs/plan.ts';
import { showPoint } from '../binlogs/point.ts';
import { rangesOf } from '../binlogs/ranges.ts';
import { pruneBinlogs } from '../binlogs/retention.ts';
import { hostZstd } from '../codec/zstd.ts';
import { tryLogs } from '../full/begin.ts';
import {
  type BackupCatalog,
  type CatalogEntry,
  isComplete,
  readCatalog,
  restorableManifests,
} from '../full/catalog.ts';
import { storedDefaults } from '../full/defaults.ts';
import { markOf, newId } from '../full/id.ts';
import { refusePlain } from '../full/key-changes.ts';
import { serverKinds } from '../full/kinds.ts';
import { belongsToIncarnation, type DialectName, type IncarnationId } from '../full/manifest.ts';
import { findObstacles } from '../full/obstacles.ts';
import { pruneBackups } from '../full/retention.ts';
import { takeBackup } from '../full/take.ts';
import { withoutTooNew } from '../full/usable.ts';
import { watchTables } from '../servers/check-tables.ts';
import { checkCopyRoom, copyRemedy } from '../servers/mysql/back-up.ts';
import { hostKeyring } from '../servers/mysql/keyring.ts';
import { readServerSettings } from '../servers/server-settings.ts';
import {
  onReader,
  readSourceServer,
  refusePrimaryBackup,
  refuseStale,
  sourceEligibilityOf,
} from '../servers/source.ts';
import { dialectHere, lineOf, lowerOwnPriority, needTools, openTarget, type Target } from './target.ts';

/** With `keep: all`, the IAM policy lets a host delete nothing. One that was written by hand may lack the binary logs. */
const unlessDenied = <T>(asked: Promise<T>): Promise<T | undefined> =>
  asked.catch((error: unknown) => {
    if (error instanceof ProviderError && error.fault === 'denied') return undefined;
    throw error;
  });

export type NowOptions = BackupOptions & Pick<BackupRequest, 'here' | 'unencrypted' | 'onBytes'>;

/** MariaDB makes no copy. It only spills what a slow target holds up, and that stays off the data volume. */
const copyPlaceOf = ({ scratch, server }: Target['settings'], dialect: DialectName): ScratchPlace => ({
  scratch: dialect === 'mariadb' && scratch === dataVolume ? undefined : scratch,
  volume: server.datadir,
  remedy: copyRemedy,
});

/** Undefined keeps all. `begins`: a backup is about to be made. A new cluster then stores the default in a repository that is still empty. */
export const keepOf = async (
  { settings: { keep }, catalog, incarnationId, isNew }: Target,
  signal: AbortSignal,
  begins = false,
): Promise<Retention | undefined> => {
  if (keep !== undefined) return keep === 'all' ? undefined : keep;
  const stored = storedDefaults(catalog, await incarnationId(), signal);
  if (await stored.hasRetention()) return defaultKeep;
  // A role store that fails is no reason to go without a backup.
  if ((await readCatalog(catalog, signal)).length > 0 || !(await isNew().catch(() => false)))
    return undefined;
  if (begins) await stored.beginRetention();
  return defaultKeep;
};

/** Backs up this host's server, then applies retention. The caller holds the lock. */
export const makeBackup = async (target: Target, options: NowOptions): Promise<BackupReport> => {
  const { paths, signal, here, unencrypted, onBytes } = options;
  const { settings, catalog, sql, ctx, host, report, ...ask } = target;
  const scratch = join(paths.state, 'backup');
  try {
    const { socket } = settings.server;
    const server = await readSourceServer(sql, socket, ctx);
    refusePrimaryBackup(server, here);
    const secret = await ask.secret();
    const incarnationId = await ask.incarnationId();
    if (secret === undefined && !unencrypted) refusePlain(await readCatalog(catalog, signal), incarnationId);
    await lowerOwnPriority();
    await unlessDenied(
      pruneBackups(catalog, { host, incarnationId, keep: undefined, now: Date.now() }, signal),
    );
    const keep = await keepOf(target, signal, true);
    await rm(scratch, { recursive: true, force: true });
    await mkdir(scratch, { recursive: true, mode: 0o700 });
    const kind = serverKinds[server.dialect];
    const note = join(paths.state, copyNoteFile);
    const zstd = await hostZstd();
    const reading = { sql, server: settings.server, scratch, zstd, signal, onBytes };
    const recorded = await readServerSettings(sql, socket, ctx);
    const afterwards = await watchTables(sql, socket, signal);
    const take = async ({ directory: top, volume }: Room) =>
      takeBackup({
        catalog,
        afterwards,
        source: await kind.open({
          ...reading,
          copy: { top, volume, mark: markOf(host), note },
          isEncrypted: secret !== undefined,
        }),
        about: {
          id: newId(host, new Date()),
          ...incarnationId,
          host: host.instance,
          dialect: server.dialect,
          serverVersion: server.version,
          stateBefore: server.state,
          nameCase: server.nameCase,
          server: recorded,
          fromWriter: server.open,
          tool: kind.tool,
        },
        secret,
        now: () => new Date(),
        signal,
      });
    const manifest = await withScratch(copyPlaceOf(settings, server.dialect), take);
    const keeping = { host, incarnationId, keep, now: Date.now(), made: manifest.id };
    const removed = keep === undefined ? [] : await pruneBackups(catalog, keeping, signal);
    if (keep !== undefined) await unlessDenied(pruneBinlogs(catalog, incarnationId, signal));
    return { ...report([lineOf(manifest)]), removed, ...(await ask.disk()) };
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
};

export const backUpNow = async (options: NowOptions): Promise<BackupReport> => {
  const target = await openTarget(options);
  await needTools(await dialectHere(target.settings));
  return holding(takeLock(options, backupLock), async () => {
    const { settings, sql, ctx } = target;
    const { isCopied: _, ...server } = await readSourceServer(sql, settings.server.socket, ctx);
    if (!options.here)
      refuseStale(
        target.isReader ? onReader : await sourceEligibilityOf(sql, settings.server.socket, server, ctx),
      );
    return await makeBackup(target, options);
  });
};

/** Tells before a backup is due that the data has outgrown the room for its copy. Another job's copy will be gone by then. */
const roomObstacles = async ({
  sql,
  settings,
  ctx,
}: Pick<Target, 'sql' | 'settings' | 'ctx'>): Promise<readonly Obstacle[]> => {
  if (settings.scratch !== dataVolume) return [];
  const { socket, datadir } = settings.server;
  const { dialect } = await readSourceServer(sql, socket, ctx);
  if (dialect === 'mariadb' || Object.values(await listScratch(datadir)).flat().length > 0) return [];
  try {
    await checkCopyRoom(sql, socket, roomAt(copyPlaceOf(settings, dialect)), ctx.signal);
    return [];
  } catch (error) {
    if (!(error instanceof OperatorError) || error.exit !== 'unavailable') throw error;
    return [{ prevents: 'backup', because: `no backup can be made: ${error.message}`, remedy: error.remedy }];
  }
};

/** What a backup of this host's server would not bring back. Obstacles to a replay count only with `backup.logs`. */
export const obstaclesHere = async ({
  sql,
  settings,
  ctx,
  secret,
}: Pick<Target, 'sql' | 'settings' | 'ctx' | 'secret'>): Promise<readonly Obstacle[]> => {
  const hasKeyring = (await hostKeyring()) !== undefined && (await secret()) !== undefined;
  const found = await findObstacles(sql, settings.server.socket, ctx, ({ prevents, needsKeyring }) =>
    needsKeyring ? !hasKeyring : prevents !== 'replay' || settings.logs !== undefined,
  );
  return [...(await roomObstacles({ sql, settings, ctx })), ...found];
};

/** For `agent doctor`: tests this host's permissions on the backup target. `found`: a summary of what is stored. */
export const tryTarget = async (
  options: BackupOptions,
): Promise<{ readonly found: string; readonly obstacles: readonly Obstacle[] }> => {
  const target = await openTarget(options);
  const { settings, catalog, incarnationId } = target;
  await needTools(await dialectHere(settings));
  const present = await incarnationId();
  const places = [catalog, ...(settings.logs === undefined ? [] : [binlogCatalog(catalog.store, present)])];
  const { signal } = options;
  const keep = await keepOf(target, signal);
  for (const { store, folder } of places) {
    // No backup can have this name.
    const key = `${folder}/doctor`;
    await store.drafts(folder, signal);
    await store.create(key, 'written by agent doctor\n', signal);
    await store.read(key, signal);
    // A host that keeps all need not delete. The file then stays, and the next check finds it there.
    if (keep !== undefined) await store.remove(key, signal);
  }
  const listing = await readCatalog(catalog, options.signal);
  if (settings.begin !== undefined) await tryLogs(catalog, listing, options.signal);
  const { own, others } = restorableManifests(listing, present);
  const ended = own.at(-1)?.ended;
  const last = ended === undefined ? '' : `, the newest of ${ended}`;
  const earlier = others.length === 0 ? '' : `, and ${others.length} of other incarnations`;
  const { disk } = await target.disk();
  const room = disk === undefined ? '' : `; ${diskText(disk)}`;
  return {
    found: `${catalog.store.where}: ${counted(own.length, 'backup')}${last}${earlier}${room}`,
    obstacles: await obstaclesHere(target).catch(() => []),
  };
};

/** What the binary logs add to this incarnation's backups. */
export const restorable = async (
  { store }: BackupCatalog,
  listing: readonly CatalogEntry[],
  incarnationId: IncarnationId,
  signal: AbortSignal,
): Promise<Pick<BackupReport, 'until' | 'ranges'>> => {
  const own = (await withoutTooNew(listing, signal))
    .filter(isComplete)
    .filter((one) => belongsToIncarnation(one.manifest, incarnationId));
  const last = own.at(-1);
  const archive = last && (await unlessDenied(readArchive(store, [last, ...own], signal)));
  if (last === undefined || archive === undefined) return {};
  const { reach } = replayRouteIn(archive, last);
  const until = reach && { at: new Date(reach.at).toISOString(), position: showPoint(reach.position) };
  return { ...(until && { until }), ranges: rangesOf(archive, own) };
};

export const listBackups = async (options: BackupOptions): Promise<BackupReport> => {
  const target = await openTarget(options);
  const { catalog, report, incarnationId } = target;
  const listing = await readCatalog(catalog, options.signal);
  const lines = listing.map(({ id, manifest, problem, verification }) => ({
    ...(manifest === undefined ? { id } : lineOf(manifest)),
    ...(problem === undefined ? {} : { problem }),
    ...(verification && {
      verified: { at: verification.at, ...(verification.failed && { failed: verification.failed }) },
    }),
  }));
  // The list works without the incarnation, as on a host that is in no group.
  const own = await incarnationId().catch(() => undefined);
  if (own === undefined) return report(lines);
  const more = await restorable(catalog, listing, own, options.signal);
  const asked = findObstacles(
    target.sql,
    target.settings.server.socket,
    target.ctx,
    ({ prevents }) => prevents !== 'replay' || more.until !== undefined,
  );
  const obstacles = await asked.catch(() => []);
  return {
    ...report(lines),
    incarnation: own.incarnation,
    keep: showKeep(await keepOf(target, options.signal)),
    ...more,
    ...(obstacles.length > 0 && { obstacles }),
  };
};
