/** What the host has of a service's backups: their timers, and the run that fills an empty data directory. */

import { publishBackups } from '../../../cluster/reports/backups.ts';
import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { decodeBackupStatus } from '../../../model/backup-status.ts';
import type { CallContext } from '../../../model/call.ts';
import { runtimeDirectory, stateDirectory } from '../../../model/places.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import { type BeginAnswer, backupUnitOf, decodeAnswer, notesOf } from '../../../model/repository.ts';
import type { Instant } from '../../../model/time.ts';
import type { UnitState } from '../../../model/units.ts';
import { decodeVerificationStatus } from '../../../model/verification-status.ts';
import type { TlsMaterial } from '../../../tls/sources.ts';
import { unitPathOf } from '../../common/desired-timer.ts';
import { attempt, unitOf } from '../../common/observe.ts';
import { type Timer, timerPathOf, timers } from './desired-timers.ts';

export interface BackupsSeen {
  readonly timers: readonly Timer[];
  /** The unit of pgBackRest's server is installed. */
  readonly hasServer?: boolean;
  /** What that server is to have. */
  readonly tls?: TlsMaterial;
  /** On a member: the timer's unit is at work. */
  readonly isRunning?: boolean;
  /** That run makes a backup. */
  readonly isMaking?: boolean;
  /** Absent without backups. */
  readonly begin?: { readonly unit: Reading<UnitState>; readonly answer: BeginAnswer | undefined };
  /** What other members need of the timers' notes. */
  readonly shared?: Published;
}

export const readJobNotes = async (service: string, files: Files) => {
  const noted = (name: 'backups' | 'proofs') =>
    files.read(`${stateDirectory}/${notesOf(service)[name]}`).catch(() => undefined);
  return {
    made: decodeBackupStatus(await noted('backups')),
    proofs: decodeVerificationStatus(await noted('proofs')),
  };
};

/** Reads the timers, and the state of the initial restore. Never rejects. */
export const observeBackups = async (
  service: string,
  isWanted: boolean,
  at: Instant,
  { files, units }: ServicePorts,
  ctx: CallContext,
): Promise<BackupsSeen> => {
  const there = await Promise.all(
    timers.map((timer) => files.exists(timerPathOf(service, timer)).catch(() => false)),
  );
  const hasServer = await files
    .exists(unitPathOf(`${backupUnitOf(service, 'pgbackrest')}.service`))
    .catch(() => false);
  const seen = { timers: timers.filter((_, i) => there[i]), hasServer };
  if (!isWanted) return seen;
  // In this order, a run that has ended has left its answer.
  const unit = await attempt(at, () => unitOf(units, `${backupUnitOf(service, 'begin')}.service`, ctx));
  const text = await files.read(`${runtimeDirectory}/${notesOf(service).answer}`).catch(() => undefined);
  const run = hasServer
    ? await unitOf(units, `${backupUnitOf(service, 'backup')}.service`, ctx).catch(() => undefined)
    : undefined;
  const { made, proofs } = await readJobNotes(service, files);
  return {
    ...seen,
    begin: { unit, answer: decodeAnswer(text) },
    shared: publishBackups(made, proofs),
    isRunning: run?.active === 'activating',
    isMaking: run?.active === 'activating' && made?.making !== undefined,
  };
};
