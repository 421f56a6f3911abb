/** The manifest of a stored binary log. It is written last: a log without a manifest does not count. */
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';
import { type Signature, signatureIn, signedText } from '../codec/signature.ts';
import { packing } from '../full/manifest.ts';
import { serverSettingsSchema } from '../servers/server-settings.ts';
import type { Transaction } from './kind.ts';
import { goesOn, isInRun, isSamePoint, type Point, parsePoint, type Run, showPoint } from './point.ts';

const point = z.string().transform((text, ctx): Point => {
  const found = parsePoint(text);
  if (found !== undefined) return found;
  ctx.addIssue('no GTID');
  return z.NEVER;
});

const run = z.object({ first: point, last: point });

/** Later releases may add keys. An incompatible format gets a new `v`. */
const schema = z.object({
  v: z.literal(1),
  id: z.string(),
  cluster: z.string(),
  incarnation: z.string(),
  /** The instance whose log it is. */
  host: z.string(),
  /** The log's file name on that instance. */
  file: z.string(),
  /** The last transaction before this log; absent if there was none. */
  before: point.optional(),
  runs: z.array(run).min(1),
  /** The earliest and latest transaction time in the log, by the clock of the server that wrote the transaction. */
  first: z.iso.datetime(),
  last: z.iso.datetime(),
  /** When the log was closed, by its host's clock. Later transactions are in another log. */
  closed: z.iso.datetime().optional(),
  /** See `LogsEnd.since`. */
  since: z.number().optional(),
  /** What its statements depend on, as the server was set when it archived the log. Absent: as in the backup. */
  server: serverSettingsSchema.optional(),
  /** Uncompressed size. */
  dataBytes: z.int().min(0),
  ...packing,
});

export type StoredLog = z.output<typeof schema> & { readonly signature?: Signature };

export const encodeLog = (log: StoredLog, key?: Buffer): string => {
  const { before, runs, signature: _, ...rest } = log;
  const texts = runs.map(({ first, last }) => ({ first: showPoint(first), last: showPoint(last) }));
  return signedText({ ...rest, ...(before && { before: showPoint(before) }), runs: texts }, key);
};

/** Parses a log's manifest. Undefined if it is damaged or from a later release: the log's transactions then count as missing. */
export const decodeLog = (text: string | undefined, id: string): StoredLog | undefined => {
  const json = parseJson(text ?? '');
  const parsed = schema.safeParse(json);
  return parsed.success && parsed.data.id === id ? { ...parsed.data, ...signatureIn(json) } : undefined;
};

export interface Covered {
  readonly runs: readonly Run[];
  readonly first: number;
  readonly last: number;
}

/** The tolerated difference between two hosts' clocks, s. */
const skew = 60;
/** A scheduled run does not read a replica that lags more than this, s. */
const mostBehind = 3_600;

/**
 * Corrects implausible transaction times. Any session may set its own timestamp, as a replayed dump of old logs does. A
 * transaction whose time does not fit its log gets the time of the one before it, and the first gets the log's start time.
 * Times are in s since 1970.
 */
export const withPlausibleTimes = (
  closed: number | undefined,
  each: (transaction: Transaction) => void,
): ((transaction: Transaction, opened: number) => void) => {
  let at: number | undefined;
  return (transaction, opened) => {
    // A log that is begun by such a session carries that session's time, too.
    const begun = Math.min(opened, closed ?? opened);
    const end = closed ?? Number.POSITIVE_INFINITY;
    const isOfLog = transaction.at >= begun - mostBehind && transaction.at <= end + skew;
    at = isOfLog ? transaction.at : (at ?? begun);
    each({ ...transaction, at });
  };
};

/** Extends `covered` by one transaction. Times are in s since 1970. */
export const covering = (
  covered: Covered | undefined,
  { at, offset: _, gtid: __, ...next }: Transaction,
): Covered => {
  if (covered === undefined) return { runs: [{ first: next, last: next }], first: at, last: at };
  const { runs, first, last } = covered;
  const end = runs.at(-1);
  return {
    runs:
      end !== undefined && goesOn(end, next)
        ? [...runs.slice(0, -1), { first: end.first, last: next }]
        : [...runs, { first: next, last: next }],
    first: Math.min(first, at),
    last: Math.max(last, at),
  };
};

export const endOf = ({ runs }: Pick<StoredLog, 'runs'>): Point | undefined => runs.at(-1)?.last;

/** Whether exactly this transaction is in the log or directly before it. A lost server may have had different ones. */
export const holds = (
  { before, runs }: Pick<StoredLog, 'before' | 'runs'>,
  point: Point | undefined,
): boolean => isSamePoint(before, point) || (point !== undefined && runs.some((run) => isInRun(run, point)));
