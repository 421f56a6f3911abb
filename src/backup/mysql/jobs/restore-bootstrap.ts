/**
 * `agent restore --begin` restores the data with which a new cluster starts. `--join` restores it for a new member of a
 * running cluster, which then replicates from the primary. The agent runs both, and moves the data into place.
 */
import { basename, join } from 'node:path';
import { parseBegin } from '../../../config/begin.ts';
import { mkdir } from '../../../host/files/guarded.ts';
import { type Begin, describeBegin } from '../../../model/backup.ts';
import { type CopyProgress, copyDirectory } from '../../../model/copy.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { BackupOptions } from '../../backups.ts';
import { runTool } from '../../runner/tool.ts';
import type { Store } from '../../store/port.ts';
import { binlogCatalog } from '../binlogs/catalog.ts';
import { replayLogs } from '../binlogs/replay.ts';
import { hostZstd } from '../codec/zstd.ts';
import {
  chooseStart,
  describeStart,
  gtidStateAfter,
  joiningWith,
  orBefore,
  refuseCut,
  type Start,
} from '../full/begin.ts';
import { type BackupCatalog, newestCompleteBackup, readCatalog } from '../full/catalog.ts';
import { inheritDefaults } from '../full/defaults.ts';
import { serverKinds } from '../full/kinds.ts';
import { storedBytes } from '../full/manifest.ts';
import { named, restoreInto } from '../full/restore.ts';
import { checkRoom, measureRoom, type Room } from '../full/room.ts';
import { type Progress, withProgressFile } from '../seed/progress.ts';
import { needTools, type OtherBackups, openTarget, type Target, unattendedKeys } from './target.ts';

export interface JoinOptions extends BackupOptions {
  /** The agent's own directory, which exists and is empty. */
  readonly into: string;
}

export interface BeginOptions extends JoinOptions {
  /** The value of `backup.begin`. */
  readonly which: string;
}

const preparing = { phase: 'preparing', doing: 'preparing the data for the server' } as const;

/** Wraps a store to report the bytes read from it, and the next phase once `total` bytes have come. */
const counted = (store: Store, total: number, progress: Progress): Store => {
  let left = total;
  return {
    ...store,
    async *get(key, signal) {
      for await (const piece of store.get(key, signal)) {
        progress.add(piece.length);
        left -= piece.length;
        yield piece;
      }
      if (left <= 0) await progress.say(preparing);
    },
  };
};

const roomIn = (directory: string): Room => ({
  directory,
  remedy: 'free space there, or mount a larger disk',
});

interface Place {
  readonly into: string;
  readonly joining?: boolean;
  /** Works on the data once its logs are replayed. */
  readonly finish?: (directory: string) => Promise<void>;
}

export const restoreHere = async (
  target: Target,
  start: Start,
  { into, joining = false, finish }: Place,
  progress: Progress,
  signal: AbortSignal,
): Promise<string> => {
  const { manifest, steps } = start;
  const logs = steps.map(({ log }) => log);
  const data = join(into, 'data');
  const kind = serverKinds[manifest.dialect];
  await kind.accept(manifest, signal);
  const room = roomIn(into);
  const dataBytes = logs.reduce((sum, log) => sum + log.dataBytes, manifest.dataBytes);
  await checkRoom({ id: manifest.id, dataBytes }, room);
  const total = storedBytes(manifest);
  await progress.say({ phase: 'receiving', from: `backup ${manifest.id}`, total });
  const common = {
    ...(await unattendedKeys(target)),
    zstd: await hostZstd(),
    use: 'idle' as const,
    signal,
    // If the progress cannot be written now, the next check of the disk reports that.
    doing: (words: string) => void progress.say({ doing: words }).catch(() => undefined),
  };
  const { store, folder } = target.catalog;
  const catalog: BackupCatalog = { folder, store: counted(store, total, progress) };
  await mkdir(data, { recursive: true, mode: 0o700 });
  await restoreInto(data, room, { ...common, catalog, manifest, like: target.settings.server.datadir });
  const poolBytes = await target.poolBytes();
  const replaying = {
    ...common,
    catalog: binlogCatalog(store, manifest),
    steps,
    room,
    poolBytes,
    sql: target.sql,
  };
  const replayed = await orBefore(start, () =>
    replayLogs(data, { ...replaying, kind: kind.logs, moment: start.moment }),
  );
  await finish?.(data);
  await progress.say(preparing);
  const own = { directory: data, joining, sql: target.sql, signal };
  await kind.settle({ ...gtidStateAfter(start, replayed), ...own });
  await runTool(['sync', '-f', data], signal);
  return describeStart(start, replayed);
};

export const needOwn = (into: string, option: string): void => {
  if (basename(into) === copyDirectory) return;
  throw new OperatorError(
    'usage',
    `${option} is for the agent itself, and works only in the directory that the agent prepares`,
    'leave it out: agent restore --into DIR',
  );
};

export type Taking = (progress: Progress, signal: AbortSignal) => Promise<Partial<CopyProgress>>;

export const fromBackups =
  (options: JoinOptions, wanted: Begin, other?: OtherBackups): Taking =>
  async (progress, signal) => {
    const target = await openTarget(options, other);
    const { catalog } = target;
    const start = await chooseStart(catalog, await readCatalog(catalog, signal), wanted, signal);
    if (start === undefined && other !== undefined)
      throw new OperatorError(
        'unavailable',
        `there is no backup of ${other.cluster} in ${catalog.store.where}`,
        'correct source.backups, or make one there: agent backup now',
      );
    if (start === undefined) return { phase: 'none' };
    // A standby gets the rest from its source.
    if (other === undefined) {
      refuseCut(start);
      // A target that can only be read still gives the data. Status then says that the schedule is held back.
      await inheritDefaults(catalog, start.manifest, await target.incarnationId(), signal).catch(
        () => undefined,
      );
    }
    await needTools(start.manifest.dialect);
    const restoring = () => restoreHere(target, start, { into: options.into }, progress, signal);
    return { restored: await named(start.manifest, signal, restoring) };
  };

/** Writes its progress and result to a file in `into`, as every copy does. */
export const beginHere = async (options: BeginOptions): Promise<void> => {
  const { which, into } = options;
  needOwn(into, '--begin');
  const wanted = parseBegin(which);
  if (wanted === undefined)
    throw new OperatorError('usage', `--begin ${which} names no backup`, 'write it as in backup.begin');
  const taking = fromBackups(options, wanted);
  await withProgressFile(into, describeBegin(which), options.signal, taking);
};

/** The agent compares the reported backup with the primary's binary logs, and stops this if they do not continue from it. */
export const joinHere = async (options: JoinOptions): Promise<void> => {
  const { into } = options;
  needOwn(into, '--join');
  const began = Date.now();
  const taking = async (progress: Progress, signal: AbortSignal): Promise<Partial<CopyProgress>> => {
    const target = await openTarget(options);
    const { store } = target.catalog;
    const found = await newestCompleteBackup(target.catalog, await target.incarnationId(), signal);
    if (found === undefined)
      return { phase: 'none', because: `there is no backup of this cluster in ${store.where}` };
    const { manifest } = found;
    const { neededBytes, freeBytes, reserve } = await measureRoom(manifest.dataBytes, roomIn(into));
    const joining = joiningWith(manifest, began, freeBytes - reserve - neededBytes);
    await progress.say({ from: `backup ${manifest.id}`, joining });
    await needTools(manifest.dialect);
    const start = { manifest, moment: Number.POSITIVE_INFINITY, steps: [], isCut: false };
    await named(manifest, signal, () =>
      restoreHere(target, start, { into, joining: true }, progress, signal),
    );
    return {};
  };
  await withProgressFile(into, describeBegin('latest'), options.signal, taking);
};
