/** Fetches stored binary logs and replays them in order on restored data. */
import { pipeline } from 'node:stream/promises';
import { isDeepStrictEqual } from 'node:util';
import { open, readStream, rename, rm, truncate } from '../../../host/files/guarded.ts';
import type { Keys } from '../codec/key.ts';
import type { Zstd } from '../codec/zstd.ts';
import type { BackupCatalog } from '../full/catalog.ts';
import { openBackup } from '../full/open.ts';
import { keepReserve, type Room, whileRoom } from '../full/room.ts';
import { changeSettings, installStatements } from '../servers/server-settings.ts';
import { relayLog } from './applier.ts';
import { type LogKind, ReplayEnded, type ReplayOptions, type Transaction } from './kind.ts';
import { type Cut, cutter } from './moment.ts';
import { type Point, showPoint } from './point.ts';
import type { Step } from './route.ts';
import { nextTransactionTime, orDamaged, type RelayLogFile, UnreplayableError } from './unreplayable.ts';

export interface ReplayLogsOptions extends Keys, Omit<ReplayOptions, 'afterwards' | 'whileDoing'> {
  /** The kind of server that wrote the logs. */
  readonly kind: LogKind;
  readonly catalog: BackupCatalog;
  readonly steps: readonly Step[];
  /** Transactions from this second on are left out: ms since 1970. */
  readonly moment: number;
  /** The GTID of the last transaction, which is in the last step. */
  readonly through?: string | undefined;
  readonly room: Room;
  readonly zstd: Zstd;
}

interface Replay extends ReplayLogsOptions {
  readonly applied: Point | undefined;
}

export interface Replayed {
  /** The last transaction replayed; undefined if nothing came between the backup and the target. */
  readonly last?: Transaction;
  /** The first transaction left out. */
  readonly next?: Transaction;
}

const fetchLog = async (step: Step, path: string, options: Replay): Promise<Cut> => {
  const { cut, each } = cutter(step, options.moment, options.through, options.applied);
  const scan = options.kind.scan(each, step.log.before);
  const data = whileRoom(await openBackup(options.catalog, step.log, options), options.room);
  async function* scanned(): AsyncGenerator<Buffer> {
    for await (const piece of data) {
      scan.feed(piece);
      yield piece;
    }
  }
  // An archive may have brought a file of this name.
  await rm(path, { force: true });
  await pipeline(scanned(), (await open(path, 'wx', 0o600)).createWriteStream());
  return cut;
};

/** Cuts a log file down to its header and the wanted transactions. */
const trim = async (path: string, { head = 0, from = head, to }: Cut, room: Room): Promise<void> => {
  if (to !== undefined) await truncate(path, to);
  if (from === head) return;
  const whole = `${path}.whole`;
  await rename(path, whole);
  async function* parts(): AsyncGenerator<Buffer> {
    yield* readStream(whole, { end: head - 1 });
    yield* readStream(whole, { start: from });
  }
  await pipeline(whileRoom(parts(), room), (await open(path, 'wx', 0o600)).createWriteStream());
  await rm(whole);
};

const nothing: Cut = {};

/** A log past `moment` is fetched only to name the first transaction left out. If it is damaged, the replay just ends. */
const fetchStep = async (step: Step, path: string, options: Replay) => {
  const isBeyond = Date.parse(step.log.first) >= options.moment;
  try {
    const cut = await orDamaged(step.log, () => fetchLog(step, path, options));
    return { cut, isEnd: isBeyond || cut.end !== undefined };
  } catch (error) {
    if (!isBeyond || !(error instanceof UnreplayableError)) throw error;
    return { cut: nothing, isEnd: true };
  }
};

/** Consecutive logs whose servers had the same settings. */
const bySettings = (steps: readonly Step[]): readonly (readonly Step[])[] => {
  const runs: Step[][] = [];
  for (const step of steps) {
    const run = runs.at(-1);
    if (run !== undefined && isDeepStrictEqual(run[0]?.log.server, step.log.server)) run.push(step);
    else runs.push([step]);
  }
  return runs;
};

/** Replays logs in one start of the server. `isEnd`: the target is reached, and no later log is wanted. */
const replayRun = async (
  directory: string,
  steps: readonly Step[],
  options: Replay,
): Promise<Replayed & { readonly isEnd: boolean }> => {
  const { doing, room, kind } = options;
  const done: { last?: Transaction; next?: Transaction; isEnd: boolean } = { isEnd: false };
  const laid: RelayLogFile[] = [];
  for (const [n, step] of steps.entries()) {
    if (n % 100 === 0) doing(`fetching binary logs: ${n + 1} of up to ${steps.length}`);
    const path = relayLog(directory, laid.length + 1);
    const { cut, isEnd } = await fetchStep(step, path, options);
    if (cut.from === undefined) {
      await rm(path, { force: true });
    } else {
      await trim(path, cut, room);
      laid.push({ path, log: step.log });
    }
    if (cut.last) done.last = cut.last;
    if (cut.end) done.next = cut.end;
    done.isEnd = isEnd;
    if (isEnd) break;
  }
  if (done.last === undefined || laid.length === 0) return done;
  doing(`replaying binary logs up to ${showPoint(done.last)}`);
  const { server } = steps[0]?.log ?? {};
  if (server !== undefined) await changeSettings(directory, server);
  // Statements such as ALTER TABLE may write far more than the size of the logs.
  const wanted = { count: laid.length, last: done.last };
  try {
    await kind.replay(directory, wanted, {
      ...options,
      whileDoing: () => keepReserve(room),
      afterwards: installStatements(server),
    });
  } catch (error) {
    if (!(error instanceof ReplayEnded)) throw error;
    throw new UnreplayableError(error, await nextTransactionTime(error.position, laid, kind));
  }
  return done;
};

/** Replays the logs on the prepared data in `directory`. After a failure, logs are left behind in it. */
export const replayLogs = async (directory: string, options: ReplayLogsOptions): Promise<Replayed> => {
  const applied = await options.kind.appliedIn?.(directory);
  let replayed: Replayed = {};
  for (const steps of bySettings(options.steps)) {
    const { isEnd, ...done } = await replayRun(directory, steps, { ...options, applied });
    replayed = { ...replayed, ...done };
    if (isEnd) break;
  }
  return replayed;
};
