/** The stored configuration in one object of a versioned bucket, which is written only if it is unchanged. */

import { ProviderError } from '../../model/errors.ts';
import type { ConfigVersion } from '../../model/stored-config.ts';
import type { AwsSource } from '../aws/client.ts';
import { undefinedOn } from '../aws/errors.ts';
import { send } from '../aws/send.ts';
import type { ConfigStore } from './port.ts';

/** A host's copy holds two versions, and a daemon parses them beside its lease. */
const maxBytes = 256 * 1024;

const tooLong = (bytes: number): string | undefined =>
  bytes > maxBytes ? `it has ${bytes} bytes, and at most ${maxBytes} are read` : undefined;

export const s3ConfigStore = (store: string, Bucket: string, Key: string, source: AwsSource): ConfigStore => {
  const checkedId = (id: string | undefined): string => {
    if (id !== undefined && id !== 'null') return id;
    throw new ProviderError(
      'invalid',
      `${store} was stored without versioning, so no host takes it`,
      `aws s3api put-bucket-versioning --bucket ${Bucket} --versioning-configuration Status=Enabled && aws s3 rm ${store} # then store it again`,
    );
  };
  /** A listing shows an absent object as such. GetObject would be denied without the right to list the whole bucket. */
  const list = async (MaxKeys: number) => {
    const { sdk, client } = await source.clients.s3();
    const { Versions = [] } = await send(
      source,
      's3:ListBucketVersions',
      client,
      new sdk.ListObjectVersionsCommand({ Bucket, Prefix: Key, MaxKeys }),
    );
    return Versions.filter((one) => one.Key === Key);
  };
  const head = async () => (await list(1)).find(({ IsLatest }) => IsLatest);
  const read = async (listed: Awaited<ReturnType<typeof list>>[number]): Promise<ConfigVersion> => {
    const id = checkedId(listed.VersionId);
    const excess = tooLong(listed.Size ?? 0);
    if (excess)
      throw new ProviderError(
        'invalid',
        `${store}: ${excess}`,
        `aws s3 rm ${store} # then store a shorter text`,
      );
    const { sdk, client } = await source.clients.s3();
    return source.call('s3:GetObjectVersion', async (abortSignal) => {
      const command = new sdk.GetObjectCommand({ Bucket, Key, VersionId: id });
      const { Body, Metadata } = await client.send(command, { abortSignal });
      const text = (await Body?.transformToString()) ?? '';
      return { store, id, at: listed.LastModified?.getTime() ?? 0, text, by: Metadata?.['by'] };
    });
  };
  const newest = async () => {
    const last = await head();
    return last && read(last);
  };
  return {
    newest,
    async *history() {
      for (const listed of await list(100))
        if (listed.VersionId !== 'null' && !tooLong(listed.Size ?? 0)) yield await read(listed);
    },
    objection: (text) => tooLong(Buffer.byteLength(text)),
    async put(text, after, by) {
      const last = await head();
      if (last?.VersionId !== after) return undefined;
      const { sdk, client } = await source.clients.s3();
      const command = new sdk.PutObjectCommand({
        Bucket,
        Key,
        Body: text,
        Metadata: { by: by.replaceAll(/[^ -~]/g, '?') },
        ...(last === undefined ? { IfNoneMatch: '*' } : { IfMatch: last.ETag }),
      });
      const answer = await source.call('s3:PutObject', (abortSignal) =>
        client
          .send(command, { abortSignal })
          .catch(undefinedOn('PreconditionFailed', 'ConditionalRequestConflict')),
      );
      if (answer !== undefined) return checkedId(answer.VersionId);
      // The SDK repeats a request whose answer was lost.
      const now = await newest();
      return now?.text === text && now.id !== after ? now.id : undefined;
    },
  };
};
