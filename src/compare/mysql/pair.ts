/** A primary and its replica, and what tells how far the replica has come. */
import { processlist } from '../../model/processlist.ts';
import { quote } from '../../services/mysql/dialect/conditional.ts';
import { number, text } from '../../services/mysql/dialect/rows.ts';
import type { DialectName } from '../../services/mysql/observed.ts';
import type { Side } from './side.ts';

export interface Pair {
  readonly dialect: DialectName;
  readonly primary: Side;
  readonly replica: Side;
  readonly signal: AbortSignal;
  /** How long the replica may take to apply what the primary has, ms. */
  readonly catchUpMs: number;
  /** Is told of about so many more rows that have been read. */
  readonly onRead: (rows: number) => void;
}

/** Reads both at the same time. Both readings have ended when it rejects, so the sessions are free again. */
export const onBoth = async <T>(
  { primary, replica }: Pair,
  read: (side: Side) => Promise<T>,
): Promise<{ readonly primary: T; readonly replica: T }> => {
  const [theirs, ours] = await Promise.allSettled([read(primary), read(replica)]);
  if (theirs.status === 'rejected') throw theirs.reason;
  if (ours.status === 'rejected') throw ours.reason;
  return { primary: theirs.value, replica: ours.value };
};

const words = {
  mariadb: { position: 'gtid_binlog_pos', wait: 'MASTER_GTID_WAIT' },
  mysql: { position: 'gtid_executed', wait: 'WAIT_FOR_EXECUTED_GTID_SET' },
} as const;

/** MySQL takes a timeout of 0 for none. */
const briefSeconds = 0.001;

/** Notes the primary's position. The result tells whether the replica has applied it, and throws once that has taken too long. */
export const markPosition = async (pair: Pair): Promise<() => Promise<boolean>> => {
  const { position, wait } = words[pair.dialect];
  const [row] = await pair.primary.read(`SELECT @@global.${position} AS position`);
  const question = `SELECT ${wait}(${quote(text(row, 'position'))}, ${briefSeconds}) AS late`;
  const deadline = performance.now() + pair.catchUpMs;
  return async () => {
    const isLastLook = performance.now() > deadline;
    const hasArrived = (await pair.replica.read(question))[0]?.['late'] === 0;
    if (!hasArrived && isLastLook)
      throw new Error(`the replica is more than ${pair.catchUpMs / 1_000} s behind the primary`);
    return hasArrived;
  };
};

/** A commit that waits for an acknowledgement is not visible on the primary yet, although a replica may have applied it. */
export const hasWaitingCommit = async ({ primary }: Pair): Promise<boolean> => {
  const [row] = await primary.read(
    `SELECT COUNT(*) AS count FROM ${processlist} WHERE state LIKE 'Waiting for semi-sync ACK%' AND time >= 1`,
  );
  return number(row, 'count') > 0;
};
