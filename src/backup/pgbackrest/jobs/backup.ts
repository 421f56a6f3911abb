/** `agent backup now | logs | list` with pgBackRest. Each backup leaves a note for the agent's check. */

import { messageOf } from '../../../lib/message.ts';
import { counted } from '../../../lib/style.ts';
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import { firstNotes } from '../../../model/backup-status.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { BackupReport } from '../../report/backup.ts';
import { showKeep } from '../../report/backup.ts';
import { runJob } from '../../runner/job.ts';
import { type RepositoryCatalog, readRepositoryCatalog } from '../catalog.ts';
import { fillGaps, walkArchive } from '../continuity.ts';
import { notPrimary } from '../members.ts';
import { readRanges } from '../ranges.ts';
import { keepOf } from '../retention.ts';
import { archiveNow, dueHere, isPrimary, type Kind, openRepositoryCatalog, takeBackup } from '../take.ts';
import { leadsTo, readTimelines } from '../timelines.ts';
import { whereOf } from '../tool.ts';
import { backupJobOf, type OpenRepository, readVerifyNotes } from './open.ts';

export const seen = ({ since }: BackupJobStatus, { backups }: RepositoryCatalog): BackupJobStatus => {
  const last = backups.at(-1);
  return { ...firstNotes(Date.now()), since, ...(last && { newest: { id: last.id, at: last.ended } }) };
};

/** The cause with its remedy, as a check shows it. */
export const causeOf = (error: unknown): string =>
  error instanceof OperatorError ? `${error.message} (${error.remedy})` : messageOf(error);

export const failureOf = ({ signal }: OpenRepository, error: unknown) => ({
  at: Date.now(),
  because:
    signal.aborted && !(signal.reason instanceof OperatorError) ? 'it was interrupted' : causeOf(error),
});

export const takenReport = (
  open: OpenRepository,
  before: RepositoryCatalog,
  after: RepositoryCatalog,
): BackupReport => {
  const kept = new Set(after.backups.map(({ id }) => id));
  const removed = before.backups.map(({ id }) => id).filter((id) => !kept.has(id));
  return { ...open.report(after.backups.slice(-1)), removed };
};

/** Makes a backup of a single server. Undefined if `wanted` is `due` and no backup is due. */
export const backUp = (open: OpenRepository, wanted: Kind | 'due'): Promise<BackupReport | undefined> =>
  runJob(open, backupJobOf(open), async (notes) => {
    const { making: _, ...noted } = notes.now;
    let status: BackupJobStatus = noted;
    try {
      const before = await openRepositoryCatalog(open);
      const { gap, due } = wanted === 'due' ? await walkArchive(open, before) : {};
      status = { ...seen(status, before), gap };
      const kind = wanted === 'due' ? ((await dueHere(open, before)) ?? due) : wanted;
      await notes.write(kind === undefined ? status : { ...status, making: Date.now() });
      if (kind === undefined) return undefined;
      const after = await takeBackup(open, before, kind, (await readVerifyNotes(open)).proved?.id);
      await notes.write({ ...seen(status, after), gap });
      return takenReport(open, before, after);
    } catch (error) {
      await notes.write({ ...status, failed: failureOf(open, error) }).catch(() => undefined);
      throw error;
    }
  });

export const listStored = async (open: OpenRepository): Promise<BackupReport> => {
  const catalog = await readRepositoryCatalog(open);
  const timelines = await readTimelines(open, catalog);
  const { proved, failed } = await readVerifyNotes(open);
  const present = timelines.at(-1);
  const backups = catalog.backups.map((backup) => {
    const last = [failed, proved].find((one) => one?.id === backup.id);
    const verified = last && {
      at: new Date(last.at).toISOString(),
      ...(last === failed && { failed: failed.because }),
    };
    const isGivenUp = present !== undefined && !leadsTo(backup, present);
    return {
      ...backup,
      line: { ...backup.line, ...(verified && { verified }), ...(isGivenUp && { givenUp: true }) },
    };
  });
  // pgBackRest gives out WAL only beside a data directory, which a new host may lack. The list is useful there too.
  const reach = await readRanges(open, catalog, timelines).then(
    (ranges) => ({ ranges }),
    (error: unknown) => ({ rangesUnknown: messageOf(error) }),
  );
  return { ...open.report(backups), keep: showKeep(await keepOf(open.repository, catalog)), ...reach };
};

export const archive = async (open: OpenRepository): Promise<BackupReport> => {
  if (open.repository.isShared && !(await isPrimary(open)))
    throw notPrimary(await open.members(), 'archives WAL');
  await archiveNow(open);
  const gap = await fillGaps(open, await readRepositoryCatalog(open));
  if (gap !== undefined)
    throw new OperatorError(
      'failed',
      `${gap}, so the newest WAL cannot be restored`,
      `agent backup now --service ${open.service}${open.repository.isShared ? ' --here' : ''}`,
    );
  return open.report([]);
};

/** For `agent doctor`: reads the repository, and says what is stored. */
export const tryRepository = async (open: OpenRepository): Promise<string> => {
  const { backups } = await readRepositoryCatalog(open);
  const last = backups.at(-1)?.line.ended;
  return `${whereOf(open.repository)}: ${counted(backups.length, 'backup')}${last === undefined ? '' : `, the newest of ${last}`}`;
};
