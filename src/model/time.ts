/** Time as data. It is a field of every fact, because pure code never reads a clock. */

/** One moment on both clocks. `wall` is ms since the Unix epoch, `mono` is ms since boot (CLOCK_BOOTTIME). */
export interface Instant {
  readonly wall: number;
  readonly mono: number;
}
