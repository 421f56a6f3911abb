/** Backups of MySQL and MariaDB. A verb loads only its own code, because timers run some of them every minute. */
import { OperatorError } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import type { BackupOptions, Backups } from '../backups.ts';
import { shown } from '../backups.ts';
import { backupsText, restoredText, tableText, takenText, verifyReportText } from '../report/backup.ts';
import { logsText } from '../report/backup-logs.ts';
import { rewindText } from '../report/rewind.ts';
import { whileWorking } from '../runner/unless-still.ts';

const scheduled = () => import('./jobs/scheduled-job.ts');
const full = () => import('./jobs/backup-now.ts');
const firstBackup = () => import('./jobs/backup-first.ts');
const restoring = () => import('./jobs/restore.ts');
const bootstrap = () => import('./jobs/restore-bootstrap.ts');

export const mysqlBackups = (options: BackupOptions): Backups => ({
  async now({ isDue, incremental, ...request }) {
    if (incremental) throw new UsageError("MySQL's backups are always full: leave out --incremental");
    const report = isDue
      ? await (await scheduled()).runScheduled(
          (await import('./jobs/backup-scheduled.ts')).backupJob,
          options,
        )
      : await (await full()).backUpNow({ ...options, ...request });
    return shown(report, takenText);
  },

  async logs({ isDue }) {
    const report = isDue
      ? await (await scheduled()).runScheduled((await import('./jobs/binlogs-scheduled.ts')).logsJob, options)
      : await (await import('./jobs/binlogs-now.ts')).storeLogs(options);
    return shown(report, logsText);
  },

  list: async () =>
    shown(await (await full()).listBackups(options), (report, style) =>
      backupsText(report, Date.now(), style),
    ),

  async verify({ isDue, scratch, ...request }) {
    const remedy = 'name a directory with more room: --scratch DIR';
    const report = await whileWorking('verification', options, async (work) =>
      isDue
        ? (await scheduled()).runScheduled((await import('./jobs/verify-scheduled.ts')).verifyJob, {
            ...work,
            doing: request.doing,
          })
        : (await restoring()).runVerification({ ...work, ...request, scratch, remedy, by: 'person' }),
    );
    return shown(report, verifyReportText);
  },

  restore: async (request) =>
    shown(await (await restoring()).restoreBackup({ ...options, ...request }), restoredText),

  restoreTables: async (request) =>
    shown(
      await (await import('./jobs/restore-table.ts')).restoreTables({ ...options, ...request }),
      tableText,
    ),

  begin: async (request) => (await bootstrap()).beginHere({ ...options, ...request }),

  join: async (request) => (await bootstrap()).joinHere({ ...options, ...request }),

  async first(doing) {
    const obstacle = await (await firstBackup()).backUpUnlessDone({ ...options, doing });
    if (obstacle === undefined) return;
    throw new OperatorError(
      'tempfail',
      `no backup was made: ${obstacle}`,
      'run agent backup now on another host',
    );
  },

  async planRewind(request) {
    const { orderRewind, planFor } = await import('./jobs/rewind.ts');
    const { hasBackup } = await firstBackup();
    const wanted = { ...options, ...request };
    const plan = await planFor(wanted);
    return {
      plan,
      text: rewindText(plan),
      doneText: `${plan.cluster} is rewound; once you no longer need the old data, run agent rebuild --forget on each host`,
      order: (by) => orderRewind(wanted, plan, by),
      end: plan,
      isBackedUp: () => hasBackup(options),
    };
  },

  probe: async () => (await full()).tryTarget(options),
});
