/** The message that a broker has to take and deliver, and the start that waits for it. */
import * as fc from 'fast-check';
import { expect, it, vi } from 'vitest';
import { known } from '../../../../../src/model/reading.ts';
import { describeText, Secret } from '../../../../../src/model/secret.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { type Canary, packetOf } from '../../../../../src/services/common/canary.ts';
import { needsCanary } from '../../../../../src/services/common/desired-canary.ts';
import { messageCanary } from '../../../../../src/services/pulsar/broker/canary.ts';
import { canaryPoliciesPath, canaryTopics } from '../../../../../src/services/pulsar/broker/canary-topics.ts';
import { desired } from '../../../../../src/services/pulsar/broker/desired.ts';
import { byNewFiles } from '../../../../../src/services/pulsar/broker/token.ts';
import * as by from '../../../../support/builders/broker.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { within } from '../../../../support/contract/limits.ts';
import { FakeLines, type FakeService } from '../../../../support/fakes/lines.ts';
import { instant } from '../../../../support/membership/build.ts';
import { fakeBroker } from '../../../../support/pulsar/talkers.ts';

const tried = async (service: FakeService, token?: Secret, deadlineMs = 20) => {
  const lines = new FakeLines().on('10.0.0.1:6650', service);
  const broker = { name: '10.0.0.1:8080', host: '10.0.0.1', port: 6650 };
  return { canary: await messageCanary(lines, broker, { wall: 1e12, token }, within(deadlineMs)), lines };
};

it.each([
  ['delivers', { kind: 'done' }],
  ['refuses', { kind: 'refused', because: 'no ledger' }],
  ['holds', { kind: 'hangs', because: 'no receipt for a message within 0.02 s' }],
  ['throttles', { kind: 'hangs', because: 'no receipt for a second message within 0.02 s' }],
  ['only receipts', { kind: 'hangs', because: 'no delivery of a message within 0.02 s' }],
  ['delivers another', { kind: 'hangs', because: 'no delivery of a message within 0.02 s' }],
] as const)('a broker that %s', async (send, canary) => {
  expect((await tried(fakeBroker({ send }))).canary).toEqual(canary);
});

it.each([
  ['refuses', { kind: 'refused', because: 'too many lookups' }],
  ['holds', { kind: 'hangs', because: 'no answer to a lookup within 0.02 s' }],
] as const)('a broker that would deliver, and %s lookups', async (lookups, canary) => {
  expect((await tried(fakeBroker({ lookups }))).canary).toEqual(canary);
});

it('shows a token of any length, which stays a secret until it is sent', async () => {
  for (const length of [1, 100, 128, 20_000]) {
    const value = 'Z'.repeat(length);
    const { canary, lines } = await tried(fakeBroker({ tokens: [value] }), new Secret('token', '1', value));
    expect(canary).toEqual({ kind: 'done' });
    expect(describeText(lines.calls[0]?.login ?? [])).not.toContain('Z');
  }
  expect((await tried(fakeBroker({ tokens: [] }))).canary).toEqual({ kind: 'barred' });
});

it('does not mistake noise for a delivered message', async () => {
  const noise = fc
    .uint8Array({ maxLength: 40 })
    .map((bytes) => packetOf(packetOf(Buffer.from(bytes))).toString('latin1'));
  await fc.assert(
    fc.property(noise, async (text) => {
      const said = [text];
      expect((await tried({ says: () => said.pop() ?? '' }, undefined, 1)).canary.kind).not.toBe('done');
    }),
  );
});

it('holds a start until its canary has passed, and asks for none once that is noted', () => {
  const stages = (canary: Canary) =>
    desired(by.input({ zookeeper: ['zk:2181'] }, []), facts(), by.observed({ canary }));
  const waiting = stages({ kind: 'refused', because: 'no ledger' });
  expect(waiting[0]?.wants.at(-1)).toMatchObject({ kind: 'wait', scope: 'local', because: 'no ledger' });
  expect(waiting.map(({ name }) => name)).not.toContain('broker/served');
  const done = stages({ kind: 'done' });
  expect(done[0]?.wants.at(-1)?.kind).toBe('unit');
  const [note] = done.find(({ name }) => name === 'broker/served')?.wants ?? [];
  const notes = note?.kind === 'do' && note.step.kind === 'state.note' ? note.step.notes : undefined;
  const state = { ...emptyState, notes: notes ?? {} };
  const isOpen = (more = {}) => needsCanary('broker', state, known(by.unit(more), instant(0)));
  expect([isOpen(), isOpen({ invocation: 'a later start' })]).toEqual([false, true]);
});

it.each([0, 2, 32])('writes to the first topic that the broker owns, when others own %i', async (taken) => {
  const broker = { name: '10.0.0.1:8080', host: '10.0.0.1', port: 6650 };
  const topics = canaryTopics(broker.name, by.observed().zookeeper.nodes);
  const ownerOf = (topic: string) =>
    `pulsar://${topics.slice(0, taken).includes(topic) ? 110 : 10}.0.0.1:6650`;
  const { says } = fakeBroker({ ownerOf }) as Extract<FakeService, object>;
  const heard = vi.fn(says);
  const lines = new FakeLines().on('10.0.0.1:6650', { says: heard });
  expect(await messageCanary(lines, broker, { wall: 1e12, token: undefined, topics }, within(20))).toEqual({
    kind: 'done',
  });
  const used = heard.mock.calls
    .join()
    .match(/persistent:[\w/.:-]+/g)
    ?.at(-1);
  expect(used).toBe(topics[taken] ?? 'persistent://pulsar/10.0.0.1:8080/hostkeel');
});

it('creates its namespace where it is let in, and passes no start on the heartbeat topic meanwhile', () => {
  const { data = {}, children = {} } = by.observed().zookeeper.nodes ?? {};
  const { [canaryPoliciesPath]: _, ...others } = data;
  const zookeeper = { problems: [], nodes: { data: others, children } };
  const state = { ...emptyState, notes: { 'broker.served': { done: true } } };
  const outcome = (canary?: Canary) => {
    const stages = desired(
      by.input(),
      facts(1, { state }),
      by.observed({ zookeeper, ...(canary && { canary }) }),
    );
    return [stages[0]?.wants.at(-1)?.kind, stages.at(-1)?.name];
  };
  expect(outcome({ kind: 'done' })).toEqual(['wait', 'broker/canary']);
  expect(outcome({ kind: 'barred' })).toEqual(['unit', 'broker/served']);
  // A start that an earlier agent has passed.
  expect(outcome()).toEqual(['unit', 'broker/canary']);
});

it('needs no turn for new settings once it has failed its canary for the whole timeout', () => {
  const restart = (failures: number, canary: Canary) => {
    const state = {
      ...emptyState,
      stages: { broker: { result: 'waiting', reason: '', at: 0, failures, changed: [] } },
    } as const;
    const [stage] = desired(by.input(), facts(1, { state }), by.observed({ canary }));
    return stage?.wants.find((want) => want.kind === 'unit')?.restart;
  };
  const hangs = { kind: 'hangs', because: 'no producer' } as const;
  expect([restart(0, hangs), restart(1, { kind: 'done' }), restart(1, hangs)]).toEqual([
    'governed',
    'governed',
    'free',
  ]);
});

const providers = { authenticationProviders: 'com.example.Kerberos' };
const lockedOut = { settings: providers, hasToken: true, changed: ['broker.conf'], done: true };

it.each([
  ['refuse the token with which it got in', lockedOut, 'refused'],
  ['ask for a login of no kind', { ...lockedOut, settings: {}, hasToken: false }, 'refused'],
  ['ask for a login for which it has no token', { ...lockedOut, hasToken: false }, 'barred'],
  ['keep it out as the old ones did', { ...lockedOut, done: false }, 'barred'],
  ['are the old ones', { ...lockedOut, changed: [] }, 'barred'],
])('holds against a start only files that lock the agent out: those that %s', (_, given, kind) => {
  const { settings, hasToken, changed, done } = given;
  const token = { username: 'admin', password: new Secret('token', '1', 'x') };
  const secrets = known(
    { name: 's', version: '1', credentials: hasToken ? { 'pulsar-admin': token } : {} },
    instant(0),
  );
  const stages = { broker: { result: 'waiting', reason: '', at: 0, failures: 0, changed } } as const;
  const state = { ...emptyState, stages, notes: { 'broker.served': { invocation: 'before', done } } };
  expect(byNewFiles(by.input({ settings }), { secrets, state }, { kind: 'barred' }).kind).toBe(kind);
});
