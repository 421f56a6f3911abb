/** One deadline for a whole operation, which holds even where the operation ignores its signal. */

/** The shape of a CallContext: a call's abort signal and deadline. */
export interface Limits {
  readonly signal: AbortSignal;
  /** ms from now. */
  readonly deadlineMs: number;
}

/** What a signal is aborted with when the deadline has passed. */
export class DeadlineExceeded extends Error {
  readonly afterMs: number;

  constructor(afterMs: number) {
    super(`no answer within ${afterMs} ms`);
    this.name = 'DeadlineExceeded';
    this.afterMs = afterMs;
  }
}

/**
 * Runs the operation under one signal that fires when the caller aborts or the deadline passes, and
 * rejects with the first cause: the caller's reason, or DeadlineExceeded.
 */
export const withDeadline = async <T>(
  limits: Limits,
  operation: (signal: AbortSignal) => Promise<T>,
): Promise<T> => {
  limits.signal.throwIfAborted();
  const own = new AbortController();
  const { promise: stopped, reject } = Promise.withResolvers<never>();
  const stop = (reason: unknown): void => {
    own.abort(reason);
    reject(reason);
  };
  const onAbort = (): void => stop(limits.signal.reason);
  const timer = setTimeout(
    () => stop(new DeadlineExceeded(limits.deadlineMs)),
    Math.max(0, limits.deadlineMs),
  );
  limits.signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([operation(own.signal), stopped]);
  } finally {
    clearTimeout(timer);
    limits.signal.removeEventListener('abort', onAbort);
  }
};

/**
 * Shares one deadline among the parts of an operation. Each call of the returned function gives the time that is left, at
 * most `capMs`. `mono` is a monotonic clock in ms.
 */
export const budget = (limits: Limits, mono: () => number): ((capMs?: number) => Limits) => {
  const start = mono();
  return (capMs = Number.POSITIVE_INFINITY) => ({
    signal: limits.signal,
    deadlineMs: Math.max(0, Math.min(capMs, limits.deadlineMs - (mono() - start))),
  });
};

/** For one of several calls, which gets at most `ms` of the time. */
export const capped = ({ signal, deadlineMs }: Limits, ms: number): Limits => ({
  signal,
  deadlineMs: Math.min(ms, deadlineMs),
});

/** The longest time that a timer accepts, 24 days: the deadline of work that grows with the data. */
export const longestMs = 2 ** 31 - 1;
