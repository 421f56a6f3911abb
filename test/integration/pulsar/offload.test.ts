/** A broker offloads to an S3 server with nothing but `settings`. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { login, type Minio, startMinio } from '../../../lab/s3/minio.ts';
import { pulsarClient, startCluster } from '../../support/pulsar/cluster.ts';
import { offloadersArchive, pulsarHome } from '../../support/pulsar/distribution.ts';
import { brokerSettings } from '../../support/pulsar/frugal.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { optionOf } from '../../support/pulsar/secure.ts';

let distribution: string;
let lab: Lab;
let s3: Minio;
beforeAll(async () => {
  [distribution, s3] = await Promise.all([pulsarHome(), startMinio('pulsar-archive')]);
  vi.stubEnv('ACCESS_KEY_ID', login.AWS_ACCESS_KEY_ID);
  vi.stubEnv('ACCESS_KEY_SECRET', login.AWS_SECRET_ACCESS_KEY);
  lab = startCluster(distribution, [1], undefined, 1);
  const host = lab.host(1);
  const home = join(host.dir, 'home');
  await must([
    'tar',
    '-xzf',
    await offloadersArchive(),
    '--strip-components=1',
    '--exclude=*file-system*',
    '-C',
    home,
  ]);
  const settings = {
    ...brokerSettings,
    managedLedgerOffloadDriver: 'S3',
    managedLedgerOffloadBucket: 'pulsar-archive',
    managedLedgerOffloadServiceEndpoint: s3.endpoint,
    managedLedgerOffloadMaxBlockSizeInBytes: 5 * 1024 ** 2,
    managedLedgerOffloadDeletionLagMs: 0,
    // A lab's servers have neither the unit's working directory nor its /tmp.
    offloadersDirectory: join(home, 'offloaders'),
    narExtractionDirectory: join(host.dir, 'nar'),
  };
  host.configure('broker', { ensemble: 1, write_quorum: 1, ack_quorum: 1, settings });
  await lab.until('all is up', async () => (await host.pass()).length === 0, 300_000);
}, 600_000);
afterAll(async () => {
  await lab.stop();
  await s3.stop();
});

const topic = async (method: string, path: string, body?: object): Promise<string> => {
  const host = lab.host(1);
  const url = `http://${host.address}:${optionOf(host, 'broker', 'web_port')}/admin/v2/persistent/public/default/old`;
  const answer = await fetch(`${url}/${path}`, {
    method,
    headers: { 'content-type': 'application/json' },
    body: body === undefined ? null : JSON.stringify(body),
  });
  const text = await answer.text();
  expect(answer.ok, text).toBe(true);
  return text;
};
const client = (...command: readonly string[]) => pulsarClient(distribution, lab.host(1), ...command, 'old');
const patiently = { timeout: 90_000, interval: 1_000 };

it('gives a client a message whose ledger the bookies no longer have', async () => {
  await topic('PUT', 'subscription/test');
  await client('produce', '-m', 'archived');
  // Only a closed ledger is offloaded.
  await topic('PUT', 'unload');
  const [first, next] = JSON.parse(await topic('GET', 'internalStats')).ledgers;
  await topic('PUT', 'offload', { ledgerId: next.ledgerId, entryId: 0, partitionIndex: -1 });
  await expect.poll(() => topic('GET', 'offload'), patiently).toContain('SUCCESS');
  const isStored = async (): Promise<boolean> => {
    await topic('POST', 'trim');
    const port = optionOf(lab.host(1), 'bookkeeper', 'http_port');
    const ledgers = await (await fetch(`http://127.0.0.1:${port}/api/v1/ledger/list`)).json();
    expect(ledgers).toHaveProperty(String(next.ledgerId));
    return Object.hasOwn(Object(ledgers), first.ledgerId);
  };
  await expect.poll(isStored, patiently).toBe(false);
  expect(await client('consume', '-s', 'test')).toContain('content:archived');
}, 400_000);
