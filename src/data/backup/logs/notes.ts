/** What a timed run notes of binary logs, for the daemon and for the run after it. Pure; `now`: by this host's clock, ms since 1970. */
import type { LogsLook } from '../../../model/logs-look.ts';
import { type Point, parsePoint, showPoint } from './point.ts';
import { hasAllOf, type LogsEnd } from './shelf.ts';

/** Each of the others looks at least once meanwhile, and hears that this one rests. */
const restOf = (every: number): number => 3 * every;

/** An end that is further off than any rest was set by a clock that has been put right since. */
export const isResting = ({ rests = 0 }: LogsLook, every: number, now: number): boolean =>
  now < rests && rests - now <= restOf(every);

export const resting = (look: LogsLook, every: number, now: number): LogsLook => ({
  ...look,
  rests: now + restOf(every),
});

/**
 * `end`: of what is stored, the newest backup included; undefined while there is none. `own`: the server's last transaction, asked for
 * at `now` or later.
 */
export const looked = (
  { unbacked, ...look }: LogsLook,
  end: LogsEnd | undefined,
  own: Point | undefined,
  now: number,
): LogsLook => {
  const { waiting, failed: _, ...rest } = look;
  if (end === undefined) return { ...look, at: now, upTo: now, unbacked: unbacked ?? now };
  if (own === undefined || hasAllOf(end, own)) return { ...rest, at: now, upTo: now };
  const awaited = parsePoint(waiting?.position ?? '');
  if (awaited !== undefined && !hasAllOf(end, awaited)) return { ...look, at: now };
  // While others store them a server that is written to is never seen without something new.
  const upTo = awaited === undefined ? {} : { upTo: waiting?.since ?? now };
  return { ...rest, at: now, ...upTo, waiting: { position: showPoint(own), since: now } };
};

/** Something may wait that could not be seen. */
export const failed = (look: LogsLook, because: string, now: number): LogsLook => ({
  ...look,
  waiting: look.waiting ?? { position: '', since: now },
  failed: { at: now, because },
});

/** All is stored that the server had when the run began, which may be hours ago. */
export const stored = (
  { waiting: _, failed: __, left: ___, ...look }: LogsLook,
  hole: { readonly from: string; readonly to: string } | undefined,
  began: number,
  now: number,
): LogsLook => ({ ...look, at: now, upTo: began, ...(hole && { hole: { ...hole, at: now } }) });
