/** Has the disk write while a program fills the page cache. The kernel would wait until a tenth of the memory is dirty. */
import { setTimeout as sleep } from 'node:timers/promises';
import { runTool } from './tool.ts';

const everyMs = 200;

/** A sync that takes longer than the pause is followed by the next at once, so the disk does not rest. */
const syncUntil = async (over: AbortSignal, directory: string, signal: AbortSignal): Promise<void> => {
  const pause = () => sleep(everyMs, undefined, { signal: over }).catch(() => undefined);
  await pause();
  while (!over.aborted) await Promise.all([runTool(['sync', '-f', directory], signal), pause()]);
};

/** A sync that fails aborts `work`, because the kernel reports a lost write only once. The caller still has to sync at the end. */
export const writingBehind = async <T>(
  directory: string,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const over = new AbortController();
  const broken = new AbortController();
  const syncing = syncUntil(over.signal, directory, signal).catch((error: unknown) => broken.abort(error));
  const result = await work(AbortSignal.any([signal, broken.signal])).finally(() => {
    over.abort();
    return syncing;
  });
  broken.signal.throwIfAborted();
  return result;
};
