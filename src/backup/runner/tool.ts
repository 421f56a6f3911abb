/** Finds and runs the external programs that work on a copy of the data. */

import { access } from 'node:fs/promises';
import { runChild } from '../../host/processes/child.ts';
import { complaint, succeeded } from '../../host/processes/failed.ts';
import { OperatorError } from '../../model/errors.ts';

/** Runs a program until it exits. There is no timeout unless `deadlineMs` is given. */
export const runTool = async (
  argv: readonly string[],
  signal: AbortSignal,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<void> => {
  // The program dies with this process. An orphan would keep working in the directory of the next attempt.
  const result = await runChild(['setpriv', '--pdeathsig=KILL', '--', ...argv], { signal, deadlineMs });
  if (!succeeded(result))
    throw new OperatorError('failed', `${argv[0]}: ${complaint(result)}`, 'run it by hand to see more');
};

export const isAccessible = (path: string, mode?: number): Promise<boolean> =>
  access(path, mode).then(
    () => true,
    () => false,
  );
