/**
 * Distinguishes a slow server from a stalled one. A check cannot wait as long as a client does. So a canary that hangs is
 * repeated in the background, and the next check has its result.
 */
import type { Lines } from '../../host/tcp/port.ts';
import type { Delay } from '../../model/verdict.ts';
import type { Canary } from './canary.ts';

export type TimedCanary = Canary & { readonly delay?: Delay };

/** The default timeout of a client's send, ms. */
export const clientTimeoutMs = 30_000;

interface Repeat {
  isRunning: boolean;
  result?: Canary;
}

export class CanaryRepeater {
  readonly #repeats = new Map<string, Repeat>();

  /** Runs the canary, and repeats it in the background if it hangs, once at a time per server. A timely answer resets that. */
  async ask(server: string, lines: Lines, canary: (lines: Lines) => Promise<Canary>): Promise<TimedCanary> {
    const first = await canary(lines);
    if (first.kind !== 'hangs') {
      this.#repeats.delete(server);
      return first;
    }
    const repeat = this.#repeats.getOrInsert(server, { isRunning: false });
    const { result } = repeat;
    if (!repeat.isRunning) {
      repeat.isRunning = true;
      void canary({
        ask: (question, { signal }) => lines.ask(question, { signal, deadlineMs: clientTimeoutMs }),
      })
        .catch(() => undefined)
        .then((ended) => Object.assign(repeat, { isRunning: false, result: ended }));
    }
    if (result === undefined) return { ...first, delay: 'late' };
    if (result.kind === 'done') return { ...result, delay: 'slow' };
    return 'because' in result ? { ...result, delay: 'stalled' } : result;
  }
}
