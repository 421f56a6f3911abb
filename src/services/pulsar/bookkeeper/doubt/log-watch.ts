/** Searches a bookie's log for writes that failed on a full disk, which may have had room again before the agent looked. */

import type { Units } from '../../../../host/units/port.ts';
import { capped } from '../../../../lib/deadline.ts';
import type { CallContext } from '../../../../model/call.ts';
import { unitName } from '../places.ts';
import type { Sign } from './doubt.ts';

const text = 'No space left on device';
/** A line may reach the journal's files this long after its time, ms. */
const lateMs = 5_000;
/** Passes that follow each other share a search, ms. */
const pauseMs = 2_000;
const searchMs = 1_200;
const longestSpanMs = 7 * 86_400_000;

export class LogWatch {
  /** How far the log has been searched, ms since 1970. */
  searched: number;
  /** The last failed write. */
  sign: Sign | undefined;
  /** Shrinks while searches time out, so that a long log is read in parts. */
  #spanMs = longestSpanMs;

  constructor(from: number) {
    this.searched = from;
  }

  async advance(units: Units, now: number, ctx: CallContext): Promise<void> {
    if (Math.abs(now - this.searched) < pauseMs) return;
    const from = Math.min(this.searched, now);
    const search = { text, since: from - lateMs, until: Math.min(now, from + this.#spanMs) };
    const brief = capped(ctx, searchMs);
    try {
      const at = await units.lastLogged?.(unitName, search, brief);
      if (at !== undefined && at !== this.sign?.at)
        this.sign = { because: 'a write failed because a disk had no byte left', since: search.since, at };
      this.searched = search.until;
      this.#spanMs = Math.min(longestSpanMs, 4 * this.#spanMs);
    } catch {
      ctx.signal.throwIfAborted();
      this.#spanMs = Math.max(60_000, Math.floor((search.until - from) / 4));
    }
  }
}
