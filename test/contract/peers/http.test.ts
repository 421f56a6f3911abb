/** The real way to the peers, against listeners that encrypt as the agent's does. */
import { createServer, type Server } from 'node:http';
import { describe, expect, it } from 'vitest';
import { createHttp } from '../../../src/host/http/node.ts';
import type { Http } from '../../../src/host/http/port.ts';
import {
  requestHeader,
  sealedType,
  type VerifiedRequest,
  verifyRequest,
} from '../../../src/providers/peers/exchange.ts';
import { createHttpPeers } from '../../../src/providers/peers/http.ts';
import { parseBundle } from '../../../src/providers/secrets/parse.ts';
import { abortDuring, timed, within } from '../../support/contract/limits.ts';
import { portOf } from '../../support/contract/serve.ts';
import { fakeStatus } from '../../support/fakes/peers.ts';
import { bundle, type PeersHarness, peerKey, peersSuite } from './suite.ts';

type Answerer = (
  seal: VerifiedRequest['seal'],
) => { body: string; type?: string; status?: number } | 'silent';

/** All listeners share one port, each on a loopback address of its own, as agents do. */
const harness = async (): Promise<
  PeersHarness & { serve(address: string, answer: Answerer): Promise<void> }
> => {
  const servers: Server[] = [];
  const wakes = new Map<string, number>();
  const reserved = createServer();
  const port = await portOf(reserved, '127.0.0.20');
  servers.push(reserved);

  const serve = async (address: string, answerer: Answerer): Promise<void> => {
    const server = createServer((request, answer) => {
      const query = new URL(request.url ?? '', 'http://x').searchParams;
      const verified = verifyRequest(query, String(request.headers[requestHeader]), bundle);
      if (verified === undefined) return void answer.writeHead(403).end();
      if (query.get('wake') === 'yes') wakes.set(address, (wakes.get(address) ?? 0) + 1);
      const said = answerer(verified.seal);
      if (said === 'silent') return;
      answer.writeHead(said.status ?? 200, { 'content-type': said.type ?? sealedType }).end(said.body);
    });
    await portOf(server, address, port);
    servers.push(server);
  };

  return {
    peers: createHttpPeers({ http: createHttp(), port }),
    serve,
    answer: (address, status) => serve(address, (seal) => ({ body: seal(JSON.stringify(status)) })),
    wakes: (address) => wakes.get(address) ?? 0,
    stop: async () => {
      for (const server of servers) {
        server.closeAllConnections();
        await new Promise((resolve) => server.close(resolve));
      }
    },
  };
};

peersSuite('http', harness);

const peer = { instance: 'i-1', address: '127.0.0.21' };
const body = JSON.stringify(fakeStatus('i-1', peer.address));
const otherKey = 'its answer is signed with another key: do both read the same version of the secret?';

const refusals: readonly (readonly [string, Answerer, string])[] = [
  ['in clear', () => ({ body, type: 'application/json' }), 'its answer is not encrypted'],
  ['changed on the way', (seal) => ({ body: `AAAA${seal(body)}` }), otherKey],
  ['that is an error', () => ({ body: 'busy', status: 503 }), 'its agent answered 503'],
  ['of a newer version', (seal) => ({ body: seal('{"v":2}') }), 'its agent uses another protocol version'],
  ['that is no status', (seal) => ({ body: seal('[]') }), 'its answer is not a peer status'],
];

it('Peers: http, names the epoch of a lease in its question, and in no other', async () => {
  const urls: string[] = [];
  const http: Http = {
    request: async ({ url }) => {
      urls.push(url);
      return { status: 503, headers: {}, body: '' };
    },
  };
  const peers = createHttpPeers({ http, port: 8701 });
  await peers.ask([peer], bundle, { wake: false, lease: 7 }, within(5_000));
  await peers.ask([peer], bundle, { wake: false }, within(5_000));
  expect(urls.map((url) => new URL(url).searchParams.get('lease'))).toEqual(['7', null]);
});

describe('Peers: http, an answer that is not to be believed', () => {
  it.each(refusals)('%s', async (_, answerer, because) => {
    const h = await harness();
    await h.serve(peer.address, answerer);
    const answers = await h.peers.ask([peer], bundle, { wake: false }, within(5_000));
    expect(answers).toEqual([{ ...peer, because }]);
    await h.stop();
  });

  it('never comes: the deadline holds for it alone', async () => {
    const h = await harness();
    await h.serve(peer.address, () => 'silent');
    await h.answer('127.0.0.22', fakeStatus('i-2', '127.0.0.22'));
    const two = { instance: 'i-2', address: '127.0.0.22' };
    const { value, ms } = await timed(() => h.peers.ask([peer, two], bundle, { wake: false }, within(400)));
    expect(value[0]?.because).toMatch(/no answer within 400 ms$/);
    expect(value[1]?.status?.instance).toBe('i-2');
    expect(ms).toBeLessThan(1_500);
    const { rejection, ms: abortMs } = await abortDuring((ctx) =>
      h.peers.ask([peer], bundle, { wake: false }, ctx),
    );
    expect(rejection).toEqual(new Error('the agent stops'));
    expect(abortMs).toBeLessThan(100);
    await h.stop();
  });

  it('is waited for only briefly the next time, and gets the full deadline again once it arrives', async () => {
    const h = await harness();
    let up = false;
    await h.serve(peer.address, (seal) => (up ? { body: seal(body) } : 'silent'));
    const round = () => timed(() => h.peers.ask([peer], bundle, { wake: false }, within(800)));
    expect((await round()).value[0]?.because).toMatch(/no answer within 800 ms$/);
    const { value, ms } = await round();
    expect(value[0]).toMatchObject({
      because: 'its agent is unreachable: it has not answered in time',
      unreachable: true,
    });
    expect(value[0]?.unreachableMs).toBeGreaterThan(0);
    expect(ms).toBeLessThan(700);
    up = true;
    expect((await round()).value[0]?.status?.instance).toBe('i-1');
    up = false;
    expect((await round()).value[0]?.because).toMatch(/no answer within 800 ms$/);
    await h.stop();
  });

  it('cannot be verified without a key: the error names the key and reveals no other', async () => {
    const h = await harness();
    await h.answer(peer.address, fakeStatus('i-1', peer.address));
    const keyless = parseBundle(JSON.stringify({ monitor: peerKey }), 'orders/mysql', 'v1');
    const [answer] = await h.peers.ask([peer], keyless, { wake: false }, within(5_000));
    expect(answer?.because).toBe(
      'the secret orders/mysql has no entry "peer", which signs the messages between agents',
    );
    await h.stop();
  });
});
