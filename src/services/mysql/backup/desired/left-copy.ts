/** Removes the local copy that a killed MySQL backup left behind, which is as large as the data. Pure. */

import { copyNoteFile } from '../../../../model/backup-copy.ts';
import { runtimeDirectory, stateDirectory } from '../../../../model/places.ts';
import type { DesiredStage, Want } from '../../../../model/want.ts';
import { sideStage } from '../../../common/desired-stage.ts';
import { command, sql, waitFor } from '../../desired/steps.ts';
import type { LeftCopy, Observed } from '../../observed.ts';
import type { Input } from '../../options.ts';

const noteFile = `${stateDirectory}/${copyNoteFile}`;
/** While this lock is held another backup is running, and that one removes the copy itself. */
const lock = `${runtimeDirectory}/backup.lock`;

const wantsFor = (stage: string, socket: string, { directory, filledBy }: LeftCopy): readonly Want[] => {
  const because = 'a backup was killed while it copied the data';
  if (filledBy !== undefined)
    return [
      ...(filledBy === 0 ? [] : [sql(stage, 'end-copy', socket, [[`KILL ${filledBy}`]], because)]),
      waitFor('local', 'the server has stopped copying', [directory], because),
    ];
  const unlessHeld = ['/usr/bin/flock', '--nonblock', '--conflict-exit-code=0', lock];
  // The note is removed only after the directory that it names.
  const remove = ['/bin/sh', '-c', 'rm -rf -- "$1" && rm -f -- "$2"', 'sh', directory, noteFile];
  return [command(stage, 'rm-copy', [...unlessHeld, ...remove], because)];
};

export const leftCopyStages = (
  { service, options }: Input,
  { leftCopy }: Observed,
): readonly DesiredStage[] => {
  if (leftCopy === undefined) return [];
  const name = `${service}/left-copy`;
  return [sideStage({ service, name, timeoutMs: 300_000 }, wantsFor(name, options.socket, leftCopy))];
};
