/** Backups in a bucket of a real S3 server, also while it goes away. */
import { writeFileSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import * as s3 from '@aws-sdk/client-s3';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { login, type Minio, startMinio } from '../../../lab/s3/minio.ts';
import { putText, type Store } from '../../../src/backup/store/port.ts';
import { s3Store } from '../../../src/backup/store/s3.ts';
import { reviewSetup } from '../../../src/cli/doctor/review/wiring.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { bindServices } from '../../../src/engine/profile/bind.ts';
import { createAws } from '../../../src/providers/aws/client.ts';
import { profiles } from '../../../src/services/index.ts';
import { testHost } from '../../support/builders/host.ts';
import { data, pieces, storeSuite } from './suite.ts';

const { signal } = new AbortController();
let minio: Minio;
const before = { ...process.env };
beforeAll(async () => {
  minio = await startMinio('safe');
  Object.assign(process.env, login);
}, 300_000);
afterAll(async () => {
  for (const name of Object.keys(login)) delete process.env[name];
  Object.assign(process.env, before);
  await minio?.stop();
});

const open = (prefix: string, bucket = 'safe'): Promise<Store> =>
  s3Store({
    target: { kind: 's3', bucket, prefix, endpoint: minio.endpoint },
    region: undefined,
    env: {},
  });

storeSuite('s3', async () => {
  const store = await open('some/where');
  const reset = async () => {
    for (const folder of ['a', 'ab', 'b']) await store.discard(folder, signal);
  };
  return { store, reset, stop: reset };
});

it('works in a locked bucket, where what it removes or overwrites can be had again', async () => {
  const client = new s3.S3Client({ endpoint: minio.endpoint, region: 'eu-west-1', forcePathStyle: true });
  onTestFinished(() => client.destroy());
  const Bucket = 'locked';
  await client.send(new s3.CreateBucketCommand({ Bucket, ObjectLockEnabledForBucket: true }));
  const Rule = { DefaultRetention: { Mode: 'COMPLIANCE', Days: 1 } } as const;
  await client.send(
    new s3.PutObjectLockConfigurationCommand({
      Bucket,
      ObjectLockConfiguration: { ObjectLockEnabled: 'Enabled', Rule },
    }),
  );
  const store = await open('', Bucket);
  await store.put('a/data', pieces(), signal);
  await store.create('a/manifest', 'whole', signal);
  for (const text of ['first', 'second']) await putText(store, 'a/status', text, signal);
  await store.discard('a', signal);
  expect(await store.list('a', signal)).toEqual([]);
  const { DeleteMarkers = [], Versions } = await client.send(new s3.ListObjectVersionsCommand({ Bucket }));
  expect(Versions).toHaveLength(4);
  for (const { Key, VersionId } of DeleteMarkers)
    await client.send(new s3.DeleteObjectCommand({ Bucket, Key, VersionId }));
  expect((await buffer(store.get('a/data', signal))).equals(data)).toBe(true);
  expect(await store.read('a/status', signal)).toBe('second');
}, 120_000);

it('takes a bucket as a whole, too', async () => {
  const store = await open('');
  await store.create('a/1', 'x', signal);
  expect((await store.list('a', signal)).map(({ key }) => key)).toEqual(['a/1']);
  expect(await store.list('some/where/a', signal)).toEqual([]);
  await store.discard('a', signal);
});

it('goes on where it was when the server comes back within seconds', async () => {
  const store = await open('outage');
  async function* interrupted(): AsyncGenerator<Buffer> {
    yield* pieces();
    await minio.kill();
    void minio.start();
    yield* pieces();
  }
  await store.put('a/data', interrupted(), signal);
  expect((await buffer(store.get('a/data', signal))).equals(Buffer.concat([data, data]))).toBe(true);
  const parts: Buffer[] = [];
  for await (const piece of store.get('a/data', signal)) {
    if (parts.length === 3) {
      await minio.kill();
      await minio.start();
    }
    parts.push(piece);
  }
  expect(Buffer.concat(parts).equals(Buffer.concat([data, data]))).toBe(true);
});

it('names the bucket that is not there, and the action that is refused', async () => {
  const absent = await open('', 'nowhere');
  await expect(absent.list('a', signal)).rejects.toThrow(/^s3:ListBucket at http:.*NoSuchBucket/);
  process.env['AWS_SECRET_ACCESS_KEY'] = 'another';
  const store = await open('');
  await expect(store.put('a/data', pieces(), signal)).rejects.toMatchObject({ fault: 'denied' });
  Object.assign(process.env, login);
});

it('is warned of by the doctor until it is versioned and old versions expire', async () => {
  const Bucket = 'reviewed';
  const { endpoint } = minio;
  const admin = new s3.S3({ endpoint, region: 'us-east-1', forcePathStyle: true });
  const host = testHost();
  onTestFinished(host.remove);
  writeFileSync(
    host.config,
    `cluster: { name: orders, provider: static, expected: 1, incarnation: one, members: [{ id: one, address: 127.0.0.1 }] }
secrets: { provider: file, credentials: /secret.json }
roles: { provider: file, path: /roles }
services: { mysql: { profile: mysql, options: { backup: { target: s3://${Bucket}/db } } } }
`,
  );
  const { config } = await loadConfig(host.config, profiles);
  const env = { AWS_ENDPOINT_URL: endpoint };
  const services = bindServices(config, profiles, ['mysql']);
  const risks = async () => {
    const identity = { region: 'us-east-1' };
    const findings = await reviewSetup({ aws: createAws(env), env, config, services, identity, signal });
    return findings.map(({ risk, outcome }) => risk ?? outcome);
  };
  await admin.createBucket({ Bucket });
  expect(await risks()).toEqual(['unversioned']);
  await admin.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } });
  expect(await risks()).toEqual(['versions-kept', 'markers-kept']);
  const rule = {
    Status: 'Enabled',
    Filter: { Prefix: 'db/orders/' },
    NoncurrentVersionExpiration: { NoncurrentDays: 14 },
    Expiration: { ExpiredObjectDeleteMarker: true },
  } as const;
  await admin.putBucketLifecycleConfiguration({ Bucket, LifecycleConfiguration: { Rules: [rule] } });
  expect(await risks()).toEqual(['ok']);
});
