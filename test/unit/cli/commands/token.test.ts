/** `agent token`: what it prints, what it refuses, and which key signs during a rotation. */
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { issueToken, unknownRole } from '../../../../src/services/tokens.ts';
import { idOf, keyIdIn, secretFor } from '../../../../src/tls/keys.ts';
import { input } from '../../../support/builders/broker.ts';
import { testHost } from '../../../support/builders/host.ts';
import { facts } from '../../../support/builders/zookeeper.ts';
import { prepareIssuer } from '../../../support/pulsar/issuer.ts';

const host = testHost();
afterAll(() => host.remove());

const keys = { 'pulsar-tokens': 'S3cret-pulsar-tokens-5d1e07b4a9c3f268' };
const claimsOf = (token: string) =>
  JSON.parse(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());

it('prints only the token, and records the request without it', async () => {
  mkdirSync(join(host.root, 'var/lib/hostkeel'), { recursive: true });
  await prepareIssuer(host, keys);
  const { stdout, ...rest } = await host.agent(['token', 'orders']);
  expect(rest).toEqual({ code: 0, stderr: '' });
  expect(claimsOf(stdout)).toEqual({ sub: 'orders' });
  const written = readdirSync(host.root, { recursive: true, withFileTypes: true })
    .flatMap((one) => (one.isFile() ? [readFileSync(join(one.parentPath, one.name), 'utf8')] : []))
    .join();
  expect(written).toContain('agent token orders');
  expect(written).not.toContain(stdout.trim());
}, 120_000);

it('signs with a private key that follows from peer, if the secret has none', async () => {
  await prepareIssuer(host, {});
  const [head = ''] = (await host.agent(['token', 'orders'])).stdout.split('.');
  expect(JSON.parse(Buffer.from(head, 'base64url').toString())).toMatchObject({ alg: 'ES256' });
});

it('counts the expiry from now', async () => {
  await prepareIssuer(host, keys);
  const before = Date.now();
  const made = (await host.json(['token', 'orders', '--expires', '1h'])) as {
    token: string;
    expires: string;
  };
  const end = claimsOf(made.token).exp * 1_000;
  expect(Date.parse(made.expires)).toBe(end);
  expect(end).toBeGreaterThanOrEqual(before + 3_600_000);
  expect(end).toBeLessThanOrEqual(Date.now() + 3_601_000);
});

it.each([
  [[], keys, 64, 'needs a role'],
  [['a b'], keys, 64, 'not the name of a role'],
  [['hostkeel'], keys, 64, 'super_users'],
  [['a', '--expires', '0s'], keys, 64, 'from 1s'],
  [['a', '--expires', '1y'], keys, 64, '90d'],
  [['a'], { 'pulsar-tokens': 'short' }, 78, 'fewer than 32'],
])('refuses %j with the secret %j', async (args, secret, code, why) => {
  await prepareIssuer(host, secret);
  expect(await host.agent(['token', ...args])).toEqual({
    code,
    stdout: '',
    stderr: expect.stringContaining(why),
  });
});

it('warns of a role that the declared tenants do not name', () => {
  const shop = { admins: ['ada'], namespaces: { new: { grants: { orders: ['produce'] } } } };
  const { config } = input({ tokens: { anonymous: 'refused', super_users: ['root'] }, tenants: { shop } });
  expect(['ada', 'orders', 'root', 'ordres'].flatMap((role) => unknownRole(config, role) ?? [])).toEqual([
    expect.stringMatching(/nothing to ordres, only to orders. ada/),
  ]);
});

it('refuses where no service takes tokens', async () => {
  await host.configure();
  expect(await host.agent(['token', 'a'])).toMatchObject({ code: 78, stdout: '' });
});

it.each([
  ['ab', 'added', 'a', 'a', 'ends with the old key'],
  ['ab', 'added', 'ab', 'b', undefined],
  ['ba', 'swapped', 'ab', 'b', undefined],
  ['b', undefined, 'ab', 'b', undefined],
  ['b', undefined, 'a', 'b', 'works once its key has reached broker on this host'],
  ['ab', undefined, 'ab', 'a', 'pulsar-tokens-rotation'],
])('of the keys %s, %s, while brokers take %s, signs with %s', (inSecret, rotation, taken, signer, said) => {
  const keyOf = (letter: string) => secretFor('key', letter.repeat(32));
  const credentials = Object.fromEntries(
    [...inSecret].map((letter, at) => [
      `pulsar-tokens${at ? '-other' : ''}`,
      { username: '', password: keyOf(letter) },
    ]),
  );
  const posture = {
    accepts: { tokens: 'secure' },
    speaks: [],
    keys: { accepts: [...taken].map(keyOf).map(idOf) },
  };
  const seen = facts(1, {
    secrets: known({ name: 'secret', version: '1', credentials }, facts().at),
    state: { ...facts().state, notes: { 'broker.security': { runs: posture } } },
  });
  const request = { role: 'a', expires: undefined, rotation };
  const { token, warning } = issueToken(input().config, seen, request);
  expect(keyIdIn(token)).toBe(idOf(keyOf(signer)));
  const services = { broker: { security: { postures: [posture], settled: true, plainClients: [] } } };
  const peers = seen.peers.map((peer) => ({
    ...peer,
    ...(peer.status && { status: { ...peer.status, services } }),
  }));
  const elsewhere = issueToken(input().config, { ...seen, state: facts().state, peers }, request);
  expect(keyIdIn(elsewhere.token)).toBe(keyIdIn(token));
  expect(warning).toEqual(said && expect.stringContaining(said));
});
