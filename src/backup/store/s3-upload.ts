/** Uploads a stream of unknown length to S3 with the SDK's multipart uploader. */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { abortOf, type Bucket } from './s3-bucket.ts';

/** The smallest part that S3 allows. A volume fits in 10,000 such parts, so memory use does not grow with the data. */
const partSize = 5 * 1024 ** 2;

/** Timeout for the calls after a failure, ms. A server that has already failed is not worth a longer wait. */
const afterwardsMs = 30_000;

/** The metadata key that says which upload wrote an object. */
const mark = 'hostkeel-upload';

interface Upload {
  readonly bucket: Bucket;
  readonly key: string;
  readonly id: string;
  readonly signal: AbortSignal;
}

/** Whether the upload succeeded despite an error: the server may have completed it, and its response was lost. */
const isStored = async ({ bucket, key, id, signal }: Upload): Promise<boolean> => {
  const { sdk, client, at } = bucket;
  const command = new sdk.HeadObjectCommand(at(key));
  const abortSignal = AbortSignal.any([signal, AbortSignal.timeout(afterwardsMs)]);
  const found = await client.send(command, { abortSignal }).catch(() => undefined);
  return found?.Metadata?.[mark] === id;
};

/** Wraps the uploader's client and body, to record which error came first. */
const watched = (upload: Upload) => {
  const { sdk, client: own } = upload.bucket;
  let first: { readonly error: unknown; readonly ofData: boolean } | undefined;
  /** A response to CreateMultipartUpload was lost, so an upload with an unknown id may exist. */
  let mayLinger = false;
  const note = (error: unknown, ofData: boolean): never => {
    first ??= { error, ofData };
    throw error;
  };
  async function* body(source: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    try {
      yield* source;
    } catch (error) {
      note(error, true);
    }
  }
  const ask = async (command: object): Promise<unknown> => {
    const isCleaning = command instanceof sdk.AbortMultipartUploadCommand;
    const abortSignal = isCleaning ? AbortSignal.timeout(afterwardsMs) : upload.signal;
    const isBeginning = command instanceof sdk.CreateMultipartUploadCommand;
    mayLinger ||= isBeginning;
    const answer = await (Reflect.apply(own.send, own, [command, { abortSignal }]) as Promise<{
      readonly $metadata: { readonly attempts?: number };
    }>);
    if (isBeginning) mayLinger = (answer.$metadata.attempts ?? 1) > 1;
    return answer;
  };
  const send = (command: object): Promise<unknown> =>
    ask(command).catch(async (error: unknown) => {
      if (command instanceof sdk.CompleteMultipartUploadCommand && (await isStored(upload))) return {};
      return note(error, false);
    });
  const client = new Proxy(own, { get: (of, name) => (name === 'send' ? send : Reflect.get(of, name)) });
  return { body, client, first: () => first, mayLinger: () => mayLinger };
};

/** Rejects with the first error. If `body` fails, nothing is kept. */
export const uploadTo = async (
  bucket: Bucket,
  key: string,
  body: AsyncIterable<Buffer>,
  signal: AbortSignal,
): Promise<void> => {
  const { sdk, call, at, requests: queueSize } = bucket;
  const id = randomUUID();
  const seen = watched({ bucket, key, id, signal });
  // The uploader's own abort does not wait until the parts are removed. After a failed body or call, it does wait.
  const params = { ...at(key), Metadata: { [mark]: id }, Body: Readable.from(seen.body(body)) };
  const upload = new sdk.Upload({ client: seen.client, partSize, queueSize, params });
  try {
    await upload.done();
  } catch (last) {
    const { error, ofData } = seen.first() ?? { error: last, ofData: false };
    if (ofData) throw error;
    await call('s3:PutObject', signal, () => Promise.reject(error));
  } finally {
    if (seen.mayLinger())
      await abortOf(bucket, key, AbortSignal.timeout(afterwardsMs)).catch(() => undefined);
  }
};
