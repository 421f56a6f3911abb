/**
 * Decides which host makes the next backup. At each poll, every host writes a small status file next to the backups. All
 * hosts therefore decide from the same files and by the same clock, the target's.
 */
import { nextAfter } from '../../lib/cron.ts';
import { isFields, parseJson } from '../../lib/json.ts';
import type { Schedule } from '../../model/backup.ts';
import type { StoredFile } from '../store/port.ts';
import { type Host, markOf } from './id.ts';
import type { Life, Manifest } from './manifest.ts';
import { lastWhole, type Shelf } from './shelf.ts';

/** The interval of a host's backup timer, ms. */
export const lookEveryMs = 15 * 60_000;
/** A host with no status for this long counts as gone, ms: two polls, plus some time for a busy host. */
const silentFor = (everyMs: number): number => 2.5 * everyMs;
export const silentMs = silentFor(lookEveryMs);

/** `making`: the host is making a backup. `idle`: its server must not be backed up now. */
export type Doing = 'replica' | 'writer' | 'making' | 'idle';

export interface Word {
  readonly host: string;
  readonly is: Doing;
  /** By the target's clock, ms since 1970. */
  readonly at: number;
}

/**
 * `began`: when the newest backup began. Half a poll interval early counts as due. Otherwise each backup would run one
 * interval later than the last.
 */
export const isDue = ({ every, at, cron }: Schedule, began: number | undefined, now: number): boolean => {
  if (began === undefined) return true;
  if (cron !== undefined) return nextAfter(cron, began) <= now;
  if (at === undefined) return now - began >= every - lookEveryMs / 2;
  const sinceLastTime = (now - at) % every;
  return began < now - sinceLastTime;
};

/**
 * The turn goes to the first replica in an order that all hosts share, and to the primary only if no replica is left.
 * `turnMs`: after this time the turn passes to the next host.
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
  /** Another host could do the job, too. */
  readonly hasOthers: boolean;
}

/** `files` must include the hosts' status files. */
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
    // Hosts of another incarnation may still be running.
    if (!isFields(said) || said['incarnation'] !== life.incarnation) continue;
    words.push({ host: hostOf(key), is: said['is'] as Doing, at });
  }
  const hasOthers = words.some(
    (word) => word.host !== own && (word.is === 'replica' || word.is === 'writer'),
  );
  return { isTurn: isTurn(own, words, now, everyMs, turnMs), hasOthers, now };
};

/** Writes this host's status file, and reads those of the other hosts. */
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

/** The same rule for a job with another interval and its own status files. `shelf`: where those files are kept. */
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

/** When the backup began, by the target's clock. The host's clock supplies only the duration, so it may be set wrong. */
export const begunAt = ({ at, manifest }: NonNullable<Seen['newest']>): number =>
  at - Math.max(0, Date.parse(manifest.ended) - Date.parse(manifest.began));
