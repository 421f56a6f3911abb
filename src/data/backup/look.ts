/** One look at the target: this host says what it could do, hears the others, and notes what it saw. */
import type { BackupLook } from '../../model/backup-look.ts';
import type { Part } from '../source.ts';
import { aloneSince, isAloneForLong, seenFrom } from './notes.ts';
import type { Shelf } from './shelf.ts';
import { callRoll, type Seen, type Speaker } from './turn.ts';

export interface Notes {
  readonly now: BackupLook;
  write(next: BackupLook): Promise<void>;
}

/** Why the server here is not read, as people are told. */
const idleReason = (part: Part, isTurn: boolean): string | undefined => {
  if (part.is === 'idle') return part.because;
  return part.is === 'writer' && !isTurn
    ? 'this server takes the writes, and replicas come first'
    : undefined;
};

export const lookAround = async (
  shelf: Shelf,
  notes: Notes,
  speaker: Speaker,
  part: Part,
  signal: AbortSignal,
): Promise<Seen> => {
  // On a full or read-only disk no backup succeeds: a host that cannot note falls silent, and the next one takes over.
  await notes.write(notes.now);
  const seen = await callRoll(shelf, speaker, part.is, signal);
  const now = Date.now();
  const hasToWait = part.is === 'writer' && part.hasReaders && seen.isTurn;
  const alone = hasToWait ? aloneSince(notes.now, now) : undefined;
  const isTurn = seen.isTurn && (alone === undefined || isAloneForLong(alone, now));
  const next = seenFrom(notes.now, seen, idleReason(part, isTurn), now);
  await notes.write(alone === undefined ? next : { ...next, alone });
  return { ...seen, isTurn };
};
