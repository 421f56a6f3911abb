/** Chooses the service that a backup command is about, and opens its pgBackRest repository if it has one. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { withPeersProofs } from '../../../cluster/backup-peers.ts';
import { openAgent } from '../../../daemon/wiring/open.ts';
import type { BoundService } from '../../../engine/profile/bind.ts';
import { replaceFile } from '../../../host/files/atomic.ts';
import { acquireLock } from '../../../host/lock/agent.ts';
import { didYouMean } from '../../../lib/suggest.ts';
import type { Paths } from '../../../model/config.ts';
import { OperatorError } from '../../../model/errors.ts';
import { lastKnown } from '../../../model/reading.ts';
import { notesOf } from '../../../model/repository.ts';
import { decodeVerificationStatus, type VerificationJobStatus } from '../../../model/verification-status.ts';
import type { BackupOptions } from '../../jobs/target.ts';
import type { BackupReport } from '../../report/backup.ts';
import type { Stored } from '../catalog.ts';
import type { Members } from '../members.ts';
import { type Work, whereOf } from '../tool.ts';

export interface OpenRepository extends Work {
  readonly service: string;
  readonly paths: Paths;
  readonly report: (backups: readonly Stored[]) => BackupReport;
  /** Asks the other agents, once. A single server has no peers. */
  readonly members: () => Promise<Members>;
}

type Candidate = Pick<BoundService, 'name' | 'backup' | 'repository'>;

/** Undefined if no service has backups, and none was named. */
export const chooseService = (
  services: readonly Candidate[],
  wanted: string | undefined,
): Candidate | undefined => {
  const backed = services.filter(({ backup, repository }) => (backup ?? repository) !== undefined);
  const names = backed.map(({ name }) => name);
  // MySQL's timers name no service.
  const found = backed.find(({ name, backup }) =>
    wanted === undefined ? backup !== undefined : name === wanted,
  );
  if (found !== undefined) return found;
  if (wanted === undefined && backed.length < 2) return backed[0];
  if (wanted === undefined)
    throw new OperatorError(
      'usage',
      `several services have backups: ${names.join(', ')}`,
      'name one: --service NAME',
    );
  throw new OperatorError(
    'usage',
    `no service "${wanted}" of this host has backups${didYouMean(wanted, names)}`,
    names.length === 0 ? 'set backup: { target: … } in its options' : `name one of ${names.join(', ')}`,
  );
};

/** Undefined if the command is about MySQL's backups, or there are none. */
export const findRepository = async (
  { paths, env, signal }: BackupOptions,
  wanted: string | undefined,
): Promise<OpenRepository | undefined> => {
  const { agent, state } = await openAgent({ paths, env });
  // An assembly may ask the cloud, and MySQL's commands make their own.
  const hasPostgresql = Object.values(agent.config.services).some(({ profile }) => profile === 'postgresql');
  if (wanted === undefined && !hasPostgresql) return undefined;
  const { services, config, collector } = await agent.assembly(signal);
  const { name: service = '', repository } = chooseService(services, wanted) ?? {};
  if (repository === undefined) return undefined;
  const report = (backups: readonly Stored[]): BackupReport => ({
    schema: 'hostkeel/backup/1',
    target: whereOf(repository),
    cluster: config.cluster.name,
    service,
    backups: backups.map(({ line }) => line),
  });
  const ask = async (): Promise<Members> => {
    if (!repository.isShared) return { self: '', peers: new Map() };
    const ages = { membersMs: 0, secretsMs: 0, rolesMs: 0 };
    const { identity, peers } = await collector.base(state.now(), ages, false, {
      signal,
      deadlineMs: 15_000,
    });
    return {
      self: lastKnown(identity)?.value.instance ?? '',
      peers: new Map(peers.map(({ instance, status }) => [instance, status?.services[service] ?? {}])),
    };
  };
  let asked: Promise<Members> | undefined;
  return { service, repository, paths, signal, report, members: () => (asked ??= ask()) };
};

/** Allows one run of a kind for a service. */
export const withServiceLock = async <T>(
  { paths, service }: OpenRepository,
  kind: string,
  run: () => Promise<T>,
): Promise<T> => {
  const lock = acquireLock(join(paths.runtime, `${kind}-${service}.lock`));
  try {
    return await run();
  } finally {
    lock.release();
  }
};

export const readNote = (path: string): Promise<string | undefined> =>
  readFile(path, 'utf8').catch(() => undefined);

export const writeNote = async (path: string, note: object): Promise<void> => {
  await replaceFile(path, `${JSON.stringify(note)}\n`, { mode: 0o600, uid: 0, gid: 0 });
};

export const verifyNotesPath = ({ paths, service }: OpenRepository): string =>
  join(paths.state, notesOf(service).proofs);

export const readVerifyNotes = async (open: OpenRepository): Promise<VerificationJobStatus> => {
  const {
    since = Date.now(),
    proved,
    failed,
  } = decodeVerificationStatus(await readNote(verifyNotesPath(open))) ?? {};
  const own = { v: 1, since, at: Date.now(), ...(proved && { proved }), ...(failed && { failed }) } as const;
  return withPeersProofs(own, [...(await open.members()).peers.values()]);
};
