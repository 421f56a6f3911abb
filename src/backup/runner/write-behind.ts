/** Has the disk write while a program fills the page cache. The kernel would wait until a tenth of the memory is dirty. */
import { repeat } from '../../lib/poll.ts';
import { runTool } from './tool.ts';

const everyMs = 200;

/** A sync that fails aborts `work`, because the kernel reports a lost write only once. The caller still has to sync at the end. */
export const writingBehind = async (
  directory: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<unknown>,
): Promise<void> => {
  const over = new AbortController();
  const broken = new AbortController();
  const syncing = repeat({ everyMs, isDelayed: true, signal: over.signal }, () =>
    runTool(['sync', '-f', directory], signal),
  ).catch((error: unknown) => broken.abort(error));
  try {
    await work(AbortSignal.any([signal, broken.signal]));
  } finally {
    over.abort();
    await syncing;
  }
  broken.signal.throwIfAborted();
};
