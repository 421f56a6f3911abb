/** The result of reading an outside system. "Could not be read" is a value of its own. */
import type { Instant } from './time.ts';

export interface Known<T> {
  readonly kind: 'known';
  readonly value: T;
  readonly at: Instant;
}

/** The read failed. `lastGood` is the newest complete answer, kept so that no decision rests on an empty one. */
export interface Unknown<T> {
  readonly kind: 'unknown';
  readonly because: string;
  /** The service answered, but refused this login. */
  readonly denied?: true;
  /** The source answered with something that cannot be used, so waiting does not help. */
  readonly invalid?: true;
  /** The source's own remedy for its error. */
  readonly remedy?: string;
  /** Since when the source has failed, ms since boot. Only where that is tracked. */
  readonly since?: number;
  readonly lastGood?: Known<T>;
}

export type Reading<T> = Known<T> | Unknown<T>;

export const known = <T>(value: T, at: Instant): Known<T> => ({ kind: 'known', value, at });

export const unknown = <T>(because: string, lastGood?: Known<T>): Unknown<T> =>
  lastGood === undefined ? { kind: 'unknown', because } : { kind: 'unknown', because, lastGood };

/** The value to show people: the present one, or the last good one. */
export const lastKnown = <T>(reading: Reading<T>): Known<T> | undefined =>
  reading.kind === 'known' ? reading : reading.lastGood;
