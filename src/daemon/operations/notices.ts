/** Tracks whether this host is about to be lost: to a Spot interruption, a scheduled event, a shutdown or a new root volume. */

import type { StateHolder } from '../../host/state/holder.ts';
import { repeat } from '../../lib/poll.ts';
import type { CallContext } from '../../model/call.ts';
import type { Log } from '../../model/log.ts';
import { isDue, type Notice, noticeText } from '../../model/notice.ts';
import { rootNote } from '../../model/root-replacement.ts';
import { askedEveryMs } from '../departure.ts';
import type { Parts } from '../parts.ts';

export interface NoticesDeps extends Parts<'clock' | 'wakeups'> {
  readonly log: Pick<Log, 'warn'>;
  readonly state: Pick<StateHolder, 'now'>;
  /** Asks the cloud. May reject. */
  readonly notice: (ctx: CallContext) => Promise<Notice | undefined>;
}

export class Notices {
  readonly #deps: NoticesDeps;
  #current: Notice | undefined;

  constructor(deps: NoticesDeps) {
    this.#deps = deps;
  }

  get current(): Notice | undefined {
    const { since } = rootNote().read(this.#deps.state.now());
    if (since === undefined || isDue(this.#current, this.#deps.clock.now().wall)) return this.#current;
    return { kind: 'root', time: since };
  }

  /** Records that the host is shutting down. No later notice replaces this one. */
  shutDown(): void {
    this.#take({ kind: 'shutdown', time: this.#deps.clock.now().wall });
  }

  /** Polls until the signal aborts. While the cloud does not answer, the last notice is kept. */
  async watch(polled: () => void, signal: AbortSignal): Promise<void> {
    const { clock, notice } = this.#deps;
    await repeat({ everyMs: askedEveryMs, isDelayed: true, clock, signal }, async () => {
      this.#take(await notice({ signal, deadlineMs: askedEveryMs }).catch(() => this.#current));
      if (!signal.aborted) polled();
    });
  }

  #take(next: Notice | undefined): void {
    const before = this.#current;
    if (before?.kind === 'shutdown' || (before?.kind === next?.kind && before?.time === next?.time)) return;
    this.#current = next;
    const news = `this host ${next === undefined ? 'has no notice any more' : noticeText(next)}`;
    this.#deps.log.warn({}, news);
    this.#deps.wakeups.wake(news);
  }
}
