/** Fuzz targets: what agents read from each other before the key is proved. Streams go over loopback. */
import assert from 'node:assert/strict';
import { connect, createServer } from 'node:net';
import { askForCopy, firstEvent } from '../../../src/backup/mysql/seed/wire.ts';
import { peerRoutes } from '../../../src/daemon/http/peer-routes.ts';
import { close, listenerFor } from '../../../src/daemon/http/server.ts';
import { copyNonceHeader, copyProtocol } from '../../../src/model/copy.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import {
  noChallenge,
  openAnswer,
  requestHeader,
  signRequest,
  verifyRequest,
} from '../../../src/providers/peers/exchange.ts';
import { bundle, viewSample } from '../builders/view.ts';
import { portOf } from '../contract/serve.ts';
import type { Targets } from './target.ts';

const nonce = 'a'.repeat(32);
const address = '127.0.0.1';
const key = 'ab'.repeat(32);
const query = new URLSearchParams({ nonce, lease: '7' });
const request = { query, asker: 'b'.repeat(32), challenge: noChallenge, to: 'i-0a' };
const signature = signRequest(request, bundle);
/** The answer `{}` to that request. It is fixed, because sealing draws a random IV. */
const sealed = 'tSq6Sa8TswTwzXNPjVy2s8qGK9Jvk5Y14ZtwOceK';

const head = (...lines: readonly string[]): string => `${lines.join('\r\n')}\r\n\r\n`;

const sendToListener = async (input: Buffer): Promise<boolean> => {
  const faults: unknown[] = [];
  const view = viewSample({
    proved: (epoch) => assert.equal(epoch, 7),
  });
  const copies = { keys: () => [key], giver: () => assert.fail('no proof'), handOver: async () => undefined };
  const server = listenerFor(peerRoutes(view), (error) => faults.push(error), copies);
  // The listener leaves too long an input unread for seconds.
  server.on('connection', (far) => far.once('pause', () => far.destroy()));
  const socket = connect(await portOf(server), address).on('error', () => undefined);
  let answer = '';
  socket.end(input).on('data', (chunk: Buffer) => {
    answer += String(chunk);
  });
  await firstEvent(socket, 'data', 'close');
  socket.destroy();
  await close(server);
  assert.deepEqual([...faults, ...view.woken], []);
  return /^HTTP\/1.1 (101|200|503) /.test(answer);
};

const answerAsDonor = async (input: Buffer): Promise<boolean> => {
  const end = input.indexOf('\r\n\r\n');
  const server = createServer(async (socket) => {
    socket.on('error', () => undefined);
    await firstEvent(socket, 'data', 'close');
    if (end < 0) return void socket.end(input);
    socket.once('data', () => socket.end(input.subarray(end + 4))).write(input.subarray(0, end + 4));
  });
  const donor = { address, port: await portOf(server), service: 'mysql', name: 'i-2' };
  const refusal = await askForCopy(donor, key).catch((error: unknown) => error);
  server.close();
  assert.ok(refusal instanceof OperatorError);
  assert.match(refusal.message, /^\P{Cc}{1,400}$/u);
  return refusal.message.endsWith('it is busy');
};

export const peerTargets: Targets = {
  'agents: signature of a request': {
    samples: [`${query}\n${signature}`],
    read: (input) => {
      const [search, header = ''] = input.toString('latin1').split('\n');
      const found = verifyRequest(new URLSearchParams(search), header, bundle);
      if (found !== undefined)
        assert.deepEqual(
          [String(found.query), found.asker, found.challenge, found.to],
          [String(query), request.asker, request.challenge, request.to],
        );
      return found;
    },
  },
  'agents: encrypted answer': {
    samples: [sealed],
    read: (input) => {
      const body = openAnswer(String(input), request, bundle);
      assert.equal(body ?? '{}', '{}');
      return body;
    },
  },
  'agents: requests to the listener': {
    samples: [
      head(`GET /peer?${query} HTTP/1.1`, 'host: x', `${requestHeader}: ${signature}`),
      head('GET /replica?lag=2m HTTP/1.0').repeat(2),
      head('GET /primary HTTP/1.1', 'host: x', 'transfer-encoding: chunked', '', '1', 'x', '0'),
      head('GET /copy/mysql HTTP/1.1', 'host: x', 'connection: Upgrade', `upgrade: ${copyProtocol}`),
      head('GET /copy/x HTTP/1.1', 'content-length: 9', 'connection: Upgrade', `upgrade: ${copyProtocol}`),
    ],
    read: sendToListener,
  },
  "agents: a donor's handshake": {
    samples: [`${head('HTTP/1.1 101 Switching Protocols', `${copyNonceHeader}: ${nonce}`)}it is busy\n`],
    read: answerAsDonor,
  },
};
