/** Downloads an object from S3 in ranges, several at once, and resumes where a connection broke. */
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../lib/message.ts';
import { OperatorError } from '../../model/errors.ts';
import { nameOf } from '../../providers/aws/errors.ts';
import type { Bucket } from './s3-bucket.ts';

const rangeBytes = 8 * 1024 ** 2;
/** The limit for consecutive breaks with no byte received in between. */
const maxBreaks = 5;
const restMs = 500;

export class Missing extends OperatorError {
  constructor(name: string) {
    super('failed', `${name} is missing`, 'agent backup list shows which backups are complete');
  }
}

interface Download {
  readonly bucket: Bucket;
  readonly key: string;
  readonly signal: AbortSignal;
}

interface Range {
  readonly from: number;
  /** The first byte behind it. Absent: the object's end. */
  readonly to?: number;
  /** The object must still be this one. */
  readonly version?: string | undefined;
}

interface Answer extends Pick<Range, 'version'> {
  readonly body: Readable | readonly Buffer[];
  /** Of the whole object. */
  readonly size: number;
}

/** Retries by itself, so a rejection is final. */
const ask = ({ bucket, key, signal }: Download, { from, to, version }: Range): Promise<Answer> => {
  const { sdk, client, call, where, at } = bucket;
  const isWhole = from === 0 && to === undefined;
  const range = isWhole ? {} : { Range: `bytes=${from}-${to === undefined ? '' : to - 1}`, IfMatch: version };
  const command = new sdk.GetObjectCommand({ ...at(key), ...range });
  return call('s3:GetObject', signal, async () => {
    try {
      const answer = await client.send(command, { abortSignal: signal });
      const size = Number(answer.ContentRange?.split('/')[1] ?? answer.ContentLength ?? 0);
      return { body: answer.Body as Readable, size, version: answer.ETag };
    } catch (error) {
      // An empty object has no range.
      if (from === 0 && nameOf(error) === 'InvalidRange') return { body: [], size: 0 };
      throw ['NoSuchKey', 'NotFound'].includes(nameOf(error)) ? new Missing(`${where}/${key}`) : error;
    }
  });
};

/** Returns the range that is left of the object. */
async function* resumed(
  download: Download,
  range: Range,
): AsyncGenerator<Buffer, Range & { readonly to: number }> {
  const { signal } = download;
  let { from, version } = range;
  for (let breaks = 0; ; breaks += 1) {
    const answer = await ask(download, { ...range, from, version });
    version = answer.version;
    let why = 'it ended early';
    try {
      for await (const chunk of answer.body as AsyncIterable<Buffer>) {
        from += chunk.length;
        breaks = 0;
        yield chunk;
      }
      if (from >= Math.min(answer.size, range.to ?? answer.size)) return { from, to: answer.size, version };
    } catch (error) {
      signal.throwIfAborted();
      why = messageOf(error);
    }
    if (breaks >= maxBreaks)
      throw new OperatorError('unavailable', `the connection keeps breaking: ${why}`, 'try it later');
    await sleep(restMs * (breaks + 1), undefined, { signal });
  }
}

/** For a small object: one request. */
export const downloadWhole = (bucket: Bucket, key: string, signal: AbortSignal): AsyncIterable<Buffer> =>
  resumed({ bucket, key, signal }, { from: 0 });

/** The first range tells the size and the version. Of the others, at most `bucket.requests` are in memory. */
export async function* downloadFrom(
  bucket: Bucket,
  key: string,
  signal: AbortSignal,
): AsyncGenerator<Buffer> {
  const over = new AbortController();
  const download = { bucket, key, signal: AbortSignal.any([signal, over.signal]) };
  const ahead: Promise<readonly Buffer[]>[] = [];
  try {
    const rest = yield* resumed(download, { from: 0, to: rangeBytes });
    for (let { from } = rest; from < rest.to; from += rangeBytes) {
      const to = Math.min(from + rangeBytes, rest.to);
      const pieces = Readable.from(resumed(download, { ...rest, from, to })).toArray();
      // Its error counts when it is its turn.
      pieces.catch(() => undefined);
      ahead.push(pieces);
      if (ahead.length >= bucket.requests) yield* (await ahead.shift()) ?? [];
    }
    for (const pieces of ahead) yield* await pieces;
  } finally {
    over.abort();
  }
}
