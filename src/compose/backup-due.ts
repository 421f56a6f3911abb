/** `agent backup now --due`, run by a timer on every host. One host makes the backup that is due; each notes what it saw. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { lookAround, type Notes } from '../data/backup/look.ts';
import { type Moving, whileItMoves } from '../data/backup/moving.ts';
import {
  begun,
  failedLooking,
  failedMaking,
  firstNotes,
  isResting,
  made,
  putOff,
} from '../data/backup/notes.ts';
import { isShut } from '../data/backup/sealing.ts';
import { begunAt, isDue, type Seen, type Speaker, say } from '../data/backup/turn.ts';
import { isHeldUp, type Part } from '../data/source.ts';
import { replaceFile } from '../host/files/atomic.ts';
import { messageOf } from '../lib/message.ts';
import type { Schedule } from '../model/backup.ts';
import { type BackupLook, decodeLook, lookFile } from '../model/backup-look.ts';
import { OperatorError } from '../model/errors.ts';
import type { BackupReport } from '../report/backup.ts';
import { lockBackups, makeBackup } from './backup.ts';
import {
  type BackupOptions,
  dialectHere,
  findTarget,
  needTools,
  type Target,
  unlessTaken,
} from './backup-target.ts';
import { partForBackups } from './part-to-store.ts';

class NotesFile implements Notes {
  readonly #path: string;
  now: BackupLook = firstNotes(Date.now());

  constructor(directory: string) {
    this.#path = join(directory, lookFile);
  }

  async read(): Promise<void> {
    this.now = decodeLook(await readFile(this.#path, 'utf8').catch(() => undefined)) ?? this.now;
  }

  async write(next: BackupLook): Promise<void> {
    this.now = next;
    await replaceFile(this.#path, `${JSON.stringify(next)}\n`, { mode: 0o600, uid: 0, gid: 0 });
  }
}

interface Run extends BackupOptions {
  readonly target: Target;
  readonly schedule: Schedule;
  readonly notes: Notes;
}

/** Notes the failure and rethrows. On a full disk only the journal has it. An abort is left to be noted like a kill. */
const noteFailure = async (
  { notes, signal }: Pick<Run, 'notes' | 'signal'>,
  next: (look: BackupLook, because: string, now: number) => BackupLook,
  error: unknown,
): Promise<never> => {
  signal.throwIfAborted();
  await notes.write(next(notes.now, messageOf(error), Date.now())).catch(() => undefined);
  throw error;
};

/** `part`: the part that this host announced for itself when its turn came. */
export const makeDue = async (run: Run, speaker: Speaker, part: Part): Promise<BackupReport> => {
  const { target, schedule, notes, signal } = run;
  const { sql, settings, ctx, shelf } = target;
  const moving: Moving = {
    tell: () => say(shelf, speaker, 'making', signal),
    isHeld: () => isHeldUp(sql, settings.server.socket, ctx),
    signal,
  };
  // The primary gets the turn only if no replica can be read.
  const more = { here: part.is === 'writer', unencrypted: false };
  try {
    await notes.write({ ...notes.now, making: Date.now() });
    const report = await whileItMoves(moving, (until, onBytes) =>
      makeBackup(target, { ...run, ...more, signal: until, onBytes }),
    );
    await notes.write(made(notes.now, report.backups[0]?.id ?? '', Date.now()));
    return report;
  } catch (error) {
    // MySQL makes one copy at a time, and a new member may have started one since this host checked.
    const isBusy = error instanceof OperatorError && error.exit === 'tempfail';
    return noteFailure(run, isBusy ? putOff : (look, ...why) => failedMaking(look, schedule, ...why), error);
  }
};

const partOrRest = async ({ target, schedule, notes }: Run): Promise<Part> =>
  isResting(notes.now, schedule, Date.now())
    ? { is: 'idle', because: 'a backup failed, and the next one is for other hosts' }
    : partForBackups(target);

interface Turn {
  readonly run: Run;
  readonly speaker: Speaker;
  readonly part: Part;
}

/** A backup that can no longer be decrypted counts as none, and binary logs wait for the next one. */
const isWanted = async ({ schedule, target }: Run, { newest, now }: Seen): Promise<boolean> =>
  isDue(schedule, newest && begunAt(newest), now) ||
  (newest !== undefined && (await isShut(newest.manifest, await target.keys())));

/** Undefined if no backup is due, or another host is to make it. */
const lookWhenAsked = async (options: BackupOptions, notes: NotesFile): Promise<Turn | undefined> => {
  const target = await findTarget(options);
  const schedule = target?.settings.schedule;
  if (target === undefined || schedule === undefined) return undefined;
  const run: Run = { ...options, target, schedule, notes };
  notes.now = begun(notes.now, schedule, Date.now());
  await needTools(await dialectHere(target.settings));
  const part = await partOrRest(run);
  const speaker = { host: target.host, life: await target.life() };
  const seen = await lookAround(target.shelf, notes, speaker, part, options.signal);
  return seen.isTurn && (await isWanted(run, seen)) ? { run, speaker, part } : undefined;
};

/** Undefined if there was nothing to do. */
export const backUpWhenDue = async (options: BackupOptions): Promise<BackupReport | undefined> => {
  const free = unlessTaken(() => lockBackups(options));
  if (free === undefined) return undefined;
  // Do not hold the lock while only checking: that would refuse an operator who wants a backup now.
  free.release();
  const notes = new NotesFile(options.paths.state);
  await notes.read();
  const turn = await lookWhenAsked(options, notes).catch((error: unknown) =>
    noteFailure({ ...options, notes }, failedLooking, error),
  );
  const lock = turn && unlessTaken(() => lockBackups(options));
  if (turn === undefined || lock === undefined) return undefined;
  try {
    return await makeDue(turn.run, turn.speaker, turn.part);
  } finally {
    lock.release();
  }
};
