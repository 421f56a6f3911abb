/** Throws away cached things that were not used for long and that nothing stands on. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { withLock } from './lock.ts';
import { cacheRoot } from './paths.ts';
import { readRecord, recordedBeds } from './record.ts';

const weekMs = 7 * 24 * 3600 * 1000;

/** What `cached` makes is named so; other things in the folder are none of our business. */
const isOurs = (entry: string): boolean =>
  /^(base|build|mariadb|mysql|mysql-server|percona|percona-orchestrator|repository|tools|node|agent|package-.+|kept-package|programs|launched|image-.+|saved-.+)-[0-9a-f]{12}$/.test(
    entry,
  );

/** All layers that hosts of recorded beds are mounted on. */
const layersInUse = (): readonly string[] =>
  recordedBeds().flatMap((bed) => readRecord(bed)?.hosts.flatMap((host) => host.lower) ?? []);

/** Removes what is older than `ageMs` since its last use; answers a line for each. */
export const cleanCache = async (ageMs: number = weekMs): Promise<readonly string[]> => {
  if (!existsSync(cacheRoot())) return [];
  const used = layersInUse();
  const removed: string[] = [];
  for (const entry of readdirSync(cacheRoot()).filter(isOurs)) {
    const path = join(cacheRoot(), entry);
    const busy = used.some((layer) => layer === path || layer.startsWith(`${path}/`));
    if (busy || Date.now() - statSync(path).mtimeMs < ageMs) continue;
    await withLock(join(cacheRoot(), '.locks', entry), () => rm(path, { recursive: true, force: true }));
    removed.push(`removed ${path}`);
  }
  return removed;
};
