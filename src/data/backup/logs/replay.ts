/** Stored logs, one after another, onto restored data. */
import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm, truncate } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import type { Sql } from '../../../host/sql/port.ts';
import type { Keys } from '../../codec/key.ts';
import type { Zstd } from '../../codec/zstd.ts';
import { openBackup } from '../open.ts';
import { keepReserve, type Room, whileRoom } from '../room.ts';
import type { Shelf } from '../shelf.ts';
import { relayLog } from './applier.ts';
import { type LogKind, ReplayEnded, type Transaction } from './kind.ts';
import { type Cut, cutter } from './moment.ts';
import { showPoint } from './point.ts';
import type { Step } from './route.ts';
import { type Laid, orDamaged, timeBehind, UnreplayableError } from './unreplayable.ts';

export interface ReplayLogsOptions extends Keys {
  /** Of the server whose logs they are. */
  readonly kind: LogKind;
  readonly shelf: Shelf;
  readonly steps: readonly Step[];
  /** ms since 1970: what was written from this second on is left out. */
  readonly moment: number;
  /** The GTID of the last transaction, which is in the last step. */
  readonly through?: string | undefined;
  readonly room: Room;
  /** Of `ReplayOptions`. */
  readonly poolBytes?: number | undefined;
  readonly zstd: Zstd;
  readonly sql: Sql;
  readonly signal: AbortSignal;
  readonly doing: (words: string) => void;
}

export interface Replayed {
  /** Undefined where the backup is all that there was until then. */
  readonly last?: Transaction;
  /** The first one that is left out. */
  readonly next?: Transaction;
}

const fetchLog = async (step: Step, path: string, options: ReplayLogsOptions): Promise<Cut> => {
  const { cut, each } = cutter(step, options.moment, options.through);
  const scan = options.kind.scan(each, step.log.before);
  const data = whileRoom(await openBackup(options.shelf, step.log, options), options.room);
  async function* scanned(): AsyncGenerator<Buffer> {
    for await (const piece of data) {
      scan.feed(piece);
      yield piece;
    }
  }
  await pipeline(scanned(), createWriteStream(path, { mode: 0o600 }));
  return cut;
};

/** Leaves in a log what is wanted of it. */
const trim = async (path: string, { head = 0, from = head, to }: Cut, room: Room): Promise<void> => {
  if (to !== undefined) await truncate(path, to);
  if (from === head) return;
  const whole = `${path}.whole`;
  await rename(path, whole);
  async function* parts(): AsyncGenerator<Buffer> {
    yield* createReadStream(whole, { end: head - 1 });
    yield* createReadStream(whole, { start: from });
  }
  await pipeline(whileRoom(parts(), room), createWriteStream(path, { mode: 0o600 }));
  await rm(whole);
};

const nothing: Cut = {};

/** A log that only ends the way tells what is left out. Damaged, it ends the way all the same. */
const fetchStep = async (step: Step, path: string, options: ReplayLogsOptions) => {
  const isBeyond = Date.parse(step.log.first) >= options.moment;
  try {
    const cut = await orDamaged(step.log, () => fetchLog(step, path, options));
    return { cut, isEnd: isBeyond || cut.end !== undefined };
  } catch (error) {
    if (!isBeyond || !(error instanceof UnreplayableError)) throw error;
    return { cut: nothing, isEnd: true };
  }
};

/** `directory`: prepared data; in it logs are left behind when this fails. */
export const replayLogs = async (directory: string, options: ReplayLogsOptions): Promise<Replayed> => {
  const { steps, doing, room, kind } = options;
  const done: { last?: Transaction; next?: Transaction } = {};
  const laid: Laid[] = [];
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
    if (isEnd) break;
  }
  if (done.last === undefined) return done;
  doing(`replaying them up to ${showPoint(done.last)}`);
  // Statements such as ALTER TABLE may write far more than the logs have.
  const wanted = { count: laid.length, last: done.last };
  try {
    await kind.replay(directory, wanted, { ...options, whileDoing: () => keepReserve(room) });
  } catch (error) {
    if (!(error instanceof ReplayEnded)) throw error;
    throw new UnreplayableError(error, await timeBehind(error.position, laid, kind));
  }
  return done;
};
