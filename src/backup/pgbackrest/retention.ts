/**
 * What pgBackRest keeps after a backup. The default holds only in a repository that a new database has begun. Each backup there carries
 * an annotation that says so, which outlives the hosts.
 */

import { join } from 'node:path';
import { readFile } from '../../host/files/guarded.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import { defaultKeep, type Retention } from '../../model/backup.ts';
import { databaseFactsOf } from '../../model/formed.ts';
import { type Repository, retentionOptions } from '../../model/repository.ts';
import { showKeep } from '../report/backup.ts';
import { keepAnnotation, type RepositoryCatalog } from './catalog.ts';
import type { Work } from './tool.ts';

const isNew = async ({ server }: Repository): Promise<boolean> => {
  const marker = parseJson(await readFile(join(server.datadir, server.marker), 'utf8').catch(() => ''));
  return isFields(marker) && databaseFactsOf(Number(marker['defaults'] ?? 0)).hadBackupDefaults;
};

/** Undefined keeps all. */
export const keepOf = async (
  repository: Repository,
  { backups }: RepositoryCatalog,
): Promise<Retention | undefined> => {
  const { keep } = repository;
  if (keep !== undefined) return keep === 'all' ? undefined : keep;
  const hasDefault =
    backups.length === 0 ? await isNew(repository) : backups.some((one) => one.hasDefaultKeep);
  return hasDefault ? defaultKeep : undefined;
};

interface NextBackup {
  readonly kind: 'full' | 'incr';
  /** The id of the last verified backup. */
  readonly verified: string | undefined;
  readonly now: number;
}

/**
 * The retention that also keeps the last verified backup, and all after it, if `keep` would not. Only with `verify`: otherwise one
 * verification by hand would keep everything for good.
 */
export const sparing = (
  { keep, verify }: { readonly keep?: Retention | undefined; readonly verify?: number | undefined },
  { backups }: RepositoryCatalog,
  { kind, verified, now }: NextBackup,
): Retention | undefined => {
  const fulls = backups.filter(({ isFull }) => isFull);
  // The label of an incremental backup begins with that of its full one.
  const own = fulls.findIndex(({ id }) => verified?.startsWith(id));
  if (keep === undefined || verify === undefined || own < 0) return undefined;
  const count = fulls.length - own + (kind === 'full' ? 1 : 0);
  const isAtRisk = 'count' in keep ? count > keep.count : now - (fulls[own + 1]?.ended ?? now) >= keep.ms;
  return isAtRisk ? { count } : undefined;
};

/** For `pgbackrest backup`. */
export const retentionArguments = async (
  { repository }: Work,
  before: RepositoryCatalog,
  next: NextBackup,
): Promise<readonly string[]> => {
  const keep = await keepOf(repository, before);
  if (keep === undefined) return [];
  const options = retentionOptions(sparing({ keep, verify: repository.verify }, before, next) ?? keep);
  return [
    ...Object.entries(options).map(([name, value]) => `--${name}=${value}`),
    ...(repository.keep === undefined ? [`--annotation=${keepAnnotation}=${showKeep(keep)}`] : []),
  ];
};
