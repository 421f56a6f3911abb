/** Lists the folders at the top of a target, which are named after the clusters that share it. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { BackupTarget } from '../../model/backup.ts';
import type { StorePlace } from './index.ts';

/** In a bucket, at most the first thousand. */
export const foldersIn = async (
  target: BackupTarget,
  { root, ...place }: StorePlace,
  abortSignal: AbortSignal,
): Promise<readonly string[]> => {
  if (target.kind === 'directory') {
    const entries = await readdir(join(root, target.path), { withFileTypes: true });
    return entries.filter((entry) => entry.isDirectory()).map(({ name }) => name);
  }
  const { sdk, client, call } = await (await import('./s3-connection.ts')).connect({ target, ...place });
  const Prefix = target.prefix === '' ? '' : `${target.prefix}/`;
  const command = new sdk.ListObjectsV2Command({ Bucket: target.bucket, Prefix, Delimiter: '/' });
  const { CommonPrefixes = [] } = await call('s3:ListBucket', abortSignal, () =>
    client.send(command, { abortSignal }),
  );
  return CommonPrefixes.map((one) => (one.Prefix ?? '').slice(Prefix.length, -1));
};
