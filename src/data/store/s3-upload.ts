/** Stores a stream whose length nobody knows, by the SDK's own uploader. */
import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { abortOf, type Bucket } from './s3-bucket.ts';

/** The least that S3 takes. Volumes are short enough for its 10,000 parts, so memory does not grow with the data. */
const partSize = 5 * 1024 ** 2;
/** Parts on their way at once; each is in memory about twice. */
const queueSize = 3;

/** For what follows a failure, ms: nobody waits longer for a server that has failed already. */
const afterwardsMs = 30_000;

/** A file says which upload it is from. */
const mark = 'hostkeel-upload';

interface Upload {
  readonly bucket: Bucket;
  readonly key: string;
  readonly id: string;
  readonly signal: AbortSignal;
}

/** After an error: the server may have put the parts together, and its answer was lost. */
const isStored = async ({ bucket, key, id, signal }: Upload): Promise<boolean> => {
  const { sdk, client, at } = bucket;
  const command = new sdk.HeadObjectCommand(at(key));
  const abortSignal = AbortSignal.any([signal, AbortSignal.timeout(afterwardsMs)]);
  const found = await client.send(command, { abortSignal }).catch(() => undefined);
  return found?.Metadata?.[mark] === id;
};

/** What the uploader sends its calls with. It knows what failed first. */
const watched = (upload: Upload) => {
  const { sdk, client: own } = upload.bucket;
  let first: { readonly error: unknown; readonly ofData: boolean } | undefined;
  /** An answer to the beginning was lost: there may be an upload whose id nobody has heard. */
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

/** Rejects with what failed first. Nothing stays of a body that fails. */
export const uploadTo = async (
  bucket: Bucket,
  key: string,
  body: AsyncIterable<Buffer>,
  signal: AbortSignal,
): Promise<void> => {
  const { sdk, call, at } = bucket;
  const id = randomUUID();
  const seen = watched({ bucket, key, id, signal });
  // Its own way to abort leaves parts behind: it does not wait until they are taken away. A body or a call that fails does.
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
