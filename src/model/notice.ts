/** The announced loss of a host (docs/failover.md). */

export interface Notice {
  /** `root`: its root volume is about to be replaced. A newer agent may report other kinds. They count like `event`. */
  readonly kind: 'spot' | 'event' | 'shutdown' | 'root';
  /** The cloud's word for what happens, such as `terminate` or `system-reboot`. Only displayed. */
  readonly action?: string;
  /** The earliest time of the loss, Unix ms. */
  readonly time: number;
}

/** How long before a loss the switchover starts, ms. Events are announced weeks ahead, and may be rescheduled or cancelled. */
export const leadMs = 15 * 60_000;

/** `now`: Unix ms. */
export const isDue = (notice: Notice | undefined, now: number): boolean =>
  notice !== undefined && notice.time - now <= leadMs;

/** What follows the host's name in a sentence. */
export const noticeText = ({ kind, action, time }: Notice): string => {
  if (kind === 'shutdown') return 'is shutting down';
  if (kind === 'root') return 'is about to get a new image';
  const what = kind === 'spot' ? 'a Spot interruption notice' : 'a scheduled event';
  const when = new Date(time).toISOString().slice(0, 19).replace('T', ' ');
  return `has ${what} (${action === undefined ? '' : `${action}, `}${when} UTC)`;
};
