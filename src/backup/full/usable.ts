/** Which backups this host's server can restore. After a rolled-back upgrade, some are of a later series. */
import { isLaterSeries } from '../servers/series.ts';
import type { CatalogEntry } from './catalog.ts';
import { serverKinds } from './kinds.ts';
import type { Manifest } from './manifest.ts';

export const isTooNew = async ({ dialect, serverVersion }: Manifest, signal: AbortSignal): Promise<boolean> =>
  isLaterSeries(serverVersion, await serverKinds[dialect].version(signal));

/** Without the backups of a later series. The logs that were written on that series still replay on an earlier backup. */
export const withoutTooNew = async (
  listing: readonly CatalogEntry[],
  signal: AbortSignal,
): Promise<readonly CatalogEntry[]> => {
  const refused = new Set<string | undefined>();
  const byVersion = new Map(listing.map(({ manifest }) => [manifest?.serverVersion, manifest]));
  for (const [version, manifest] of byVersion)
    if (manifest && (await isTooNew(manifest, signal))) refused.add(version);
  return listing.filter(({ manifest }) => !refused.has(manifest?.serverVersion));
};

/**
 * Plans among the usable backups, if logs are replayed: without them an older backup would have less data. If none will do, the plan
 * with all backups leads to the refusal that names the series.
 */
export const preferringUsable = async <T>(
  listing: readonly CatalogEntry[],
  { replays, signal }: { readonly replays: boolean; readonly signal: AbortSignal },
  plan: (listing: readonly CatalogEntry[]) => Promise<T>,
): Promise<T> => {
  const usable = replays ? await withoutTooNew(listing, signal) : listing;
  return usable.length === listing.length ? plan(listing) : plan(usable).catch(() => plan(listing));
};
