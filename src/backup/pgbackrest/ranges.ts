/** The time ranges that a restore can reach. PostgreSQL stops at a moment only if a later transaction has ended in the WAL. */
import { wholeSecond } from '../../lib/moment.ts';
import type { RestorableRange } from '../../model/backup.ts';
import { type RepositoryCatalog, type Stored, timelineOf } from './catalog.ts';
import { segmentsAlong, segmentsIn } from './continuity.ts';
import { acrossFailovers, leadsTo, positionOf, type Timeline } from './timelines.ts';
import { outputOf, pgbackrest, pgbackrestOf, programOf, type Work } from './tool.ts';

/** Arguments: a segment, pg_waldump, and pgBackRest's command line. Prints the segment's size, and its last commit or abort. */
const inspection = `set -e
name=$1 waldump=$2; shift 2
folder=$(mktemp -d); trap 'rm -r "$folder"' EXIT
"$@" archive-get "$name" "$folder/$name" >&2
stat -c %s "$folder/$name"
TZ=UTC "$waldump" --rmgr=Transaction "$folder/$name" | grep -oE 'desc: (COMMIT|ABORT) [0-9-]+ [0-9:]+' | tail -n 1`;

/** `endedAt`: the second in which the last transaction of the segment ended, ms since 1970. */
const inspect = async (work: Work, { version }: Stored, name: string) => {
  const tools = [await programOf(work, version, 'pg_waldump'), ...pgbackrestOf(work.repository)];
  const [bytes = '', last = ''] = (
    await outputOf(work, ['sh', '-c', inspection, 'sh', name, ...tools])
  ).split('\n');
  const [, , day, time] = last.split(' ');
  return { bytes: BigInt(bytes), endedAt: day === undefined ? undefined : Date.parse(`${day}T${time}Z`) };
};

/** Each segment is a download, so it goes back in growing steps. The answer may be early, but never late. */
const lastEndIn = async (work: Work, backup: Stored, names: readonly string[]): Promise<number> => {
  for (let back = 1; back <= names.length; back += Math.ceil(back / 4)) {
    const { endedAt } = await inspect(work, backup, names.at(-back) ?? '');
    if (endedAt !== undefined) return endedAt;
  }
  return 0;
};

/** The names of all archived segments, in order. */
const allSegments = async (work: Work, archiveId: string): Promise<ReadonlySet<string>> => {
  const listed = await pgbackrest(work, 'repo-ls', `archive/${work.repository.stanza}/${archiveId}`);
  const names: (readonly string[])[] = [];
  for (const folder of listed.match(/^[0-9A-F]{16}$/gm) ?? [])
    names.push(await segmentsIn(work, archiveId, folder));
  return new Set(names.flat().toSorted());
};

const iso = (ms: number): string => new Date(ms).toISOString();

/** Each rewind ends a range: a moment means the timeline that the server was on then. */
export const readRanges = async (
  work: Work,
  catalog: RepositoryCatalog,
  timelines: readonly Timeline[],
): Promise<readonly RestorableRange[]> => {
  const newest = catalog.backups.at(-1);
  const { archiveId } = catalog;
  if (newest?.lastSegment === undefined || archiveId === undefined) return [];
  const stored = await allSegments(work, archiveId);
  const { bytes } = await inspect(work, newest, newest.lastSegment);
  const eras = acrossFailovers(catalog, timelines);
  const ranges: RestorableRange[] = [];
  for (const [at, era] of eras.entries()) {
    const until = Math.min(...eras.slice(at + 1).map(({ began }) => began));
    const last = [...stored].findLast((name) => timelineOf(name) === era.id);
    if (last === undefined || until <= era.began) continue;
    let reached = 0n;
    for (const backup of catalog.backups.filter(
      (one) => one.lastSegment === newest.lastSegment && leadsTo(one, era),
    )) {
      const stop = positionOf(backup.line.position ?? '') ?? 0n;
      if (stop <= reached) continue;
      const names = segmentsAlong(era, stop - 1n, last, bytes);
      const missing = names.find((name) => !stored.has(name));
      const whole = missing === undefined ? names : names.slice(0, names.indexOf(missing));
      reached = ((stop - 1n) / bytes + BigInt(whole.length)) * bytes;
      const from = wholeSecond(Math.max(backup.ended, era.began)) + 1_000;
      const to = Math.min(await lastEndIn(work, backup, whole), wholeSecond(until));
      const stops = missing && { stops: `the archive lacks the WAL segment ${missing}` };
      if (from <= to) ranges.push({ from: iso(from), to: iso(to), ...stops });
    }
  }
  return ranges;
};
