/** What an application finds after the agents have rolled two brokers: its acknowledgements, its expiry and its grants. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { brokerPremisesReport } from '../../../src/cluster/reports/pulsar-premises.ts';
import { tcpLines } from '../../../src/host/tcp/tcp.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import { eachLedger, znodesAt } from '../../../src/services/pulsar/bookkeeper/copies/ledgers.ts';
import { ownerOf } from '../../../src/services/pulsar/bookkeeper/copies/owner.ts';
import { testHost } from '../../support/builders/host.ts';
import { type Application, startApplication } from '../../support/pulsar/application.ts';
import { startGroup } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import { brokerSettings, freshStatistics } from '../../support/pulsar/frugal.ts';
import { prepareIssuer } from '../../support/pulsar/issuer.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import { configureAll, optionOf, roll, setSecret } from '../../support/pulsar/secure.ts';
import { clientPort } from '../../support/zookeeper/lab.ts';

const keys = {
  peer: 'p33r-Pa55-3f8a60d2c5b7194e0a6d8c2f',
  'pulsar-tokens': 'S3cret-pulsar-tokens-5d1e07b4a9c3f268',
};
const settings = {
  ...brokerSettings,
  ...freshStatistics,
  messageExpiryCheckIntervalInMinutes: 1,
  retentionCheckIntervalInSeconds: 2,
};
const timeout = 300_000;
/** Half as many gaps are more than Pulsar stores by default. */
const messages = 24_000;
const jobs = 'persistent://shop/work/jobs';
const idle = ['a', 'b', 'c', 'd', 'e', 'f:1'].map((name) => `persistent://shop/idle/${name}`);

const cli = testHost();
const groups: Lab[] = [];
let ensemble: Lab;
let brokers: Lab;
let application: Application | undefined;
let superuser: string;

const tokenOf = async (role: string): Promise<string> => (await cli.agent(['token', role])).stdout.trim();

const ask: Application['ask'] = async (...order) => (await application?.ask(...order)) ?? '';

/** It follows no redirect, which would drop the token, so each broker is tried. */
const admin = async (method: string, path: string, body?: unknown): Promise<void> => {
  const answers: string[] = [];
  for (const host of brokers.hosts) {
    const url = `http://127.0.0.1:${optionOf(host, 'broker', 'web_port')}/admin/v2/${path}?authoritative=true`;
    const answer = await fetch(url, {
      method,
      redirect: 'manual',
      headers: { authorization: `Bearer ${superuser}`, 'content-type': 'application/json' },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    if (answer.ok) return;
    answers.push(`${answer.status} ${await answer.text()}`);
  }
  throw new Error(`${path}: ${answers.join('; ')}`);
};

const verdictsOf = async (check: string) => {
  const all = await Promise.all(brokers.hosts.map((host) => host.check('broker')));
  return all.flatMap((verdicts, at) =>
    verdicts.filter((one) => one.check === check).map((one) => ({ ...one, host: brokers.host(at + 1) })),
  );
};

const declare = async (namespaces: JsonObject): Promise<void> => {
  configureAll(brokers, ['broker'], { tenants: { shop: { namespaces } } });
  const isDone = async () => (await verdictsOf('declared')).every(({ found }) => found === 'as declared');
  await brokers.until('as declared', isDone, timeout);
};

/** From ZooKeeper, because a question to a broker would load the topic. */
const ledgersOf = async (prefix: string) => {
  const server = { host: ensemble.host(1).address, port: clientPort };
  const found = [];
  for await (const { ledger } of eachLedger(znodesAt(tcpLines(), server, new AbortController().signal))) {
    const { kind, topic = '' } = ledger ? ownerOf(ledger) : {};
    if (kind === 'messages' && topic.startsWith(prefix) && !topic.includes('/__'))
      found.push({ topic, entries: ledger?.entries });
  }
  return found;
};

beforeAll(async () => {
  const distribution = await pulsarHome();
  await prepareIssuer(cli, keys);
  superuser = await tokenOf('admin');
  ensemble = startGroup(distribution, 'zookeeper', {}, 1);
  const zookeeper = [`${ensemble.host(1).address}:${clientPort}`];
  const tokens = { anonymous: 'refused', super_users: ['admin'] };
  const oneCopy = { ensemble: 1, write_quorum: 1, ack_quorum: 1 };
  brokers = startGroup(distribution, 'broker', { zookeeper, tokens, settings, ...oneCopy }, 1);
  brokers.add(2);
  // Until the test of expiry has seen what a roll leaves behind.
  configureAll(brokers, ['broker'], { load_idle_topics: false });
  configureAll(brokers, ['pulsar-client'], { role: 'admin' });
  groups.push(ensemble, startGroup(distribution, 'bookkeeper', { zookeeper }, 1), brokers);
  for (const group of groups) {
    setSecret(group, keys);
    for (const host of group.hosts) host.isPatient = true;
    await roll(group);
  }
  application = startApplication(distribution, brokers.hosts);
  await declare({ work: {}, idle: {} });
}, 900_000);

afterAll(async () => {
  application?.stop();
  await Promise.all([...groups.map((group) => group.stop()), cli.remove()]);
});

it("revokes a role's grants on single topics", { timeout }, async () => {
  const topic = 'persistent://shop/work/granted';
  const former = await tokenOf('former');
  const reader = await tokenOf('reader');
  const guest = await tokenOf('guest');
  expect(await ask(superuser, 'send', topic, 2)).toBe('2');
  await admin('PUT', 'persistent/shop/work/granted/subscription/workers', { ledgerId: -1, entryId: -1 });
  for (const role of ['former', 'reader', 'guest'])
    await admin('POST', `persistent/shop/work/granted/permissions/${role}`, ['produce', 'consume']);
  await expect.poll(() => ask(former, 'send', topic, 2), { timeout }).toBe('2');
  await declare({ work: { grants: { former: [], reader: ['consume'] } } });
  await expect.poll(() => ask(former, 'send', topic, 2), { timeout }).toMatch(/Authoriz/);
  expect(await ask(former, 'count-even', topic, 2)).toMatch(/Authoriz/);
  expect(await ask(reader, 'send', topic, 2)).toMatch(/Authoriz/);
  expect(await ask(reader, 'count-even', topic, 2)).toBe('1');
  expect(await ask(guest, 'send', topic, 2)).toBe('2');
});

it('delivers no acknowledged message again after a roll', { timeout }, async () => {
  for (const topic of idle) {
    await admin('PUT', `${topic.replace('://', '/')}/subscription/absent`);
    expect(await ask(superuser, 'send', topic, 5)).toBe('5');
  }
  await admin('PUT', 'persistent/shop/work/jobs/subscription/workers');
  expect(await ask(superuser, 'send', jobs, messages)).toBe(`${messages}`);
  expect(await ask(superuser, 'acknowledge-even', jobs, messages)).toBe(`${messages / 2}`);
  // The next test needs Pulsar's own limit.
  configureAll(brokers, ['broker'], {
    settings: { ...settings, managedLedgerMaxUnackedRangesToPersist: 10_000 },
  });
  expect((await roll(brokers)).restarts).toHaveLength(2);
  expect(await ask(superuser, 'count-even', jobs, messages)).toBe('0');
});

it('expires the messages of topics that no client has used since the roll', { timeout }, async () => {
  const holding = async () => (await ledgersOf('persistent://shop/idle/')).filter(({ entries }) => entries);
  expect(await holding()).toHaveLength(idle.length);
  await declare({ idle: { ttl: '1s', retention: 'none' } });
  // A loaded topic has an open ledger. Pulsar itself may load those that share a bundle with its policies.
  const open = (await ledgersOf('persistent://shop/idle/')).filter(({ entries }) => entries === undefined);
  expect(open.length).toBeLessThan(idle.length);
  configureAll(brokers, ['broker'], { load_idle_topics: true });
  const isEmpty = async () => {
    await verdictsOf('expiry');
    return (await holding()).length === 0;
  };
  await brokers.until('the ledgers are deleted', isEmpty, timeout);
  const [verdict] = await verdictsOf('expiry');
  expect(verdict).toMatchObject({ outcome: 'pass', because: "compared with the brokers' statistics" });
});

it('announces the restart that delivers acknowledged messages again, and does not hold it', {
  timeout,
}, async () => {
  const degraded = async () =>
    (await verdictsOf('acknowledgements')).filter(({ outcome }) => outcome === 'degraded');
  await expect.poll(degraded, { timeout, interval: 1_000 }).toHaveLength(1);
  const [verdict] = await degraded();
  if (verdict === undefined) throw new Error('no broker names the subscription');
  const { host, because } = verdict;
  expect(because).toContain(
    `stores 10000 gaps between acknowledgements, and subscription workers of ${jobs}`,
  );
  expect(await host.checkCluster()).toContainEqual(expect.objectContaining({ because, outcome: 'degraded' }));
  expect(brokerPremisesReport.own(await host.look(), 'broker').premises).toMatchObject([
    { isBroken: true, because },
  ]);
  host.configure('broker', { settings });
  expect((await roll(brokers)).restarts).toEqual([`broker ${host.id}`]);
  expect(host.steps.filter((id) => id.includes('redelivery'))).toHaveLength(1);
  expect(Number(await ask(superuser, 'count-even', jobs, messages))).toBeGreaterThan(1_000);
});
