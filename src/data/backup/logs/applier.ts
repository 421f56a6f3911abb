/**
 * What binary logs have is done once more, on restored data that nobody else reaches. The server applies them itself, as a replica
 * does: statements that failed in part, and transactions between the two ends of another, make any client stop.
 */
import { chown, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../../../host/sql/port.ts';
import type { OwnServer } from '../../own-server.ts';
import { ReplayEnded, type ReplayOptions } from './kind.ts';
import { type Point, showPoint } from './point.ts';

/** Of the relay log, of the account that replays it, and of nothing that a person has. */
export const replayName = 'hostkeel-replay';

/** Where the server looks for the log that is the `n`th, from 1 on. */
export const relayLog = (directory: string, n: number): string =>
  join(directory, `${replayName}.${String(n).padStart(6, '0')}`);

/** Hands the logs that lie there to the server's user. */
export const layRelayLogs = async (directory: string, count: number): Promise<void> => {
  const { uid, gid } = await stat(directory);
  const logs = Array.from({ length: count }, (_, n) => relayLog(directory, n + 1));
  const index = join(directory, `${replayName}.index`);
  await writeFile(index, logs.map((path) => `./${basename(path)}\n`).join(''), { mode: 0o600 });
  for (const path of [index, ...logs]) await chown(path, uid, gid);
};

/** With the default of 128 MiB nearly each change of a large table waits for the disk. */
export const poolSetting = ({ poolBytes }: Pick<ReplayOptions, 'poolBytes'>): readonly string[] =>
  poolBytes === undefined ? [] : [`--innodb-buffer-pool-size=${poolBytes}`];

/** How a kind of server says it. */
export interface Applier {
  readonly begin: readonly string[];
  readonly end: readonly string[];
  /** Of the replication. */
  readonly status: string;
  /** Columns of that. */
  readonly columns: { readonly runs: string; readonly state: string; readonly error: string };
  /** Answers `position`. */
  readonly position: string;
  readonly isReached: (position: string, last: Point) => boolean;
}

export const askMs = 60_000;
/** Thousands of logs are removed one by one, ms. */
const endMs = 600_000;
const lookMs = 200;
/** Between two words to a person, ms. */
const tellMs = 30_000;

/** Says why when the server has come to an end elsewhere than at `last`. */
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

/** The server has read no accounts, and refuses GRANT until it has. From then on one has to log in, with an account that is there. */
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

/** On a server that was started anew: what it says then is what the data has. */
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
