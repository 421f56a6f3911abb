/** What each listener answers: to balancers, to peers, to people, and to root alone what changes something. */

import { describe, expect, it } from 'vitest';
import { peerRoutes } from '../../../../src/daemon/http/peer-routes.ts';
import { controlRoutes, localRoutes } from '../../../../src/daemon/http/routes.ts';
import { peerKeyOf } from '../../../../src/daemon/wiring/open.ts';
import type { Serving } from '../../../../src/model/verdict.ts';
import { requestHeader } from '../../../../src/providers/peers/exchange.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';
import { evaluateServing } from '../../../../src/services/mysql/replication/serving.ts';
import { snapshotOf } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { replicating } from '../../../support/builders/mysql-stages.ts';
import { bundle, callRoute, controlSample, passwords, viewSample } from '../../../support/builders/view.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';
import { clientOf, startListener } from '../../../support/peers/listener.ts';
import { facts, failed, outcomeOf } from '../../status/reports/sample.ts';

const nonce = '0123456789abcdef0123456789abcdef';
const starting = { snapshot: () => undefined };

describe('status codes for load balancers and watchdogs', () => {
  it.each([
    ['/health', {}, 200, 'running\n'],
    ['/health', starting, 200, 'starting\n'],
    ['/ready', {}, 200, 'ready\n'],
    ['/ready', starting, 503, 'not ready\n'],
    ['/ready', { snapshot: () => snapshotOf(outcomeOf(failed)) }, 503, 'not ready\n'],
    ['/primary', {}, 200, 'primary\n'],
    ['/primary', { commitsHang: () => true }, 200, 'commits hang\n'],
    ['/replica', {}, 503, 'not replica\n'],
  ])('%s %j: %i', async (path, over, status, body) => {
    expect(await callRoute(peerRoutes(viewSample(over)), path)).toEqual({ status, body });
  });

  it.each<[string, Parameters<typeof viewSample>[0], number]>([
    ['connections=new', {}, 200],
    ['connections=new', { wasPrimary: () => false }, 503],
    ['connections=new', { admits: () => false }, 503],
    ['', {}, 503],
  ])('/primary?%s of a busy primary %j: %i', async (query, over, status) => {
    const slow: Serving = { primary: false, replica: false, silent: 'slow', because: '' };
    const view = viewSample({ serving: async () => slow, wasPrimary: () => true, ...over });
    expect((await callRoute(peerRoutes(view), '/primary', query)).status).toBe(status);
  });

  /** As its profile judges it. */
  const replica = (lagSeconds: number): Serving =>
    evaluateServing(by.server('i-2', { replication: replicating({ lagSeconds }) }), {
      kind: 'replica',
      epoch: 1,
      address: by.addressOf('i-1'),
    });

  it.each([
    ['', 30, 200],
    ['', 31, 503],
    ['lag=5', 5, 200],
    ['lag=5', 5.1, 503],
    ['lag=5s', 5, 200],
    ['lag=500ms', 0.5, 200],
    ['lag=500ms', 0.501, 503],
    ['lag=1m', 60, 200],
    ['lag=1m', 61, 503],
    ['lag=2m', 40, 200],
    ['lag=0', 0, 200],
    ['lag=ten', 0, 400],
    ['lag=1.5s', 0, 400],
    ['lag=', 0, 400],
    ['lag=10+s', 0, 400],
  ])('/replica?%s with a lag of %s s: %i', async (query, lag, status) => {
    const routes = peerRoutes(viewSample({ serving: async () => replica(lag) }));
    expect((await callRoute(routes, '/replica', query)).status).toBe(status);
    expect((await callRoute(routes, '/primary')).status).toBe(503);
  });

  it.each([
    ['', 30, 200],
    ['', 31, 503],
    ['lag=5', 6, 503],
  ])(
    '/replica?%s while interrupted, with rows that are %s s old: %i',
    async (query, staleSeconds, status) => {
      const serving: Serving = {
        primary: false,
        replica: false,
        interrupted: true,
        staleSeconds,
        because: '',
      };
      const routes = peerRoutes(viewSample({ serving: async () => serving }));
      expect((await callRoute(routes, '/replica', query)).status).toBe(status);
    },
  );
});

describe('a peer', () => {
  const signed = { [requestHeader]: 'any' };

  it.each(['', 'nonce=', 'nonce=abc', `nonce=${nonce}0`, `nonce=${nonce.toUpperCase()}`])(
    'with the query "%s" is refused',
    async (query) => {
      expect(await callRoute(peerRoutes(viewSample()), '/peer', query, signed)).toMatchObject({
        status: 400,
        body: 'a nonce of 32 hex digits is needed\n',
      });
    },
  );

  it('has its renewal request recorded if the answer grants the renewal', async () => {
    const status = { ...fakeStatus('i-0a', '10.77.0.11'), acknowledged: 4 };
    const { port, renewals } = await startListener({ ownStatus: () => status });
    for (const question of [{}, { lease: 3 }, { lease: 4 }, { lease: 5 }]) await clientOf(port).ask(question);
    expect(renewals).toEqual([4, 5]);
  });

  it('gets an error until the key and the identity are read', async () => {
    const keyless = peerRoutes(viewSample({ peerKey: () => undefined }));
    expect(await callRoute(keyless, '/peer', `nonce=${nonce}`, signed)).toMatchObject({
      status: 503,
      body: 'this agent has no key yet\n',
    });
    const nameless = await startListener({ ownStatus: () => undefined });
    const client = clientOf(nameless.port);
    await client.ask({ wake: true });
    expect(client.answers.at(-1)).toMatchObject({
      status: 503,
      body: 'this agent has not read its identity and the role record yet\n',
    });
    expect(nameless.woken).toEqual(['a peer has a new status']);
  });

  it('has no key in a secret that lacks its entry', () => {
    expect(peerKeyOf(parseBundle('{"monitor":"x"}', 'orders/mysql', 'v1'))).toBeUndefined();
  });

  it('finds no details: neither status, nor metrics, nor anything to post', () => {
    const routes = peerRoutes(viewSample());
    expect(Object.keys(routes.get)).toEqual(['/health', '/ready', '/primary', '/replica', '/peer']);
    expect(routes.post).toBeUndefined();
  });
});

describe('this host', () => {
  it.each([
    ['/status', 'hostkeel/status/1'],
    ['/peers', 'hostkeel/peers/1'],
    ['/explain', 'hostkeel/explain/1'],
  ])('%s has the last cycle, and 503 before there is one', async (path, schema) => {
    const { status, body } = await callRoute(localRoutes(viewSample()), path);
    expect(status).toBe(200);
    expect(JSON.parse(body)).toMatchObject({ schema });
    const early = await callRoute(localRoutes(viewSample(starting)), path);
    expect(early.status).toBe(503);
    expect(JSON.parse(early.body)).toEqual({ error: 'the first cycle has not finished yet' });
  });

  it('serves metrics from the start', async () => {
    expect(await callRoute(localRoutes(viewSample(starting)), '/metrics')).toEqual({
      status: 200,
      type: 'text/plain; version=0.0.4',
      body: '# HELP hostkeel_converged x\n# TYPE hostkeel_converged gauge\nhostkeel_converged 1\n',
    });
  });

  it('may post nothing without being root', () => {
    expect(localRoutes(viewSample()).post).toBeUndefined();
  });

  it('shows a secret nowhere', async () => {
    const told = facts({ secrets: { kind: 'known', value: bundle, at: facts().at } });
    const routes = controlRoutes(
      viewSample({ snapshot: () => snapshotOf(undefined, { facts: told }) }),
      controlSample(),
    );
    const bodies: string[] = [];
    for (const path of Object.keys(routes.get))
      bodies.push(JSON.stringify(await callRoute(routes, path, `nonce=${nonce}`)));
    bodies.push((await callRoute(routes, '/cycle')).body);
    expect(bodies).toHaveLength(22);
    for (const password of passwords) expect(bodies.join()).not.toContain(password);
  });
});
