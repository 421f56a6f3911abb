/** Programs that work on a copy until they are done. */
import { runChild } from '../host/processes/child.ts';
import { complaint, succeeded } from '../host/processes/failed.ts';
import { OperatorError } from '../model/errors.ts';

/** Runs one of the tools to its end, however long that takes where no limit is given. */
export const runTool = async (
  argv: readonly string[],
  signal: AbortSignal,
  deadlineMs = Number.POSITIVE_INFINITY,
): Promise<void> => {
  // It ends with this process: left behind, it would go on in the directory of the next attempt.
  const result = await runChild(['setpriv', '--pdeathsig=KILL', '--', ...argv], { signal, deadlineMs });
  if (!succeeded(result))
    throw new OperatorError('failed', `${argv[0]}: ${complaint(result)}`, 'run it by hand to see more');
};
