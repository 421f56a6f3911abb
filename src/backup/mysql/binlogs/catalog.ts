/** The layout of binary logs at a target: a folder for each incarnation, and in it one for each log, as for backups. */

import { batches } from '../../../lib/batches.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import { logFolderOf } from '../../../model/backup.ts';
import { putText, type Store, type StoredFile } from '../../store/port.ts';
import { type BackupCatalog, idIn, problemOf, storedAbout } from '../full/catalog.ts';
import { type IncarnationId, incarnationHash, type Manifest, manifestName } from '../full/manifest.ts';
import { decodeLog, type StoredLog } from './entry.ts';
import { isInHistory, type Point, parsePoint, showPoint } from './point.ts';

export const binlogCatalog = (store: Store, incarnationId: IncarnationId): BackupCatalog => ({
  store,
  folder: `${logFolderOf(incarnationId.cluster)}/${incarnationHash(incarnationId)}`,
});

export interface LogFolder {
  readonly id: string;
  /** When its manifest was stored, or its last file if it has none: ms since 1970, by the store's clock. */
  readonly at: number;
  readonly isEnded: boolean;
  readonly files: readonly StoredFile[];
}

export const isLogId = (text: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{8}-\d+$/.test(text);

/** Lists the folders of archived logs, newest last. */
export const listLogs = async (
  catalog: BackupCatalog,
  signal: AbortSignal,
): Promise<readonly LogFolder[]> => {
  const byId = Map.groupBy(await catalog.store.list(catalog.folder, signal), ({ key }) => idIn(catalog, key));
  return [...byId]
    .filter(([id]) => isLogId(id))
    .map(([id, files]) => {
      const end = files.find(({ key }) => key.endsWith(`/${manifestName}`));
      return { id, at: end?.at ?? Math.max(...files.map(({ at }) => at)), isEnded: end !== undefined, files };
    })
    .toSorted((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
};

/** Parallel requests. A day has 1,440 logs, and reading them one by one would take a minute. */
const atOnce = 32;

/** An archived log with the time at which it was stored, in ms since 1970. The time also holds in a copy of the target. */
export type DatedLog = StoredLog & { readonly at: number };

/** Reads the manifests, and returns only the complete logs, the newest last. */
export const readLogs = async (
  { store, folder }: BackupCatalog,
  found: readonly LogFolder[],
  signal: AbortSignal,
): Promise<readonly DatedLog[]> => {
  const logs: DatedLog[] = [];
  for (const batch of batches(found, atOnce)) {
    const some = batch.map(async ({ id, at, files, isEnded }) => {
      const log = isEnded
        ? decodeLog(await store.read(`${folder}/${id}/${manifestName}`, signal), id)
        : undefined;
      if (log === undefined || problemOf(log, files) !== undefined) return [];
      return [{ ...log, at: log.closed === undefined ? at : storedAbout(log.closed, at) }];
    });
    logs.push(...(await Promise.all(some)).flat());
  }
  return logs.toSorted((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
};

/** How far the stored logs go. The next upload continues from there, on whichever host it runs. */
export interface LogsEnd {
  readonly position: Point;
  /** The last transaction of each server up to there. */
  readonly state: readonly Point[];
  readonly isEncrypted: boolean;
  /**
   * When the first backup of this GTID history was stored, by the target's clock, in ms since 1970. Absent for the first
   * history. In another history, the same GTIDs mean other transactions.
   */
  readonly since?: number;
  /** When this was written, by its host's clock, in ms since 1970. */
  readonly at?: number;
}

/** Whether everything up to `own`, a server's last transaction, is stored. A lagging server has nothing to add. */
export const hasAllOf = ({ position, state }: LogsEnd, own: Point | undefined): boolean =>
  own === undefined || isInHistory(own, position, state);

const parseState = (state: string) => state.split(',').flatMap((text) => parsePoint(text) ?? []);

/** The end of a backup, where the first logs begin. */
export const endOfBackup = ({ position, stateBefore }: Manifest): LogsEnd => ({
  position: parsePoint(position) ?? { domain: 0, server: 0, number: 0 },
  state: parseState(stateBefore),
  isEncrypted: false,
});

const endKey = ({ folder }: BackupCatalog): string => `${folder}/end.json`;

/** Reads where the archive ends. Undefined if the file is missing or cannot be parsed: storing a log twice does no harm. */
export const readEnd = async (catalog: BackupCatalog, signal: AbortSignal): Promise<LogsEnd | undefined> => {
  const fields = parseJson((await catalog.store.read(endKey(catalog), signal)) ?? '');
  if (!isFields(fields)) return undefined;
  const position = parsePoint(String(fields['position']));
  const state = parseState(String(fields['state'] ?? ''));
  const since = typeof fields['since'] === 'number' ? { since: fields['since'] } : {};
  const at = typeof fields['at'] === 'number' ? { at: fields['at'] } : {};
  return position && { position, state, isEncrypted: fields['encrypted'] === true, ...since, ...at };
};

export const writeEnd = async (
  catalog: BackupCatalog,
  { position, state, isEncrypted, since }: LogsEnd,
  signal: AbortSignal,
): Promise<void> => {
  const before = state.map(showPoint).join();
  const fields = { v: 1, position: showPoint(position), state: before, encrypted: isEncrypted, since };
  await putText(catalog.store, endKey(catalog), `${JSON.stringify({ ...fields, at: Date.now() })}\n`, signal);
};
