/**
 * Replays binary logs on restored data in a private server. The server applies them as relay logs, like a replica. A client
 * would stop at statements that failed in part, and at transactions that lie between the two ends of another.
 */

import { basename, extname, join } from 'node:path';
import { lchown, rm, stat } from '../../../host/files/guarded.ts';
import type { Row } from '../../../host/sql/port.ts';
import { again, poll } from '../../../lib/poll.ts';
import { withoutValues } from '../../../model/applier-error.ts';
import { type OwnServer, writeForServer } from '../servers/own-server.ts';
import { ReplayEnded, type ReplayOptions, type Transaction } from './kind.ts';
import { showPoint } from './point.ts';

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
  await writeForServer(index, logs.map((path) => `./${basename(path)}\n`).join(''));
  for (const path of logs) await lchown(path, uid, gid);
};

/**
 * Returns a function that deletes the logs before the one that a status names, which frees space for the data that they add.
 * With its own relay_log_purge, MySQL 9 stops after a log that does not end in a rotation, such as one from a crash or one
 * that is cut: it looks for a log that it has purged already.
 */
const purger = (directory: string) => {
  let oldest = 1;
  return async ({ Relay_Log_File: name }: Row): Promise<void> => {
    const current = Number(extname(String(name)).slice(1));
    for (; oldest < current; oldest += 1) await rm(relayLog(directory, oldest), { force: true });
  };
};

/** Every statement in a log has succeeded once, so nothing is checked that its session may have switched off. */
export const lenientSettings: readonly string[] = [
  '--innodb-strict-mode=OFF',
  '--log-bin-trust-function-creators=ON',
  // A crash loses the whole restore anyway, so nothing waits for the disk before the end.
  '--innodb-flush-log-at-trx-commit=0',
];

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
  /** A query that returns a column `position`. Where workers apply, also how many are `busy`, and the `cause` of one's failure. */
  readonly position: string;
  readonly isReached: (position: string, last: Transaction) => boolean;
}

const asTexts = (statements: readonly string[]) => statements.map((text) => [text]);

const askMs = 60_000;
/** Timeout for the closing statements, ms. Thousands of logs are removed one by one. */
const endMs = 600_000;
const pollMs = 200;
/** Interval between progress messages, ms. */
const progressEveryMs = 30_000;

/** A worker that has just been handed a transaction still looks idle. So the logs have ended only after this many idle polls in a row. */
const idlePolls = 25;

/** Whether the server has nothing more to apply. Throws with the reason if it has stopped. */
const isIdle = (
  { columns: { runs, state, error } }: Applier,
  status: Row,
  { position, busy, cause }: Row,
): boolean => {
  if (status[runs] !== 'Yes')
    throw new ReplayEnded(
      String(position),
      `the binary logs cannot be replayed beyond ${position || 'the backup'}: ${withoutValues(String(cause || status[error]))}`,
    );
  return String(status[state]).includes('has read all relay log') && !(Number(busy) > 0);
};

/** Without the Performance Schema, MySQL cannot list its processes while a statement with an emoji is applied. */
const cannotConvert = 3854;

/** Applies the relay logs up to `last`, then shuts the server down. It uses its own account, because the logs may change root's. */
export const apply = async (
  applier: Applier,
  directory: string,
  { socket }: Pick<OwnServer, 'socket'>,
  last: Transaction,
  { sql, signal, doing, whileDoing, afterwards = [] }: ReplayOptions,
): Promise<void> => {
  const ctx = { signal, deadlineMs: askMs };
  const account = `'${replayName}'@localhost`;
  const setUp = [
    `CREATE USER ${account}`,
    `GRANT ALL ON *.* TO ${account}`,
    'SET GLOBAL relay_log_purge = OFF',
  ];
  await sql.query({ socket }, asTexts([...setUp, ...applier.begin]), ctx);
  const own = { socket, user: replayName };
  const questions = [[applier.status], [applier.position]];
  const purge = purger(directory);
  let reportedAt = performance.now();
  let idle = 0;
  await poll({ everyMs: pollMs, signal }, async () => {
    const [[status = {}] = [], [row] = []] = await sql.query(own, questions, ctx, [cannotConvert]);
    if (row === undefined) return again;
    const position = String(row['position']);
    if (applier.isReached(position, last)) return undefined;
    idle = isIdle(applier, status, row) ? idle + 1 : 0;
    if (idle >= idlePolls)
      throw new ReplayEnded(position, `the binary logs end at ${position} instead of ${showPoint(last)}`);
    await purge(status);
    await whileDoing();
    if (performance.now() - reportedAt < progressEveryMs) return again;
    reportedAt = performance.now();
    doing(`replaying binary logs: at ${position} of ${showPoint(last)}`);
    return again;
  });
  const end = [...applier.end, ...afterwards, `DROP USER ${account}`, 'SHUTDOWN'];
  await sql.query(own, asTexts(end), { signal, deadlineMs: endMs });
};

/** Replays on `replaying`, then checks the position on a restarted server, which reports what the data really contains. */
export const applyAndCheck = async (
  applier: Applier,
  directory: string,
  replaying: OwnServer,
  restart: () => Promise<OwnServer>,
  last: Transaction,
  options: ReplayOptions,
): Promise<void> => {
  const { position, isReached } = applier;
  const { sql, signal } = options;
  try {
    await apply(applier, directory, replaying, last, options);
    await replaying.ended;
  } finally {
    await replaying.stop();
  }
  const server = await restart();
  try {
    const [[row = {}] = []] = await sql.query(server, [[position]], { signal, deadlineMs: askMs });
    const found = String(row['position']);
    if (!isReached(found, last))
      throw new ReplayEnded(
        found,
        `the replayed data should end at ${showPoint(last)}, but the server reports "${found}"`,
      );
  } finally {
    await server.stop();
  }
};
