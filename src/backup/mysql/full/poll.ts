/** One poll of the backup target: this host publishes its state, reads the other hosts' states, and notes the result. */
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import type { Notes } from '../../../model/job-status.ts';
import type { SourceEligibility } from '../servers/source.ts';
import type { BackupCatalog } from './catalog.ts';
import { type BackupCandidate, exchangeHostStates, type TargetObservation } from './election.ts';
import { aloneSince, isAloneForLong, seenFrom } from './notes.ts';

/** Why this server is not backed up now, in words for the operator. */
const idleReason = (part: SourceEligibility, isTurn: boolean): string | undefined => {
  if (part.is === 'idle') return part.because;
  return part.is === 'writer' && !isTurn
    ? 'this server is the primary, and backups prefer a replica'
    : undefined;
};

export const pollBackupTarget = async (
  catalog: BackupCatalog,
  notes: Notes<BackupJobStatus>,
  candidate: BackupCandidate,
  part: SourceEligibility,
  signal: AbortSignal,
): Promise<TargetObservation> => {
  // No backup succeeds on a full or read-only disk. If this write fails, the host publishes no status and the next host takes over.
  await notes.write(notes.now);
  const seen = await exchangeHostStates(catalog, candidate, part.is, signal);
  const now = Date.now();
  const hasToWait = part.is === 'writer' && part.hasReaders && seen.isTurn;
  const alone = hasToWait ? aloneSince(notes.now, now) : undefined;
  const isTurn = seen.isTurn && (alone === undefined || isAloneForLong(alone, now));
  const next = seenFrom(notes.now, seen, idleReason(part, isTurn), now);
  await notes.write(alone === undefined ? next : { ...next, alone });
  return { ...seen, isTurn };
};
