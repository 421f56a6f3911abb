/** Who is answered, by the name that they ask for. */
import { type AddressInfo, connect } from 'node:net';
import { hostname } from 'node:os';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { localRoutes } from '../../../../src/daemon/http/routes.ts';
import { close, listen, listenerFor } from '../../../../src/daemon/http/server.ts';
import { copyProtocol } from '../../../../src/model/copy.ts';
import { viewSample } from '../../../support/builders/view.ts';

const routes = localRoutes(viewSample());
const copies = { keys: () => [], giver: () => 'it has no data', handOver: async () => undefined };
const server = listenerFor(routes, () => undefined, copies);

beforeAll(() => listen(server, { host: '127.0.0.1', port: 0 }));
afterAll(() => close(server));

const answerTo = (...head: readonly string[]): Promise<string> => {
  const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
  socket.write([...head, 'connection: close', '', ''].join('\r\n'));
  return text(socket);
};

it.each([
  ...['127.0.0.1:8700', '127.0.0.1', 'localhost:18700', 'LOCALHOST.', '[::1]:9000', '192.168.64.2:8700'],
  ...['orders-1:8700', 'ip-10-0-1-5.eu-west-1.compute.internal:8700', hostname(), ''],
])('answers at "%s", whatever port is forwarded', async (host) => {
  expect(await answerTo('GET /metrics HTTP/1.1', `host: ${host}`)).toMatch(/^HTTP\/1.1 200 /);
});

it.each([
  'site.test:8700',
  'site.test.',
  'localhost.site.test',
  '127.0.0.1.site.test:8700',
  'a.internal.site.test',
  'site.test:localhost',
  `${hostname()}.site.test`,
])('answers on no route at "%s", and names the remedy', async (host) => {
  for (const path of Object.keys(routes.get))
    expect(await answerTo(`GET ${path} HTTP/1.1`, `host: ${host}`), path).toMatch(
      /^HTTP\/1.1 403 .*Remedy: ask at localhost/s,
    );
});

it("answers the checks of AWS's balancers, which name an address, and HAProxy's, which name no host", async () => {
  const ofAws = ['host: 10.0.1.77:3306', 'user-agent: ELB-HealthChecker/2.0'];
  expect(await answerTo('GET /health HTTP/1.1', ...ofAws)).toMatch(/^HTTP\/1.1 200 /);
  expect(await answerTo('GET /health HTTP/1.0')).toMatch(/^HTTP\/1.1 200 /);
});

it('begins no copy at a foreign name', async () => {
  const copyAt = (host: string) =>
    answerTo('GET /copy/mysql HTTP/1.1', `host: ${host}`, 'connection: upgrade', `upgrade: ${copyProtocol}`);
  expect(await copyAt('10.0.0.11')).toMatch(/^HTTP\/1.1 503 /);
  expect(await copyAt('site.test')).toMatch(/^HTTP\/1.1 403 /);
});
