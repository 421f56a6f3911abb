/** One round of questions: whatever fails is unknown with its last good answer, and nobody acts on an empty one. */
import { describe, expect, it } from 'vitest';
import { Collector } from '../../../../src/engine/facts/collect.ts';
import type { BoundService } from '../../../../src/engine/profile/bind.ts';
import type { ArbiterView } from '../../../../src/model/arbiter.ts';
import { lastKnown, unknown } from '../../../../src/model/reading.ts';
import { type AgentState, emptyState } from '../../../../src/model/state.ts';
import { encode } from '../../../../src/protocol/record/entries.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { freshMs } from '../../../../src/protocol/terms/types.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import { votersEntry, writerEntry } from '../../../support/builders/mysql.ts';
import { fakeMember } from '../../../support/fakes/cloud.ts';
import { type Collecting, collecting } from '../../../support/fakes/collector.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';

const signal = new AbortController().signal;
const ctx = { signal, deadlineMs: 50 };
const fresh = { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 };

const base = ({ collector }: Collecting, wake = false, now: AgentState = emptyState) =>
  collector.base(now, fresh, wake, ctx);

/** Who was asked since the last call. */
const asked = ({ peers }: Collecting): readonly string[] =>
  peers.calls.splice(0).flatMap((call) => call.asked);

describe('collecting facts', () => {
  it('asks for identity, members, secrets, roles and every other member', async () => {
    const world = collecting();
    const seen = await base(world);
    expect(lastKnown(seen.identity)?.value.instance).toBe('i-a');
    expect(lastKnown(seen.members)?.value.members.map((m) => m.id)).toEqual(['i-a', 'i-b', 'i-c']);
    expect(lastKnown(seen.secrets)?.value.version).toBe('v1');
    expect(seen.roles).toMatchObject({ kind: 'known', value: { writers: [], foreign: [] } });
    expect(new Set(world.stores)).toEqual(new Set(['first']));
    expect(seen.peers).toEqual([
      { instance: 'i-b', address: '10.0.0.2', status: fakeStatus('i-b', '10.0.0.2'), heardAt: seen.at.mono },
      { instance: 'i-c', address: '10.0.0.3', because: 'the connection was refused' },
    ]);
    expect(world.peers.calls).toMatchObject([
      { asked: ['i-b'], wake: false },
      { asked: ['i-c'], wake: false },
    ]);
  });

  it('shows what was read before it ends; of an earlier process that is the members alone', async () => {
    const first = collecting();
    const { members } = await base(first);
    const world = collecting({ ...emptyState, ...(members.kind === 'known' ? { members } : {}) });
    const known = () =>
      Object.entries(world.collector.latest).flatMap(([name, of]) =>
        'kind' in of && of.kind === 'known' ? [name] : [],
      );
    expect(known()).toEqual(['members']);
    const answered = Promise.withResolvers<void>();
    world.peers.ask = async () => {
      await answered.promise;
      return [];
    };
    const round = base(world);
    await expect.poll(known).toEqual(['identity', 'members', 'secrets', 'roles']);
    answered.resolve();
    await round;
  });

  it('asks again only for what is too old, and for who this host is only once', async () => {
    const world = collecting();
    await base(world);
    world.clock.advance(1_500);
    await base(world);
    expect(world.cloud.calls).toEqual(['identify', 'members']);
    expect(world.secrets.calls).toBe(1);
    expect(world.roles.calls).toHaveLength(2);
    world.clock.advance(600);
    await base(world);
    expect(world.cloud.calls).toEqual(['identify', 'members', 'members']);
  });

  it('reads the record again after a create, and everything when told so', async () => {
    const world = collecting();
    await base(world);
    world.collector.expireRoles();
    await base(world);
    expect(world.roles.calls).toHaveLength(2);
    expect(world.cloud.calls).toEqual(['identify', 'members']);
    world.collector.expireAll();
    await base(world);
    expect(world.cloud.calls).toEqual(['identify', 'members', 'identify', 'members']);
    expect(world.secrets.calls).toBe(2);
  });

  it('asks neither those who are gone nor those without an address', async () => {
    const world = collecting();
    world.cloud.put(fakeMember('i-b', '10.0.0.2', 'gone'));
    world.cloud.put({ id: 'i-c', lifecycle: 'joining', because: 'Pending', tags: {} });
    await base(world, true);
    expect(asked(world)).toEqual([]);
  });

  it('asks a voter that left the group while its machine may run: it may be the primary', async () => {
    const entry = votersEntry(['i-a', 'i-b', 'i-c']);
    const state: AgentState = { ...emptyState, voters: { incarnation: 'first', entry } };
    const world = collecting(state);
    world.cloud.put(fakeMember('i-b', '10.0.0.2', 'gone'));
    world.cloud.put({ ...fakeMember('i-c', '10.0.0.3', 'gone'), machine: 'terminated' });
    const { peers } = await base(world, false, state);
    expect(asked(world)).toEqual(['i-b']);
    expect(peers).toMatchObject([{ instance: 'i-b', status: { instance: 'i-b' } }]);
  });

  it('asks a voter that it never saw in a list: it was taken out of the group before this host came', async () => {
    const entry = votersEntry(['i-a', 'i-b', 'i-d']);
    const state: AgentState = { ...emptyState, voters: { incarnation: 'first', entry } };
    const world = collecting(state);
    await base(world, false, state);
    expect(asked(world)).toEqual(['i-b', 'i-c', 'i-d']);
    const other = { ...state, voters: { incarnation: 'before', entry } };
    await base(world, false, other);
    expect(asked(world)).toEqual(['i-b', 'i-c']);
  });

  it('asks voters of a zone for which the cloud has never answered it, in the group or out of it', async () => {
    const entry = votersEntry(['i-a', 'i-b', 'i-d']);
    const state: AgentState = { ...emptyState, voters: { incarnation: 'first', entry } };
    const world = collecting(state);
    const { address: _, ...bare } = fakeMember('i-b', '10.0.0.2');
    world.cloud.put({ ...bare, undescribed: true });
    world.cloud.list = { ...world.cloud.list, unanswered: ['i-d'] };
    await base(world, false, state);
    expect(asked(world).toSorted()).toEqual(['i-b', 'i-c', 'i-d']);
  });

  it('keeps each instance that the record names on the list, however many are gone', async () => {
    const holders = Array.from({ length: 40 }, (_, i) => `i-${i}`);
    const state: AgentState = { ...emptyState, holders };
    const world = collecting(state);
    world.cloud.list = { ...world.cloud.list, forgotten: holders };
    await base(world, false, state);
    world.clock.advance(60_000);
    const { members } = await base(world, false, state);
    const gone = lastKnown(members)?.value.members.filter(({ lifecycle }) => lifecycle === 'gone');
    expect(gone?.map(({ id }) => id).toSorted()).toEqual(holders.toSorted());
  });

  it('waits for a host without power no longer than what was read beside it stays fresh', async () => {
    const world = collecting();
    const waited: number[] = [];
    const ask = world.peers.ask.bind(world.peers);
    world.peers.ask = (peers, key, options, given) => {
      waited.push(given.deadlineMs);
      return ask(peers, key, options, given);
    };
    await world.collector.base(emptyState, fresh, false, { signal, deadlineMs: 12_000 });
    expect(waited).toHaveLength(2);
    expect(Math.max(...waited)).toBeLessThan(freshMs / 2);
  });

  it('wakes the peers without asking anything else', async () => {
    const world = collecting();
    const seen = await base(world);
    await world.collector.announce(seen, ctx);
    expect(world.peers.calls.slice(-2)).toMatchObject([
      { asked: ['i-b'], wake: true },
      { asked: ['i-c'], wake: true },
    ]);
    expect(world.cloud.calls).toEqual(['identify', 'members']);
  });

  it('measures the stability of the member list only by new readings', async () => {
    const world = collecting();
    await base(world);
    world.clock.advance(3_000);
    const after = await base(world);
    expect(after.stability.stableForMs).toBe(3_000);
    world.clock.advance(1_000);
    expect((await base(world)).stability.stableForMs).toBe(3_000);
  });
});

describe('a query that fails', () => {
  it.each(['throttled', 'unavailable', 'denied', 'silent'] as const)(
    'about the members (%s) keeps the last good list and asks the same peers',
    async (trouble) => {
      const world = collecting();
      const before = await base(world);
      world.clock.advance(5_000);
      world.cloud.trouble = trouble;
      asked(world);
      const after = await base(world);
      expect(after.members).toMatchObject({ kind: 'unknown', lastGood: lastKnown(before.members) });
      expect(after.stability.digest).toBe(before.stability.digest);
      expect(asked(world)).toEqual(['i-b', 'i-c']);
    },
  );

  it('about who this host is says so in the members, too', async () => {
    const world = collecting();
    world.cloud.trouble = 'unavailable';
    const seen = await base(world);
    expect(seen.members).toEqual({
      kind: 'unknown',
      because: 'the identity of this host is unknown: metadata: unavailable',
    });
    expect(seen.roles).toEqual({
      kind: 'unknown',
      because: 'the cluster has no incarnation yet: its members are unknown',
    });
    expect(world.roles.calls).toEqual([]);
    expect(seen.stability).toEqual({ digest: '', stableForMs: 0 });
  });

  it('about the members after a restart shows the list of before it', async () => {
    const first = collecting();
    const members = lastKnown((await base(first)).members);
    if (members === undefined) throw new Error('there is no list to remember');
    const world = collecting({ ...emptyState, members });
    world.cloud.trouble = 'throttled';
    const seen = await base(world);
    expect(seen.members).toMatchObject({ kind: 'unknown', lastGood: { value: { incarnation: 'first' } } });
    expect(new Set(world.stores)).toEqual(new Set(['first']));
  });

  it('about the secrets leaves the peers unasked and says why', async () => {
    const world = collecting();
    world.secrets.trouble = 'denied';
    const seen = await base(world);
    expect(seen.secrets).toEqual({
      kind: 'unknown',
      because: 'secretsmanager:GetSecretValue: denied',
      remedy: 'allow secretsmanager:GetSecretValue',
    });
    expect(seen.peers.map((p) => p.because)).toEqual([
      'the peer key has not been read yet',
      'the peer key has not been read yet',
    ]);
    expect(world.peers.calls).toEqual([]);
  });

  it('about the record keeps the last good one', async () => {
    const world = collecting();
    await base(world);
    world.clock.advance(2_000);
    world.roles.reading = { list: 'throttled' };
    expect((await base(world)).roles).toMatchObject({
      kind: 'unknown',
      because: 'ssm:GetParametersByPath: throttled',
      lastGood: { value: { writers: [] } },
    });
  });
});

it('each service is observed under its own name', async () => {
  const world = collecting();
  const seen = await base(world);
  const all = await world.collector.observe(seen, [boundService('mysql'), boundService('proxy')], ctx);
  expect(all.observed).toEqual({ mysql: { saw: 'mysql' }, proxy: { saw: 'proxy' } });
  expect(all.identity).toBe(seen.identity);
  expect(all.writability).toEqual({});
  expect(all).not.toHaveProperty('arbiter');
});

it('the view of the arbiter is available to all services', async () => {
  const world = collecting();
  const view = unknown<ArbiterView>('no leader');
  const arbiter: BoundService['arbiter'] = ({ observed }) =>
    observed['arbiter'] === undefined ? undefined : view;
  const closed = boundService('mysql', { publish: () => serverReport.write({ readOnly: true }) });
  const seen = await base(world);
  const all = await world.collector.observe(seen, [closed, boundService('arbiter', { arbiter })], ctx);
  expect(all).toMatchObject({
    arbiter: view,
    writability: { mysql: { open: false, since: seen.at.mono } },
    published: { mysql: { readOnly: true } },
  });
  world.clock.advance(700);
  const next = await world.collector.observe(await base(world), [closed], ctx);
  expect(next.writability).toEqual(all.writability);
});

it('a claim is known to be acknowledged since the first answers that make a majority', async () => {
  const world = collecting();
  const entries = [encode.voters(votersEntry(['i-a', 'i-b', 'i-c'])), encode.writer(writerEntry(4, 'i-a'))];
  for (const { key, value } of entries) world.roles.entries.set(key, value);
  const state: AgentState = { ...emptyState, acknowledged: { incarnation: 'first', epoch: 4, voters: 1 } };
  expect(await base(world, false, state)).not.toHaveProperty('claimed');
  world.peers.up.set('10.0.0.2', fakeStatus('i-b', '10.0.0.2', { acknowledged: 4 }));
  // On disk, and the others would still hear the older one.
  expect(await base(world, false, state)).not.toHaveProperty('claimed');
  world.collector.markPublished(state);
  world.clock.advance(700);
  const { claimed, at, peersAsked } = await base(world, false, state);
  expect(peersAsked).toBe(at.mono);
  expect(claimed).toEqual({ epoch: 4, mono: at.mono });
  world.clock.advance(700);
  world.peers.up.clear();
  expect((await base(world, false, state)).claimed).toEqual(claimed);
  const other: AgentState = { ...state, acknowledged: { incarnation: 'before', epoch: 4, voters: 1 } };
  const started = new Collector(world.ports, agentConfig(), other);
  started.markPublished(other);
  world.peers.up.set('10.0.0.2', fakeStatus('i-b', '10.0.0.2', { acknowledged: 4 }));
  expect(await started.base(other, fresh, false, ctx)).not.toHaveProperty('claimed');
});
