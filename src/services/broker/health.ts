/**
 * Probes a broker's health: it writes a message and reads it back. Only one probe runs at a time, because a broker without
 * bookies holds each for a minute.
 */
import type { Http } from '../../host/http/port.ts';
import { DeadlineExceeded, withDeadline } from '../../lib/deadline.ts';
import { messageOf } from '../../lib/message.ts';
import type { CallContext } from '../../model/call.ts';
import { ProviderError } from '../../model/errors.ts';
import type { Instant } from '../../model/time.ts';

export type Health =
  /** `text`: the response body of an unhealthy broker. */
  | { readonly kind: 'answer'; readonly status: number; readonly text: string }
  /** The broker denies the agent access, and may well be healthy. */
  | { readonly kind: 'barred'; readonly because: string }
  /** No answer within the timeout; the broker is still working on the probe. */
  | { readonly kind: 'hangs'; readonly forMs: number }
  | { readonly kind: 'none'; readonly because: string };

/** A healthy probe takes 20 to 40 ms, and the first after a start under 1 s. */
const timeoutMs = 3_000;
/** Longer than a broker holds a probe that it cannot finish. */
const abandonedMs = 70_000;

export class HealthProbe {
  /** The start time of each unanswered probe, in ms since boot, by URL. */
  readonly #open = new Map<string, number>();

  async ask(http: Http, url: string, { mono }: Instant, ctx: CallContext): Promise<Health> {
    const since = this.#open.get(url);
    if (since !== undefined) return { kind: 'hangs', forMs: mono - since };
    this.#open.set(url, mono);
    const answer = this.#wait(http, url);
    const brief = { signal: ctx.signal, deadlineMs: Math.min(timeoutMs, ctx.deadlineMs) };
    try {
      return await withDeadline(brief, () => answer);
    } catch (error) {
      if (error instanceof DeadlineExceeded) return { kind: 'hangs', forMs: error.afterMs };
      throw error;
    }
  }

  /** Waits beyond the caller's timeout, so that the next probe can start as soon as the broker has released this one. */
  async #wait(http: Http, url: string): Promise<Health> {
    const limits = { signal: new AbortController().signal, deadlineMs: abandonedMs };
    try {
      const { status, body } = await http.request({ method: 'GET', url }, limits);
      return { kind: 'answer', status, text: status === 200 ? '' : body.slice(0, 200) };
    } catch (error) {
      if (error instanceof ProviderError && error.fault === 'timeout')
        return { kind: 'hangs', forMs: abandonedMs };
      return { kind: 'none', because: messageOf(error) };
    } finally {
      this.#open.delete(url);
    }
  }
}
