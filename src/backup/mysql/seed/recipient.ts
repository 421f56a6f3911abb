/**
 * The recipient's side of a MariaDB data copy: fills `data` in a separate directory. It reports `done` only when the data is
 * complete, has its GTID position set, and is on disk. If it ends earlier, no server is started on that data.
 */

import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import type { Fields } from '../../../lib/json.ts';
import { OperatorError } from '../../../model/errors.ts';
import { makeDirectoryFor } from '../../runner/scratch.ts';
import { shareHere } from '../../runner/share.ts';
import { runTool } from '../../runner/tool.ts';
import { spaceOf } from '../../store/room.ts';
import { gathered } from '../codec/bytes.ts';
import { setPosition } from '../servers/mariadb/position.ts';
import { assertSameSeries, type MariadbPrograms, mariadbPrograms } from '../servers/mariadb/programs.ts';
import { recoverMariadb } from '../servers/mariadb/recover.ts';
import { prepareMariadb, removeBackupToolFiles, unpackMariadb } from '../servers/mariadb/restore.ts';
import { encodeMessage, type Frame, framesIn, pieceBytes } from './frames.ts';
import { type Progress, tooFull } from './progress.ts';

export interface TakeInput {
  readonly from: TLSSocket;
  /** The donor's name, for messages. */
  readonly name: string;
  readonly directory: string;
  /** The user who will own the data. */
  readonly user: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  readonly programs?: MariadbPrograms;
}

const failed = (because: string): OperatorError =>
  new OperatorError('failed', because, 'no action needed: the agent copies the data again');

type Frames = AsyncGenerator<Frame, void>;

/** The next message that is not a heartbeat. */
const messageFrom = async (frames: Frames, name: string): Promise<Fields> => {
  for (;;) {
    const { value, done } = await frames.next();
    if (done || value?.kind !== 'message')
      throw failed(`${name} closed the connection before it offered a copy`);
    if (typeof value.message['failed'] === 'string') throw failed(`${name}: ${value.message['failed']}`);
    if (Object.keys(value.message).length > 0) return value.message;
  }
};

/** Ends only when the donor's final message (`trailer`) says that all was sent, and the byte counts match. */
async function* dataIn(
  frames: Frames,
  { name, progress }: TakeInput,
  onTrailer: (trailer: Fields) => void,
): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const frame of frames) {
    if (frame.kind === 'data') {
      bytes += frame.data.length;
      progress.add(frame.data.length);
      yield frame.data;
      continue;
    }
    const { failed: because, complete, bytes: sent } = frame.message;
    if (typeof because === 'string') throw failed(`${name}: ${because}`);
    if (complete !== true) continue;
    if (sent !== bytes) throw failed(`${name} sent ${sent} bytes, but ${bytes} arrived`);
    onTrailer(frame.message);
    return;
  }
  throw failed(`the connection to ${name} ended in the middle of the copy`);
}

/** Returns the copy's GTID position, and the donor's GTID state after all data was read. */
const receive = async (input: TakeInput, frames: Frames, to: string) => {
  const { name } = input;
  let trailer: Fields = {};
  const data = dataIn(frames, input, (message) => {
    trailer = message;
  });
  const pieces = Readable.from(gathered(data, pieceBytes), { objectMode: false });
  const position = await unpackMariadb(pieces, to, { ...input, share: await shareHere('idle') });
  if (trailer['complete'] !== true) throw failed(`${name} did not confirm that the copy is complete`);
  const { state } = trailer;
  if (trailer['position'] === position && typeof state === 'string') return { position, after: state };
  throw failed(
    `${name} reports that the copy ends at ${trailer['position']}, but the copied data ends at ${position}`,
  );
};

/** Returns what `receive` does, and the donor's GTID state from before the copy. */
const received = async (input: TakeInput, data: string) => {
  const { from, name, directory, progress, signal, programs = mariadbPrograms } = input;
  const frames = framesIn(from);
  try {
    const { version, state, bytes, needed } = await messageFrom(frames, name);
    if (
      typeof version !== 'string' ||
      typeof state !== 'string' ||
      typeof bytes !== 'number' ||
      typeof needed !== 'number'
    )
      throw failed(`${name} did not offer a MariaDB copy`);
    await assertSameSeries(version, programs, signal);
    const full = tooFull(directory, await spaceOf(directory), needed);
    if (full !== undefined) throw full;
    await progress.say({ phase: 'receiving', total: bytes });
    from.write(encodeMessage({ take: true }));
    return { ...(await receive(input, frames, data)), before: state };
  } finally {
    from.destroy();
  }
};

export const takeCopy = async (input: TakeInput): Promise<void> => {
  const { directory, user, progress, signal, programs = mariadbPrograms } = input;
  const data = join(directory, 'data');
  await makeDirectoryFor(user, data, signal);
  const taken = await received(input, data);
  await progress.say({ phase: 'preparing' });
  await prepareMariadb(data, undefined, { share: await shareHere('idle'), signal, programs });
  await recoverMariadb(data, signal, programs);
  await setPosition({ ...taken, directory: data, signal, programs });
  await removeBackupToolFiles(data);
  await runTool(['sync', '-f', data], signal);
};
