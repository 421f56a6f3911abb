/** Runs work beside something that watches it. */

/** If `watch` rejects, `work` is aborted and fails with that error. `watch` has to end once `over` is aborted. */
export const whileWatched = async <T>(
  signal: AbortSignal,
  watch: (over: AbortSignal) => Promise<void>,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  const over = new AbortController();
  const broken = new AbortController();
  const watching = watch(over.signal).catch((error: unknown) => broken.abort(error));
  try {
    return await work(AbortSignal.any([signal, broken.signal]));
  } catch (error) {
    broken.signal.throwIfAborted();
    throw error;
  } finally {
    over.abort();
    await watching;
  }
};
