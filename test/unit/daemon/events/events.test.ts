/** The events of three daemons, which ask each other over their real listeners. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { Events } from '../../../../src/daemon/events/events.ts';
import { peerRoutes } from '../../../../src/daemon/http/peer-routes.ts';
import { close, listenerFor } from '../../../../src/daemon/http/server.ts';
import { systemClock } from '../../../../src/host/clock/system.ts';
import { eventPlaces, readEvents, spoolEvent } from '../../../../src/host/events/spool.ts';
import { createHttp } from '../../../../src/host/http/node.ts';
import {
  type ClusterEvent,
  decodeEvents,
  eventKinds,
  keptEvents,
  mergeEvents,
} from '../../../../src/model/event.ts';
import { known } from '../../../../src/model/reading.ts';
import type { UnitState } from '../../../../src/model/units.ts';
import { createHttpPeers } from '../../../../src/providers/peers/http.ts';
import type { Peers } from '../../../../src/providers/peers/port.ts';
import { agentConfig } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { ask, bundle, viewSample } from '../../../support/builders/view.ts';
import { portOf } from '../../../support/contract/serve.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';

const address = '127.0.0.1';
const patiently = { timeout: 30_000 };
const begun = (id: string): ClusterEvent => ({
  id,
  at: Date.now(),
  kind: 'command',
  summary: `agent ${id}`,
  by: 'alice',
  outcome: 'running',
});
const ended = (event: ClusterEvent): ClusterEvent => ({
  ...event,
  outcome: 'ok',
  exitCode: 0,
  endedAt: event.at,
});

const cluster = async (withoutLog?: string) => {
  const root = mkdtempSync(join(tmpdir(), 'hostkeel-events-'));
  onTestFinished(() => rmSync(root, { recursive: true, maxRetries: 10 }));
  const clients = new Map<string, Peers>();
  const count = { requests: 0 };
  const peers: Peers = {
    ask: async (others, key, question, { signal }) => {
      count.requests += others.length;
      const limits = { signal, deadlineMs: patiently.timeout };
      const asked = others.map((one) => clients.get(one.instance)?.ask([one], key, question, limits) ?? []);
      return (await Promise.all(asked)).flat();
    },
  };
  const start = async (self: string, ids: readonly string[] = by.ids) => {
    const paths = { state: join(root, self, 'state'), runtime: join(root, self, 'run') };
    for (const path of Object.values(paths)) mkdirSync(path, { recursive: true });
    const config = agentConfig();
    const statusOf = (id: string) => ({ ...fakeStatus(id, address), cluster: config.cluster.name });
    const facts = by.facts(self, {
      secrets: known(bundle, by.now),
      members: known(by.members(ids), by.now),
      peers: ids
        .filter((id) => id !== self)
        .map((instance) => ({ instance, address, status: statusOf(instance) })),
    });
    const agent = { config, facts, status: statusOf(self) };
    const units: UnitState[] = [];
    const log = { debug() {}, info() {}, warn() {}, error() {} };
    const service = { units: { states: async () => units } };
    const events = new Events(
      {
        clock: systemClock(),
        log,
        paths,
        version: '1',
        agent,
        service,
        peers: () => peers,
        alerts: () => undefined,
      },
      new AbortController().signal,
    );
    const view = viewSample({ ownStatus: () => agent.status });
    const server = listenerFor(peerRoutes(self === withoutLog ? view : events.extend(view)), console.error);
    const port = await portOf(server, address);
    clients.set(self, createHttpPeers({ http: createHttp(), port }));
    const stop = () => close(server);
    onTestFinished(stop);
    const listed = async (kind = 'command') =>
      (await events.report())?.events.filter((event) => event.kind === kind);
    return { events, agent, units, view, port, stop, listed, ...eventPlaces(paths) };
  };
  const hosts = [await start('i-1'), await start('i-2'), await start('i-3')] as const;
  const settle = async () => {
    for (let round = 0; round < 5; round += 1) for (const { events } of hosts) await events.step();
  };
  return { hosts, start, settle, count };
};

it('another member lists a command at once, while it runs and with its end', async () => {
  const [one, two] = (await cluster()).hosts;
  const event = begun('backup');
  spoolEvent(one.spool, event);
  expect(await two.listed()).toEqual([{ ...event, instance: 'i-1' }]);
  spoolEvent(one.spool, ended(event));
  expect(await two.listed()).toEqual([{ ...ended(event), instance: 'i-1' }]);
});

it('events spread unasked, wake no cycle, cost nothing at rest, and outlive all hosts that saw them', async () => {
  const { hosts, start, settle, count } = await cluster();
  await settle();
  spoolEvent(hosts[0].spool, ended(begun('a')));
  spoolEvent(hosts[0].spool, begun('b'));
  await settle();
  count.requests = 0;
  await settle();
  expect(count.requests).toBe(0);
  expect(hosts.flatMap(({ view }) => view.woken)).toEqual([]);
  await hosts[0].stop();
  const next = await start('i-4', ['i-2', 'i-3', 'i-4']);
  await next.events.step();
  await Promise.all([hosts[1].stop(), hosts[2].stop()]);
  expect(await next.listed()).toMatchObject([
    { id: 'a', outcome: 'ok' },
    { id: 'b', outcome: 'unknown' },
  ]);
  expect((await next.events.report())?.unanswered).toEqual(['i-2', 'i-3']);
});

it('an agent that sends no events is named, and is not asked again and again', async () => {
  const { hosts, settle, count } = await cluster('i-3');
  await settle();
  count.requests = 0;
  await settle();
  expect(count.requests).toBe(0);
  expect((await hosts[0].events.report())?.unanswered).toEqual(['i-3']);
});

it('a request without the key gets no events', async () => {
  const [one] = (await cluster()).hosts;
  spoolEvent(one.spool, begun('pause'));
  const got = await ask({ host: address, port: one.port }, 'GET', `/peer?nonce=${'a'.repeat(32)}&events=x`);
  expect(got.status).toBe(401);
  expect(got.body).not.toContain('alice');
});

it("a killed command's file stays until the log is saved, and the peers have it meanwhile", async () => {
  const { hosts, start, settle } = await cluster();
  const [one, two] = hosts;
  for (const path of [one.spool, one.log]) mkdirSync(path);
  // Above the kernel's highest pid.
  writeFileSync(join(one.spool, `${Date.now()}-4194305-a`), JSON.stringify([begun('a')]));
  writeFileSync(join(one.spool, 'torn'), '[{"id');
  await settle();
  expect(await two.listed()).toMatchObject([{ id: 'a', outcome: 'unknown' }]);
  expect(readdirSync(one.spool)).toHaveLength(2);
  rmSync(one.log, { recursive: true });
  await expect.poll(() => one.events.step().then(() => readdirSync(one.spool)), patiently).toEqual([]);
  expect(readEvents(one.log).map(({ id }) => id)).toContain('a');
  expect(await (await start('i-1', ['i-1'])).listed()).toMatchObject([{ id: 'a' }]);
});

it('takes in what ran without a daemon, also beside a damaged log', async () => {
  const [one] = (await cluster()).hosts;
  writeFileSync(one.log, '{"a');
  spoolEvent(one.lastingSpool, ended(begun('once')));
  expect(await one.listed()).toMatchObject([{ id: 'once', outcome: 'ok' }]);
});

it('records each process of a service once, with the reason', async () => {
  const [one] = (await cluster()).hosts;
  const name = 'db.service';
  const preparing = { sub: 'start-pre', startedAt: 0 };
  const starts = [
    ['a', 0],
    ['a', 0],
    ['b', 0],
    ['b', 1],
  ] as const;
  for (const [startedAt, [cold, restarts]] of starts.entries()) {
    const invocation = String(startedAt);
    const { facts } = one.agent;
    one.units[0] = { name, invocation, restarts, ...(restarts > 0 ? preparing : { startedAt }) } as UnitState;
    one.agent.facts = {
      ...facts,
      state: { ...facts.state, loaded: { [name]: { cold, hot: '', invocation } } },
    };
    await one.events.step();
  }
  expect(
    (await one.listed('restart'))?.map(({ summary }) => summary).filter((text) => text.startsWith(name)),
  ).toEqual([
    'db.service started',
    'db.service restarted',
    'db.service restarted with changed settings',
    'db.service had ended, and was restarted',
  ]);
});

it("a full log of the longest texts fits a peer's answer, and no kind displaces another", async () => {
  const [one, two] = (await cluster()).hosts;
  const long = '€'.repeat(2_000);
  for (const kind of eventKinds)
    for (let n = 0; n < 300; n += 1) one.events.record({ kind, summary: long, by: long });
  expect(await two.listed()).toHaveLength(keptEvents.commands);
  expect(await two.listed('alert')).toHaveLength(keptEvents.ofOtherKind);
});

it('copies merge in any order to the same log', async () => {
  const event = fc.record({
    id: fc.constantFrom('a', 'b', 'c'),
    at: fc.nat(3),
    kind: fc.constant('command'),
    summary: fc.string(),
    outcome: fc.constantFrom('running', 'unknown', 'ok'),
    endedAt: fc.option(fc.nat(3)),
  });
  const log = fc.array(fc.oneof(event, fc.jsonValue())).map(decodeEvents);
  await fc.assert(
    fc.property(log, log, log, (a, b, c) => {
      expect(mergeEvents(mergeEvents(a, b), c)).toEqual(mergeEvents(mergeEvents(c, b), a, b));
    }),
  );
});
