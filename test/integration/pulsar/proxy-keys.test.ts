/** A proxy gives up the signing key, the bookies and ZooKeeper. */
import { generateKeyPairSync } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { createHttp } from '../../../src/host/http/node.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { tokenPlugin } from '../../../src/services/pulsar/security/desired-settings.ts';
import { secretFor } from '../../../src/tls/keys.ts';
import { tokenFor } from '../../../src/tls/tokens.ts';
import { within } from '../../support/contract/limits.ts';
import { portsOf, pulsarClient, startCluster } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import {
  configureAll,
  openTo,
  optionOf,
  roll,
  securityFile,
  servers,
  setSecret,
} from '../../support/pulsar/secure.ts';

const proxy = 'pulsar-proxy';
const shared = 'b'.repeat(32);
const rsa = generateKeyPairSync('rsa', { modulusLength: 2_048 })
  .privateKey.export({ type: 'pkcs8', format: 'der' })
  .toString('base64');
const tokenOf = (key: string): string => reveal([tokenFor(secretFor('key', key), 'admin')]);

let distribution: string;
let lab: Lab;
let ec: { readonly key: string; readonly token: string };

/** With the commands of docs/pulsar/security.md. */
const operatorsKey = async (dir: string): Promise<typeof ec> => {
  const script = `cd "$1" && openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out tokens.pem &&
    openssl pkcs8 -topk8 -nocrypt -in tokens.pem -outform DER -out tokens.der &&
    PULSAR_MEM=-Xmx128m PULSAR_GC=-XX:TieredStopAtLevel=1 PULSAR_GC_LOG=' ' PULSAR_LOG_DIR=$1 \\
    "$2"/bin/pulsar tokens create -a ES256 --private-key file://$PWD/tokens.der --subject admin`;
  const printed = await must(['sh', '-c', script, '-', dir, distribution], { timeoutMs: 200_000 });
  return { key: readFileSync(join(dir, 'tokens.pem'), 'utf8'), token: /^eyJ\S+/m.exec(printed)?.[0] ?? '' };
};

beforeAll(async () => {
  distribution = await pulsarHome();
  const more: Parameters<typeof startCluster>[2] = (place) => {
    const base = portsOf(place);
    const ports = { port: base + 4, web_port: base + 5, tls_port: base + 34, tls_web_port: base + 35 };
    return { [proxy]: { home: join(place.dir, 'home'), ...ports, heap: '96MiB', confined: false } };
  };
  lab = startCluster(distribution, [1], more, 1);
  lab.host(1).isPatient = true;
  ec = await operatorsKey(lab.host(1).dir);
  setSecret(lab, { 'pulsar-tls': 'a'.repeat(32), 'pulsar-tokens': shared, 'pulsar-tokens-other': ec.key });
  configureAll(lab, [...servers, proxy], { tls: { plain: 'closed' } });
  configureAll(lab, [proxy], { tokens: { anonymous: 'refused' } });
  const tokens = { anonymous: 'refused', super_users: ['admin'] };
  configureAll(lab, ['broker'], { ensemble: 1, write_quorum: 1, ack_quorum: 1, tokens });
  await lab.until('the proxy serves', async () => `${proxy}.served` in lab.host(1).state.notes, 700_000);
}, 900_000);
afterAll(() => lab.stop());

/** The proxy's answers to a token of each key. */
const statuses = async (): Promise<object> => {
  const host = lab.host(1);
  const url = `https://${host.address}:${optionOf(host, proxy, 'tls_web_port')}/admin/v2/tenants`;
  const trust = { file: securityFile(host, proxy, 'trust.pem') };
  const ask = async (token: string) =>
    (await createHttp().request({ method: 'GET', url, trust, bearer: [token] }, within(60_000))).status;
  return { shared: await ask(tokenOf(shared)), ec: await ask(ec.token), rsa: await ask(tokenOf(rsa)) };
};

const privileges = async () => (await lab.verdicts(1, proxy))['privileges']?.found;

it('has every right while it is not confined, and takes tokens of a private key besides the shared one', async () => {
  expect(await statuses()).toEqual({ shared: 200, ec: 200, rsa: 401 });
  expect(await openTo(lab.host(1), proxy)).toEqual({ zookeeper: true, bookie: true });
  expect(await privileges()).toBe('is not confined, can make tokens, can open ZooKeeper, can open bookies');
}, 300_000);

it('is refused by the bookie once it is confined, and takes the old tokens after the swap', async () => {
  setSecret(lab, { 'pulsar-tokens': ec.key, 'pulsar-tokens-other': shared });
  configureAll(lab, [proxy], { confined: true });
  await roll(lab);
  expect(await statuses()).toEqual({ shared: 200, ec: 200, rsa: 401 });
  expect(await openTo(lab.host(1), proxy)).toEqual({ zookeeper: true, bookie: false });
}, 900_000);

it('carries messages with no signing key and no way into ZooKeeper', async () => {
  const host = lab.host(1);
  const ports = ['tls_port', 'tls_web_port'].map((option) => [option, optionOf(host, 'broker', option)]);
  setSecret(lab, { 'pulsar-tokens-other': rsa });
  configureAll(lab, [proxy], { brokers: { host: host.address, ...Object.fromEntries(ports) } });
  await roll(lab);
  expect(await statuses()).toEqual({ shared: 401, ec: 200, rsa: 200 });
  expect(await openTo(lab.host(1), proxy)).toEqual({ zookeeper: false, bookie: false });
  expect(await openTo(lab.host(1), 'broker')).toEqual({ zookeeper: true, bookie: true });
  expect(readdirSync(securityFile(host, proxy, '')).filter((name) => name.endsWith('.key'))).toEqual([]);
  expect(await privileges()).toBe('confined');
  const url = `pulsar+ssl://${host.address}:${optionOf(host, proxy, 'tls_port')}`;
  const login = ['--url', url, '--auth-plugin', tokenPlugin, '--auth-params', `token:${ec.token}`];
  expect(await pulsarClient(distribution, host, ...login, 'produce', '-m', 'hello', 'orders')).toContain(
    '1 messages successfully produced',
  );
}, 900_000);
