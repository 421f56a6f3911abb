/** Credentials that expire while the daemon runs, and a metadata service that fails for a while. Only the wall clock is moved. */
import { createServer } from 'node:http';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { type MemorySsm, startMemorySsm } from '../../../lab/aws/memory-ssm.ts';
import { useEnvironment } from '../../../lab/aws/own-environment.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import { createAws } from '../../../src/providers/aws/client.ts';
import { createSsmStore } from '../../../src/providers/role-store/ssm.ts';
import { expectFault, within } from '../../support/contract/limits.ts';
import { portOf } from '../../support/contract/serve.ts';

const hourMs = 3_600_000;
const pass = (ms: number) => vi.setSystemTime(Date.now() + ms);

/** A key's id is the instant at which it expires. */
const keyFor = (ms: number): string => String(Date.now() + ms);

let ssm: MemorySsm;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['Date'] });
  ssm = await startMemorySsm((keyId) => Number(keyId) <= Date.now());
});
afterEach(() => {
  ssm.stop();
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

const openStore = () => {
  const options = { prefix: '/hostkeel/orders/first', region: 'eu-west-1', clock: systemClock() };
  return createSsmStore({ ...options, aws: createAws() });
};

const daemon = () => {
  const store = openStore();
  return () => store.list(within(20_000));
};

/** 403 is the answer of a metadata service that is turned off. */
const troubles = [429, 403, 'nothing'] as const;
type Trouble = (typeof troubles)[number];

/** It gives out keys for six hours. */
const instanceProfile = async () => {
  const service = { trouble: undefined as Trouble | undefined, asked: 0, keys: 0 };
  const server = createServer(({ url = '' }, response) => {
    service.asked += 1;
    if (service.trouble === 'nothing') return;
    if (service.trouble !== undefined) return void response.writeHead(service.trouble).end();
    if (!url.endsWith('/security-credentials/role'))
      return void response.end(url.endsWith('/token') ? 'token' : 'role');
    service.keys += 1;
    const AccessKeyId = keyFor(6 * hourMs);
    const Expiration = new Date(Number(AccessKeyId)).toISOString();
    response.end(JSON.stringify({ AccessKeyId, SecretAccessKey: 'dummy', Token: 'dummy', Expiration }));
  });
  const metadata = `http://127.0.0.1:${await portOf(server)}`;
  onTestFinished(() => server.close().closeAllConnections());
  useEnvironment({ AWS_ENDPOINT_URL: ssm.endpoint, AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata });
  return service;
};

it('renews instance profile credentials for a day, with three requests per key', async () => {
  const service = await instanceProfile();
  const read = daemon();
  for (let hour = 0; hour < 24; hour += 1, pass(hourMs + 60_000)) await read();
  expect(ssm.calls).toHaveLength(24);
  // The SDK renews a key during its last hour, and the call does not wait for that.
  expect(new Set(ssm.calls.map(({ keyId }) => keyId)).size).toBeOneOf([4, 5]);
  await expect.poll(() => service.asked / service.keys, { timeout: 20_000 }).toBe(3);
  expect(service.keys).toBeOneOf([4, 5]);
});

it('creates an entry at the first attempt a month after the last one', async () => {
  await instanceProfile();
  const store = openStore();
  await store.create('writer/1', 'x', within(20_000));
  pass(30 * 24 * hourMs);
  expect(await store.create('writer/2', 'x', within(20_000))).toBe('created');
  expect(ssm.calls).toHaveLength(2);
});

it.each(troubles)(
  'goes on with its key while the metadata service answers %s, and has a new one afterwards',
  async (trouble) => {
    const service = await instanceProfile();
    const read = daemon();
    await read();
    service.trouble = trouble;
    pass(6 * hourMs - 60_000);
    await read();
    await expect.poll(() => service.asked, { timeout: 20_000 }).toBeGreaterThan(3);
    pass(120_000);
    await expectFault(read(), 'denied');
    service.trouble = undefined;
    pass(15 * 60_000);
    await read();
  },
);

it.each(troubles)('gets its first key after the metadata service has answered %s', async (trouble) => {
  const service = await instanceProfile();
  const read = daemon();
  service.trouble = trouble;
  await expectFault(read(), 'denied');
  service.trouble = undefined;
  await read();
  expect(ssm.calls).toHaveLength(1);
});

it('says that those in variables have expired, and what to do', async () => {
  useEnvironment({ AWS_ENDPOINT_URL: ssm.endpoint, AWS_ACCESS_KEY_ID: keyFor(hourMs) });
  const read = daemon();
  await read();
  pass(hourMs);
  expect((await expectFault(read(), 'denied')).remedy).toContain('renew or remove the credentials');
});
