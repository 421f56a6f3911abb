/** The trust rule, between the real client and a real listener. */
import { describe, expect, it } from 'vitest';
import { noncesPerChallenge, Replays } from '../../../../src/daemon/http/replays.ts';
import { localRoutes } from '../../../../src/daemon/http/routes.ts';
import { aboutOf, reasonsOf } from '../../../../src/daemon/status/health-summary.ts';
import { peerKeyOf } from '../../../../src/daemon/wiring/open.ts';
import type { HttpRequest } from '../../../../src/host/http/port.ts';
import { parseBundle } from '../../../../src/providers/secrets/parse.ts';
import * as by from '../../../support/builders/mysql.ts';
import { ask, callRoute, viewSample } from '../../../support/builders/view.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';
import { overviewIn } from '../../../support/overview/states.ts';
import { clientOf, send, startListener } from '../../../support/peers/listener.ts';
import { failed, outcomeOf, verdict } from '../../status/reports/sample.ts';

const answered = { status: { instance: 'i-0a', signs: true } };
const nonce = 'a'.repeat(32);
const statusesOf = async (requests: readonly HttpRequest[], port: number) => {
  const statuses: number[] = [];
  for (const request of requests)
    statuses.push((await send({ ...request, url: request.url.replace(/:\d+/, `:${port}`) })).status);
  return statuses;
};

describe('a signed request', () => {
  it('renews a lease in one round trip, also after a restart of either agent', async () => {
    const before = await startListener();
    const after = await startListener();
    const first = clientOf(before.port);
    for (const client of [first, clientOf(after.port, { asker: first.asker }), clientOf(after.port)]) {
      for (const lease of [7, 7, 8]) expect(await client.ask({ lease })).toMatchObject(answered);
      expect(client.requests).toHaveLength(3);
    }
    expect(before.renewals).toEqual([7, 7, 8]);
  });

  it('fetches the challenge once', async () => {
    const client = clientOf((await startListener()).port);
    for (const _ of [1, 2]) expect(await client.ask()).toMatchObject(answered);
    expect(client.answers.map(({ status }) => status)).toEqual([401, 200, 200]);
  });

  it('cannot be replayed, except for one renewal to a restarted agent', async () => {
    const { port, renewals, woken } = await startListener();
    const client = clientOf(port);
    for (const question of [{ lease: 7 }, { lease: 7 }, { wake: true }]) await client.ask(question);
    expect(await statusesOf(client.requests, port)).toEqual([401, 401, 401]);
    expect([renewals.length, woken.length]).toEqual([2, 1]);
    const other = await startListener({ ownStatus: () => fakeStatus('i-0b', '10.77.0.12') });
    expect(await statusesOf(client.requests, other.port)).toEqual([401, 401, 401]);
    const restarted = await startListener();
    expect(await statusesOf(client.requests, restarted.port)).toEqual([200, 401, 401]);
    expect(await statusesOf(client.requests, restarted.port)).toEqual([401, 401, 401]);
  });

  it('is not accepted again when its nonce is forgotten', () => {
    const replays = new Replays();
    const first = replays.challenge;
    const accepted = { fresh: 0, replayed: 0 };
    for (let n = 0, held = first; n < 3 * noncesPerChallenge; n += 1) {
      const before = replays.challenge;
      accepted.fresh += Number(replays.acceptRenewal(String(n), held, 'asker'));
      accepted.replayed += Number(replays.acceptRenewal('0', first, 'asker'));
      held = before;
    }
    expect(accepted).toEqual({ fresh: 3 * noncesPerChallenge, replayed: 0 });
    expect(replays.accept('0')).toBe(true);
  });

  it.each(['', '&lease=8', '&lease=7&wake=yes'])(
    'grants nothing when "&lease=7" becomes "%s"',
    async (to) => {
      const { port, renewals, woken } = await startListener();
      const edited = (request: HttpRequest) => ({ ...request, url: request.url.replace('&lease=7', to) });
      expect((await clientOf(port, { change: edited }).ask({ lease: 7 }))?.because).toMatch('another key');
      expect([...renewals, ...woken]).toEqual([]);
      const stripped = clientOf(port, { change: (request) => ({ ...edited(request), headers: {} }) });
      expect((await stripped.ask({ lease: 7 }))?.because).toBe('its agent answered 401');
      expect([...renewals, ...woken]).toEqual([]);
    },
  );

  it('does not take the answer to another request', async () => {
    const { port } = await startListener();
    const other = clientOf((await startListener()).port);
    await other.ask({ lease: 7 });
    const [recorded] = other.requests;
    const change = (own: HttpRequest) => ({
      ...own,
      ...recorded,
      url: `${recorded?.url}`.replace(/:\d+/, `:${port}`),
    });
    expect((await clientOf(port, { change }).ask({ lease: 7 }))?.because).toMatch(
      'its answer is signed with another key',
    );
  });

  it('renews a lease between any two steps of a rotation that share a key', async () => {
    const steps = [
      { peer: 'a' },
      { peer: 'a', 'peer-other': 'b' },
      { peer: 'b', 'peer-other': 'a' },
      { peer: 'b' },
    ].map((keys) => parseBundle(JSON.stringify(keys), 'orders', '1'));
    const refused: number[][] = [];
    for (const [voter, own] of steps.entries()) {
      const { port } = await startListener({ peerKey: () => peerKeyOf(own) });
      for (const [primary, key] of steps.entries())
        if ((await clientOf(port, { key }).ask({ lease: 7 }))?.status === undefined)
          refused.push([voter, primary]);
    }
    expect(refused).toEqual([
      [0, 3],
      [3, 0],
    ]);
  });
});

it("another host's status gives the reason and the remedy, and the network sees neither", async () => {
  const row = "Duplicate entry 'ann@example.com'";
  const verdicts = [verdict({ check: 'tables', outcome: 'fail', found: row, because: 'x'.repeat(2e6) })];
  const outcome = outcomeOf({ ...failed, reason: row, remedy: 'agent resume --retry' });
  const board = { latest: { at: by.now, durationMs: 0, verdicts, outcome }, isFailing: false, refused: row };
  const { port } = await startListener({ reasons: () => reasonsOf(board) });
  const client = clientOf(port);
  const reasons = (await client.ask({ look: true }))?.status?.reasons;
  const about = aboutOf({
    hostname: 'orders-2',
    board,
    now: by.now,
    lease: undefined,
    switchesTo: undefined,
  });
  const { problems } = overviewIn({ hosts: { 'i-2': { about, status: { ...(reasons && { reasons }) } } } });
  expect(
    problems
      .filter(({ because }) => because.includes(row))
      .map(({ remedy }) => remedy)
      .toSorted(),
  ).toEqual([
    expect.stringContaining('on orders-2: agent config validate && systemctl kill'),
    'on orders-2: agent restart mysql',
    'on orders-2: agent resume --retry',
  ]);
  for (const { body } of client.answers)
    expect(`${body}${Buffer.from(body, 'base64')}`).not.toContain('example.com');
});

describe('an unsigned request', () => {
  const query = `nonce=${nonce}&lease=7&wake=yes`;

  it('learns nothing and changes nothing, but load balancers are answered', async () => {
    const { port, renewals, woken } = await startListener();
    const answer = await ask({ port }, 'GET', `/peer?${query}`);
    expect([answer.status, renewals, woken]).toEqual([401, [], []]);
    expect(JSON.stringify(answer)).not.toMatch(/i-0a|x-hostkeel/);
    expect((await ask({ port }, 'GET', '/primary')).body).toBe('primary\n');
    expect((await ask({ port }, 'GET', '/replica')).body).toBe('not replica\n');
  });

  it('on loopback gets the status, but no signature and no renewal', async () => {
    const view = viewSample({ proved: () => expect.unreachable() });
    const answer = await callRoute(localRoutes(view), '/peer', query);
    expect([JSON.parse(answer.body).instance, answer.headers, view.woken]).toEqual(['i-0a', undefined, []]);
  });
});
