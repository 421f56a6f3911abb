/**
 * Whose turn it is to make the next backup. Each host leaves a small file beside the backups whenever it looks, so they all
 * decide by the same files and the same clock, that of the target.
 */
import { nextAfter } from '../../lib/cron.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import type { Schedule } from '../../model/backup.ts';
import type { StoredFile } from '../store/port.ts';
import { type Host, markOf } from './id.ts';
import type { Life, Manifest } from './manifest.ts';
import { lastWhole, type Shelf } from './shelf.ts';

/** Between two looks of a host (its timer), ms. */
export const lookEveryMs = 15 * 60_000;
/** Whoever has left no word for so long is gone, ms: two looks, and some time for a busy host. */
const silentFor = (everyMs: number): number => 2.5 * everyMs;
export const silentMs = silentFor(lookEveryMs);

/** `making`: one is being made there. `idle`: its server is not to be read now. */
export type Doing = 'replica' | 'writer' | 'making' | 'idle';

export interface Word {
  readonly host: string;
  readonly is: Doing;
  /** By the target's clock, ms since 1970. */
  readonly at: number;
}

/** `began`: when the newest one was begun; half a look early is on time, else each would be a look later than the last. */
export const isDue = ({ every, at, cron }: Schedule, began: number | undefined, now: number): boolean => {
  if (began === undefined) return true;
  if (cron !== undefined) return nextAfter(cron, began) <= now;
  if (at === undefined) return now - began >= every - lookEveryMs / 2;
  const sinceLastTime = (now - at) % every;
  return began < now - sinceLastTime;
};

/**
 * The first replica in an order that is the same for all; the writer only where no replica is left. `turnMs`: after so long it is the
 * next one's.
 */
export const isTurn = (
  own: string,
  words: readonly Word[],
  now: number,
  everyMs: number = lookEveryMs,
  turnMs = Number.POSITIVE_INFINITY,
): boolean => {
  const heard = words.filter(({ at }) => now - at < silentFor(everyMs));
  if (heard.some(({ is }) => is === 'making')) return false;
  const replicas = heard.filter(({ is }) => is === 'replica');
  const able = replicas.length > 0 ? replicas : heard.filter(({ is }) => is === 'writer');
  return able.map(({ host }) => host).toSorted()[Math.floor(now / turnMs) % able.length] === own;
};

const folderOf = ({ folder }: Shelf): string => `${folder}/hosts`;

export interface Speaker {
  readonly host: Host;
  readonly life: Life;
}

export const say = async (
  shelf: Shelf,
  { host, life }: Speaker,
  is: Doing,
  signal: AbortSignal,
): Promise<void> => {
  const text = JSON.stringify({ v: 1, instance: host.instance, incarnation: life.incarnation, is });
  const body = (async function* () {
    yield Buffer.from(`${text}\n`);
  })();
  await shelf.store.put(`${folderOf(shelf)}/${markOf(host)}.json`, body, signal);
};

export interface Seen {
  readonly isTurn: boolean;
  /** By the target's clock, ms since 1970. */
  readonly now: number;
  readonly newest?: { readonly at: number; readonly manifest: Manifest };
}

interface Heard extends Pick<Seen, 'isTurn' | 'now'> {
  /** Somebody else could do it, too. */
  readonly hasOthers: boolean;
}

/** `files`: at least those in which hosts speak. */
const hear = async (
  shelf: Shelf,
  { host, life }: Speaker,
  files: readonly StoredFile[],
  [everyMs, turnMs]: readonly [everyMs: number, turnMs?: number | undefined],
  signal: AbortSignal,
): Promise<Heard> => {
  const own = markOf(host);
  const hostOf = (key: string): string => key.slice(folderOf(shelf).length + 1, -'.json'.length);
  const told = files.filter(({ key }) => key.startsWith(`${folderOf(shelf)}/`));
  const now = told.find(({ key }) => hostOf(key) === own)?.at ?? Date.now();
  const words: Word[] = [];
  for (const { key, at } of told) {
    if (now - at >= silentFor(everyMs)) continue;
    const said = parseJson((await shelf.store.read(key, signal)) ?? '');
    // Another life of the cluster may have hosts that still run.
    if (!isFields(said) || said['incarnation'] !== life.incarnation) continue;
    words.push({ host: hostOf(key), is: said['is'] as Doing, at });
  }
  const hasOthers = words.some(
    (word) => word.host !== own && (word.is === 'replica' || word.is === 'writer'),
  );
  return { isTurn: isTurn(own, words, now, everyMs, turnMs), hasOthers, now };
};

/** Says what this host could do, and hears the others. */
export const callRoll = async (
  shelf: Shelf,
  speaker: Speaker,
  is: Doing,
  signal: AbortSignal,
): Promise<Seen> => {
  await say(shelf, speaker, is, signal);
  const files = await shelf.store.list(shelf.folder, signal);
  const heard = await hear(shelf, speaker, files, [lookEveryMs], signal);
  const newest = await lastWhole(shelf, files, speaker.life, signal);
  return { ...heard, ...(newest === undefined ? {} : { newest }) };
};

/** The same rule for what is done more often or less, by words of its own. `shelf`: where they are left. */
export const isTurnNow = async (
  shelf: Shelf,
  speaker: Speaker,
  is: Doing,
  everyMs: number,
  signal: AbortSignal,
  turnMs?: number,
): Promise<Heard> => {
  await say(shelf, speaker, is, signal);
  const files = await shelf.store.list(folderOf(shelf), signal);
  return hear(shelf, speaker, files, [everyMs, turnMs], signal);
};

/** When it was begun, by the target's clock: its host's tells how long it took, whatever the time is there. */
export const begunAt = ({ at, manifest }: NonNullable<Seen['newest']>): number =>
  at - Math.max(0, Date.parse(manifest.ended) - Date.parse(manifest.began));
