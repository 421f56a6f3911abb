/**
 * Chooses a backup and a timeline for a restore. Each recovery begins a new timeline, which leaves its parent at some position.
 * A backup made on the parent after that position does not lead to the new one.
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { showMoment } from '../../lib/moment.ts';
import { historyName, parseLsn } from '../../lib/postgresql-wal.ts';
import { OperatorError } from '../../model/errors.ts';
import { pick, type RepositoryCatalog, type Stored, timelineOf } from './catalog.ts';
import { outputOf, pgbackrest, type Work } from './tool.ts';

/** Undefined: the backup alone. A moment, in ms since 1970: what was committed before it. */
export type End = 'latest' | { readonly moment: number } | undefined;

export interface Timeline {
  readonly id: number;
  /** From when on the service's server was on it, ms since 1970. */
  readonly began: number;
  /** For each ancestor, the position at which this one has left it. */
  readonly left: ReadonlyMap<number, bigint>;
  /** It began by a standby's promotion, which gave up nothing that a client was promised. */
  readonly isFailover?: boolean;
}

export const positionOf = (text: string): bigint | undefined =>
  /^[0-9A-F]+\/[0-9A-F]+$/i.test(text) ? parseLsn(text) : undefined;

const beganLine = (id: number): string => `# hostkeel: timeline ${id} began at `;

/** The newest timeline of a history file that began with a restore; else 1. A file has the lines of all its ancestors. */
export const lastRestoredIn = (history: string): number =>
  Number([...history.matchAll(/^# hostkeel: timeline (\d+) began at /gm)].at(-1)?.[1] ?? 1);

/** Reads a history file. `storedAt` stands in where no agent has written the time into it. */
export const parseHistory = (id: number, text: string, storedAt: number): Timeline => {
  const lines = text.split('\n');
  const noted = Date.parse(
    lines.find((line) => line.startsWith(beganLine(id)))?.slice(beganLine(id).length) ?? '',
  );
  const left = lines.flatMap((line) => {
    const [, parent, position = ''] = /^\s*(\d+)\t(\S+)/.exec(line) ?? [];
    const at = positionOf(position);
    return at === undefined ? [] : [[Number(parent), at] as const];
  });
  const reason = lines.findLast((line) => /^\s*\d+\t/.test(line)) ?? '';
  const isFailover = Number.isNaN(noted) && reason.endsWith('no recovery target specified');
  return { id, began: Number.isNaN(noted) ? storedAt : noted, left: new Map(left), isFailover };
};

/** A copy of the repository has new file times, so the time goes into the history file, as a comment, before that is archived. */
export const noteBeginning = async (work: Work, directory: string, now: Date): Promise<void> => {
  const wal = join(directory, 'pg_wal');
  const name = (await readdir(wal))
    .filter((one) => /^[0-9A-F]{8}\.history$/.test(one))
    .toSorted()
    .at(-1);
  if (name === undefined) return;
  const input = `${beganLine(Number.parseInt(name, 16))}${now.toISOString()}\n`;
  await outputOf(work, ['dd', `of=${join(wal, name)}`, 'oflag=append', 'conv=notrunc,fsync', 'status=none'], {
    input,
  });
};

const listing = z.record(z.string(), z.object({ time: z.number().optional() }));

/** Reads the repository's timelines, oldest first. `only`: the one whose history file is needed, since each is a request. */
export const readTimelines = async (
  work: Work,
  { archiveId, backups }: RepositoryCatalog,
  only?: number,
): Promise<readonly Timeline[]> => {
  const timelines: Timeline[] = [{ id: 1, began: 0, left: new Map() }];
  if (archiveId === undefined) return timelines;
  const folder = `archive/${work.repository.stanza}/${archiveId}`;
  const listed = await pgbackrest(
    work,
    'repo-ls',
    '--output=json',
    '--filter=^[0-9A-F]{8}\\.history$',
    folder,
  );
  for (const [name, { time = 0 }] of Object.entries(listing.parse(JSON.parse(listed)))) {
    if (!name.endsWith('.history') || name === historyName(1)) continue;
    const id = Number.parseInt(name, 16);
    if (id !== (only ?? id)) continue;
    const backedUp = backups.find(({ timeline }) => timeline === id)?.began ?? Number.POSITIVE_INFINITY;
    const text = await pgbackrest(work, 'repo-get', `${folder}/${name}`);
    timelines.push(parseHistory(id, text, Math.min(time * 1_000, backedUp)));
  }
  // Backups were added to a server that had been restored before, so its history file is not archived.
  for (const { timeline: id, began } of backups)
    if (timelines.every((one) => one.id !== id)) timelines.push({ id, began, left: new Map() });
  return timelines.toSorted((a, b) => a.id - b.id);
};

export const leadsTo = ({ timeline, line }: Stored, { id, left }: Timeline): boolean => {
  const end = positionOf(line.position ?? '');
  const fork = left.get(timeline);
  return timeline === id || (end !== undefined && fork !== undefined && end <= fork);
};

export interface Route {
  readonly backup: Stored;
  readonly timeline: number;
}

/**
 * After a failover, the old primary's last commits are archived only on the new timeline. So that stands for its parent's
 * moments too, once the archive has a segment of it.
 */
export const acrossFailovers = (
  { backups }: RepositoryCatalog,
  timelines: readonly Timeline[],
): readonly Timeline[] => {
  const { lastSegment } = backups.at(-1) ?? {};
  return timelines.flatMap((one) => {
    if (!one.isFailover) return [one];
    if (lastSegment !== undefined && one.id > timelineOf(lastSegment)) return [];
    const origin = timelines.findLast(({ id, isFailover }) => !isFailover && one.left.has(id));
    return [{ ...one, began: origin?.began ?? 0 }];
  });
};

/** A moment means the timeline that the server was on then. A named backup is followed as far as any timeline goes on from it. */
export const routeAmong = (
  work: Pick<Work, 'repository'>,
  catalog: RepositoryCatalog,
  stored: readonly Timeline[],
  { id, to }: { readonly id: string | undefined; readonly to: End },
): Route => {
  const timelines = acrossFailovers(catalog, stored);
  const moment = typeof to === 'object' ? to.moment : Number.POSITIVE_INFINITY;
  if (typeof to === 'object' && moment > Date.now())
    throw new OperatorError(
      'unavailable',
      `${showMoment(moment)} is in the future`,
      'choose an earlier time, or --to latest',
    );
  const named = pick(work, catalog, id, moment);
  if (id !== undefined && typeof to !== 'object')
    return {
      backup: named,
      timeline: timelines.findLast((one) => leadsTo(named, one))?.id ?? named.timeline,
    };
  const then = timelines.findLast(({ began }) => began < moment);
  const backup = (id === undefined ? catalog.backups : [named]).findLast(
    (one) => one.ended < moment && then !== undefined && leadsTo(one, then),
  );
  if (backup !== undefined && then !== undefined) return { backup, timeline: then.id };
  throw new OperatorError(
    'unavailable',
    `backup ${named.id} has data that was given up when the database was rewound, at ${showMoment(then?.began ?? 0)}`,
    id === undefined
      ? `choose an earlier time, or that backup: --from ${named.id}`
      : 'leave out --from, or choose an earlier time',
  );
};

export const routeTo = async (
  work: Work,
  catalog: RepositoryCatalog,
  wanted: Parameters<typeof routeAmong>[3],
): Promise<Route> => routeAmong(work, catalog, await readTimelines(work, catalog), wanted);
