/** Observes this host's backup state: purgeable binary logs, installed timers, and leftovers of a killed backup. */
import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import {
  copiesNothing,
  copyingTo,
  copyNoteFile,
  decodeCopyNote,
  startTimeIn,
} from '../../../model/backup-copy.ts';
import type { CallContext } from '../../../model/call.ts';
import { stateDirectory } from '../../../model/places.ts';
import type { Reading } from '../../../model/reading.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { DatadirState, LeftCopy, Observed, ServerState } from '../observed.ts';
import { isStalled } from '../replication/durability.ts';
import { logTimerPath, timerPath, verifyTimerPath } from './desired/backup-timer.ts';
import { roomOf } from './log-hold.ts';
import { observeOldLogs, observeOwnLogs } from './old-logs.ts';

export const observeLogs = async (
  { files, sql }: Pick<ServicePorts, 'files' | 'sql'>,
  dialect: Dialect,
  socket: string,
  server: ServerState,
  datadir: Reading<DatadirState>,
  now: number,
  ctx: CallContext,
): Promise<Pick<Observed, 'oldLogs' | 'ownLogs'>> => {
  const old = await observeOldLogs(files, server, now);
  // Commits that wait for a replica keep MariaDB from answering, as those that wait for space do.
  const isShort = datadir.kind === 'unknown' || roomOf(datadir.value) !== 'enough' || isStalled(server);
  return { ...old, ...(await observeOwnLogs(sql, socket, dialect, { ...old, isShort }, ctx)) };
};

/** Which of the backup timers are installed. Never rejects. */
export const observeTimers = async (
  files: Files,
): Promise<Pick<Observed, 'hasBackupTimer' | 'hasProofTimer' | 'hasLogTimer'>> => {
  const [backup, proof, logs] = await Promise.all(
    [timerPath, verifyTimerPath, logTimerPath].map((path) => files.exists(path).catch(() => false)),
  );
  return {
    ...(backup ? { hasBackupTimer: true } : {}),
    ...(proof ? { hasProofTimer: true } : {}),
    ...(logs ? { hasLogTimer: true } : {}),
  };
};

/** Finds the local data copy that a killed MySQL backup left behind. Undefined if there is none, or that is unknown. */
export const observeLeftCopy = async (
  { files, sql }: Pick<ServicePorts, 'files' | 'sql'>,
  socket: string,
  bootId: string,
  ctx: CallContext,
): Promise<LeftCopy | undefined> => {
  const text = await files.read(`${stateDirectory}/${copyNoteFile}`).catch(() => undefined);
  const note = decodeCopyNote(text);
  if (note === undefined) return undefined;
  // In a container, a sandboxed unit reads another boot id than a command does.
  const isOwner = (stat: string | undefined): boolean =>
    stat !== undefined &&
    (note.started === undefined ? note.boot === bootId : note.started === startTimeIn(stat));
  const isMade = await files.read(`/proc/${note.pid}/stat`).then(isOwner, () => true);
  if (isMade) return undefined;
  const { directory } = note;
  try {
    const [[row] = []] = await sql.query({ socket }, [[copyingTo(directory)]], ctx);
    return { directory, ...(row === undefined ? {} : { filledBy: Number(row['id']) }) };
  } catch (error) {
    // A busy server may time out and still be writing to the directory.
    return copiesNothing(error) ? { directory } : undefined;
  }
};
