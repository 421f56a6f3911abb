/**
 * `agent restore --begin`, which the agent runs for an empty data directory. The data gets its name by one rename, once the
 * recovery is over. So a run that is killed leaves the directory empty, and nothing in the repository.
 */
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseBegin } from '../../../config/begin.ts';
import { syncDirectory } from '../../../host/files/atomic.ts';
import { ignoreMissing } from '../../../host/files/errors.ts';
import { readFile, rename, rm } from '../../../host/files/guarded.ts';
import { isFields, parseJson } from '../../../lib/json.ts';
import { messageOf } from '../../../lib/message.ts';
import { showMoment } from '../../../lib/moment.ts';
import { counted } from '../../../lib/style.ts';
import { OperatorError } from '../../../model/errors.ts';
import { type BeginAnswer, beginEmpty, isLabel, notesOf, restoredName } from '../../../model/repository.ts';
import { readNote, writeNote } from '../../runner/job.ts';
import { isAccessible } from '../../runner/tool.ts';
import { restoreWith } from '../restore.ts';
import { openRepositoryCatalog } from '../take.ts';
import { type End, routeTo } from '../timelines.ts';
import { whereOf, writeAsServer } from '../tool.ts';
import { type OpenRepository, withServiceLock } from './open.ts';
import { runtimeOf } from './restore.ts';

interface Wanted {
  /** The value of `backup.begin`, or `beginEmpty`. */
  readonly begin: string;
  readonly into: string;
  readonly doing: (words: string) => void;
}

/** The marker in the data names the service that was backed up, which may have had another name. `more`: further fields to replace. */
export const claim = async (open: OpenRepository, directory: string, more: object = {}): Promise<void> => {
  const { repository, service } = open;
  const path = join(directory, repository.server.marker);
  const marker: unknown = parseJson((await readFile(path, 'utf8').catch(ignoreMissing)) ?? '');
  if (!isFields(marker))
    throw new OperatorError(
      'refused',
      'the backup is from a server that was not set up by the agent',
      'take its data with agent restore --into and pg_dump',
    );
  await writeAsServer(open, path, `${JSON.stringify({ ...marker, ...more, service })}\n`);
};

/** Beside the data directory. */
export const restoringName = '.hostkeel-restoring';

export const putInPlace = async (open: OpenRepository, directory: string, into: string): Promise<void> => {
  if (open.repository.isShared) await writeAsServer(open, join(dirname(into), restoredName), '');
  await rename(directory, into);
  await syncDirectory(dirname(into));
};

/** Restores into the data directory. False if there is no backup, so that a new database may be made. */
export const fill = async (open: OpenRepository, { begin, into, doing }: Wanted): Promise<boolean> => {
  const directory = join(dirname(into), restoringName);
  await rm(directory, { recursive: true, force: true });
  const catalog = await openRepositoryCatalog(open);
  const newest = catalog.backups.at(-1);
  if (newest === undefined && (begin === beginEmpty || begin === 'latest')) return false;
  const { which, alone: isAlone, moment } = parseBegin(begin, isLabel) ?? {};
  if (which === undefined)
    throw new OperatorError(
      'refused',
      `${open.service} has no data, and ${whereOf(open.repository)} holds ${counted(catalog.backups.length, 'backup')}, the newest of ${showMoment(newest?.ended ?? 0)}`,
      'to restore, set backup.begin: latest; for an empty database, set a new backup.name',
    );
  const to: End = moment !== undefined ? { moment } : isAlone ? undefined : 'latest';
  const { backup, timeline } = await routeTo(open, catalog, {
    id: which === 'latest' ? undefined : which,
    to,
  });
  const restore = { ...open, backup, timeline, to, directory, runtime: runtimeOf(open, 'begin'), doing };
  const { reached } = await restoreWith(restore, () => claim(open, directory).then(() => ({})));
  await putInPlace(open, directory, into);
  doing(
    `${open.service} begins with backup ${backup.id}, up to ${reached.position}${reached.at ? ` of ${reached.at}` : ''}`,
  );
  return true;
};

const misused = ({ repository }: OpenRepository): OperatorError =>
  new OperatorError(
    'usage',
    `--begin is for the agent, and fills only ${repository.server.datadir}`,
    'set backup.begin, or leave out --begin',
  );

/** Runs `filling` for the empty data directory. If that stays empty, a note tells the agent why. */
export const answering = (
  open: OpenRepository,
  into: string,
  filling: () => Promise<boolean>,
): Promise<void> =>
  withServiceLock(open, 'begin', async () => {
    if (into !== open.repository.server.datadir) throw misused(open);
    if ((await isAccessible(into)) && (await readdir(into)).length > 0)
      throw new OperatorError(
        'refused',
        `${into} is not empty`,
        'restore beside it: agent restore --into DIR',
      );
    const { question, answer } = notesOf(open.service);
    const run = { asked: (await readNote(join(open.paths.runtime, question))) ?? '', began: Date.now() };
    const writeAnswer = (more: Pick<BeginAnswer, 'refusal'>): Promise<void> =>
      writeNote(join(open.paths.runtime, answer), { ...run, ended: Date.now(), ...more });
    try {
      if (!(await filling())) await writeAnswer({});
    } catch (error) {
      const { exit, remedy } =
        error instanceof OperatorError ? error : ({ exit: 'failed', remedy: 'it is tried again' } as const);
      if (!open.signal.aborted) await writeAnswer({ refusal: { exit, because: messageOf(error), remedy } });
      throw error;
    }
  });

export const beginFrom = async (open: OpenRepository, wanted: Wanted): Promise<void> => {
  if (wanted.begin !== beginEmpty && parseBegin(wanted.begin, isLabel) === undefined) throw misused(open);
  await answering(open, wanted.into, () => fill(open, wanted));
};
