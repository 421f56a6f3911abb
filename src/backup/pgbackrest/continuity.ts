/** Walks the archive from the newest backup to its end, across timelines, and fills gaps from this server's WAL. */

import { readFile } from '../../host/files/guarded.ts';
import { messageOf } from '../../lib/message.ts';
import { historyName, segmentName, segmentStart } from '../../lib/postgresql-wal.ts';
import { counted } from '../../lib/style.ts';
import type { BackupJobStatus } from '../../model/backup-status.ts';
import { isAccessible } from '../runner/tool.ts';
import { type RepositoryCatalog, timelineOf } from './catalog.ts';
import { askServer, type Kind, timelineNow } from './take.ts';
import { leadsTo, parseHistory, positionOf, readTimelines, type Timeline } from './timelines.ts';
import { pgbackrest, type Work } from './tool.ts';

/** The segments that a recovery reads from a position up to `last`. One in which a timeline forks is read from the child. */
export const segmentsAlong = (
  { id, left }: Timeline,
  from: bigint,
  last: string,
  segmentBytes: bigint,
): readonly string[] => {
  const names = [] as string[];
  const forks = [...left];
  const end = segmentStart(last, segmentBytes) + segmentBytes;
  for (let start = from - (from % segmentBytes); start < end; start += segmentBytes) {
    const [timeline = id] = forks.find(([, fork]) => start + segmentBytes <= fork) ?? [];
    names.push(segmentName(timeline, start, segmentBytes));
  }
  return names;
};

/** The segments in one folder of the archive. Neither a .partial nor an unfinished upload counts. */
export const segmentsIn = async (
  work: Work,
  archiveId: string,
  folder: string,
): Promise<readonly string[]> => {
  const listed = await pgbackrest(
    work,
    'repo-ls',
    `archive/${work.repository.stanza}/${archiveId}/${folder}`,
  );
  return listed.match(/^[0-9A-F]{24}(?=-[0-9a-f]{40}(\.\w+)?$)/gm) ?? [];
};

const missingAmong = async (
  work: Work,
  archiveId: string,
  names: readonly string[],
): Promise<readonly string[]> => {
  const missing: string[] = [];
  for (const [folder, wanted] of Map.groupBy(names, (name) => name.slice(0, 16))) {
    const stored = new Set(await segmentsIn(work, archiveId, folder));
    missing.push(...wanted.filter((name) => !stored.has(name)));
  }
  return missing;
};

/** Whether this server is on that timeline, and not on another of the same number. */
const isOn = async (work: Work, { id, left }: Timeline): Promise<boolean> => {
  const path = `${work.repository.server.datadir}/pg_wal/${historyName(id)}`;
  const own = parseHistory(id, await readFile(path, 'utf8').catch(() => ''), 0);
  return (
    (await timelineNow(work)) === id && [...left].every(([parent, fork]) => own.left.get(parent) === fork)
  );
};

/** Only a segment that is marked as done is whole. Any other file of that name may be a recycled one. */
const push = async (work: Work, name: string): Promise<void> => {
  const wal = `${work.repository.server.datadir}/pg_wal`;
  if ((await isAccessible(`${wal}/archive_status/${name}.done`)) && (await isAccessible(`${wal}/${name}`)))
    await pgbackrest(work, 'archive-push', `${wal}/${name}`);
};

/** Says what is still missing afterwards; undefined if nothing is. A backup that does not lead to the archive's end is not walked. */
export const fillGaps = async (work: Work, catalog: RepositoryCatalog): Promise<string | undefined> => {
  const backup = catalog.backups.at(-1);
  const { archiveId } = catalog;
  const last = backup?.lastSegment;
  const stop = positionOf(backup?.line.position ?? '');
  if (backup === undefined || last === undefined || stop === undefined || archiveId === undefined)
    return undefined;
  const timeline = (await readTimelines(work, catalog, timelineOf(last))).find(
    ({ id }) => id === timelineOf(last),
  );
  if (timeline === undefined) return `the archive lacks ${historyName(timelineOf(last))}`;
  if (!leadsTo(backup, timeline)) return undefined;
  const segmentBytes = BigInt(
    await askServer(work, "SELECT setting FROM pg_settings WHERE name = 'wal_segment_size'"),
  );
  const found = await missingAmong(work, archiveId, segmentsAlong(timeline, stop - 1n, last, segmentBytes));
  if (found.length > 0 && (await isOn(work, timeline))) for (const name of found) await push(work, name);
  const missing = await missingAmong(work, archiveId, found);
  return missing.length === 0
    ? undefined
    : `the archive lacks ${counted(missing.length, 'WAL segment')} after backup ${backup.id}, first ${missing[0]}`;
};

/** For a timer's run: what its check is to say, and the backup that a gap makes due. A failed walk holds up no backup. */
export const walkArchive = async (
  work: Work,
  catalog: RepositoryCatalog,
): Promise<Pick<BackupJobStatus, 'gap'> & { readonly due?: Kind }> => {
  const after = catalog.backups.at(-1)?.id ?? '';
  try {
    const gap = await fillGaps(work, catalog);
    if (gap === undefined) return {};
    const because = `${gap}, so no moment from there to the next backup can be restored`;
    return { gap: { after, because }, due: work.repository.incremental === undefined ? 'full' : 'incr' };
  } catch (error) {
    // A server that has stopped meanwhile says nothing about the archive.
    if ((await timelineNow(work).catch(() => undefined)) === undefined) return {};
    return { gap: { after, because: `the archive cannot be searched for gaps: ${messageOf(error)}` } };
  }
};
