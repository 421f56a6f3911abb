/** The voters are asked together and the first majority counts; the store is asked when they do not prove it. */
import { describe, expect, it } from 'vitest';
import { type RenewalSources, requestRenewal } from '../../../src/guard/renewal.ts';
import { systemClock } from '../../../src/host/clock/system.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { unknown } from '../../../src/model/reading.ts';
import type { RoleRecord } from '../../../src/model/roles.ts';
import type { AgentState } from '../../../src/model/state.ts';
import { decodeRecord, encode } from '../../../src/protocol/record/entries.ts';
import type { Peers } from '../../../src/providers/peers/port.ts';
import * as by from '../../support/builders/mysql.ts';
import { acknowledged, living, stateWith } from '../../support/builders/mysql-stages.ts';
import { watched } from '../../support/failover/closing-units.ts';
import { guardedServer } from '../../support/fakes/guard.ts';
import { FakePeers, fakeStatus } from '../../support/fakes/peers.ts';
import { FakeRoles } from '../../support/fakes/roles.ts';

const status = (id: string, epoch = 1) =>
  fakeStatus(id, by.addressOf(id), { incarnation: 'inc-1', acknowledged: epoch, voters: 1 });

const setUp = (deadlineMs = 200) => {
  const peers = new FakePeers();
  const store = new FakeRoles();
  const put = (epoch: number): void => {
    const { key, value } = encode.writer(by.writerEntry(epoch, 'i-1'));
    store.entries.set(key, value);
  };
  put(1);
  const world: {
    facts: Facts;
    state: AgentState;
    peers: Peers;
    service?: NonNullable<RenewalSources['service']>;
  } = { facts: living('i-1'), state: stateWith(), peers };
  const ask = () =>
    requestRenewal(
      guardedServer({ epoch: 1 }),
      world.facts,
      {
        clock: systemClock(),
        state: () => world.state,
        cluster: 'orders',
        environment: watched,
        witnesses: {
          peers: world.peers,
          store: () => store,
          decode: decodeRecord,
          ...(world.service === undefined ? {} : { service: world.service }),
        },
      },
      deadlineMs,
    );
  const up = (id: string, epoch = 1): void => void peers.up.set(by.addressOf(id), status(id, epoch));
  return { ask, up, put, peers, store, world };
};

/** Answers of one address never come. */
const hanging = (peers: Peers, address: string): Peers => ({
  ask: (list, key, options, ctx) =>
    list.some((p) => p.address === address)
      ? new Promise(() => undefined)
      : peers.ask(list, key, options, ctx),
});

describe('a renewal', () => {
  it('comes from the first majority: a hung voter costs nothing, and the store is not asked', async () => {
    const { ask, up, store, peers, world } = setUp(4_000);
    up('i-2');
    world.peers = hanging(peers, by.addressOf('i-3'));
    const started = performance.now();
    expect(await ask()).toEqual({ kind: 'proved', because: '2 of 3 voters know no higher epoch' });
    expect(performance.now() - started).toBeLessThan(1_900);
    expect(store.calls).toEqual([]);
    expect(peers.calls).toEqual([{ asked: ['i-2'], wake: false, lease: 1 }]);
  });

  it('is asked from the store when no majority answers', async () => {
    const { ask, store } = setUp();
    expect(await ask()).toEqual({ kind: 'proved', because: 'writer/1 is the highest in the role store' });
    expect(store.calls).toEqual([{ verb: 'get', key: 'writer/2' }]);
  });

  it('is not granted by a store that lacks this host’s epoch, unless that was read from it before', async () => {
    const { ask, store, world } = setUp();
    store.entries.clear();
    const remembered = { incarnation: 'inc-1', entry: by.votersEntry() };
    world.facts = living('i-1', { roles: unknown<RoleRecord>('the store was silent') });
    world.state = { ...world.state, voters: remembered };
    const because = expect.stringContaining('the role store shows writer/0, which is older than 1');
    expect(await ask()).toMatchObject({ kind: 'none', because });
    expect(store.calls.map(({ key }) => key)).toEqual(['writer/1', 'writer/2']);
  });

  it('is not granted by a store whose answers may lack the next epoch', async () => {
    const { ask, store } = setUp();
    Object.assign(store, { lags: true });
    expect(await ask()).toMatchObject({
      kind: 'none',
      because: expect.stringContaining('1 of 3 voters of list 1 answer'),
    });
    expect(store.calls).toEqual([]);
  });

  it('is granted by voters that adopted a new list before this host read it', async () => {
    const { ask, store, peers } = setUp();
    Object.assign(store, { lags: true });
    const told = fakeStatus('i-2', by.addressOf('i-2'), { incarnation: 'inc-1', acknowledged: 1, voters: 2 });
    peers.up.set(by.addressOf('i-2'), told);
    expect((await ask()).kind).toBe('none');
    const { key, value } = encode.voters({ ...by.votersEntry(['i-1', 'i-2']), number: 2 });
    store.entries.set(key, value);
    expect(await ask()).toEqual({ kind: 'proved', because: '2 of 2 voters know no higher epoch' });
  });

  it('fails if the next epoch has a format that this version cannot read', async () => {
    const { ask, store } = setUp();
    store.entries.set('writer/2', '{"v":9}');
    const because = expect.stringContaining('writer/2 in the role store was written by a newer version');
    expect(await ask()).toMatchObject({ kind: 'none', because });
  });

  it('is asked from the store while the voters hang, well before the deadline', async () => {
    const { ask, world } = setUp();
    world.peers = { ask: () => new Promise(() => undefined) };
    expect((await ask()).kind).toBe('proved');
  });

  it('is not granted when nobody answers and the store throttles', async () => {
    const { ask, store } = setUp();
    store.reading = { get: 'throttled' };
    expect(await ask()).toMatchObject({
      kind: 'none',
      because: expect.stringMatching(/^1 of 3 voters of list 1 answer, .*; the role store: .*throttl/i),
    });
  });

  it('is not granted at the deadline when everything hangs', async () => {
    const { ask, store, world } = setUp();
    world.peers = { ask: () => new Promise(() => undefined) };
    store.get = () => new Promise(() => undefined);
    const started = performance.now();
    expect(await ask()).toEqual({
      kind: 'none',
      because: 'the lease renewal timed out: no answer within 200 ms',
    });
    expect(performance.now() - started).toBeLessThan(400);
  });

  it('is refuted by one voter, by the store, or by what this host has acknowledged meanwhile', async () => {
    const higher = { kind: 'higher', epoch: 2 };
    const voter = setUp();
    voter.up('i-3', 2);
    expect(await voter.ask()).toMatchObject(higher);
    const store = setUp();
    store.put(2);
    expect(await store.ask()).toMatchObject(higher);
    const own = setUp();
    own.world.state = stateWith({ acknowledged: { ...acknowledged, epoch: 2 } });
    expect(await own.ask()).toMatchObject(higher);
    expect([own.peers.calls, own.store.calls]).toEqual([[], []]);
  });

  it('does not count what was acknowledged in another incarnation', async () => {
    const { ask, up, world } = setUp();
    up('i-2');
    world.state = stateWith({ acknowledged: { ...acknowledged, incarnation: 'inc-0', epoch: 9 } });
    expect(await ask()).toMatchObject({ because: expect.stringContaining('role store') });
  });

  it('does without the voters while the key for asking them is not there', async () => {
    const { ask, up, world, peers } = setUp();
    up('i-2');
    world.facts = living('i-1', { secrets: unknown('denied') });
    expect((await ask()).kind).toBe('proved');
    expect(peers.calls).toEqual([]);
  });

  it('is asked from the voters that are remembered while the store is unreachable, of this incarnation alone', async () => {
    const { ask, up, world } = setUp();
    up('i-2');
    const roles = unknown<RoleRecord>('the store is silent');
    const remembered = (incarnation: string) => {
      world.facts = living('i-1', { roles });
      world.state = { ...world.state, voters: { incarnation, entry: by.votersEntry() } };
    };
    remembered('inc-1');
    expect((await ask()).kind).toBe('proved');
    remembered('inc-0');
    expect((await ask()).kind).toBe('none');
  });

  it('fails if nothing would fence the server without the agent, but still detects a higher epoch', async () => {
    const { ask, up, world } = setUp();
    up('i-2');
    const masked = { load: 'masked', start: [], stopPost: [] } as const;
    world.service = { units: { commands: async () => [masked] } };
    const because = expect.stringContaining('hostkeel-close.service is masked');
    await ask();
    expect(await ask()).toMatchObject({ kind: 'none', because });
    up('i-2', 2);
    expect(await ask()).toMatchObject({ kind: 'higher' });
  });

  it('is not granted before the voters are known', async () => {
    const { ask, world } = setUp();
    world.facts = living('i-1', { roles: unknown('the store is silent') });
    expect(await ask()).toEqual({ kind: 'none', because: 'this agent has not read the list of voters yet' });
  });
});
