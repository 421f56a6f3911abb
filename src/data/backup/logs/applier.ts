/**
 * Replays binary logs on restored data in a private server. The server applies them as relay logs, like a replica. A client
 * would stop at statements that failed in part, and at transactions that lie between the two ends of another.
 */
import { chown, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../../../host/sql/port.ts';
import type { OwnServer } from '../../own-server.ts';
import { ReplayEnded, type ReplayOptions } from './kind.ts';
import { type Point, showPoint } from './point.ts';

/** The name of the relay log and of the replay account, chosen so that it clashes with none of the user's. */
export const replayName = 'hostkeel-replay';

/** The path of the `n`th relay log, counted from 1. */
export const relayLog = (directory: string, n: number): string =>
  join(directory, `${replayName}.${String(n).padStart(6, '0')}`);

/** Writes the relay log index, and gives it and the logs to the server's user. */
export const layRelayLogs = async (directory: string, count: number): Promise<void> => {
  const { uid, gid } = await stat(directory);
  const logs = Array.from({ length: count }, (_, n) => relayLog(directory, n + 1));
  const index = join(directory, `${replayName}.index`);
  await writeFile(index, logs.map((path) => `./${basename(path)}\n`).join(''), { mode: 0o600 });
  for (const path of [index, ...logs]) await chown(path, uid, gid);
};

/** With the default buffer pool of 128 MiB, nearly every change to a large table waits for the disk. */
export const poolSetting = ({ poolBytes }: Pick<ReplayOptions, 'poolBytes'>): readonly string[] =>
  poolBytes === undefined ? [] : [`--innodb-buffer-pool-size=${poolBytes}`];

/** The statements and column names that one kind of server uses for a replay. */
export interface Applier {
  readonly begin: readonly string[];
  readonly end: readonly string[];
  /** The statement for the replication status. */
  readonly status: string;
  /** Columns in the result of `status`. */
  readonly columns: { readonly runs: string; readonly state: string; readonly error: string };
  /** A query that returns a column `position`. */
  readonly position: string;
  readonly isReached: (position: string, last: Point) => boolean;
}

export const askMs = 60_000;
/** Timeout for the closing statements, ms. Thousands of logs are removed one by one. */
const endMs = 600_000;
const lookMs = 200;
/** Interval between progress messages, ms. */
const tellMs = 30_000;

/** Whether the server has reached `last`. Throws with the reason if it has stopped anywhere else. */
const isDone = (
  { columns: { runs, state, error }, isReached }: Applier,
  status: Row,
  position: string,
  last: Point,
): boolean => {
  if (isReached(position, last)) return true;
  if (status[runs] !== 'Yes')
    throw new ReplayEnded(
      position,
      `the binary logs cannot be replayed beyond ${position}: ${status[error]}`,
    );
  if (String(status[state]).includes('has read all relay log'))
    throw new ReplayEnded(position, `the binary logs end at ${position} instead of ${showPoint(last)}`);
  return false;
};

/**
 * The server starts without its grant tables, and refuses GRANT until it has loaded them. After that, a login needs an
 * existing account.
 */
export const apply = async (
  applier: Applier,
  { socket }: Pick<OwnServer, 'socket'>,
  last: Point,
  { sql, signal, doing, whileDoing }: ReplayOptions,
): Promise<void> => {
  const ctx = { signal, deadlineMs: askMs };
  const account = `'${replayName}'@localhost`;
  const begin = [
    'FLUSH PRIVILEGES',
    `CREATE USER ${account}`,
    `GRANT ALL ON *.* TO ${account}`,
    ...applier.begin,
  ];
  await sql.query(
    { socket },
    begin.map((text) => [text]),
    ctx,
  );
  const own = { socket, user: replayName };
  const look = [[applier.status], [applier.position]];
  for (let told = performance.now(); ; await sleep(lookMs, undefined, { signal })) {
    const [[status = {}] = [], [row = {}] = []] = await sql.query(own, look, ctx);
    const position = String(row['position']);
    if (isDone(applier, status, position, last)) break;
    await whileDoing();
    if (performance.now() - told < tellMs) continue;
    told = performance.now();
    doing(`replaying binary logs: at ${position} of ${showPoint(last)}`);
  }
  const end = [...applier.end, `DROP USER ${account}`, 'SHUTDOWN'];
  await sql.query(
    own,
    end.map((text) => [text]),
    { signal, deadlineMs: endMs },
  );
};

/** Checks the position on a restarted server, which reports what the data really contains. */
export const checkReached = async (
  { position, isReached }: Applier,
  server: OwnServer,
  last: Point,
  { sql, signal }: ReplayOptions,
): Promise<void> => {
  try {
    const [[row = {}] = []] = await sql.query(server, [[position]], { signal, deadlineMs: askMs });
    const found = String(row['position']);
    if (!isReached(found, last))
      throw new ReplayEnded(
        found,
        `the data was to go up to ${showPoint(last)}, and its server says "${found}"`,
      );
  } finally {
    await server.stop();
  }
};
