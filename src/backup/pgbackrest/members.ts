/** Which member of a cluster does what: replicas make the backups and verify them, and the primary stands in. Pure. */

import { turnIn } from '../../cluster/reports/backups.ts';
import type { BackupJobStatus } from '../../model/backup-status.ts';
import { OperatorError, WrongHost } from '../../model/errors.ts';
import type { BackupPeers } from '../../operations/members/backup-turn.ts';
import { turnAmong } from '../../operations/members/backup-turn.ts';

export interface Members {
  readonly self: string;
  /** What the others publish for the service, by instance. */
  readonly peers: BackupPeers;
}

export const primaryAmong = ({ peers }: Members): string | undefined =>
  [...peers].find(([, { readOnly }]) => readOnly === false)?.[0];

export const notPrimary = (members: Members, what: string): OperatorError => {
  const primary = primaryAmong(members);
  const because = `only the primary ${what}, and this server is not the primary`;
  return primary === undefined
    ? new OperatorError('refused', because, 'agent status says why there is none')
    : new WrongHost(primary, because, `run this on ${primary}`);
};

export interface Request {
  readonly wanted: 'full' | 'incr' | 'due';
  readonly here: boolean;
}

/** `idle`: why this member makes no backup. `instead`: why the primary makes it. */
export type Part = Pick<BackupJobStatus, 'idle' | 'instead'>;

/** Lag does no harm, because pgBackRest waits until the replica has replayed the backup's start. */
export const replicaPart = (
  { self, peers }: Members,
  { wanted }: Request,
  streams: boolean,
  location: string,
): Part => {
  const stopped = 'replication does not run';
  if (!streams && wanted !== 'due')
    throw new WrongHost('replica', `${stopped}, and a backup needs the primary`, 'run it on another host');
  if (!streams) return { idle: stopped };
  if (wanted !== 'due') return {};
  const { by = 'the primary', location: archive = location } = turnIn([...peers.values()]) ?? {};
  if (by !== self) return { idle: `it is the turn of ${by}` };
  return archive === location ? {} : { idle: `the primary archives to ${archive}, not to ${location}` };
};

/** A new repository gets no WAL until a replica has it. A backup would wait for that, and then cross the replica's own. */
export const awaitsReplica = ({ peers }: Members, { wanted }: Request, hasStanza: boolean): boolean =>
  wanted === 'due' && !hasStanza && peers.size > 0 && !peers.values().some(({ streams }) => streams);

/** How long the primary waits for a replica to begin a backup that is due, ms. */
const patienceMs = 40 * 60_000;

export const primaryPart = (
  { peers }: Members,
  { wanted, here }: Request,
  { newest, at, due = at }: BackupJobStatus,
): Part => {
  if (here) return {};
  const turn = turnAmong(peers, newest?.at ?? 0);
  if ('because' in turn) return { instead: turn.because };
  if (wanted !== 'due')
    throw new WrongHost(
      turn.replica,
      'this server is the primary, and a replica could be backed up instead',
      `run it on ${turn.replica}, or force it on this host: --here`,
    );
  return at - due < patienceMs
    ? { idle: `it is the turn of ${turn.replica}` }
    : { instead: `${turn.replica} has not begun it in time` };
};

/** Adds to a fresh note what holds until there is a newer backup. A run that was killed has failed. */
export const carriedOver = (
  noted: BackupJobStatus,
  fresh: BackupJobStatus,
  isDue: boolean,
): BackupJobStatus => {
  const killed = {
    because: 'it was interrupted',
    ...(noted.through !== undefined && { source: noted.through }),
  };
  const failed = noted.making === undefined ? noted.failed : { at: noted.making, ...killed };
  const { due = fresh.at, instead } = noted.newest?.id === fresh.newest?.id ? noted : fresh;
  return {
    ...fresh,
    ...(failed && failed.at > (fresh.newest?.at ?? 0) && { failed }),
    ...(isDue && { due }),
    ...(instead && { instead }),
  };
};

/** The first of the replicas that have not failed at it, else the one that failed longest ago. The primary only without replicas. */
export const verifierAmong = (
  { self, peers }: Members,
  own: { readonly isPrimary: boolean; readonly failedAt: number },
): string => {
  const replicas = [...peers]
    .filter(([, { streams, verifies }]) => streams && verifies)
    .map(([id, { unprovedBackup }]) => ({ id, failedAt: unprovedBackup?.at ?? 0 }));
  const [first] = [...replicas, ...(own.isPrimary ? [] : [{ id: self, ...own }])].toSorted(
    (a, b) => a.failedAt - b.failedAt || (a.id < b.id ? -1 : 1),
  );
  return first?.id ?? self;
};
