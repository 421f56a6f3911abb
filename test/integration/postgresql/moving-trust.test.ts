/** A move logs in only to a source that it has verified, and takes no other for gone. */
import { X509Certificate } from 'node:crypto';
import { chownSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { must } from '../../../lab/bed/run.ts';
import { sourceLogin } from '../../../lab/cluster/standby.ts';
import { diskFiles } from '../../../src/host/files/disk.ts';
import { reveal } from '../../../src/host/reveal.ts';
import { literal } from '../../../src/lib/postgresql-quote.ts';
import { known } from '../../../src/model/reading.ts';
import { reachSource } from '../../../src/moving-in/postgresql/open.ts';
import { parseBundle } from '../../../src/providers/secrets/parse.ts';
import { sourceAuthorities } from '../../../src/services/common/source-authority.ts';
import type { SourceTrust } from '../../../src/services/common/source-option.ts';
import { tlsSourceOf } from '../../../src/services/common/tls-option.ts';
import { materialFrom } from '../../../src/tls/sources.ts';
import * as by from '../../support/builders/mysql.ts';
import { moveBetween, startServer } from '../../support/postgresql/move.ts';

const server = await startServer(18);
afterAll(() => server.stop());
await server.sql(
  `CREATE USER mover PASSWORD ${literal(sourceLogin.password)}; ALTER SYSTEM SET log_connections = on; SELECT pg_reload_conf()`,
  'postgres',
);
const files = diskFiles({ root: '/', state: server.top });
const hosts = ['127.0.0.1'];

const seenWith = (peer: string) => ({
  ...by.facts('i-1'),
  at: { ...by.now, wall: Date.now() },
  secrets: known(parseBundle(JSON.stringify({ peer: peer.repeat(32) }), 'shop', '1', ['peer']), by.now),
});

const reach = async (source: SourceTrust, peer = 'a') => {
  const ca = await sourceAuthorities(source, 'own', seenWith(peer), files);
  const move = moveBetween(server, server);
  const endpoint = { ...move.source.endpoint, ...(ca !== undefined && { tls: { ca } }) };
  return reachSource([{ ...move, source: { ...move.source, endpoint } }]);
};

const logins = () => readFileSync(join(server.top, 'log'), 'utf8').split('identity="mover"').length - 1;
const refusal = { fault: 'invalid', remedy: expect.stringContaining('set source.authority') };

it('sends no password to a server without TLS, unless that is accepted', async () => {
  await expect(reach({ hosts })).rejects.toMatchObject(refusal);
  expect(logins()).toBe(0);
  await reach({ hosts, authority: 'none' });
  expect(logins()).toBe(1);
});

it('verifies a cluster with the same secret by itself, and another one by a file', async () => {
  const { authorities, certificates } = await materialFrom(tlsSourceOf('on', 'db'), seenWith('a'), files);
  const pem = join(server.top, 'server.pem');
  writeFileSync(pem, reveal(certificates.flatMap(({ key, chain }) => [key, chain])), { mode: 0o600 });
  chownSync(pem, 65_534, 65_534);
  await server.sql(
    `ALTER SYSTEM SET ssl_cert_file = '${pem}'; ALTER SYSTEM SET ssl_key_file = '${pem}'; ALTER SYSTEM SET ssl = on; SELECT pg_reload_conf()`,
    'postgres',
  );
  await expect.poll(() => reach({ hosts }), { timeout: 30_000 }).toBeDefined();
  const before = logins();
  await expect(reach({ hosts }, 'b')).rejects.toMatchObject(refusal);
  expect(logins()).toBe(before);
  const authority = join(server.top, 'authority.pem');
  await expect(reach({ hosts, authority }, 'b')).rejects.toThrow(/^source.authority: .* cannot be read/);
  writeFileSync(authority, authorities.map((one) => one.pem).join(''));
  await reach({ hosts, authority }, 'b');
});

it("lets the way back bind its login to a certificate of the agents' authority", async () => {
  const to = `host=127.0.0.1 port=${server.port} user=mover dbname=postgres sslmode=require channel_binding=require`;
  const env = { PGPASSWORD: sourceLogin.password };
  expect(await must([join(server.bin, 'psql'), '-XwAt', to, '-c', 'SELECT user'], { env })).toContain(
    'mover',
  );
});

it("knows RDS's authorities for its endpoints alone", async () => {
  const subjects = async (host: string) =>
    ((await sourceAuthorities({ hosts: [host] }, 'own', seenWith('a'), files)) ?? '')
      .split(/(?=-----BEGIN )/)
      .map((pem) => new X509Certificate(pem).subject)
      .join();
  expect(await subjects('shop.c1x2.eu-west-1.rds.amazonaws.com')).toContain(
    'RDS eu-west-1 Root CA RSA2048 G1',
  );
  expect(await subjects('shop.rds.amazonaws.com.example')).not.toContain('RDS');
});
