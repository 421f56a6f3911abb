/** With which backup, and which binary logs behind it, a new cluster begins: all that is stored, whichever life it is of. */
import { showMoment } from '../../lib/moment.ts';
import type { Begin } from '../../model/backup.ts';
import type { JoiningBackup } from '../../model/copy.ts';
import { OperatorError } from '../../model/errors.ts';
import { reloadAgent } from '../../model/remedies.ts';
import { nameOf } from './logs/kind.ts';
import { type Way, wayFrom } from './logs/plan.ts';
import { lastOfEach, type Point, parsePoint, showPoint } from './logs/point.ts';
import type { Replayed } from './logs/replay.ts';
import { beyondHole, type Step } from './logs/route.ts';
import { listLogs, logShelf, readLogs } from './logs/shelf.ts';
import { UnreplayableError } from './logs/unreplayable.ts';
import type { Manifest } from './manifest.ts';
import { pick, type Shelf, type Shelved } from './shelf.ts';
import type { Standing } from './standing.ts';

/** What is restored, in this order. */
export interface Start {
  /** What is written from this second on is left out: ms since 1970, infinite for nothing. */
  readonly moment: number;
  readonly manifest: Manifest;
  readonly steps: readonly Step[];
  /** A binary log was never stored: what the later ones have cannot be had. */
  readonly isCut: boolean;
}

interface Whole extends Shelved {
  readonly manifest: Manifest;
}

const isWhole = (shelved: Shelved): shelved is Whole =>
  shelved.manifest !== undefined && shelved.problem === undefined;

/** A log that has nothing before the moment is not even fetched: it may be the one that is damaged. */
const startOf = ({ manifest }: Whole, { steps, reach, logs }: Way, moment: number): Start => {
  const end = steps.findIndex(({ log }) => Date.parse(log.first) >= moment);
  const wanted = end < 0 ? steps : steps.slice(0, end);
  const isCut =
    wanted.length === steps.length &&
    beyondHole(reach?.position ?? parsePoint(manifest.position), logs) !== undefined;
  return { manifest, moment, steps: wanted, isCut };
};

/** How many backups before the newest one are tried: each may have thousands of logs behind it. */
const mostOlder = 2;

/** Of a backup that has what only a lost server wrote, no log goes on: one that was made before leads further. */
const furthest = async (
  shelf: Shelf,
  whole: readonly Whole[],
  newest: Whole,
  moment: number,
  signal: AbortSignal,
): Promise<Start> => {
  const way = await wayFrom(shelf.store, newest, signal);
  const ended = Date.parse(newest.manifest.ended);
  const isLater = way.logs.some(({ last }) => Date.parse(last) > ended);
  if (way.reach !== undefined || !isLater) return startOf(newest, way, moment);
  const { incarnation } = newest.manifest;
  const older = whole.filter((one) => one.at < newest.at && one.manifest.incarnation === incarnation);
  for (const one of older.toReversed().slice(0, mostOlder)) {
    const other = await wayFrom(shelf.store, one, signal);
    if ((other.reach?.at ?? 0) > ended) return startOf(one, other, moment);
  }
  return startOf(newest, way, moment);
};

const endOf = ({ manifest }: Whole): number => Date.parse(manifest.ended);

/** A second is the least that one can name. */
const showEnd = (one: Whole): string => showMoment(Math.ceil(endOf(one) / 1_000) * 1_000);

/** The newest that has nothing of the moment or later. */
const newestBefore = (whole: readonly Whole[], moment: number): Whole | undefined => {
  const found = whole.findLast((one) => endOf(one) <= moment);
  const [oldest] = whole;
  if (found !== undefined || oldest === undefined) return found;
  throw new OperatorError(
    'refused',
    `${showMoment(moment)} is before the end of backup ${oldest.manifest.id}`,
    `name a moment from ${showEnd(oldest)} on in backup.begin, or an older backup`,
  );
};

/** Undefined where no backup was ever made: the cluster is the first of its name. */
export const chooseStart = async (
  shelf: Shelf,
  shelved: readonly Shelved[],
  { which, alone, moment = Number.POSITIVE_INFINITY }: Begin,
  signal: AbortSignal,
): Promise<Start | undefined> => {
  const { where } = shelf.store;
  const all = shelved.filter(isWhole);
  const id = which === 'latest' ? undefined : pick(shelved, which, where).id;
  const whole = id === undefined ? all : all.filter((one) => one.id === id);
  const newest = newestBefore(whole, moment);
  if (newest !== undefined) {
    if (alone) return { manifest: newest.manifest, moment, steps: [], isCut: false };
    if (id === undefined) return furthest(shelf, whole, newest, moment, signal);
    return startOf(newest, await wayFrom(shelf.store, newest, signal), moment);
  }
  const damaged = shelved.findLast(({ unfinished }) => unfinished !== true);
  if (damaged === undefined) return undefined;
  throw new OperatorError(
    'failed',
    `no backup in ${where} can be restored: ${damaged.id}: ${damaged.problem}`,
    'bring its files back, or leave out backup.begin for a cluster without data',
  );
};

/**
 * What to ask for instead of a start that fails at `at`, ms since 1970: all that was written before. A transaction of the second in
 * which the backup ended cannot be told from it by a moment.
 */
const beginBefore = ({ manifest: { id, ended } }: Start, at: number): string => {
  const second = Math.floor(at / 1_000) * 1_000;
  return second < Date.parse(ended) ? `${id} alone` : `${id} to ${showMoment(second).replace(' UTC', '')}`;
};

/**
 * Names what the cluster can begin with where binary logs cannot be replayed: no attempt would get further. Whatever else fails may
 * succeed the next time, and is no reason to give up what was written.
 */
export const orBefore = async <T>(start: Start, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof UnreplayableError) || error.at === undefined) throw error;
    const instead = beginBefore(start, error.at);
    throw new OperatorError(
      'failed',
      `${error.message}; to begin with what was written before, set backup.begin to "${instead}"`,
      `do so on all hosts, and reload their agents: ${reloadAgent}`,
    );
  }
};

/** Whether this host may list and read the binary logs behind the newest backup: the first to need that is a cluster without data. */
export const tryLogs = async (
  { store }: Shelf,
  shelved: readonly Shelved[],
  signal: AbortSignal,
): Promise<void> => {
  const newest = shelved.findLast(isWhole);
  if (newest === undefined) return;
  const shelf = logShelf(store, newest.manifest);
  await readLogs(shelf, (await listLogs(shelf, signal)).slice(-1), signal);
};

/** Of each server that wrote meanwhile the last transaction up to `end`, which was replayed last. */
const writtenIn = ({ log, upTo }: Step, end: Point): readonly Point[] =>
  lastOfEach(log.runs, Math.min(upTo.number, end.number));

export const standingAfter = ({ manifest, steps }: Start, { last }: Replayed): Standing => {
  const replayed = last === undefined ? [] : steps.flatMap((step) => writtenIn(step, last)).map(showPoint);
  return {
    position: last === undefined ? manifest.position : showPoint(last),
    before: manifest.stateBefore,
    after: [manifest.position, ...replayed].join(','),
  };
};

/** What the agent compares with the writer. `began`: when this host began to fetch it, ms since 1970. */
export const joiningWith = (manifest: Manifest, began: number, spareBytes: number): JoiningBackup => ({
  position: manifest.position,
  before: manifest.stateBefore,
  // Its data may end long before the last of it is stored.
  made: Date.parse(manifest.began),
  began,
  spareBytes,
});

/** For the record, and whoever asks what is lost. */
export const describeStart = ({ manifest, isCut }: Start, { last, next }: Replayed): string => {
  const { id, position, ended } = manifest;
  const all =
    last === undefined
      ? `backup ${id} of ${showMoment(Date.parse(ended))}, up to ${position}`
      : `backup ${id} and its binary logs, up to ${nameOf(last)} of ${showMoment(last.at * 1_000)}`;
  return isCut && next === undefined ? `${all}, where a binary log is missing` : all;
};
