/** Doing something at an interval: until it has an answer, or for as long as other work goes on. */
import { setTimeout as delay } from 'node:timers/promises';

interface Timekeeper {
  now(): { readonly mono: number };
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

const machine: Timekeeper = {
  now: () => ({ mono: performance.now() }),
  sleep: (ms, signal) => delay(ms, undefined, { signal }),
};

export interface Pace {
  /** From the end of one attempt to the start of the next. A function gets the number of attempts so far. */
  readonly everyMs: number | ((attempts: number) => number);
  /** It waits before the first attempt too. */
  readonly isDelayed?: true;
  readonly signal?: AbortSignal;
  readonly clock?: Timekeeper;
}

/** An attempt's result while it has no answer. */
export const again = Symbol('again');

/**
 * Repeats an attempt until it answers or throws. `isOver` says whether `withinMs` has passed; the attempt decides what follows,
 * so there is always a last look. An abort rejects.
 */
export const poll = async <Answer>(
  {
    everyMs,
    withinMs = Number.POSITIVE_INFINITY,
    isDelayed,
    signal,
    clock = machine,
  }: Pace & { readonly withinMs?: number },
  attempt: (isOver: () => boolean) => Answer | Promise<Answer>,
): Promise<Exclude<Answer, symbol>> => {
  const end = clock.now().mono + withinMs;
  for (let attempts = 0; ; attempts += 1) {
    if (attempts > 0 || isDelayed)
      await clock.sleep(typeof everyMs === 'number' ? everyMs : everyMs(attempts), signal);
    const answer = await attempt(() => clock.now().mono >= end);
    if (answer !== again) return answer as Exclude<Answer, symbol>;
  }
};

/** Repeats work until the signal aborts, and then resolves. It rejects only if the work does. */
export const repeat = async (
  {
    everyMs,
    isDelayed,
    signal,
    clock = machine,
  }: Pace & { readonly everyMs: number; readonly signal: AbortSignal },
  work: () => unknown,
): Promise<void> => {
  const rest = () => clock.sleep(everyMs, signal).catch(() => undefined);
  if (isDelayed) await rest();
  while (!signal.aborted) {
    await work();
    await rest();
  }
};
