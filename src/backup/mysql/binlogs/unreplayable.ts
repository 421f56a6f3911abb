/** Reports a replay that ends early: at a damaged log, or at a transaction that no server can apply. */

import { readStream } from '../../../host/files/guarded.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { StoredLog } from './entry.ts';
import { withPlausibleTimes } from './entry.ts';
import type { LogKind } from './kind.ts';
import { isUpTo, parsePoint } from './point.ts';

export class UnreplayableError extends OperatorError {
  /** Everything before this second can be replayed: ms since 1970. Undefined where it is not known. */
  readonly at: number | undefined;

  constructor({ exit, message, remedy }: OperatorError, at: number | undefined) {
    super(exit, message, remedy);
    this.at = at;
  }
}

/** Turns the error of a damaged log into an `UnreplayableError`. An unreachable target or a full disk is not one. */
export const orDamaged = async <T>({ id, first }: StoredLog, run: () => Promise<T>): Promise<T> => {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof OperatorError) || error.exit !== 'failed') throw error;
    const { exit, message, remedy } = error;
    throw new UnreplayableError(
      new OperatorError(exit, `binary log ${id}: ${message}`, remedy),
      Date.parse(first),
    );
  }
};

export interface RelayLogFile {
  readonly path: string;
  readonly log: Pick<StoredLog, 'closed' | 'before'>;
}

/** When the transaction after `position` was written, ms since 1970. The logs that are applied may be gone. */
export const nextTransactionTime = async (
  position: string,
  logs: readonly RelayLogFile[],
  { scan: scanOf }: Pick<LogKind, 'scan'>,
): Promise<number | undefined> => {
  const done = parsePoint(position);
  const found: { at?: number } = {};
  for (const { path, log } of logs) {
    const closed = log.closed === undefined ? undefined : Date.parse(log.closed) / 1_000;
    const each = withPlausibleTimes(closed, (transaction) => {
      if (done === undefined || !isUpTo(transaction, done)) found.at ??= transaction.at * 1_000;
    });
    const scan = scanOf(each, log.before);
    try {
      for await (const piece of readStream(path)) {
        scan.feed(piece as Buffer);
        if (found.at !== undefined) return found.at;
      }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') return undefined;
    }
  }
  return undefined;
};
