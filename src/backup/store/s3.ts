/** Stores backups in an S3 bucket, or on any S3-compatible server. */
import { text } from 'node:stream/consumers';
import { nameOf } from '../../providers/aws/errors.ts';
import type { Store } from './port.ts';
import { abortDrafts, bucketOf, draftsIn, filesIn } from './s3-bucket.ts';
import type { S3Options } from './s3-connection.ts';
import { downloadFrom, downloadWhole, Missing } from './s3-download.ts';
import { uploadTo } from './s3-upload.ts';

const isTaken = (error: unknown): boolean => nameOf(error) === 'PreconditionFailed';

export const s3Store = async (options: S3Options): Promise<Store> => {
  const bucket = await bucketOf(options);
  const { sdk, client, call, where, at } = bucket;
  const read: Store['read'] = (key, signal) =>
    text(downloadWhole(bucket, key, signal)).catch((error: unknown) => {
      if (error instanceof Missing) return undefined;
      throw error;
    });
  const remove: Store['remove'] = async (key, abortSignal) => {
    const command = new sdk.DeleteObjectCommand(at(key));
    await call('s3:DeleteObject', abortSignal, () => client.send(command, { abortSignal }));
  };
  return {
    where,
    list: (folder, signal) => filesIn(bucket, folder, signal),
    drafts: (folder, signal) => draftsIn(bucket, folder, signal),
    put: (key, body, signal) => uploadTo(bucket, key, body, signal),
    create: (key, content, signal) =>
      call('s3:PutObject', signal, async () => {
        const command = new sdk.PutObjectCommand({ ...at(key), Body: content, IfNoneMatch: '*' });
        try {
          await client.send(command, { abortSignal: signal });
          return true;
        } catch (error) {
          if (!isTaken(error)) throw error;
          // The object may be from an earlier attempt of this call, whose response was lost.
          return (await read(key, signal)) === content;
        }
      }),
    read,
    get: (key, signal) => downloadFrom(bucket, key, signal),
    remove,
    discard: async (folder, abortSignal) => {
      await abortDrafts(bucket, await draftsIn(bucket, folder, abortSignal), abortSignal);
      for (const { key } of await filesIn(bucket, folder, abortSignal)) await remove(key, abortSignal);
    },
  };
};
