/** Who is answered on loopback, by the name that they ask for. */
import { hostname } from 'node:os';
import { expect, it } from 'vitest';
import { peerRoutes } from '../../../../src/daemon/http/peer-routes.ts';
import { isBrowser, onlyAtOwnNames } from '../../../../src/daemon/http/rebinding.ts';
import { localRoutes } from '../../../../src/daemon/http/routes.ts';
import { callRoute, viewSample } from '../../../support/builders/view.ts';

const routes = localRoutes(viewSample());

it.each([
  ...['127.0.0.1:8700', '127.0.0.1', 'localhost:18700', 'LOCALHOST.', '[::1]:9000', '192.168.64.2:8700'],
  ...['orders-1:8700', 'ip-10-0-1-5.eu-west-1.compute.internal:8700', hostname(), ''],
])('answers at "%s", whatever port is forwarded', async (host) => {
  expect((await callRoute(routes, '/metrics', '', { host })).status).toBe(200);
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
    expect(await callRoute(routes, path, '', { host }), path).toEqual({
      status: 403,
      body: expect.stringContaining('Remedy: ask at localhost'),
    });
});

it("answers a load balancer's check at any name, but no browser", async () => {
  const get = onlyAtOwnNames(peerRoutes(viewSample()).get, isBrowser);
  const statusOf = async (more: object) =>
    (await callRoute({ get }, '/health', '', { host: 'orders.site.test', ...more })).status;
  expect(await statusOf({ 'user-agent': 'ELB-HealthChecker/2.0' })).toBe(200);
  expect(await statusOf({ 'user-agent': 'curl', 'accept-language': '' })).toBe(403);
});
