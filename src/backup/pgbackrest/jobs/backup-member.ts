/** `agent backup now` on a member of a cluster: a replica makes the backup, and the primary only if none can. */

import { again, poll } from '../../../lib/poll.ts';
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import { OperatorError } from '../../../model/errors.ts';
import { backupUnitOf, locationOf } from '../../../model/repository.ts';
import type { BackupReport } from '../../report/backup.ts';
import { runJob } from '../../runner/job.ts';
import { runTool } from '../../runner/tool.ts';
import { type RepositoryCatalog, readRepositoryCatalog } from '../catalog.ts';
import { walkArchive } from '../continuity.ts';
import { awaitsReplica, carriedOver, type Part, primaryPart, type Request, replicaPart } from '../members.ts';
import { needServer, primaryOptions, type Source, sourceOf, whileFollowing } from '../standby.ts';
import { askServer, dueHere, isPrimary, type Kind, openRepositoryCatalog, takeBackup } from '../take.ts';
import { failureOf, seen, takenReport } from './backup.ts';
import { backupJobOf, type OpenRepository, readVerifyNotes } from './open.ts';

/** A read replica may have WAL that the next primary lacks. A physical standby has no writable primary, which pgBackRest needs. */
const whyNever = async (open: OpenRepository): Promise<string | undefined> => {
  const query = `SELECT CASE WHEN current_setting('hostkeel.reader', true) = 'on' THEN 'this server is a read replica'
    WHEN current_setting('hostkeel.leads', true) <> '' THEN 'this cluster is a standby' END`;
  const { peers } = await open.members();
  const own = await askServer(open, query).catch(() => '');
  return (
    own ||
    ([...peers.values()].some(({ source }) => source?.physical) ? 'this cluster is a standby' : undefined)
  );
};

/** While backups are being turned on, an attempt could only fail, or be cut short by the restart. */
const whyNotYet = async (open: OpenRepository, leads: boolean): Promise<string | undefined> => {
  if ((await askServer(open, 'SHOW archive_mode').catch(() => '')) !== 'off') return undefined;
  return leads
    ? 'the primary has yet to restart with backups, which takes a switchover (agent switchover --yes)'
    : 'this server has yet to restart with backups';
};

/** Reads the repository, and decides what this member does. */
const look = async (open: OpenRepository, request: Request, noted: BackupJobStatus) => {
  const members = await open.members();
  const leads = await isPrimary(open);
  const never = await whyNever(open);
  if (never !== undefined && request.wanted !== 'due')
    throw new OperatorError('refused', never, 'run it on a voter of the writable cluster');
  const source = never === undefined ? await sourceOf(open) : undefined;
  const asReplica = leads
    ? undefined
    : replicaPart(members, request, source !== undefined, locationOf(open.repository));
  const notYet = request.wanted === 'due' ? await whyNotYet(open, leads) : undefined;
  const isIdle = (notYet ?? asReplica?.idle) !== undefined;
  const before = await (isIdle ? readRepositoryCatalog(open) : openRepositoryCatalog(open));
  // Every member fills what it can, and the one whose turn it is reports the rest.
  const walked =
    request.wanted === 'due' && (leads || source !== undefined) ? await walkArchive(open, before) : {};
  const due = isIdle ? undefined : ((await dueHere(open, before)) ?? walked.due);
  const status = carriedOver(noted, seen(noted, before), leads && due !== undefined);
  const isEarly = leads && awaitsReplica(members, request, before.hasStanza);
  const waits = notYet ?? (isEarly ? 'the first backup waits for a replica' : undefined);
  const part: Part = waits ? { idle: waits } : (asReplica ?? primaryPart(members, request, status));
  const gap = part.idle === undefined ? walked.gap : undefined;
  return {
    before,
    status: { ...status, gap },
    part,
    source,
    kind: request.wanted === 'due' ? due : request.wanted,
  };
};

const take = async (
  open: OpenRepository,
  before: RepositoryCatalog,
  kind: Kind,
  source: Source | undefined,
) => {
  const verified = (await readVerifyNotes(open)).proved?.id;
  if (source === undefined) return takeBackup(open, before, kind, verified);
  await needServer(open, open.service, source);
  const primary = primaryOptions(open.service, open.repository, source);
  return whileFollowing(open, source, (work) => takeBackup(work, before, kind, verified, primary));
};

/** After an upgrade of its package, the running server refuses all replicas. Unless one has failed, a restart could only cut its attempt short. */
const restartServer = async ({ service, signal, members }: OpenRepository): Promise<void> => {
  const { peers } = await members();
  if (!peers.values().some(({ failedBackup }) => failedBackup !== undefined)) return;
  const unit = `${backupUnitOf(service, 'pgbackrest')}.service`;
  await runTool(['systemctl', 'try-restart', unit], signal).catch(() => undefined);
};

const endsWith = (error: unknown, exit: OperatorError['exit']): boolean =>
  error instanceof OperatorError && error.exit === exit;

/** `locked`: a backup is due here, and another host holds the cluster's lock. */
const attempt = (
  open: OpenRepository,
  request: Request,
  doing: (line: string) => void,
): Promise<BackupReport | 'locked' | undefined> =>
  runJob(open, backupJobOf(open), async ({ now: noted, write: note }) => {
    // Asked first: after a switchover has cut the look short, the server names no primary, or the next.
    const followed = (await sourceOf(open))?.host ?? '';
    const { before, status, part, source, kind } = await look(open, request, noted).catch(
      async (error: unknown) => {
        const unseen = { ...failureOf(open, error), source: followed };
        if (!open.signal.aborted && !endsWith(error, 'refused'))
          await note({ ...noted, making: undefined, unseen }).catch(() => undefined);
        throw error;
      },
    );
    const { idle, instead } = part;
    if (idle !== undefined || kind === undefined) return void (await note({ ...status, idle }));
    const through = source?.host ?? '';
    await note({ ...status, making: Date.now(), through });
    try {
      const after = await take(open, before, kind, source);
      await note({ ...seen(status, after), instead, gap: status.gap });
      if (instead !== undefined) {
        doing(`the primary made this backup, because ${instead}`);
        await restartServer(open);
      }
      return takenReport(open, before, after);
    } catch (error) {
      const isLocked = endsWith(error, 'tempfail');
      const failed = { ...failureOf(open, error), source: through };
      const outcome = isLocked ? { idle: 'another backup is running' } : { failed };
      await note({ ...status, ...outcome }).catch(() => undefined);
      if (isLocked && request.wanted === 'due') return 'locked';
      throw error;
    }
  });

/** A backup that a failover or a power loss has cut short keeps the lock for up to 45 s, until that is noticed. */
const lockedMs = { pause: 5_000, most: 60_000 };

/** Undefined if no backup is due on this host. */
export const backUpMember = (...args: Parameters<typeof attempt>): Promise<BackupReport | undefined> =>
  poll({ everyMs: lockedMs.pause, withinMs: lockedMs.most, signal: args[0].signal }, async (isOver) => {
    const result = await attempt(...args);
    if (result !== 'locked') return result;
    return isOver() ? undefined : again;
  });
