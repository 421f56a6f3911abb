/** zstd compression. Uses the host's zstd program if it is installed, and otherwise Node's. Both compress in several threads. */
import { constants } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createZstdDecompress, constants as zlib, zstdCompress } from 'node:zlib';
import { runChild } from '../../../host/processes/child.ts';
import { filtered } from '../../../host/processes/filter.ts';
import { messageOf } from '../../../lib/message.ts';
import { OperatorError } from '../../../model/errors.ts';
import { shareHere } from '../../runner/share.ts';
import { isAccessible } from '../../runner/tool.ts';
import { gathered } from './bytes.ts';

export interface Zstd {
  /** The path of the host's program; undefined for Node's built-in zstd. */
  readonly program: string | undefined;
  /** The program reports its input size at the end. Versions 1.4.8 to 1.5.2 do not. */
  readonly reportsSize?: boolean;
  /** The threads that compress. Default 1. */
  readonly workers?: number;
}

/** On rows with many digits, level 2 takes three times as long and is no smaller. */
const level = 1;

/** A thread's job is a chunk of mariadb-backup, so that the tool reads the next one meanwhile. */
const compressArgs = ({ workers = 1 }: Zstd): readonly string[] => [
  `-${level}`,
  `-T${workers}`,
  '-B10M',
  '-c',
];

/** With `-vv`, zstd reports sizes in bytes: `/*stdin*\ : 44.19% (986841088 B => 436104811 B, /*stdout*\)`. */
export const sizeReportArgs = (zstd: Zstd): readonly string[] => [
  '-vv',
  '--no-progress',
  ...compressArgs(zstd),
];

export const sizeIn = (stderr: string): number | undefined => {
  const size = /\(\s*(\d+)\s*B?\s*=>/.exec(stderr)?.[1];
  return size === undefined ? undefined : Number(size);
};

const limits = { signal: new AbortController().signal, deadlineMs: 10_000 };

/** Only a host whose server runs has anything to compress. */
export const hostZstd = async (program = '/usr/bin/zstd'): Promise<Zstd> => {
  const { workers } = await shareHere('serving');
  if (!(await isAccessible(program, constants.X_OK))) return { program: undefined, workers };
  const argv = [program, ...sizeReportArgs({ program })];
  const { stderr } = await runChild(argv, limits).catch(() => ({ stderr: '' }));
  return { program, reportsSize: sizeIn(stderr) === 0, workers };
};

/** The zstd program writes a checksum by default. */
const params = { [zlib.ZSTD_c_compressionLevel]: level, [zlib.ZSTD_c_checksumFlag]: 1 };
/** Of the output. Node's 16 KiB would cost more in calls of its threads than in compression. */
const chunkSize = 256 * 1024;
const frameBytes = 2 * 1024 ** 2;
/** Node has four threads, and files need one. */
const mostThreads = 3;

const frameOf = (data: Buffer): Promise<Buffer> => promisify(zstdCompress)(data, { params, chunkSize });

/** zstd's own threads would break Node's compressor (nodejs/node issue 59899). Every decoder reads a series of frames as one stream. */
async function* inFrames(input: AsyncIterable<Buffer>, workers: number): AsyncGenerator<Buffer> {
  const running: Promise<Buffer>[] = [];
  let isEmpty = true;
  for await (const data of gathered(input, frameBytes)) {
    isEmpty = false;
    const done = running.length < Math.min(workers, mostThreads) ? undefined : await running.shift();
    const frame = frameOf(data);
    // Its error counts when it is its turn.
    frame.catch(() => undefined);
    running.push(frame);
    if (done !== undefined) yield done;
  }
  yield* isEmpty ? [frameOf(Buffer.alloc(0))] : running;
}

async function* unpacked(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const own = createZstdDecompress({ chunkSize });
  // An error in the pipeline destroys `own`, and so reaches the reader.
  void pipeline(Readable.from(input, { objectMode: false }), own).catch(() => undefined);
  try {
    yield* own as AsyncIterable<Buffer>;
  } catch (error) {
    if (error instanceof OperatorError || !/^(ZSTD_|Z_|ERR_)/.test((error as { code?: string }).code ?? ''))
      throw error;
    throw new OperatorError(
      'failed',
      `the compressed data is damaged: ${messageOf(error)}`,
      'use another backup',
    );
  }
}

export const compressed = (input: AsyncIterable<Buffer>, zstd: Zstd): AsyncIterable<Buffer> =>
  zstd.program === undefined
    ? inFrames(input, zstd.workers ?? 1)
    : filtered([zstd.program, '-q', ...compressArgs(zstd)], input);

export const decompressed = (input: AsyncIterable<Buffer>, { program }: Zstd): AsyncIterable<Buffer> =>
  program === undefined ? unpacked(input) : filtered([program, '-q', '-d', '-c'], input);
