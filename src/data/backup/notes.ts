/** What a timed run notes for the daemon and for the run after it. Pure; `now`: by this host's clock, ms since 1970. */
import type { Schedule } from '../../model/backup.ts';
import type { BackupLook } from '../../model/backup-look.ts';
import { lookEveryMs, type Seen, silentMs } from './turn.ts';

/** Others have time to hear of it and to make it instead, and a disk or a link that is full is not filled again at once, ms. */
const restOf = ({ every }: Schedule): number => Math.max(every / 8, 2 * lookEveryMs);

export const firstNotes = (now: number): BackupLook => ({ v: 1, since: now, at: now });

/** An end that is further off than any rest was set by a clock that has been put right since. */
export const isResting = ({ rests = 0 }: BackupLook, schedule: Schedule, now: number): boolean =>
  now < rests && rests - now <= restOf(schedule);

export const failedLooking = (look: BackupLook, because: string, now: number): BackupLook => ({
  ...look,
  unseen: { at: now, because },
});

/** The next one is for others. */
export const failedMaking = (
  { making: _, ...look }: BackupLook,
  schedule: Schedule,
  because: string,
  now: number,
): BackupLook => ({ ...look, failed: { at: now, because }, rests: now + restOf(schedule) });

/** The server was busy with something else: nothing failed, and this host tries again at its next look. */
export const putOff = ({ making: _, ...look }: BackupLook): BackupLook => look;

/** What is still being made when a run begins was killed, or its host was. */
export const begun = (look: BackupLook, schedule: Schedule, now: number): BackupLook =>
  look.making === undefined ? look : failedMaking(look, schedule, 'it was interrupted', now);

/** Times of the target become those of this host's clock. `idle`: why the server here is not read. */
export const seenFrom = (
  { since, failed: last, rests }: BackupLook,
  { newest, now: there }: Pick<Seen, 'newest' | 'now'>,
  idle: string | undefined,
  now: number,
): BackupLook => {
  const found = newest && { id: newest.manifest.id, at: now - (there - newest.at) };
  return {
    v: 1,
    since,
    at: now,
    ...(found === undefined ? {} : { newest: found }),
    ...(last === undefined || last.at < (found?.at ?? 0) ? {} : { failed: last }),
    ...(rests === undefined ? {} : { rests }),
    ...(idle === undefined ? {} : { idle }),
  };
};

/** Since when the writer hears of no replica that could be read: anew after a time in which nobody here listened. */
export const aloneSince = ({ alone, at }: BackupLook, now: number): number =>
  alone !== undefined && alone <= now && now - at < silentMs ? alone : now;

/** Each replica that is there has had time to speak. */
export const isAloneForLong = (alone: number, now: number): boolean => now - alone >= silentMs;

export const made = ({ since }: BackupLook, id: string, now: number): BackupLook => ({
  ...firstNotes(now),
  since,
  newest: { id, at: now },
});
