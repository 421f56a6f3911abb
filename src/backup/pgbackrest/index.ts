/** Backups of PostgreSQL, which pgBackRest makes. */
import { UsageError } from '../../model/usage-error.ts';
import type { BackupOptions, Backups, RestoreRequest, Rewinding, RewindRequest } from '../backups.ts';
import { shown } from '../backups.ts';
import { takenText } from '../report/backup.ts';
import { clusterRewindText, serviceRewindText } from '../report/rewind.ts';
import { whileWorking } from '../runner/unless-still.ts';
import { archive, backUp, listStored, tryRepository } from './jobs/backup.ts';
import { backUpMember } from './jobs/backup-member.ts';
import { beginFrom } from './jobs/begin.ts';
import type { OpenRepository } from './jobs/open.ts';
import { openRepository } from './jobs/open.ts';
import { restoreInto, verifyIfDue, verifyRepositoryBackup } from './jobs/restore.ts';
import { isRewound, orderRewind, planRewind } from './jobs/rewind.ts';
import { orderClusterRewind, planClusterRewind } from './jobs/rewind-cluster.ts';
import { copyText, loadedText, readText, storedText } from './text.ts';
import type { End } from './timelines.ts';

const endOf = (to: RestoreRequest['to']): End => {
  if (typeof to === 'object' && 'gtid' in to)
    throw new UsageError("PostgreSQL has no GTIDs: write --to latest, or --to '2026-12-24 08:15:00' (UTC)");
  return to;
};

const doneText = (name: string, kept: string): string =>
  `${name} is rewound; once you no longer need the old data, run rm -r ${kept}`;

const clusterRewinding = async (
  options: BackupOptions,
  open: OpenRepository,
  request: RewindRequest,
): Promise<Rewinding> => {
  const plan = await planClusterRewind(options, open, request);
  return {
    plan,
    text: clusterRewindText(plan),
    doneText: `${doneText(plan.cluster, plan.kept)} on each host`,
    order: (by) => orderClusterRewind(options, open, { ...request, plan, by }),
    end: plan,
  };
};

const serverRewinding = async (open: OpenRepository, request: RewindRequest): Promise<Rewinding> => {
  const plan = await planRewind(open, request);
  return {
    plan,
    text: serviceRewindText(plan),
    doneText: doneText(plan.service, plan.kept),
    order: () => orderRewind(open, request),
    end: () => isRewound(open),
    backUp: () => backUp(open, 'due'),
  };
};

export const pgbackrestBackups = async (...given: Parameters<typeof openRepository>): Promise<Backups> => {
  const [options] = given;
  const open = await openRepository(...given);
  const { isShared } = open.repository;
  return {
    async now({ isDue, incremental, here, unencrypted, doing }) {
      if (unencrypted)
        throw new UsageError(
          "a repository's encryption cannot change: leave out --unencrypted, and set a new backup.name",
        );
      const byHand = incremental ? 'incr' : 'full';
      const wanted = isDue ? 'due' : byHand;
      return shown(
        await whileWorking('backup', open, (work) =>
          isShared ? backUpMember(work, { wanted, here }, doing) : backUp(work, wanted),
        ),
        takenText,
      );
    },

    logs: async () =>
      shown(await archive(open), ({ target }, style) => style.good(`the WAL up to now is in ${target}`)),

    list: async () => shown(await listStored(open), (report, style) => storedText(report, Date.now(), style)),

    verify: async ({ isDue, scratch, ...request }) =>
      shown(
        await whileWorking('verification', open, (work) =>
          isDue ? verifyIfDue(work, request.doing) : verifyRepositoryBackup(work, request, scratch),
        ),
        readText,
      ),

    restore: async ({ to, into, isDry, ...request }) =>
      shown(await restoreInto(open, { ...request, to: endOf(to) }, into, isDry), copyText),

    async restoreTables({ to, ...request }) {
      const { restoreTables } = await import('./jobs/restore-table.ts');
      return shown(await restoreTables(open, { ...request, to: endOf(to) }), loadedText);
    },

    begin: ({ which, ...request }) => beginFrom(open, { ...request, begin: which }),

    async join() {
      throw new UsageError('--join is for the agent of MySQL or MariaDB: leave it out');
    },

    planRewind: (request) =>
      isShared ? clusterRewinding(options, open, request) : serverRewinding(open, request),

    probe: async () => ({ found: await tryRepository(open), obstacles: [] }),
  };
};
