/** `agent backup logs --due`, which a timer runs on every host. One host stores the new logs; each notes what it saw. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Binlogs } from '../data/backup/logs/kind.ts';
import { lookForMemoryTables, memoryTables } from '../data/backup/logs/memory-tables.ts';
import { failed, isResting, looked, resting, stored } from '../data/backup/logs/notes.ts';
import { endOfBackup, type LogsEnd, logShelf } from '../data/backup/logs/shelf.ts';
import type { Life } from '../data/backup/manifest.ts';
import { lastWhole } from '../data/backup/shelf.ts';
import { begunAt, isTurnNow, say } from '../data/backup/turn.ts';
import type { Part } from '../data/source.ts';
import { replaceFile } from '../host/files/atomic.ts';
import { messageOf } from '../lib/message.ts';
import { ProviderError } from '../model/errors.ts';
import { decodeLogsLook, type LogsLook, logsLookFile } from '../model/logs-look.ts';
import type { LogsReport } from '../report/backup-logs.ts';
import { lockLogs, storeNews } from './backup-logs.ts';
import { type BackupOptions, findTarget, logKindOf, type Target, unlessTaken } from './backup-target.ts';
import { endHere } from './logs-end.ts';
import { partToStore } from './part-to-store.ts';

export interface LogsNotes {
  readonly now: LogsLook;
  note(next: LogsLook): Promise<void>;
}

/** A note that cannot be written, as on a full disk, does not stop logs from being stored. */
const openNotes = async (directory: string): Promise<LogsNotes> => {
  const path = join(directory, logsLookFile);
  const found = decodeLogsLook(await readFile(path, 'utf8').catch(() => undefined));
  const notes = {
    now: found ?? ({ v: 1, at: Date.now() } as const),
    note: async (next: LogsLook): Promise<void> => {
      notes.now = next;
      const look = { mode: 0o600, uid: 0, gid: 0 };
      await replaceFile(path, `${JSON.stringify(next)}\n`, look).catch(() => undefined);
    },
  };
  return notes;
};

export interface LogsRun {
  readonly target: Target;
  /** The interval of `backup.logs`, ms. */
  readonly every: number;
  readonly notes: LogsNotes;
  readonly signal: AbortSignal;
}

const partOrRest = async ({ target, every, notes }: LogsRun): Promise<Part> =>
  isResting(notes.now, every, Date.now())
    ? { is: 'idle', because: 'it is for other hosts to store them' }
    : partToStore(target, { maxLagMs: every });

/** Undefined if the server is down, which is its agent's concern. */
const lookHere = async ({ target }: LogsRun): Promise<Binlogs | undefined> => {
  const { settings, sql, ctx } = target;
  try {
    return await (await logKindOf(target)).look(sql, settings.server.socket, ctx);
  } catch (error) {
    if (error instanceof ProviderError) return undefined;
    throw error;
  }
};

const endNow = async (
  { target, notes, signal }: LogsRun,
  life: Life,
  seen: Binlogs,
): Promise<Pick<LogsLook, 'upTo'> & { readonly end?: LogsEnd }> => {
  const { shelf } = target;
  const end = await endHere(target, life, seen, signal);
  // Another host may have just begun to store logs, from the newest backup on.
  if (end !== undefined && notes.now.upTo !== undefined) return { end };
  const newest = await lastWhole(shelf, await shelf.store.list(shelf.folder, signal), life, signal);
  if (newest === undefined) return end === undefined ? {} : { end };
  return { end: end ?? endOfBackup(newest.manifest), upTo: begunAt(newest) };
};

const noteLook = async (run: LogsRun, life: Life): Promise<void> => {
  const { notes } = run;
  const now = Date.now();
  const seen = await lookHere(run);
  if (seen === undefined) return;
  const { end, ...begin } = await endNow(run, life, seen);
  await notes.note(looked({ ...notes.now, ...begin }, end, seen.position, now));
};

/**
 * After this long, a run tells the other hosts that it is busy, ms. The first run may have days of logs to store, and
 * another host's turn may come meanwhile.
 */
const longMs = 15_000;

/** Undefined if there was nothing to do on this host. */
export const storeInTurn = async (run: LogsRun): Promise<LogsReport | undefined> => {
  const { target, every, notes, signal } = run;
  const speaker = { host: target.host, life: await target.life() };
  const shelf = logShelf(target.shelf.store, speaker.life);
  const { is } = await partOrRest(run);
  await noteLook(run, speaker.life);
  const { isTurn, hasOthers } = await isTurnNow(shelf, speaker, is, every, signal);
  if (!isTurn) return undefined;
  const rest = async (more: Pick<LogsLook, 'left'> = {}): Promise<void> => {
    if (hasOthers) await notes.note({ ...resting(notes.now, every, Date.now()), ...more });
  };
  const tell = (): void => void say(shelf, speaker, 'making', signal).catch(() => undefined);
  const telling = setInterval(tell, longMs);
  const began = Date.now();
  try {
    const report = await storeNews(target, signal, ({ from }) => hasOthers && notes.now.left !== from);
    if (report?.isLeft) {
      await rest({ left: report.hole?.from ?? '' });
      return undefined;
    }
    if (report !== undefined) await notes.note(stored(notes.now, report.hole, began, Date.now()));
    return report?.logs === 0 ? undefined : report;
  } catch (error) {
    signal.throwIfAborted();
    await rest();
    throw error;
  } finally {
    clearInterval(telling);
  }
};

const noteTables = async ({ target, notes }: LogsRun): Promise<void> => {
  const { sql, settings, ctx } = target;
  const ask = (): Promise<readonly string[]> => memoryTables(sql, settings.server.socket, ctx);
  const memory = await lookForMemoryTables(notes.now, Date.now(), ask);
  if (memory !== undefined) await notes.note({ ...notes.now, memory });
};

export const storeLogsWhenDue = async (options: BackupOptions): Promise<LogsReport | undefined> => {
  const { signal, paths } = options;
  const lock = unlessTaken(() => lockLogs(options));
  if (lock === undefined) return undefined;
  const notes = await openNotes(paths.state);
  try {
    const target = await findTarget(options);
    const every = target?.settings.logs;
    if (target === undefined || every === undefined) return undefined;
    const run = { target, every, notes, signal };
    await noteTables(run);
    return await storeInTurn(run);
  } catch (error) {
    signal.throwIfAborted();
    await notes.note(failed(notes.now, messageOf(error), Date.now()));
    throw error;
  } finally {
    lock.release();
  }
};
