/** Reads what a repository holds (`pgbackrest info`), and picks the backup for a restore. */
import { join } from 'node:path';
import * as z from 'zod';
import { mkdir } from '../../host/files/guarded.ts';
import { forChild, inDirectory } from '../../host/files/links.ts';
import { showMoment } from '../../lib/moment.ts';
import { OperatorError } from '../../model/errors.ts';
import { batchName, settledEnd } from '../../model/wal-transfer.ts';
import type { BackupLine } from '../report/backup.ts';
import { isAccessible, runTool } from '../runner/tool.ts';
import { checkMounted } from '../store/mounts.ts';
import { pgbackrest, pgbackrestError, type Work, whereOf } from './tool.ts';

const database = z.object({ id: z.number() });
const stanzaSchema = z.object({
  cipher: z.string().optional(),
  status: z.object({ code: z.number(), message: z.string() }),
  repo: z.array(z.object({ status: z.object({ message: z.string() }) })).default([]),
  db: z.array(z.object({ id: z.number(), version: z.string() })),
  archive: z.array(z.object({ id: z.string(), database, max: z.string().nullable() })),
  backup: z.array(
    z.object({
      label: z.string(),
      type: z.string(),
      database,
      error: z.boolean().optional(),
      annotation: z.record(z.string(), z.string()).nullish(),
      archive: z.object({ stop: z.string() }),
      lsn: z.object({ stop: z.string() }).optional(),
      timestamp: z.object({ start: z.number(), stop: z.number() }),
      info: z.object({ size: z.number(), repository: z.object({ delta: z.number() }) }),
    }),
  ),
});

export const keepAnnotation = 'hostkeel-keep';

export interface Stored {
  readonly id: string;
  readonly isFull: boolean;
  /** ms since 1970. */
  readonly began: number;
  readonly ended: number;
  /** PostgreSQL's major version. */
  readonly version: string;
  readonly timeline: number;
  /** The newest WAL segment that is archived of the same database. Those of a batch count once it is whole. */
  readonly lastSegment: string | undefined;
  /** It was made under the default retention. */
  readonly hasDefaultKeep?: true;
  readonly line: BackupLine;
}

export interface RepositoryCatalog {
  /** Whether the repository was set up for a database. */
  readonly hasStanza: boolean;
  /** The folder of the archived WAL, such as `15-1`. */
  readonly archiveId?: string;
  /** The newest comes last. */
  readonly backups: readonly Stored[];
}

/** The codes of `info` for ok, no stanza, no valid backup, and no stanza data. Any other means that the repository was not read. */
const seen = { ok: 0, noStanza: 1, noBackup: 2, noData: 3 };

export const timelineOf = (segment: string): number => Number.parseInt(segment.slice(0, 8), 16);

/** `info` exits with 0 even if it cannot read the repository. That must never pass for an empty one. */
export const parseRepositoryInfo = (
  { repository }: Pick<Work, 'repository'>,
  json: string,
): RepositoryCatalog => {
  // With a wrong key, its message quotes what it decrypted, control characters included.
  const parsed: unknown = JSON.parse(json.replaceAll(/\p{Cc}/gu, ' '));
  const [{ status, repo, db, archive, backup, cipher }] = z.tuple([stanzaSchema]).parse(parsed);
  if (!Object.values(seen).includes(status.code))
    throw pgbackrestError(repository, repo[0]?.status.message ?? status.message);
  const backups = backup.map(({ label: id, type, timestamp, info, ...one }): Stored => {
    const began = timestamp.start * 1_000;
    const ended = timestamp.stop * 1_000;
    const version = db.find((known) => known.id === one.database.id)?.version ?? '';
    const line: BackupLine = {
      id,
      ...(one.error === true ? { problem: 'the server had pages with wrong checksums' } : {}),
      began: new Date(began).toISOString(),
      ended: new Date(ended).toISOString(),
      serverVersion: version,
      dialect: 'postgresql',
      type: type === 'full' ? 'full' : 'incremental',
      position: one.lsn?.stop ?? one.archive.stop,
      dataBytes: info.size,
      storedBytes: info.repository.delta,
      encrypted: cipher !== undefined && cipher !== 'none',
    };
    const lastSegment = archive.find((known) => known.database.id === one.database.id)?.max ?? undefined;
    const timeline = timelineOf(one.archive.stop);
    const keeps = one.annotation?.[keepAnnotation] !== undefined && ({ hasDefaultKeep: true } as const);
    return { id, isFull: type === 'full', began, ended, version, timeline, lastSegment, ...keeps, line };
  });
  const archiveId = archive.at(-1)?.id;
  return {
    hasStanza: status.code === seen.ok || status.code === seen.noBackup,
    ...(archiveId && { archiveId }),
    backups,
  };
};

/** A directory that is missing may be on a disk that is not mounted, so it does not count as empty. */
const needDirectory = async (path: string): Promise<void> => {
  await checkMounted(path);
  if (await isAccessible(path)) return;
  throw new OperatorError(
    'unavailable',
    `backup.target: there is no directory ${path}`,
    'make it, or mount its disk',
  );
};

/** The batch is read after the catalog: once it is another, all that the catalog has seen is whole. */
const settled = async (work: Work, catalog: RepositoryCatalog): Promise<RepositoryCatalog> => {
  if (catalog.backups.length === 0) return catalog;
  const folder = `archive/${work.repository.stanza}/${catalog.archiveId}`;
  if ((await pgbackrest(work, 'repo-ls', `--filter=^${batchName}$`, folder)).trim() === '') return catalog;
  const batch = await pgbackrest(work, 'repo-get', `${folder}/${batchName}`);
  const backups = catalog.backups.map((one) => ({
    ...one,
    lastSegment: one.lastSegment && settledEnd(one.lastSegment, batch),
  }));
  return { ...catalog, backups };
};

export const readRepositoryCatalog = async (work: Work): Promise<RepositoryCatalog> => {
  const { target, configPath } = work.repository;
  if (!(await isAccessible(configPath)))
    throw new OperatorError(
      'unavailable',
      `${configPath} is not written yet, or only root may read it`,
      'run this as root; agent status says what the service waits for',
    );
  if (target.kind === 'directory') await needDirectory(target.path);
  return settled(work, parseRepositoryInfo(work, await pgbackrest(work, 'info', '--output=json')));
};

/** Makes the repository's folder in a directory. The account may have had another number on the host that wrote it. */
export const ownFolder = async ({ repository, signal }: Work): Promise<void> => {
  const { target, folder, server } = repository;
  if (target.kind !== 'directory') return;
  await needDirectory(target.path);
  const folderPath = join(target.path, folder);
  await mkdir(folderPath, { recursive: true, mode: 0o755 });
  await inDirectory(folderPath, async (pinned) => {
    const path = forChild(pinned);
    await runTool(['install', '-d', '-m', '750', '-o', server.user, '-g', server.user, path], signal);
    const adopt = ['find', path, '-maxdepth', '1', '!', '-user', server.user];
    await runTool([...adopt, '-exec', 'chown', '-hR', `${server.user}:`, '{}', '+'], signal);
  });
};

/** The backup whose id is or starts with `id`, else the newest. With `moment`, it must have ended before that. */
export const pick = (
  { repository }: Pick<Work, 'repository'>,
  { backups }: RepositoryCatalog,
  id: string | undefined,
  moment = Number.POSITIVE_INFINITY,
): Stored => {
  const where = whereOf(repository);
  const exact = backups.filter((one) => one.id === id);
  const named = exact.length > 0 ? exact : backups.filter((one) => one.id.startsWith(id ?? ''));
  const [first] = named;
  if (first === undefined) {
    const remedy = id === undefined ? 'agent backup now' : 'agent backup list';
    throw new OperatorError(
      'unavailable',
      `there is no backup ${id === undefined ? '' : `${id} `}in ${where}`,
      remedy,
    );
  }
  if (id !== undefined && named.length > 1)
    throw new OperatorError(
      'usage',
      `${named.length} backups begin with ${id}`,
      'name one: agent backup list',
    );
  const found = named.findLast(({ ended }) => ended < moment);
  if (found !== undefined) return found;
  throw new OperatorError(
    'unavailable',
    `backup ${first.id} ended at ${showMoment(first.ended)}, and nothing before it can be restored${id === undefined ? '' : ' from it'}`,
    'choose a later time',
  );
};
