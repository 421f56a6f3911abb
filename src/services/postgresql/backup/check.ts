/** The checks of backups. They read the notes of the timers' runs and the server's own queue, never the repository. */

import type { BackupsReport } from '../../../cluster/reports/backups.ts';
import { withPeersBackups, withPeersProofs } from '../../../cluster/reports/backups.ts';
import type { Files } from '../../../host/files/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { showDuration } from '../../../lib/quantity.ts';
import { unitNameOf } from '../../../model/program.ts';
import { backupUnitOf } from '../../../model/repository.ts';
import type { Instant } from '../../../model/time.ts';
import { type CheckVerdict, defineCheck } from '../../common/check-verdict.ts';
import { listIf } from '../../common/observe.ts';
import { backupAgeVerdict, noBackupRunVerdict } from '../../common/verdict-backup.ts';
import { verificationVerdict } from '../../common/verdict-verification.ts';
import { archiveNotesOf, diverged } from './archive-script.ts';
import { type Timer, timerPathOf } from './desired-timers.ts';
import { readJobNotes } from './observe.ts';
import { type Backed, repositoryOf } from './options.ts';

/** How long a full WAL file may wait, ms. After a failure the server tries again each minute. */
const waitsMs = { degraded: 180_000, fail: 900_000 };

/** The server marks each WAL file that is to be archived, and renames the mark when that is done. */
const checkArchive = async (
  { service, server }: Backed,
  files: Files,
  now: number,
): Promise<CheckVerdict> => {
  const expected = `no WAL waits for more than ${showDuration(waitsMs.degraded)}`;
  const say = defineCheck('backup-archive', 'self', expected, 'that it replays: agent backup verify --logs');
  const marks = `${server.datadir}/pg_wal/archive_status`;
  try {
    const waiting = (await listIf(files, marks)).filter((name) => name.endsWith('.ready'));
    const since = waiting.length === 0 ? undefined : await files.changedAt(`${marks}/${waiting[0]}`);
    const age = Math.max(0, now - (since ?? now));
    const help = 'How long the oldest WAL file has waited to be archived; 0 when none waits.';
    const measure = { name: 'backup_archive_wait_seconds', help, value: Math.round(age / 1_000) };
    const found =
      since === undefined ? 'none waits' : `${waiting.length} waiting, the oldest for ${showDuration(age)}`;
    const isStandby = await files.exists(`${server.datadir}/standby.signal`);
    if (since !== undefined && !isStandby && (await files.exists(`${archiveNotesOf(server)}.diverged`)))
      return { ...say('fail', found, diverged), measure };
    if (age < waitsMs.degraded) return { ...say('pass', found, 'the archive keeps up'), measure };
    if (isStandby) {
      const because = `this standby keeps WAL until it sees it in the repository: run agent backup logs on the primary, and agent backup list here`;
      return { ...say('degraded', found, because), measure };
    }
    const because = `archiving fails or is too slow, and the WAL fills the disk: agent backup logs --service ${service}; journalctl -u ${unitNameOf(service)}`;
    return { ...say(age < waitsMs.fail ? 'degraded' : 'fail', found, because), measure };
  } catch (error) {
    return say('unknown', 'not seen', messageOf(error));
  }
};

export const checkBackups = async (
  backed: Backed,
  files: Files,
  { wall, mono }: Instant,
  peers: readonly BackupsReport[] = [],
): Promise<readonly CheckVerdict[]> => {
  const { service } = backed;
  const { full, incremental = full, verify } = repositoryOf(backed);
  const every = Math.min(full.every, incremental.every);
  // The earliest time at which the timer could have run. One that is not installed yet cannot have.
  const began = async (timer: Timer): Promise<number> =>
    Math.max(wall - mono, (await files.changedAt(timerPathOf(service, timer)).catch(() => 0)) ?? wall);
  const notes = await readJobNotes(service, files);
  const status = notes.made && withPeersBackups(notes.made, peers);
  const unit = backupUnitOf(service, 'backup');
  const made =
    status === undefined
      ? noBackupRunVerdict(await began('backup'), every, wall, unit)
      : backupAgeVerdict(status, every, wall, unit);
  const instead =
    made.outcome === 'pass' && status?.instead ? `; the primary made it, because ${status.instead}` : '';
  const found = [{ ...made, because: made.because + instead }, await checkArchive(backed, files, wall)];
  const isAsked = backed.backup.verify !== undefined;
  const installed = await files.changedAt(timerPathOf(service, 'proof')).catch(() => undefined);
  if (verify === undefined || (!isAsked && installed === undefined)) return found;
  const proofs = {
    look: notes.proofs && withPeersProofs(notes.proofs, peers),
    verify,
    began: await began('proof'),
    defaultSince: isAsked ? undefined : installed,
    now: wall,
  };
  return [...found, verificationVerdict(proofs, backupUnitOf(service, 'proof'))];
};
