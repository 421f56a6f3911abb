/** Fetches the first data of a cluster that has the option `clone`. The agent runs it, and moves the data into place. */
import { join } from 'node:path';
import { parseBegin } from '../../../config/begin.ts';
import { showMoment } from '../../../lib/moment.ts';
import { describeBegin } from '../../../model/backup.ts';
import type { MysqlClone } from '../../../model/clone.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { BackupOptions, CloneRequest } from '../../backups.ts';
import { hasOwnBackups, recordOf } from '../../clone/origin.ts';
import { openTask } from '../../clone/task.ts';
import { isAccessible } from '../../runner/tool.ts';
import { momentOf, openOrigin, planClone } from '../clone/plan.ts';
import { prepareClone } from '../clone/prepare.ts';
import { readCatalog } from '../full/catalog.ts';
import { withProgressFile } from '../seed/progress.ts';
import { fromBackups, needOwn, restoreHere, type Taking } from './restore-bootstrap.ts';
import { findTarget, needTools } from './target.ts';

type Cloning = BackupOptions & CloneRequest & { readonly service: string };

/** Undefined unless the clone has made backups of its own. A damaged one counts. */
const fromOwn = async (options: Cloning, signal: AbortSignal): Promise<Taking | undefined> => {
  const own = await findTarget(options);
  if (own === undefined || (await readCatalog(own.catalog, signal)).every(({ unfinished }) => unfinished))
    return undefined;
  const wanted = parseBegin(own.settings.begin ?? '');
  if (wanted !== undefined) return fromBackups(options, wanted);
  throw hasOwnBackups(`${own.catalog.store.where}/${own.catalog.folder}`, 'cluster.name');
};

const fromOrigin =
  (options: Cloning, clone: MysqlClone): Taking =>
  async (progress, signal) => {
    const task = await openTask(clone.task, options.paths, options);
    const origin = await openOrigin(options, clone);
    const start = await planClone(clone, origin, signal);
    const { id: backup, dialect } = start.manifest;
    await needTools(dialect);
    const made = { backup, at: momentOf(start), isCut: start.isCut };
    const poolBytes = await origin.poolBytes();
    const finish = (directory: string): Promise<void> =>
      prepareClone(directory, {
        dialect,
        clone,
        task,
        recordOf: (found) => recordOf(clone, made, found, options.doing),
        poolBytes,
        sql: origin.sql,
        signal,
        doing: (doing) => void progress.say({ phase: 'preparing', doing }).catch(() => undefined),
      });
    const restored = await restoreHere(origin, start, { into: options.into, finish }, progress, signal);
    return { restored: `a clone of ${clone.of}: ${restored}` };
  };

export const cloneHere = async (options: Cloning, clone: MysqlClone): Promise<void> => {
  needOwn(options.into, '--begin');
  await withProgressFile(
    options.into,
    describeBegin(options.which),
    options.signal,
    async (progress, signal) => {
      try {
        return await ((await fromOwn(options, signal)) ?? fromOrigin(options, clone))(progress, signal);
      } catch (error) {
        if (!(error instanceof OperatorError)) throw error;
        // The agent shows only the message.
        throw new OperatorError(
          error.exit,
          `${error.message}; ${error.remedy}`,
          'the agent then tries again by itself',
        );
      }
    },
  );
};

/** For `agent doctor`. Undefined once the server has data. */
export const probeOrigin = async (options: BackupOptions, clone: MysqlClone): Promise<string | undefined> => {
  if (await isAccessible(join(clone.server.datadir, 'mysql'))) return undefined;
  const start = await planClone(clone, await openOrigin(options, clone), options.signal);
  return `backup ${start.manifest.id} of ${clone.of} leads to ${showMoment(momentOf(start))}`;
};
