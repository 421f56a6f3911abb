/** Lists the local server's binary logs, and finds those with transactions that are not stored yet. */
import { dirname, join } from 'node:path';
import { readStream } from '../../../host/files/guarded.ts';
import type { Row, Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { OperatorError } from '../../../model/errors.ts';
import type { LocalLog, LogKind } from './kind.ts';
import { isSamePoint, type Point } from './point.ts';

/** Lists the server's binary logs. `question`: a query that returns `base`, the logs' path and base name. Its row is returned too. */
export const listBinlogs = async (
  sql: Sql,
  socket: string,
  question: string,
  ctx: CallContext,
): Promise<{ readonly row: Row; readonly logs: readonly LocalLog[] }> => {
  const [[row = {}] = []] = await sql.query({ socket }, [[question]], ctx);
  if (!row['base'])
    throw new OperatorError(
      'unavailable',
      `the server at ${socket} writes no binary log`,
      'switch log_bin on',
    );
  const [names = []] = await sql.query({ socket }, [['SHOW BINARY LOGS']], ctx);
  const logs = names.map((log) => {
    const name = String(log['Log_name']);
    return { name, path: join(dirname(String(row['base'])), name) };
  });
  return { row, logs };
};

/** Rotates the binary log. LOCAL keeps the statement out of the log: on a replica it would be an errant transaction. */
export const rotateBinlog = async (sql: Sql, socket: string, ctx: CallContext): Promise<void> =>
  void (await sql.query({ socket }, [['FLUSH LOCAL BINARY LOGS']], ctx));

/** The read size. A log's list of previous GTIDs is usually far shorter, but longer on a server with thousands of gaps. */
const pieceBytes = 64 * 1024;

/** The last transaction before a log. */
export const beforeLog = async (
  { path, known }: LocalLog,
  { scan: scanOf }: Pick<LogKind, 'scan'>,
): Promise<Point | undefined> => {
  const scan = scanOf(() => undefined, known);
  for await (const piece of readStream(path, { highWaterMark: pieceBytes })) {
    scan.feed(piece as Buffer);
    if (scan.isBegun) break;
  }
  if (scan.isBegun) return scan.before;
  throw new OperatorError(
    'failed',
    `${path} has no list of previous GTIDs`,
    'check the file for damage with mysqlbinlog',
  );
};

/** The closed logs with transactions after `reached`, starting with the log that contains it. Skips empty logs. */
export const logsSince = async (
  logs: readonly LocalLog[],
  reached: Point | undefined,
  before: (log: LocalLog) => Promise<Point | undefined>,
): Promise<readonly LocalLog[]> => {
  const found: LocalLog[] = [];
  let next: Point | undefined;
  for (const [n, log] of logs.toReversed().entries()) {
    const own = await before(log);
    if (n > 0 && !isSamePoint(own, next)) found.push(log);
    next = own;
    if (own === undefined || isSamePoint(own, reached) || own.number < (reached?.number ?? 0)) break;
  }
  return found.toReversed();
};
