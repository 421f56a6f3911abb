/** Binary logs at a target: a folder for each life of a cluster, and in it one for each log, as backups have. */
import { isFields, parseJson } from '../../../lib/json.ts';
import { logFolderOf } from '../../../model/backup.ts';
import type { Store, StoredFile } from '../../store/port.ts';
import { type Life, type Manifest, manifestName, markOfLife } from '../manifest.ts';
import { problemOf, type Shelf } from '../shelf.ts';
import { decodeLog, type StoredLog } from './entry.ts';
import { isInHistory, type Point, parsePoint, showPoint } from './point.ts';

export const logShelf = (store: Store, life: Life): Shelf => ({
  store,
  folder: `${logFolderOf(life.cluster)}/${markOfLife(life)}`,
});

export interface LogFolder {
  readonly id: string;
  /** When it was ended, or without an end its last file came: ms since 1970, by the store's own clock. */
  readonly at: number;
  readonly isEnded: boolean;
  readonly files: readonly StoredFile[];
}

export const isLogId = (text: string): boolean => /^\d{8}-\d{6}-[0-9a-f]{8}-\d+$/.test(text);

/** The newest last. */
export const listLogs = async (
  { store, folder }: Shelf,
  signal: AbortSignal,
): Promise<readonly LogFolder[]> => {
  const idOf = (key: string): string => key.slice(folder.length + 1).split('/')[0] ?? '';
  const byId = Map.groupBy(await store.list(folder, signal), ({ key }) => idOf(key));
  return [...byId]
    .filter(([id]) => isLogId(id))
    .map(([id, files]) => {
      const end = files.find(({ key }) => key.endsWith(`/${manifestName}`));
      return { id, at: end?.at ?? Math.max(...files.map(({ at }) => at)), isEnded: end !== undefined, files };
    })
    .toSorted((a, b) => a.at - b.at || (a.id < b.id ? -1 : 1));
};

/** Questions at once: a day has 1,440 logs, and one after another they would take a minute. */
const atOnce = 16;

/** Those that are whole. */
export const readLogs = async (
  { store, folder }: Shelf,
  found: readonly LogFolder[],
  signal: AbortSignal,
): Promise<readonly StoredLog[]> => {
  const logs: StoredLog[] = [];
  for (let n = 0; n < found.length; n += atOnce) {
    const some = found.slice(n, n + atOnce).map(async ({ id, files, isEnded }) => {
      const log = isEnded
        ? decodeLog(await store.read(`${folder}/${id}/${manifestName}`, signal), id)
        : undefined;
      return log !== undefined && problemOf(log, files) === undefined ? [log] : [];
    });
    logs.push(...(await Promise.all(some)).flat());
  }
  return logs;
};

/** How far the logs go that are stored: whoever stores the next ones goes on from there, on whichever host. */
export interface LogsEnd {
  readonly position: Point;
  /** The last transaction of each server up to there. */
  readonly state: readonly Point[];
  readonly isEncrypted: boolean;
  /**
   * When the backup was stored that this history begins with, by the target's clock: ms since 1970. Absent for the first one. In
   * another one the same numbers stand for other transactions.
   */
  readonly since?: number;
}

/** Whether all is stored that a server has whose last transaction is `own`: one that is behind has nothing to add. */
export const hasAllOf = ({ position, state }: LogsEnd, own: Point | undefined): boolean =>
  own === undefined || isInHistory(own, position, state);

/** Where the first logs begin. */
export const endOfBackup = ({ position, stateBefore }: Manifest): LogsEnd => ({
  position: parsePoint(position) ?? { domain: 0, server: 0, number: 0 },
  state: stateBefore.split(',').flatMap((text) => parsePoint(text) ?? []),
  isEncrypted: false,
});

const endKey = ({ folder }: Shelf): string => `${folder}/end.json`;

/** Undefined also where it is not to be read: what is stored once more does no harm. */
export const readEnd = async (shelf: Shelf, signal: AbortSignal): Promise<LogsEnd | undefined> => {
  const said = parseJson((await shelf.store.read(endKey(shelf), signal)) ?? '');
  if (!isFields(said)) return undefined;
  const position = parsePoint(String(said['position']));
  const state = String(said['state'] ?? '')
    .split(',')
    .flatMap((text) => parsePoint(text) ?? []);
  const since = typeof said['since'] === 'number' ? { since: said['since'] } : {};
  return position && { position, state, isEncrypted: said['encrypted'] === true, ...since };
};

export const writeEnd = async (
  shelf: Shelf,
  { position, state, isEncrypted, since }: LogsEnd,
  signal: AbortSignal,
): Promise<void> => {
  const before = state.map(showPoint).join();
  const said = { v: 1, position: showPoint(position), state: before, encrypted: isEncrypted, since };
  const text = JSON.stringify(said);
  const body = (async function* () {
    yield Buffer.from(`${text}\n`);
  })();
  await shelf.store.put(endKey(shelf), body, signal);
};
