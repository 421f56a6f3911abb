/**
 * Runs a whole MySQL clone in a separate directory. `data` in it is valid only once `takeClone` has resolved. If the
 * clone is interrupted, no server is started on it, and the next attempt begins with an empty directory.
 */

import { join } from 'node:path';
import { rm } from '../../../../host/files/guarded.ts';
import { makeDirectoryFor } from '../../../runner/scratch.ts';
import { runTool } from '../../../runner/tool.ts';
import { spaceOf } from '../../../store/room.ts';
import { tooFull } from '../../seed/progress.ts';
import { type CloneInput, cloneInto } from './clone.ts';
import { askDonor } from './donor.ts';
import { openOnce } from './open.ts';
import { type MysqlPrograms, mysqlPrograms, versionOf } from './programs.ts';
import { cloneRefusal } from './versions.ts';

export interface TakeCloneInput extends Omit<CloneInput, 'data' | 'scratch' | 'layout' | 'programs'> {
  readonly directory: string;
  /** The user who will own the data. */
  readonly user: string;
  readonly programs?: MysqlPrograms;
}

/** The space that a blank server needs. MySQL's programs hang on a full disk. */
const blankBytes = 256 * 1024 * 1024;

export const takeClone = async (input: TakeCloneInput): Promise<void> => {
  const { from, directory, user, progress, sql, signal, programs = mysqlPrograms } = input;
  const donor = await askDonor(sql, from, signal);
  const refusal = cloneRefusal(donor.version, await versionOf(programs, signal));
  if (refusal !== undefined) throw refusal;
  const full = tooFull(directory, await spaceOf(directory), blankBytes);
  if (full !== undefined) throw full;
  const data = join(directory, 'data');
  const scratch = join(directory, 'work');
  await makeDirectoryFor(user, scratch, signal, { mode: 0o700 });
  await cloneInto({ ...input, data, scratch, layout: donor.layout, programs });
  await rm(join(scratch, 'blank'), { recursive: true });
  await progress.say({ phase: 'preparing' });
  await openOnce({ data, scratch, donor, signal, programs });
  await runTool(['sync', '-f', data], signal);
};
