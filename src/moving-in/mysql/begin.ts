/** `agent restore --begin source`, which the agent runs: fetches the data with which a standby begins. */
import { rm } from 'node:fs/promises';
import type { JoinOptions, Taking } from '../../backup/mysql/jobs/restore-bootstrap.ts';
import { fromBackups, needOwn } from '../../backup/mysql/jobs/restore-bootstrap.ts';
import { withProgressFile } from '../../backup/mysql/seed/progress.ts';
import { describeBegin } from '../../model/backup.ts';
import { sourceBegin } from '../../model/source.ts';
import { backupOf } from '../../services/mysql/backup/options.ts';
import { makeBlank } from './blank.ts';
import { fillByDump } from './fill.ts';
import { openSides, reachSource } from './open.ts';

const fromSource =
  (options: JoinOptions): Taking =>
  async (progress, signal) => {
    const sides = await openSides(options);
    if (sides.source.backups === undefined)
      return { restored: await fillByDump(sides, options.into, progress, signal) };
    // A standby may also be formed from the backups of a region that is lost.
    const reached = await reachSource(sides).catch(() => undefined);
    if (reached?.server.dialect === sides.dialect.name)
      await rm(await makeBlank(sides, reached, options.into, signal), { recursive: true });
    const { target, cluster } = sides.source.backups;
    const settings = backupOf({ ...sides.options, backup: { ...sides.options.backup, target } });
    return fromBackups(options, { which: 'latest' }, { settings, cluster })(progress, signal);
  };

/** Writes its progress and result to a file in `into`, as every copy does. */
export const beginFromSource = async (options: JoinOptions): Promise<void> => {
  needOwn(options.into, '--begin');
  await withProgressFile(options.into, describeBegin(sourceBegin), options.signal, fromSource(options));
};
