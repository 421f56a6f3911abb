/** Opens the repository of a clone's origin, and chooses the backups to try. What cannot work is refused before anything is fetched. */

import { join, posix } from 'node:path';
import * as z from 'zod';
import { rm } from '../../../host/files/guarded.ts';
import { reveal } from '../../../host/reveal.ts';
import { showMoment } from '../../../lib/moment.ts';
import { inFlightMs, type PostgresqlClone } from '../../../model/clone.ts';
import { OperatorError } from '../../../model/errors.ts';
import { cloneKeys } from '../../../model/key-names.ts';
import { type Repository, repositoryFolderOf } from '../../../model/repository.ts';
import type { Text } from '../../../model/secret.ts';
import { accessRemedy, asOption, keyRemedy, noOrigin, noSuchBackup, tooEarly } from '../../clone/origin.ts';
import { isAccessible, runTool } from '../../runner/tool.ts';
import { type RepositoryCatalog, readRepositoryCatalog, timelineOf } from '../catalog.ts';
import { type End, leadsTo, type Route, readTimelines, routeAmong } from '../timelines.ts';
import { ask, pgbackrest, programOf, type Socket, type Work, writeAsServer } from '../tool.ts';

/** Nothing is scheduled in an origin's repository. */
const unscheduled = { full: { every: Number.POSITIVE_INFINITY }, scratch: '' };

export const originOf = ({ of, from, server }: PostgresqlClone, runtime: string): Repository => ({
  target: from,
  folder: repositoryFolderOf(of),
  configPath: join(runtime, 'pgbackrest.conf'),
  stanza: 'db',
  ...unscheduled,
  server,
});

/** The configuration has the origin's key, so it exists only in memory, and only meanwhile. */
export const withSettings = async <T>(work: Work, settings: Text, use: () => Promise<T>): Promise<T> => {
  const { configPath, server } = work.repository;
  const directory = posix.dirname(configPath);
  await runTool(['install', '-d', '-m', '700', '-o', server.user, '-g', server.user, directory], work.signal);
  try {
    await writeAsServer(work, configPath, reveal(settings));
    return await use();
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
};

const listing = z.record(z.string(), z.object({ type: z.string(), time: z.number().optional() }));

const list = async (work: Work, ...args: readonly string[]) =>
  Object.entries(
    listing.parse(JSON.parse(await pgbackrest(work, 'repo-ls', '--output=json', ...args))),
  ).filter(([name]) => name !== '.');

const neighbours = async (work: Work, { from }: PostgresqlClone): Promise<readonly string[]> => {
  const top = posix.join('/', from.kind === 's3' ? from.prefix : from.path, 'pgbackrest');
  return (await list(work, `--repo1-path=${top}`))
    .filter(([, { type }]) => type === 'path')
    .map(([name]) => name);
};

/** pgBackRest's remedies name the keys of `backup`. */
const remedyFor = (clone: PostgresqlClone, { message, remedy }: OperatorError): string => {
  if (/CryptoError|FormatError|cipher/.test(message))
    return `${keyRemedy(clone)}; if its backups are not encrypted, remove "${cloneKeys.encryption}"`;
  if (/ 403 |role to retrieve temporary credentials/.test(message)) return accessRemedy;
  return remedy
    .replaceAll('backup.target', 'clone.from')
    .replaceAll(/backup\.(?=region|endpoint|ca_file)/g, 'clone.');
};

const readOrigin = async (work: Work, clone: PostgresqlClone): Promise<RepositoryCatalog> => {
  if (clone.from.kind === 'directory' && !(await isAccessible(clone.from.path)))
    throw new OperatorError(
      'unavailable',
      `clone.from: there is no directory ${clone.from.path}`,
      'mount its disk',
    );
  const catalog = await readRepositoryCatalog(work).catch((error: unknown) => {
    throw error instanceof OperatorError
      ? new OperatorError(error.exit, error.message, remedyFor(clone, error))
      : error;
  });
  if (catalog.backups.length > 0) return catalog;
  throw noOrigin(clone, await neighbours(work, clone).catch(() => []));
};

export const endOf = ({ start: { moment, alone } }: PostgresqlClone): End =>
  moment !== undefined ? { moment } : alone ? undefined : 'latest';

/** A copy of a bucket may list backups whose files have not arrived. So many are tried. */
const mostTried = 3;

export interface ClonePlan {
  readonly catalog: RepositoryCatalog;
  /** The best first. */
  readonly routes: readonly [Route, ...Route[]];
}

export const planClone = async (work: Work, clone: PostgresqlClone): Promise<ClonePlan> => {
  const catalog = await readOrigin(work, clone);
  const { which, moment = Number.POSITIVE_INFINITY } = clone.start;
  const named = catalog.backups.filter(({ id }) => which === 'latest' || id === which);
  const [oldest] = named;
  if (oldest === undefined)
    throw noSuchBackup(
      clone,
      catalog.backups.map(({ id }) => id),
    );
  if (oldest.ended >= moment) throw tooEarly(clone, moment, oldest.ended);
  if (Number.isFinite(moment) && moment > Date.now())
    throw new OperatorError(
      'refused',
      `${showMoment(moment)} is in the future`,
      'set clone.to to latest, or to a past moment in UTC',
    );
  const timelines = await readTimelines(work, catalog);
  const wanted = { id: which === 'latest' ? undefined : which, to: endOf(clone) };
  const best = routeAmong(work, catalog, timelines, wanted);
  const { version, id } = best.backup;
  if (clone.version !== undefined && `${clone.version}` !== version)
    throw new OperatorError(
      'refused',
      `backup ${id} of ${clone.of} is of PostgreSQL ${version}`,
      `set version: ${version}`,
    );
  await programOf(work, version, 'postgres');
  const older = named
    .filter((one) => one.ended < best.backup.ended && one.version === version)
    .filter((one) => timelines.some((line) => line.id === best.timeline && leadsTo(one, line)))
    .toReversed()
    .slice(0, mostTried - 1);
  return { catalog, routes: [best, ...older.map((backup) => ({ backup, timeline: best.timeline }))] };
};

/**
 * Whether the replay of all WAL has ended at a gap. Throws unless the gap is so young that a copy of the bucket ends there. `at`: the
 * server that has replayed it.
 */
export const endsAtGap = async (
  work: Work,
  { catalog }: ClonePlan,
  { backup, timeline }: Route,
  at: Socket,
): Promise<boolean> => {
  const { lastSegment } = backup;
  const reached = (await ask(work, at, 'SELECT pg_walfile_name(pg_last_wal_replay_lsn())')).slice(8);
  if (lastSegment === undefined || timelineOf(lastSegment) !== timeline || reached >= lastSegment.slice(8))
    return false;
  const folder = `archive/${work.repository.stanza}/${catalog.archiveId}`;
  const stored = (await list(work, '--recurse', folder)).flatMap(([name, { time }]) => {
    const segment = /\/[0-9A-F]{8}([0-9A-F]{16})-/.exec(name)?.[1];
    return segment === undefined || time === undefined ? [] : [{ segment, ms: time * 1_000 }];
  });
  const later = stored.filter(({ segment }) => segment > reached).map(({ ms }) => ms);
  const spanMs =
    later.reduce((a, b) => Math.max(a, b), 0) -
    later.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  if (spanMs <= inFlightMs) return true;
  const last = Number(
    await ask(work, at, 'SELECT floor(extract(epoch FROM pg_last_xact_replay_timestamp())) * 1000'),
  );
  throw new OperatorError(
    'refused',
    `the WAL after backup ${backup.id} has a gap, and the archive continues for over an hour behind it`,
    `to take what was written before the gap, set clone.to to ${last > backup.ended ? asOption(last) : 'backup'}`,
  );
};
