/** zstd compression. Uses the host's zstd program if it is installed, which runs on a CPU of its own; otherwise Node's. */
import { constants } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdCompress, createZstdDecompress, type ZstdCompress, constants as zlib } from 'node:zlib';
import { runChild } from '../../../host/processes/child.ts';
import { filtered } from '../../../host/processes/filter.ts';
import { messageOf } from '../../../lib/message.ts';
import { OperatorError } from '../../../model/errors.ts';
import { isAccessible } from '../../runner/tool.ts';

export interface Zstd {
  /** The path of the host's program; undefined for Node's built-in zstd. */
  readonly program: string | undefined;
  /** The program reports its input size at the end. Versions 1.4.8 to 1.5.2 do not. */
  readonly reportsSize?: boolean;
}

/**
 * One below zstd's default. InnoDB pages come out a few percent larger, for a third less CPU, which a replica needs itself.
 */
const level = 2;

/** With `-vv`, zstd reports sizes in bytes: `/*stdin*\ : 44.19% (986841088 B => 436104811 B, /*stdout*\)`. */
export const sizeReportArgs: readonly string[] = ['-vv', '--no-progress', `-${level}`, '-c'];

export const sizeIn = (stderr: string): number | undefined => {
  const size = /\(\s*(\d+)\s*B?\s*=>/.exec(stderr)?.[1];
  return size === undefined ? undefined : Number(size);
};

const limits = { signal: new AbortController().signal, deadlineMs: 10_000 };

export const hostZstd = async (program = '/usr/bin/zstd'): Promise<Zstd> => {
  if (!(await isAccessible(program, constants.X_OK))) return { program: undefined };
  const { stderr } = await runChild([program, ...sizeReportArgs], limits).catch(() => ({ stderr: '' }));
  return { program, reportsSize: sizeIn(stderr) === 0 };
};

/** Worker threads would break Node's compressor (nodejs/node issue 59899). The zstd program writes a checksum by default. */
const params = { [zlib.ZSTD_c_compressionLevel]: level, [zlib.ZSTD_c_checksumFlag]: 1 };

async function* through(input: AsyncIterable<Buffer>, own: ZstdCompress): AsyncGenerator<Buffer> {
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

export const compressed = (input: AsyncIterable<Buffer>, { program }: Zstd): AsyncIterable<Buffer> =>
  program === undefined
    ? through(input, createZstdCompress({ params }))
    : filtered([program, '-q', `-${level}`, '-c'], input);

export const decompressed = (input: AsyncIterable<Buffer>, { program }: Zstd): AsyncIterable<Buffer> =>
  program === undefined
    ? through(input, createZstdDecompress())
    : filtered([program, '-q', '-d', '-c'], input);
