/**
 * The journal of hook events: one file per event, owned by root. The inbox is untrusted, because Orchestrator's user writes
 * it. A file leaves the inbox only once its event is durable in the journal, so after a crash it is found again under the
 * same name.
 */
import { constants } from 'node:fs';
import { lstat, mkdir, open, readdir, readFile, rename, stat, unlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../../lib/message.ts';
import { type JournaledEvent, maxTotal, parseEvent } from '../events/event.ts';
import { type JournalLimits, toDrop } from '../events/retention.ts';
import { readUntrusted, removeUntrusted } from './untrusted.ts';

export type { JournaledEvent } from '../events/event.ts';

/** Size limit of an event's file: up to six bytes per character, plus room for names and messages. */
const maxBytes = 6 * maxTotal + 65_536;
const eventName = /^\d{1,15}-\d{1,10}-[0-9a-f]{1,32}\.json$/;
/** The temporary file of a killed hook. It counts as an event once it is too old for anybody to be writing it. */
const unfinishedName = /^\.(\d{1,15}-\d{1,10}-[0-9a-f]{1,32}\.json)\.tmp$/;
const unfinishedAgeMs = 60_000;
/** Most events moved in one round, so that a flooded inbox does not delay a cycle. */
export const maxPerRound = 500;

const codeOf = (error: unknown): unknown => (error instanceof Error && 'code' in error ? error.code : '');

const namesIn = async (directory: string): Promise<readonly string[]> => {
  try {
    return (await readdir(directory)).sort();
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return [];
    throw error;
  }
};

const syncDirectory = async (path: string): Promise<void> => {
  const handle = await open(path, constants.O_RDONLY | constants.O_DIRECTORY);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
};

const writeDurable = async (directory: string, name: string, content: string): Promise<void> => {
  const temporary = join(directory, `.${name}.tmp`);
  const handle = await open(temporary, 'w', 0o600);
  try {
    await handle.writeFile(content);
    await handle.sync();
  } finally {
    await handle.close();
  }
  await rename(temporary, join(directory, name));
  await syncDirectory(directory);
};

const makeJournal = async (journal: string): Promise<void> => {
  const made = await mkdir(journal, { recursive: true, mode: 0o700 });
  if (made !== undefined) await syncDirectory(dirname(journal));
};

interface Found {
  readonly id: string;
  readonly path: string;
}

const isOld = async (path: string, at: number): Promise<boolean> => {
  const { mtimeMs } = await lstat(path).catch(() => ({ mtimeMs: at }));
  return Math.abs(at - mtimeMs) > unfinishedAgeMs;
};

/** The event files in the inbox, oldest first. */
const findIn = async (inbox: string, at: number): Promise<readonly Found[]> => {
  const found: Found[] = [];
  for (const name of await namesIn(inbox)) {
    const path = join(inbox, name);
    if (eventName.test(name)) found.push({ id: name, path });
    const id = unfinishedName.exec(name)?.[1];
    if (id !== undefined && (await isOld(path, at))) found.push({ id, path });
  }
  const atOf = ({ id }: Found): number => Number.parseInt(id, 10);
  return found.sort((a, b) => atOf(a) - atOf(b) || (a.id < b.id ? -1 : 1));
};

const readEvent = async (
  { id, path }: Found,
  owners: readonly number[],
): Promise<JournaledEvent | undefined> => {
  try {
    return parseEvent(id, await readUntrusted(path, { maxBytes, owners }));
  } catch (error) {
    if (codeOf(error) === 'ENOENT') return undefined;
    const why = messageOf(error);
    return parseEvent(id, JSON.stringify({ values: {}, invalid: [`the file could not be read: ${why}`] }));
  }
};

/** The users whose files are accepted: root, this process's user and the inbox's owner. */
const ownersOf = async (inbox: string): Promise<readonly number[]> => [
  0,
  process.geteuid?.() ?? 0,
  (await stat(inbox)).uid,
];

/**
 * Moves at most `maxPerRound` events from the inbox to the journal, and returns the new ones, oldest first. A file that cannot
 * be moved stays for the next round and blocks no other. Rejects only if nothing could be moved. `at`: ms since the Unix epoch.
 */
export const collectInbox = async (
  inbox: string,
  journal: string,
  at: number,
): Promise<readonly JournaledEvent[]> => {
  const found = await findIn(inbox, at);
  if (found.length === 0) return [];
  await makeJournal(journal);
  const owners = await ownersOf(inbox);
  const journaled = new Set(await namesIn(journal));
  const events: JournaledEvent[] = [];
  let problem: unknown;
  for (const one of found) {
    if (events.length >= maxPerRound) break;
    try {
      const event = journaled.has(one.id) ? undefined : await readEvent(one, owners);
      if (event !== undefined) {
        await writeDurable(journal, one.id, `${JSON.stringify(event)}\n`);
        journaled.add(one.id);
        events.push(event);
      }
      await removeUntrusted(one.path);
    } catch (error) {
      problem ??= error;
    }
  }
  if (problem !== undefined && events.length === 0) throw problem;
  return events;
};

const inOrder = (a: JournaledEvent, b: JournaledEvent): number => a.at - b.at || a.id.localeCompare(b.id);

/** All journaled events, oldest first. One that vanishes meanwhile was rotated out. */
export const readJournal = async (journal: string): Promise<readonly JournaledEvent[]> => {
  const names = (await namesIn(journal)).filter((name) => eventName.test(name));
  const events = await Promise.all(
    names.map(async (name) => {
      try {
        return [parseEvent(name, await readFile(join(journal, name), 'utf8'))];
      } catch (error) {
        if (codeOf(error) === 'ENOENT') return [];
        throw error;
      }
    }),
  );
  return events.flat().sort(inOrder);
};

/** Drops events beyond the journal's limits, oldest first. The file names alone show whether any may be due. */
export const rotateJournal = async (journal: string, at: number, limits: JournalLimits): Promise<void> => {
  const names = (await namesIn(journal)).filter((name) => eventName.test(name));
  if (names.length <= limits.fewest) return;
  const oldest = names.reduce((least, name) => Math.min(least, Number.parseInt(name, 10)), at);
  if (names.length <= limits.count && oldest >= at - limits.ageMs) return;
  const dropped = toDrop(await readJournal(journal), at, limits);
  for (const id of dropped) await unlink(join(journal, id));
  if (dropped.length > 0) await syncDirectory(journal);
};
