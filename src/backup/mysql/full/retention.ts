/** Removes backups from a target: interrupted ones, and those beyond the retention count or age. */
import { isBackupId, type Retention } from '../../../model/backup.ts';
import { type BackupCatalog, type CatalogEntry, draftEntries, readCatalog, removeEntry } from './catalog.ts';
import { type Host, isOf } from './id.ts';
import { belongsToIncarnation, type IncarnationId } from './manifest.ts';
import { hasFailed } from './verification.ts';
import { readLastVerified, verifyCatalog } from './verify-election.ts';

/** An unfinished backup with no write for this long is abandoned, ms. Its longest file takes hours. */
const abandonedMs = 2 * 24 * 3_600_000;

/** This host's own leftovers count at once: the caller holds the lock under which this host makes backups. */
export const isAbandoned = ({ id, at }: Pick<CatalogEntry, 'id' | 'at'>, host: Host, now: number): boolean =>
  isOf(id, host) || now - at > abandonedMs;

export interface RetentionInput {
  readonly keep: Retention;
  readonly incarnationId: IncarnationId;
  readonly now: number;
  /** The id of the backup just made. It is kept, whatever its timestamp. */
  readonly made?: string;
  /** The id of the backup that was verified last. It may have no result of its own. */
  readonly proved?: string | undefined;
}

/** Caps `now` at the store's newest timestamp, so that a fast clock cannot make other hosts' backups look old. */
const seen = (now: number, entries: readonly { readonly at: number }[]): number =>
  Math.min(now, Math.max(...entries.map(({ at }) => at)));

/**
 * The backups to remove. Everything newer than the oldest one to keep stays. So do, however old, the newest verified backup and the
 * newest that has not failed a verification. Backups of other incarnations stay too: after the loss of every host they are all that is left of the data, and an
 * empty successor's backups must not push them out.
 */
export const outdated = (
  all: readonly CatalogEntry[],
  { keep, incarnationId, now, made, proved }: RetentionInput,
): readonly CatalogEntry[] => {
  // Leaves alone backups of a later release, and unfinished ones.
  const listing = all.filter(
    ({ manifest }) => manifest !== undefined && belongsToIncarnation(manifest, incarnationId),
  );
  const whole = listing.filter(({ problem }) => problem === undefined);
  const first = 'count' in keep ? whole.at(-keep.count) : whole.at(-1);
  if (first === undefined) return [];
  const time = seen(now, whole);
  const unfailed = whole.filter((one) => !hasFailed(one));
  const verified = unfailed.findLast(({ id, verification }) => verification !== undefined || id === proved);
  const spared = [made, verified?.id, unfailed.at(-1)?.id];
  const isOld = ({ id, at }: CatalogEntry): boolean =>
    !spared.includes(id) && ('count' in keep || time - at > keep.ms);
  return listing.slice(0, listing.indexOf(first)).filter(isOld);
};

export interface BackupPruneOptions extends Omit<RetentionInput, 'keep'> {
  readonly host: Host;
  /** If absent, only interrupted backups are removed. */
  readonly keep: Retention | undefined;
}

/** Removes abandoned and expired backups. Returns the ids of the expired ones. */
export const pruneBackups = async (
  catalog: BackupCatalog,
  options: BackupPruneOptions,
  signal: AbortSignal,
): Promise<readonly string[]> => {
  const { store, folder } = catalog;
  const { host, keep, now } = options;
  const listing = await readCatalog(catalog, signal);
  const ended = new Set(listing.filter(({ unfinished }) => !unfinished).map(({ id }) => id));
  // Other folders may exist next to those of backups.
  const entries = [...listing, ...(await draftEntries(catalog, signal)).filter(({ id }) => isBackupId(id))];
  const time = seen(now, entries);
  const latest = new Map<string, number>();
  for (const { id, at } of entries) if (!ended.has(id)) latest.set(id, Math.max(at, latest.get(id) ?? 0));
  for (const [id, at] of latest)
    if (isAbandoned({ id, at }, host, time)) await store.discard(`${folder}/${id}`, signal);
  if (keep === undefined) return [];
  const proved = await readLastVerified(verifyCatalog(catalog, options.incarnationId), signal);
  const old = outdated(listing, { ...options, keep, proved });
  for (const { id } of old) await removeEntry(catalog, id, signal);
  return old.map(({ id }) => id);
};
