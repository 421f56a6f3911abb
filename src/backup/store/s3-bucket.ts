/** Lists the objects below a bucket's prefix, and lists and aborts its unfinished multipart uploads. */
import { describeTarget } from '../../model/backup.ts';
import { allPages } from '../../providers/aws/pages.ts';
import { shareHere } from '../runner/share.ts';
import type { StoredFile } from './port.ts';
import { connect, type S3Options } from './s3-connection.ts';

export interface Draft extends Omit<StoredFile, 'bytes'> {
  readonly id: string | undefined;
}

/** One request to S3 carries less than 100 MB/s, so there are more of them than workers. */
const requestsFor = (workers: number): number => Math.max(3, 2 * workers);

/** A client bound to one prefix in one bucket. */
export const bucketOf = async (options: S3Options) => {
  const connection = await connect(options);
  const { bucket: name, prefix } = options.target;
  const top = prefix === '' ? '' : `${prefix}/`;
  return {
    ...connection,
    /** The parts of one upload or download that are on their way at once. */
    requests: requestsFor((await shareHere('serving')).workers),
    where: describeTarget(options.target),
    at: (key: string) => ({ Bucket: name, Key: `${top}${key}` }),
    below: (folder: string) => ({ Bucket: name, Prefix: `${top}${folder}/` }),
    keyOf: (full = ''): string => full.slice(top.length),
  };
};

export type Bucket = Awaited<ReturnType<typeof bucketOf>>;

export const filesIn = (
  { sdk, client, call, where, below, keyOf }: Bucket,
  folder: string,
  abortSignal: AbortSignal,
): Promise<readonly StoredFile[]> =>
  allPages(`${where}/${folder}`, async (ContinuationToken) => {
    const command = new sdk.ListObjectsV2Command({ ...below(folder), ContinuationToken });
    const page = await call('s3:ListBucket', abortSignal, () => client.send(command, { abortSignal }));
    const items = (page.Contents ?? []).map(({ Key, Size = 0, LastModified }) => ({
      key: keyOf(Key),
      bytes: Size,
      at: LastModified?.getTime() ?? 0,
    }));
    return { items, next: page.IsTruncated ? page.NextContinuationToken : undefined };
  });

const draftsAt = (
  { sdk, client, call, where, keyOf }: Bucket,
  place: { readonly Bucket: string; readonly Prefix: string },
  abortSignal: AbortSignal,
): Promise<readonly Draft[]> =>
  allPages(`uploads to ${where}`, async (token) => {
    const [KeyMarker, UploadIdMarker] = token?.split('\n') ?? [];
    const command = new sdk.ListMultipartUploadsCommand({ ...place, KeyMarker, UploadIdMarker });
    const action = 's3:ListBucketMultipartUploads';
    const page = await call(action, abortSignal, () => client.send(command, { abortSignal }));
    const items = (page.Uploads ?? []).map(({ Key, UploadId, Initiated }) => ({
      key: keyOf(Key),
      at: Initiated?.getTime() ?? 0,
      id: UploadId,
    }));
    const next = page.IsTruncated ? `${page.NextKeyMarker}\n${page.NextUploadIdMarker}` : undefined;
    return { items, next };
  });

export const draftsIn = (bucket: Bucket, folder: string, signal: AbortSignal): Promise<readonly Draft[]> =>
  draftsAt(bucket, bucket.below(folder), signal);

export const abortDrafts = async (bucket: Bucket, drafts: readonly Draft[], abortSignal: AbortSignal) => {
  const { sdk, client, call, at } = bucket;
  for (const { key, id } of drafts) {
    const command = new sdk.AbortMultipartUploadCommand({ ...at(key), UploadId: id });
    await call('s3:AbortMultipartUpload', abortSignal, () => client.send(command, { abortSignal }));
  }
};

/** Aborts the unfinished uploads of one file. */
export const abortOf = async (bucket: Bucket, key: string, signal: AbortSignal): Promise<void> => {
  const { Bucket, Key } = bucket.at(key);
  const drafts = await draftsAt(bucket, { Bucket, Prefix: Key }, signal);
  const own = drafts.filter((draft) => draft.key === key);
  await abortDrafts(bucket, own, signal);
};
