/** Certificates, keys and tokens from each source, and what is said of those that cannot be used. */
import { execFileSync } from 'node:child_process';
import { createHmac, X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { reveal } from '../../../../../src/host/reveal.ts';
import type { JsonObject } from '../../../../../src/model/json.ts';
import { known } from '../../../../../src/model/reading.ts';
import { parseBundle } from '../../../../../src/providers/secrets/parse.ts';
import { connectedTo } from '../../../../../src/services/pulsar/security/connections.ts';
import { goalOf, secretKeysOf } from '../../../../../src/services/pulsar/security/goal.ts';
import { plain, postureIn } from '../../../../../src/services/pulsar/security/posture.ts';
import { configuredMaterial } from '../../../../../src/services/pulsar/security/sources.ts';
import { evaluateSecurity } from '../../../../../src/services/pulsar/security/verdicts.ts';
import { issue } from '../../../../../src/tls/authority.ts';
import { namesIn } from '../../../../../src/tls/certificates.ts';
import { certificatesIn, keyIdIn, secretFor } from '../../../../../src/tls/keys.ts';
import { configOf } from '../../../../support/builders/bookkeeper.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { FakeClock } from '../../../../support/fakes/clock.ts';
import { FakeFiles } from '../../../../support/fakes/files.ts';
import { operatorCertificates } from '../../../../support/pulsar/certificates.ts';

const day = 86_400_000;
const seed = 's'.repeat(32);
const files = new FakeFiles(new FakeClock());

const materialFor = (
  options: JsonObject,
  keys: { readonly [key: string]: string },
  wall = Date.now(),
  identity = facts().identity,
) => {
  const goal = goalOf(configOf('broker', options, []), 'broker');
  const bundle = parseBundle(
    JSON.stringify({ peer: 'p', ...keys }),
    'pulsar/agents',
    '1',
    secretKeysOf(goal),
  );
  const { at, host } = facts();
  return configuredMaterial(goal, { at: { ...at, wall }, host, identity, secrets: known(bundle, at) }, files);
};

describe("the agents' authority", () => {
  const own = (wall?: number, tls: JsonObject = {}) =>
    materialFor({ tls: { plain: 'closed', ...tls } }, { 'pulsar-tls': seed }, wall);

  it('issues what OpenSSL takes by its strictest rules, for a server and a client, by address and by name', async () => {
    const { authorities, certificates } = (await own(undefined, { names: ['pulsar.example'] })).material;
    const cwd = mkdtempSync(join(tmpdir(), 'authority-'));
    writeFileSync(join(cwd, 'trust.pem'), authorities[0]?.pem ?? '');
    const verify = (...args: readonly string[]): string =>
      execFileSync('openssl', ['verify', '-x509_strict', '-CAfile', 'trust.pem', ...args], {
        cwd,
        input: certificates[0]?.chain,
        stdio: 'pipe',
      }).toString();
    try {
      expect(verify('-purpose', 'sslserver', '-verify_ip', '10.0.0.1')).toContain('OK');
      expect(verify('-purpose', 'sslclient', '-verify_hostname', 'pulsar.example')).toContain('OK');
      expect(() => verify('-verify_ip', '10.0.0.2')).toThrow(/mismatch/);
    } finally {
      rmSync(cwd, { recursive: true });
    }
  });

  it.each([
    [
      'ip-10-0-0-1',
      { region: 'eu-west-1' },
      ['ip-10-0-0-1', 'host-1', 'ip-10-0-0-1.eu-west-1.compute.internal'],
    ],
    ['no_name', { region: 'us-east-1' }, ['host-1', 'ip-10-0-0-1.ec2.internal']],
    ['mq1.example other.example', {}, ['mq1.example', 'mq1', 'host-1']],
  ])('names the broker %s as a reverse lookup does', async (hostname, place, names) => {
    const self = known({ instance: 'i-1', address: '10.0.0.1', tags: {}, hostname, ...place }, facts().at);
    const { material } = await materialFor(
      { tls: { plain: 'closed' } },
      { 'pulsar-tls': seed },
      Date.now(),
      self,
    );
    expect(namesIn(material.certificates[0]?.chain ?? '')).toEqual(['10.0.0.1', ...names]);
  });

  it('gives the same bytes until a third of the lifetime is over, and then a new key under the same authority', async () => {
    const start = 120 * day * 170;
    const [first, later, next] = await Promise.all(
      [0, 119, 120].map(async (days) => (await own(start + days * day)).material),
    );
    expect(later).toEqual(first);
    expect(next?.authorities).toEqual(first?.authorities);
    expect(next?.certificates[0]?.valid[1]).toBe(start + 480 * day);
    const keys = [first, next].map((one) => reveal(one?.certificates.map(({ key }) => key) ?? []));
    expect(new Set(keys).size).toBe(2);
    const request = { service: 'broker', names: ['10.0.0.1'], from: 0, until: day };
    expect(issue(secretFor('a', seed), request).chain).toBe(issue(secretFor('b', seed), request).chain);
  });

  it('writes any number of names and any year so that they are read back', async () => {
    const years = fc.integer({ min: 2020, max: 2200 });
    const readsBack = fc.property(
      fc.array(fc.domain(), { minLength: 1, maxLength: 51 }),
      years,
      (names, year) => {
        const until = Date.UTC(year, 5);
        const read = new X509Certificate(
          issue(secretFor('a', seed), { service: 'broker', names, from: 0, until }).chain,
        );
        expect(read.subjectAltName).toBe(names.map((name) => `DNS:${name}`).join(', '));
        expect(read.validToDate.getTime()).toBe(until);
      },
    );
    await fc.assert(readsBack, { numRuns: 20 });
  });

  it.each([
    [{}, 'has no key "pulsar-tls"'],
    [{ 'pulsar-tls': 'hunter2' }, 'pulsar-tls has fewer than 32 characters'],
    [{ 'pulsar-tls': seed, 'pulsar-tls-other': 'hunter2' }, 'pulsar-tls-other has fewer'],
  ])('issues nothing from %j', async (keys, words) => {
    const { material, problem } = await materialFor({ tls: { plain: 'open' } }, keys);
    expect(material.certificates).toEqual([]);
    expect(problem?.because).toContain(words);
  });
});

describe("an operator's certificates", () => {
  const given = operatorCertificates();
  const other = operatorCertificates({ usage: 'serverAuth', subject: '/CN=x' });
  const fromSecret = (parts: Partial<typeof given>, wall?: number, tls: JsonObject = {}) => {
    const keys = Object.entries({ ...given, ...parts }).map(([part, text]) => [`pulsar-tls-${part}`, text]);
    return materialFor(
      { tls: { plain: 'open', certificates: 'secret', ...tls } },
      Object.fromEntries(keys),
      wall,
    );
  };
  const saved: { readonly [how: string]: (text: string) => string } = {
    'as they are': (text) => text,
    'with the line ends of Windows and a byte order mark': (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`,
    'pasted into one line': (text) => text.replaceAll('\n', ' '),
    'escaped twice': (text) => text.replaceAll('\n', '\\n'),
    'with what OpenSSL prints before them': (text) => `Bag Attributes\n    localKeyID: 01\n${text}`,
  };

  it.each(Object.entries(saved))(
    'are read %s, and the key is handed on in the form that Java reads',
    async (_how, save) => {
      const { material, problem } = await fromSecret({
        authority: save(given.authority),
        certificate: save(given.certificate),
        key: save(given.key),
      });
      expect(problem).toBeUndefined();
      expect(material.certificates).toMatchObject([
        { id: material.authorities[0]?.id, chain: given.certificate, role: 'pulsar' },
      ]);
      expect(reveal(material.certificates.map(({ key }) => key))).toMatch(/^-----BEGIN PRIVATE KEY-----\n/);
    },
  );

  it.each([
    ['the key of another', { key: other.key }, 'is not the unencrypted PEM key'],
    ['another authority', { authority: other.authority }, 'does not lead to'],
    [
      'no intermediate certificate',
      { certificate: String(certificatesIn(given.certificate)?.[0]) },
      'an intermediate certificate is missing',
    ],
    [
      'a certificate that is cut off',
      { certificate: given.certificate.slice(0, 600) },
      'has no certificate in PEM',
    ],
    [
      'a path in place of the authority',
      { authority: '/etc/ssl/ca.pem' },
      'pulsar-tls-authority has no certificate',
    ],
    ['a certificate for servers only', other, 'lacks the extended key usage clientAuth'],
  ])('are refused with %s', async (_what, parts, words) => {
    const { material, problem } = await fromSecret(parts);
    expect(material.certificates).toEqual([]);
    expect(problem?.because).toContain(words);
    expect(JSON.stringify(problem)).not.toContain(given.key.slice(40, 60));
  });

  it('may be for servers only where nothing but the brokers has TLS, and are refused after their end', async () => {
    expect((await fromSecret(other, undefined, { to: [] })).problem).toBeUndefined();
    expect((await fromSecret({}, Date.now() + 91 * day)).problem?.because).toContain('is valid only from');
  });

  it('are read from files, and a missing one is named', async () => {
    const certificates = { certificate: '/tls/c.pem', key: '/tls/k.pem', authority: '/tls/a.pem' };
    const read = () => materialFor({ tls: { plain: 'open', certificates } }, {});
    files.put(certificates.certificate, given.certificate).put(certificates.authority, given.authority);
    expect((await read()).problem?.because).toContain('the key /tls/k.pem cannot be read');
    files.put(certificates.key, given.key);
    expect((await read()).material.certificates).toHaveLength(1);
  });

  it('never make the reader throw, however they are damaged', async () => {
    const { certificate } = given;
    await fc.assert(
      fc.property(fc.nat(certificate.length), fc.nat(40), fc.string(), (at, length, put) => {
        const found = certificatesIn(certificate.slice(0, at) + put + certificate.slice(at + length));
        expect(found?.length ?? 0).toBeLessThanOrEqual(2);
      }),
    );
  });
});

it('signs a token for the agent with the very bytes of the key', async () => {
  const { keys, tokens } = (
    await materialFor({ tokens: { anonymous: 'refused' } }, { 'pulsar-tokens': seed })
  ).material;
  const [head = '', claims = '', signature] = reveal(tokens.map(({ value }) => value)).split('.');
  expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toEqual({ sub: 'hostkeel' });
  expect(signature).toBe(createHmac('sha256', seed).update(`${head}.${claims}`).digest('base64url'));
  expect(tokens.map(({ value }) => keyIdIn(value))).toEqual(keys.map(({ id }) => id));
});

it('finds the clients of the plain ports, ignoring listeners, closed connections and other ports', async () => {
  const table = `  sl  local_address rem_address   st tx_queue rx_queue
   0: 00000000:19FA 00000000:0000 0A 00000000:00000000
   1: 0100000A:19FA 0700090A:C001 01 00000000:00000000
   2: 0100000A:19FA 0800090A:C002 06 00000000:00000000
   3: 0100000A:19FB 0900090A:C003 01 00000000:00000000
  10: 0000000000000000FFFF00000100000A:1F90 0000000000000000FFFF00000A00090A:C004 01 00000000:00000000
  11: 0100000A:C005 0200000A:19FA 01 00000000:00000000`;
  expect(connectedTo(table, [6650, 8080])).toEqual(['10.9.0.10', '10.9.0.7']);
  await fc.assert(
    fc.property(
      fc.nat(table.length),
      fc.string(),
      (at, put) => connectedTo(table.slice(0, at) + put + table.slice(at), [6650]).length <= 2,
    ),
  );
});

it('takes settings without a posture, or with a damaged one, for plain', () => {
  expect(['a=1\n', 'hostkeelSecurity={\n', 'hostkeelSecurity=3\n'].map(postureIn)).toEqual([
    plain,
    plain,
    plain,
  ]);
});

it.each([
  [100, 'pass'],
  [347, 'degraded'],
  [360, 'fail'],
])('says of a certificate of 360 days after %i: %s', (days, outcome) => {
  const goal = goalOf(configOf('zookeeper', { tls: { plain: 'closed' } }, []), 'zookeeper');
  const runs = {
    accepts: { zookeeper: 'both' as const },
    speaks: [],
    valid: [0, 360 * day] as [number, number],
  };
  expect(evaluateSecurity(goal, runs, days * day)).toMatchObject([
    { check: 'tls', outcome: 'degraded', found: 'TLS and plain', expected: 'TLS only' },
    { check: 'certificate', outcome },
  ]);
});
