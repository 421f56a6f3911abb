/**
 * Tracks up to when the other members and the log archive have this server's writes, from the agents' status and from what
 * the backup runs stored.
 */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { ArchiveJobStatus } from '../../../model/archive-status.ts';
import type { Timing } from '../../../model/backup.ts';
import type { BackupJobStatus } from '../../../model/backup-status.ts';
import type { PeerAnswer } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { isFreshStatus } from '../../../model/report.ts';
import { clusterStatuses } from '../../../protocol/record/epochs.ts';
import { newestVoters } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { perServer } from '../../common/per-server.ts';
import { copiesReport } from '../datadir/report.ts';
import { logsNote } from '../notes.ts';
import type { Lacking } from '../observed.ts';
import type { Input } from '../options.ts';
import { readArchiveStatus, readBackupStatus, readTiming } from './check.ts';

/** The key for the binary log archive that `backup.logs` fills. */
export const archive = 'backup.logs';
/** The key for the archive when only an operator stores binary logs. */
export const byHand = 'agent backup logs';
/** Key prefix for a new member's backup. It is tracked apart from the member, which gets a copy if the backup fails. */
export const backupOn = 'the backup on ';

/** Another member's lag in ms; undefined while it does not replicate or does not report a lag. */
const behindOf = (peer: PeerAnswer | undefined, service: string): number | undefined => {
  const { readOnly, lagSeconds, delaySeconds = 0 } = serverReport.fresh(peer?.status, service);
  if (readOnly === false) return 0;
  return lagSeconds === undefined ? undefined : Math.max(lagSeconds, delaySeconds) * 1_000;
};

/**
 * The other voters and members, unreachable ones too. Not hosts that are gone (they return with other data), nor reserves
 * (they start blank).
 */
const othersOf = ({ identity, roles, members, state }: BaseFacts): readonly string[] => {
  const record = lastKnown(roles)?.value;
  const list = lastKnown(members)?.value;
  const kept = state.voters?.incarnation === list?.incarnation ? state.voters?.entry : undefined;
  const voters = (record ? newestVoters(record) : kept)?.members ?? [];
  const listed = (list?.members ?? []).filter(({ lifecycle }) => lifecycle !== 'reserve');
  const gone = (list?.members ?? []).filter(({ lifecycle }) => lifecycle === 'gone');
  const without = [lastKnown(identity)?.value.instance, ...gone.map(({ id }) => id)];
  const all = new Set([...voters.map(({ instance }) => instance), ...listed.map(({ id }) => id)]);
  return [...all].filter((instance) => !without.includes(instance));
};

/**
 * Since when each other member may lack writes. `before`: the previous result; undefined the first time. An unreachable
 * member keeps its previous time, however long this host was off meanwhile. Pure.
 */
export const lackingMembers = (
  { service, config }: Input,
  base: BaseFacts,
  before: Lacking | undefined,
): Lacking => {
  const incarnation = lastKnown(base.members)?.value.incarnation ?? '';
  const heard = base.peers.filter((peer) =>
    clusterStatuses([peer], config.cluster.name, incarnation).some(isFreshStatus),
  );
  const now = base.at.wall;
  const unseen = before === undefined ? 0 : now;
  const found = othersOf(base).flatMap((instance): readonly (readonly [string, number])[] => {
    const peer = heard.find((one) => one.instance === instance);
    const behind = behindOf(peer, service);
    if (behind !== undefined) return [[instance, now - behind]];
    const backup = `${backupOn}${instance}`;
    const made = copiesReport.fresh(peer?.status, service).lacksSince ?? before?.[backup];
    // The clock may have been ahead then.
    const last = Math.min(before?.[instance] ?? unseen, now);
    return [[instance, last], ...(typeof made === 'number' ? [[backup, Math.min(made, now)] as const] : [])];
  });
  return Object.fromEntries(found);
};

/** When the newest backup began, read from its id. It may have been stored hours later. */
const backedUpAt = ({ newest }: Pick<BackupJobStatus, 'newest'> = {}): number | undefined => {
  if (newest === undefined) return undefined;
  const [, date, ...time] = /^(\d{8})-(\d\d)(\d\d)(\d\d)/.exec(newest.id) ?? [];
  const begun = Date.parse(`${date?.replace(/(....)(..)(..)/, '$1-$2-$3')}T${time.join(':')}Z`);
  return Number.isNaN(begun) ? newest.at : Math.min(begun, newest.at);
};

/** Since when binary logs are not archived, by this host's timer runs. A restore needs all since the newest backup. Pure. */
export const unstored = (
  timing: Timing,
  {
    logs,
    backups,
  }: { readonly logs: ArchiveJobStatus | undefined; readonly backups: BackupJobStatus | undefined },
  before: Lacking,
  now: number,
): Lacking => {
  // Without a schedule no run lists the backups, so the newest known backup would never advance.
  const since = timing.schedule === undefined ? undefined : backedUpAt(backups);
  if (timing.logs === undefined) return since === undefined ? {} : { [byHand]: since };
  // Until a run has seen how far the archive goes, logs are needed from the newest backup on.
  const guesses = [now, since, before[archive], logs?.at, logs?.waiting?.since];
  const upTo = logs?.upTo ?? Math.min(...guesses.filter((time) => time !== undefined));
  return { [archive]: Math.min(upTo, now) };
};

/** Without a note, this host and its peers may have been off for a long time, so it is unknown what the peers have. */
const isFirstObservation = ({ state }: Pick<BaseFacts, 'state'>, service: string): boolean => {
  const { since, purged } = logsNote(service).read(state);
  return purged === undefined && Object.keys(since).length === 0;
};

/** The times from the agent's saved note, for a process that has just started. */
export const notedLacking = ({ state }: Pick<BaseFacts, 'state'>, service: string): Lacking =>
  logsNote(service).read(state).since;

/** This process's last result, by SQL client and socket. */
const memoryOf = perServer<{ last?: Lacking }>(() => ({}));

export const observeLacking = async (
  input: Input,
  base: BaseFacts,
  { sql, files }: Pick<ServicePorts, 'sql' | 'files'>,
): Promise<Lacking> => {
  const memory = memoryOf(sql, input.options.socket);
  const { last } = memory;
  const before = { ...notedLacking(base, input.service), ...last };
  const isFirst = last === undefined && isFirstObservation(base, input.service);
  const seen = { logs: await readArchiveStatus(files), backups: await readBackupStatus(files) };
  const found = {
    ...lackingMembers(input, base, isFirst ? undefined : before),
    ...unstored(await readTiming(input.options, files), seen, before, base.at.wall),
  };
  // Not cached before the members are known, because the result then says nothing about them.
  if (lastKnown(base.members) !== undefined) memory.last = found;
  return found;
};
