/** Whom an agent answers about jobs, between the real relay and a real listener. */
import { mkdtempSync, rmSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { jobRoutes, relayRoute } from '../../../../src/daemon/http/jobs.ts';
import { close, listen, listenerFor } from '../../../../src/daemon/http/server.ts';
import type { View } from '../../../../src/daemon/http/view-port.ts';
import { peerKeyOf } from '../../../../src/daemon/wiring/open.ts';
import { createHttp } from '../../../../src/host/http/node.ts';
import { readPlain } from '../../../../src/host/jobs/envelope.ts';
import type { MemberList } from '../../../../src/model/membership.ts';
import { known } from '../../../../src/model/reading.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';
import { snapshotOf } from '../../../support/builders/daemon.ts';
import { callRoute, viewSample } from '../../../support/builders/view.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';

const memberAt = (address: string): Partial<View> => {
  const sample = snapshotOf();
  const members = known({ members: [{ id: 'i-0a', address }] } as unknown as MemberList, sample.at);
  return { snapshot: () => ({ ...sample, facts: { ...sample.facts, members } }) };
};

const greet = async (port: number) => {
  const get = { '/relay': relayRoute(viewSample(memberAt('127.0.0.1')), createHttp(), port) };
  return JSON.parse((await callRoute({ get }, '/relay', 'to=i-0a&message=g')).body);
};

const listening = async (over: Partial<View>): Promise<number> => {
  const path = mkdtempSync(join(tmpdir(), 'hostkeel-jobs-'));
  const get = jobRoutes(viewSample({ ...memberAt('127.0.0.1'), ...over }), {
    path,
    launch: () => expect.unreachable(),
  });
  const server = listenerFor({ get }, (error) => expect.unreachable(String(error)));
  await listen(server, { host: '127.0.0.1', port: 0 });
  onTestFinished(() => close(server).then(() => rmSync(path, { recursive: true })));
  return (server.address() as AddressInfo).port;
};

it('answers a member that has the key', async () => {
  expect(readPlain((await greet(await listening({}))).message)).toMatchObject({ agent: 'running' });
});

it.each<[string, Partial<View>]>([
  ['another key', { peerKey: () => peerKeyOf(parseBundle('{"peer":"other"}', 'orders/mysql', 'v1')) }],
  ["the key from an address that is no member's", memberAt('127.0.0.2')],
  ['a request for the instance that had its address', { ownStatus: () => fakeStatus('i-0b', '127.0.0.1') }],
])('refuses %s', async (_, over) => {
  expect((await greet(await listening(over))).error).toContain('does not know this host as a member');
});
