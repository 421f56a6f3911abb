/** What stands beside a stored binary log. It is written last: without it the log does not count. */
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';
import type { Transaction } from './kind.ts';
import { goesOn, isInRun, isSamePoint, type Point, parsePoint, type Run, showPoint } from './point.ts';

const hex = (digits: number) => z.string().regex(new RegExp(`^[0-9a-f]{${digits}}$`));
const point = z.string().transform((text, ctx): Point => {
  const found = parsePoint(text);
  if (found !== undefined) return found;
  ctx.addIssue('no GTID');
  return z.NEVER;
});

const run = z.object({ first: point, last: point });

/** Later releases may add keys; what they store differently gets another `v`. */
const schema = z.object({
  v: z.literal(1),
  id: z.string(),
  cluster: z.string(),
  incarnation: z.string(),
  /** The instance whose log it is. */
  host: z.string(),
  /** The name of the log there. */
  file: z.string(),
  /** The last transaction before it; absent where nothing was written before. */
  before: point.optional(),
  runs: z.array(run).min(1),
  /** The least and the greatest time of a transaction in it, by the clock of who wrote it. */
  first: z.iso.datetime(),
  last: z.iso.datetime(),
  /** When it ended, by the clock of the host whose log it is: what came later is in another one. */
  closed: z.iso.datetime().optional(),
  /** Of `LogsEnd`. */
  since: z.number().optional(),
  /** Before it was compressed. */
  dataBytes: z.int().min(0),
  compression: z.literal('zstd'),
  encryption: z.object({ cipher: z.literal('aes-256-gcm'), salt: hex(32), check: hex(16) }).optional(),
  volumes: z
    .array(z.object({ name: z.string().regex(/^data\.\d{5}$/), bytes: z.int().min(0), sha256: hex(64) }))
    .min(1),
});

export type StoredLog = z.output<typeof schema>;

export const encodeLog = (log: StoredLog): string => {
  const { before, runs, ...rest } = log;
  const texts = runs.map(({ first, last }) => ({ first: showPoint(first), last: showPoint(last) }));
  return `${JSON.stringify({ ...rest, ...(before && { before: showPoint(before) }), runs: texts }, null, 2)}\n`;
};

/** Undefined for what is damaged or of a later release: whatever it covers is missing then. */
export const decodeLog = (text: string | undefined, id: string): StoredLog | undefined => {
  const parsed = schema.safeParse(parseJson(text ?? ''));
  return parsed.success && parsed.data.id === id ? parsed.data : undefined;
};

export interface Covered {
  readonly runs: readonly Run[];
  readonly first: number;
  readonly last: number;
}

/** Clocks of two hosts may differ by so much, s. */
const skew = 60;
/** A replica that is further behind is not read by a timed run, s. */
const mostBehind = 3_600;

/**
 * Any session may set its own time, as a replayed dump of old logs does: a transaction that cannot be of the time of its log counts
 * with the one before it, and the first with the beginning of the log. Times: s since 1970.
 */
export const believed = (
  closed: number | undefined,
  each: (transaction: Transaction) => void,
): ((transaction: Transaction, opened: number) => void) => {
  let at: number | undefined;
  return (transaction, opened) => {
    // A log that such a session begins has its time, too.
    const [begun, end] = [Math.min(opened, closed ?? opened), closed ?? Number.POSITIVE_INFINITY];
    const isOfLog = transaction.at >= begun - mostBehind && transaction.at <= end + skew;
    at = isOfLog ? transaction.at : (at ?? begun);
    each({ ...transaction, at });
  };
};

/** With one more transaction at its end. Times: s since 1970. */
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

/** Whether the history that it is of has this very transaction at its beginning or in it: a server that was lost may have had others. */
export const holds = (
  { before, runs }: Pick<StoredLog, 'before' | 'runs'>,
  point: Point | undefined,
): boolean => isSamePoint(before, point) || (point !== undefined && runs.some((run) => isInRun(run, point)));
