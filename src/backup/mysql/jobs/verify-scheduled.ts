/**
 * `agent backup verify --due`, which a timer runs on every host. One host test-restores the newest backup when that is due; each
 * notes what it saw.
 */

import { messageOf } from '../../../lib/message.ts';
import { OperatorError } from '../../../model/errors.ts';
import { unseen } from '../../../model/job-status.ts';
import { defaultScratch } from '../../../model/scratch.ts';
import { type VerificationJobStatus, verificationStatusFile } from '../../../model/verification-status.ts';
import type { BackupOptions } from '../../backups.ts';
import type { BackupReport } from '../../report/backup.ts';
import { newestCompleteBackup } from '../full/catalog.ts';
import { type BackupCandidate, publishHostState } from '../full/election.ts';
import { manifestName } from '../full/manifest.ts';
import { isTooNew } from '../full/usable.ts';
import { removeVerifyLeftovers } from '../full/verify.ts';
import {
  isTurnToVerify,
  isVerifyDue,
  readVerifyState,
  verifyCatalog,
  verifyPollMs,
} from '../full/verify-election.ts';
import {
  afterVerifyPoll,
  firstVerifyNotes,
  interrupted,
  isResting,
  verifiedHere,
  verifyFailed,
  verifyPostponed,
} from '../full/verify-notes.ts';
import type { SourceEligibility } from '../servers/source.ts';
import { runVerification } from './restore.ts';
import type { ScheduledJob } from './scheduled-job.ts';
import { type JobRun, noteFailure } from './scheduled-job.ts';
import { currentEligibility, dialectHere, needTools, type Target } from './target.ts';
import { scheduledVerifyLock, watchOperatorLock } from './verify-lock.ts';

/**
 * Whether this is the primary and there are other hosts. They do the verifying, so that the primary has its disk to itself.
 */
const isSpared = async (target: Target, part: SourceEligibility): Promise<boolean> =>
  part.is === 'writer' && !(await target.isAlone());

/** Polling intervals for an operator's lock, and for the server's eligibility, ms. */
export const pollMs = { person: 1_000, server: 60_000 };
/** Abort after this many polls in a row find the server down, being copied or lagging. It needs the host, maybe its disk. */
const mostIdle = 2;

const needsHost = (target: Target): (() => Promise<boolean>) => {
  let idle = 0;
  return async () => {
    const part = await currentEligibility(target);
    idle = part.is === 'idle' ? idle + 1 : 0;
    return idle >= mostIdle || (await isSpared(target, part));
  };
};

/** Runs `work`, and aborts it when an operator (`isWanted`) or the server needs the host. It then returns undefined: no failure. */
export const abortIfHostNeeded = async <T>(
  { target, signal, isWanted }: { target: Target; signal: AbortSignal; isWanted: () => Promise<boolean> },
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> => {
  const end = new AbortController();
  const endIf = (asked: () => Promise<boolean>) => async (): Promise<void> => {
    // A check that fails is no reason to abort and start over.
    if (await asked().catch(() => false))
      end.abort(new Error('an operator or the live server needs this host'));
  };
  const timers = [
    setInterval(endIf(isWanted), pollMs.person),
    setInterval(endIf(needsHost(target)), pollMs.server),
  ];
  try {
    return await work(AbortSignal.any([signal, end.signal]));
  } catch (error) {
    signal.throwIfAborted();
    if (end.signal.aborted) return undefined;
    throw error;
  } finally {
    for (const timer of timers) clearInterval(timer);
  }
};

export interface VerifyJobOptions extends BackupOptions {
  readonly doing: (words: string) => void;
}

/** `every`: the interval of `backup.verify`, ms. */
export interface VerifyJobRun extends VerifyJobOptions, JobRun<VerificationJobStatus, number> {
  readonly prove?: typeof runVerification;
  readonly needTools?: typeof needTools;
}

/** Timeout of the final message to the other hosts, ms. */
const finalStatusMs = 15_000;

const scratchOf = ({ settings }: Target): string => settings.scratch ?? defaultScratch;

/**
 * First removes what a killed run left. It is as large as the data, and may be in a directory that is no longer configured.
 */
const clearUp = async ({ target, notes }: VerifyJobRun): Promise<void> => {
  const places = new Set([scratchOf(target), notes.now.proving?.scratch ?? scratchOf(target)]);
  for (const place of places)
    await removeVerifyLeftovers(place, {
      host: target.host,
      by: 'timer',
      like: target.settings.server.datadir,
    });
  await notes.write(interrupted(notes.now, Date.now()));
};

const verifyEligibility = async ({ target, notes }: VerifyJobRun): Promise<SourceEligibility> => {
  if (isResting(notes.now, Date.now()))
    return { is: 'idle', because: 'a verification failed on this host, so the next is left to other hosts' };
  const part = await currentEligibility(target);
  return (await isSpared(target, part)) ? { is: 'idle', because: 'this server is the primary' } : part;
};

/** The id of the backup that this host is to verify now. */
const backupToVerify = async (run: VerifyJobRun, candidate: BackupCandidate): Promise<string | undefined> => {
  const { target, every, notes, signal } = run;
  const catalog = verifyCatalog(target.catalog, candidate.incarnationId);
  const part = await verifyEligibility(run);
  const { isTurn, now } = await isTurnToVerify(catalog, candidate, part.is, signal);
  const proofs = await readVerifyState(catalog, signal);
  const idle = part.is === 'idle' ? part.because : undefined;
  await notes.write(afterVerifyPoll(notes.now, proofs, now, idle, Date.now()));
  if (!isTurn || !isVerifyDue(proofs, every, now)) return undefined;
  const newest = await newestCompleteBackup(target.catalog, candidate.incarnationId, signal);
  if (newest === undefined) return undefined;
  // During an upgrade, such a backup waits for the turn of an upgraded host.
  return (await isTooNew(newest.manifest, signal)) ? undefined : newest.manifest.id;
};

/** Whether retention has removed the backup while it was being read. False if the store cannot be read. */
const isGone = async ({ target: { catalog }, signal }: VerifyJobRun, id: string): Promise<boolean> =>
  (await catalog.store.read(`${catalog.folder}/${id}/${manifestName}`, signal).catch(() => '')) === undefined;

/** Status shows this. What a host lacks, such as room, stays so until somebody follows the remedy. */
const failedBy = (status: VerificationJobStatus, error: unknown): VerificationJobStatus =>
  error instanceof OperatorError && error.exit === 'unavailable'
    ? verifyFailed(status, `${error.message} (${error.remedy})`, Date.now(), true)
    : verifyFailed(status, messageOf(error), Date.now());

const verifyNow = async (
  run: VerifyJobRun,
  candidate: BackupCandidate,
  id: string,
): Promise<BackupReport | undefined> => {
  const { target, notes, signal, paths, prove = runVerification } = run;
  const isWanted = watchOperatorLock(paths);
  if (isWanted === undefined) return undefined;
  const catalog = verifyCatalog(target.catalog, candidate.incarnationId);
  const heartbeat = () => publishHostState(catalog, candidate, 'making', signal);
  const heartbeatTimer = setInterval(() => void heartbeat().catch(() => undefined), verifyPollMs / 3);
  const scratch = scratchOf(target);
  const how = { scratch, remedy: 'name a directory with more room: backup.scratch', by: 'timer' } as const;
  const to = target.settings.logs === undefined ? undefined : 'latest';
  try {
    await notes.write({ ...notes.now, proving: { id, at: Date.now(), scratch } });
    await heartbeat();
    const report = await abortIfHostNeeded({ target, signal, isWanted }, (until) =>
      prove({ ...run, ...how, id, to, signal: until }),
    );
    await notes.write(
      report === undefined ? verifyPostponed(notes.now) : verifiedHere(notes.now, id, Date.now()),
    );
    return report;
  } catch (error) {
    // An abort is left to be noted like a kill.
    signal.throwIfAborted();
    const isLeft = await isGone(run, id);
    const next = isLeft ? verifyPostponed(notes.now) : failedBy(notes.now, error);
    await notes.write(next).catch(() => undefined);
    if (isLeft) return undefined;
    throw error;
  } finally {
    clearInterval(heartbeatTimer);
    await publishHostState(catalog, candidate, 'idle', AbortSignal.timeout(finalStatusMs)).catch(
      () => undefined,
    );
  }
};

/** Undefined if there was nothing to do on this host, or it was put off to a later run. */
export const verifyInTurn = async (run: VerifyJobRun): Promise<BackupReport | undefined> => {
  const { target } = run;
  const poll = async () => {
    await clearUp(run);
    await (run.needTools ?? needTools)(await dialectHere(target.settings));
    const candidate = { host: target.host, incarnationId: await target.incarnationId() };
    return { candidate, id: await backupToVerify(run, candidate) };
  };
  const { candidate, id } = await poll().catch((error: unknown) => noteFailure(run, unseen, error));
  return id === undefined ? undefined : verifyNow(run, candidate, id);
};

export const verifyJob: ScheduledJob<VerificationJobStatus, number, VerifyJobOptions, BackupReport> = {
  file: verificationStatusFile,
  first: firstVerifyNotes,
  lock: scheduledVerifyLock,
  everyOf: ({ verify }) => verify,
  unseen,
  run: verifyInTurn,
};
