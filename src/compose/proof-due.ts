/**
 * `agent backup verify --due`, which a timer runs on every host. One host test-restores ("proves") the newest backup when
 * that is due; each notes what it saw.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { manifestName } from '../data/backup/manifest.ts';
import {
  failedProof,
  firstProofNotes,
  interrupted,
  isResting,
  leftProof,
  provedHere,
  seenProofs,
  unseen,
} from '../data/backup/proof-notes.ts';
import { isProofDue, isTurnToProve, proofLookMs, proofShelf, readProofs } from '../data/backup/proofs.ts';
import { lastWhole } from '../data/backup/shelf.ts';
import { type Speaker, say } from '../data/backup/turn.ts';
import { clearLeft } from '../data/backup/verify.ts';
import type { Part } from '../data/source.ts';
import { replaceFile } from '../host/files/atomic.ts';
import { messageOf } from '../lib/message.ts';
import { decodeProofLook, type ProofLook, proofLookFile } from '../model/proof-look.ts';
import type { BackupReport } from '../report/backup.ts';
import {
  type BackupOptions,
  dialectHere,
  findTarget,
  needTools,
  partNow,
  type Target,
  unlessTaken,
} from './backup-target.ts';
import { lockProofs, watchPersons } from './proof-lock.ts';
import { isSpared, whileSpare } from './proof-yield.ts';
import { proveBackup } from './restore.ts';

interface ProofNotes {
  readonly now: ProofLook;
  /** Fails on a full disk. A host that cannot write its notes leaves the verification to others. */
  readonly write: (next: ProofLook) => Promise<void>;
}

export interface ProofOptions extends BackupOptions {
  readonly doing: (words: string) => void;
}

export interface ProofRun extends ProofOptions {
  readonly target: Target;
  /** The interval of `backup.verify`, ms. */
  readonly verify: number;
  readonly notes: ProofNotes;
  readonly prove?: typeof proveBackup;
  readonly needTools?: typeof needTools;
}

const openNotes = async (directory: string): Promise<ProofNotes> => {
  const path = join(directory, proofLookFile);
  const found = decodeProofLook(await readFile(path, 'utf8').catch(() => undefined));
  const notes = {
    now: found ?? firstProofNotes(Date.now()),
    write: async (next: ProofLook): Promise<void> => {
      notes.now = next;
      await replaceFile(path, `${JSON.stringify(next)}\n`, { mode: 0o600, uid: 0, gid: 0 });
    },
  };
  return notes;
};

/** Notes the failure and rethrows. On a full disk only the journal has it. */
const noteUnseen = async (
  { notes, signal }: Pick<ProofRun, 'notes' | 'signal'>,
  error: unknown,
): Promise<never> => {
  signal.throwIfAborted();
  await notes.write(unseen(notes.now, messageOf(error), Date.now())).catch(() => undefined);
  throw error;
};

/** Timeout of the final message to the other hosts, ms. */
const partingMs = 15_000;

const scratchOf = ({ settings }: Target): string => settings.scratch ?? '/var/tmp';

/**
 * First removes what a killed run left. It is as large as the data, and may be in a directory that is no longer configured.
 */
const clearUp = async ({ target, notes }: ProofRun): Promise<void> => {
  const places = new Set([scratchOf(target), notes.now.proving?.scratch ?? scratchOf(target)]);
  for (const place of places) await clearLeft(place, { host: target.host, by: 'timer' });
  await notes.write(interrupted(notes.now, Date.now()));
};

const partToProve = async ({ target, notes }: ProofRun): Promise<Part> => {
  if (isResting(notes.now, Date.now()))
    return { is: 'idle', because: 'one could not be proved here, and the next one is for other hosts' };
  const part = await partNow(target);
  return (await isSpared(target, part)) ? { is: 'idle', because: 'this server takes the writes' } : part;
};

/** The id of the backup that this host is to verify now. */
const toProve = async (run: ProofRun, speaker: Speaker): Promise<string | undefined> => {
  const { target, verify, notes, signal } = run;
  const shelf = proofShelf(target.shelf, speaker.life);
  const part = await partToProve(run);
  const { isTurn, now } = await isTurnToProve(shelf, speaker, part.is, signal);
  const proofs = await readProofs(shelf, signal);
  const idle = part.is === 'idle' ? part.because : undefined;
  await notes.write(seenProofs(notes.now, proofs, now, idle, Date.now()));
  if (!isTurn || !isProofDue(proofs, verify, now)) return undefined;
  const { store, folder } = target.shelf;
  const newest = await lastWhole(target.shelf, await store.list(folder, signal), speaker.life, signal);
  return newest?.manifest.id;
};

/** `backup.keep` may remove a backup while it is being read. If the store cannot be read, the trouble is another one. */
const isGone = async ({ target: { shelf }, signal }: ProofRun, id: string): Promise<boolean> =>
  (await shelf.store.read(`${shelf.folder}/${id}/${manifestName}`, signal).catch(() => '')) === undefined;

const proveNow = async (run: ProofRun, speaker: Speaker, id: string): Promise<BackupReport | undefined> => {
  const { target, notes, signal, paths, prove = proveBackup } = run;
  const isWanted = watchPersons(paths);
  if (isWanted === undefined) return undefined;
  const shelf = proofShelf(target.shelf, speaker.life);
  const tell = () => say(shelf, speaker, 'making', signal);
  const telling = setInterval(() => void tell().catch(() => undefined), proofLookMs / 3);
  const scratch = scratchOf(target);
  const how = { scratch, remedy: 'name a directory with more room: backup.scratch', by: 'timer' } as const;
  const to = target.settings.logs === undefined ? undefined : 'latest';
  try {
    await notes.write({ ...notes.now, proving: { id, at: Date.now(), scratch } });
    await tell();
    const report = await whileSpare({ target, signal, isWanted }, (until) =>
      prove({ ...run, ...how, id, to, signal: until }),
    );
    await notes.write(report === undefined ? leftProof(notes.now) : provedHere(notes.now, id, Date.now()));
    return report;
  } catch (error) {
    // An abort is left to be noted like a kill.
    signal.throwIfAborted();
    const isLeft = await isGone(run, id);
    const next = isLeft ? leftProof(notes.now) : failedProof(notes.now, messageOf(error), Date.now());
    await notes.write(next).catch(() => undefined);
    if (isLeft) return undefined;
    throw error;
  } finally {
    clearInterval(telling);
    await say(shelf, speaker, 'idle', AbortSignal.timeout(partingMs)).catch(() => undefined);
  }
};

/** Undefined if there was nothing to do on this host, or it was put off to a later run. */
export const proveInTurn = async (run: ProofRun): Promise<BackupReport | undefined> => {
  const { target } = run;
  const look = async () => {
    await clearUp(run);
    await (run.needTools ?? needTools)(await dialectHere(target.settings));
    const speaker = { host: target.host, life: await target.life() };
    return { speaker, id: await toProve(run, speaker) };
  };
  const { speaker, id } = await look().catch((error: unknown) => noteUnseen(run, error));
  return id === undefined ? undefined : proveNow(run, speaker, id);
};

export const proveWhenDue = async (options: ProofOptions): Promise<BackupReport | undefined> => {
  const lock = unlessTaken(() => lockProofs(options.paths));
  if (lock === undefined) return undefined;
  try {
    const notes = await openNotes(options.paths.state);
    const target = await findTarget(options).catch((error: unknown) =>
      noteUnseen({ ...options, notes }, error),
    );
    const verify = target?.settings.verify;
    if (target === undefined || verify === undefined) return undefined;
    return await proveInTurn({ ...options, target, verify, notes });
  } finally {
    lock.release();
  }
};
