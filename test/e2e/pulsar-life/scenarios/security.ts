/** A plain cluster gets TLS and tokens beside what it has, its client moves over, and then the plain ways are closed. */
import { describe, expect } from 'vitest';
import { ailing } from '../../../support/pulsar/hosts.ts';
import { change, journey, perLedger, step, tokenKey, untilFlowing } from '../../../support/pulsar/journey.ts';
import { overlapping, restartsOf, untilAtRest } from '../../../support/pulsar/rolls.ts';
import { tokenOf } from '../../../support/pulsar/token.ts';

const super_users = ['admin'];

/** What somebody gets who has no token, and TLS only where the client has it. */
const ofStranger = async () => {
  const { client, brokers, hosts } = journey;
  const refusing: number[] = [];
  const statuses: number[] = [];
  const answering: string[] = [];
  for (const { address: host } of brokers) {
    for (const port of [6650, 8080]) if ((await client.knock({ host, port })).refused) refusing.push(port);
    statuses.push((await client.http({ broker: host, path: '/admin/v2/clusters', anonymous: true })).status);
  }
  for (const { name, address: host } of hosts)
    if ((await client.knock({ host, port: 2181, line: 'srvr' })).answer.includes('Mode:'))
      answering.push(name);
  return { refusing, statuses, answering };
};

const roll = async (plain: 'open' | 'closed', anonymous: 'allowed' | 'refused'): Promise<void> => {
  const began = Date.now();
  await change({ tls: { plain }, tokens: { anonymous, super_users } });
  await untilAtRest(journey.hosts);
  const restarts = await restartsOf(journey.hosts, began);
  console.log(`${restarts.length} restarts: ${restarts.map(({ service }) => service).join(' ')}`);
  expect(overlapping(restarts)).toEqual([]);
};

describe('security', () => {
  step('TLS and tokens are offered, and the client takes them', async () => {
    const { client, brokers, hosts } = journey;
    const answering = hosts.map(({ name }) => name);
    expect(await ofStranger()).toEqual({ refusing: [], statuses: [200, 200], answering });
    await roll('open', 'allowed');
    // Who has not moved yet is still served.
    await untilFlowing(5);
    const authority = (await brokers[0]?.readFile('/opt/pulsar/conf/security/broker/trust.pem')) ?? '';
    await client.secure({ authority, token: tokenOf(Buffer.from(tokenKey)) });
    await untilFlowing(perLedger);
  });

  step('plain ports are closed, and strangers refused', async () => {
    await roll('closed', 'refused');
    expect(await ofStranger()).toEqual({
      refusing: [6650, 8080, 6650, 8080],
      statuses: [401, 401],
      answering: [],
    });
    for (const host of journey.hosts) expect(await ailing(host)).toEqual([]);
  });
});
