/** A cluster that runs takes an operator's certificates, changes its keys, and gives TLS and tokens up again. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { operatorCertificates } from '../../support/pulsar/certificates.ts';
import { pulsarClient, startCluster, wellAt } from '../../support/pulsar/cluster.ts';
import { pulsarHome } from '../../support/pulsar/distribution.ts';
import type { Lab } from '../../support/pulsar/lab.ts';
import {
  configureAll,
  roll,
  securityFile,
  servers,
  setSecret,
  untilWritable,
} from '../../support/pulsar/secure.ts';

let distribution: string;
let lab: Lab;
const given = operatorCertificates();
beforeAll(async () => {
  distribution = await pulsarHome();
  lab = startCluster(distribution, [1, 2]);
  setSecret(lab, {
    'pulsar-tls-authority': given.authority,
    'pulsar-tls-certificate': given.certificate,
    'pulsar-tls-key': given.key,
    'pulsar-tokens': 'b'.repeat(32),
  });
  configureAll(lab, servers, { tls: { plain: 'closed', certificates: 'secret' } });
  configureAll(lab, ['broker'], { tokens: { anonymous: 'refused', super_users: ['admin'] } });
  configureAll(lab, ['pulsar-client'], { role: 'admin' });
  await wellAt(lab);
}, 600_000);
afterAll(() => lab.stop());

const sent: string[] = [];
const client = (...command: readonly string[]) => pulsarClient(distribution, lab.host(1), ...command, 'kept');
const send = async (message: string): Promise<void> => {
  await client('produce', '-m', message);
  sent.push(`content:${message}`);
};

/** Before each restart, every broker takes a message and every bookie an entry. */
const change = async (): Promise<void> => {
  const { restarts, stops } = await roll(lab, () => untilWritable(lab.host(1)));
  console.log(`${restarts.length} restarts: ${restarts.join(', ')}`);
  expect(stops).toEqual([]);
};

it('works with an RSA certificate from the secret, behind an intermediate authority', async () => {
  await client('produce', '-m', 'subscribed');
  expect(await client('consume', '-s', 'all', '-p', 'Earliest', '-n', '1')).toContain('content:subscribed');
  await send('first');
}, 200_000);

it('changes to the own authority and to another token key, and keeps neither of the old ones', async () => {
  const tokenBefore = readFileSync(join(lab.host(1).dir, 'home/conf/client.token'), 'utf8');
  setSecret(lab, { 'pulsar-tls': 'a'.repeat(32), 'pulsar-tokens': 'n'.repeat(32) });
  configureAll(lab, servers, { tls: { plain: 'closed' } });
  await change();
  await send('second');
  const text = (name: string): string => readFileSync(securityFile(lab.host(2), 'broker', name), 'utf8');
  expect(text('trust.pem').match(/BEGIN/g)).toHaveLength(1);
  expect(text('trust.pem')).not.toBe(given.authority);
  expect(text('token.key')).toBe('n'.repeat(32));
  expect(existsSync(securityFile(lab.host(2), 'broker', 'token-2.key'))).toBe(false);
  expect(readFileSync(join(lab.host(1).dir, 'home/conf/client.token'), 'utf8')).not.toBe(tokenBefore);
}, 2_400_000);

it('goes back to plain connections, removes its keys, and has every message', async () => {
  configureAll(lab, servers, { tls: 'off' });
  configureAll(lab, ['broker'], { tokens: 'off' });
  configureAll(lab, ['pulsar-client'], { role: undefined });
  await change();
  await send('third');
  expect(readFileSync(join(lab.host(1).dir, 'home/conf/client.conf'), 'utf8')).toContain('pulsar://');
  const left = servers.flatMap((name) =>
    ['key.pem', 'token.key'].map((file) => securityFile(lab.host(1), name, file)),
  );
  expect(left.filter((path) => existsSync(path))).toEqual([]);
  expect(
    (await client('consume', '-s', 'all', '-p', 'Earliest', '-n', String(sent.length))).match(/content:\w+/g),
  ).toEqual(sent);
}, 2_400_000);
