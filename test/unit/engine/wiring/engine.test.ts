/** The engine joins the phases: it remembers what must outlive the process, and nothing more often than needed. */
import { describe, expect, it } from 'vitest';
import type { CollectPorts } from '../../../../src/engine/facts/collect.ts';
import type { Adapters } from '../../../../src/engine/wiring/adapters.ts';
import { createEngine } from '../../../../src/engine/wiring/engine.ts';
import { OperatorError } from '../../../../src/model/errors.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { PauseRecord } from '../../../../src/model/state.ts';
import { agentConfig } from '../../../support/builders/daemon.ts';
import { record } from '../../../support/builders/mysql.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { file, stage } from '../../../support/engine/wants.ts';
import { facts } from '../../status/reports/sample.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 1_000 };

const setUp = () => {
  const host = new EngineHost();
  const { clock, files, units, packages, users, processes, sql, http } = host;
  const stores: string[] = [];
  const bugs: unknown[] = [];
  const ports: Partial<CollectPorts> = {
    store: (incarnation) => {
      stores.push(incarnation);
      return host.roles;
    },
  };
  const adapters = { clock, files, units, packages, users, processes, sql, http } as unknown as Adapters;
  const engine = createEngine({
    adapters,
    state: host.holder,
    ports: ports as CollectPorts,
    config: agentConfig(),
    online: true,
    env: { HOSTKEEL_FAULT: 'before:anything' },
    onBug: (error) => bugs.push(error),
  });
  const now = (over: Parameters<typeof facts>[0] = {}) =>
    facts({ at: clock.now(), state: host.state, ...over });
  return { host, engine, stores, bugs, now };
};

const wants = [stage('web', [file('/etc/web.conf', 'a=1\n')])];

describe('the engine', () => {
  it('plans the differences, applies and reports each step, and then has nothing to do', async () => {
    const { host, engine, now } = setUp();
    const said: string[] = [];
    const plan = engine.plan(wants, await engine.inspect(wants, ctx), now(), new Set());
    const outcome = await engine.apply(plan, ctx, { doing: (words) => said.push(words) });
    expect(outcome.changed).toBe(true);
    expect(host.files.tree.get('/etc/web.conf')?.content).toBe('a=1\n');
    expect(said.every((words) => words.startsWith('web: '))).toBe(true);
    expect(said.length).toBeGreaterThan(0);
    expect(engine.state().stages['web']?.result).toBe('completed');
    const again = engine.plan(wants, await engine.inspect(wants, ctx), now(), new Set());
    expect(again.stages.flatMap((s) => s.steps)).toEqual([]);
  });

  it('passes bugs to its callback, but not operator errors', async () => {
    const { host, engine, now, bugs } = setUp();
    const fail = async (error: Error) => {
      host.clock.advance(3_600_000);
      host.files.write = () => Promise.reject(error);
      const plan = engine.plan(wants, await engine.inspect(wants, ctx), now(), new Set());
      return (await engine.apply(plan, ctx)).stages[0]?.exit;
    };
    const bug = new TypeError('x is not a function');
    expect(await fail(bug)).toBe('bug');
    expect(await fail(new OperatorError('noperm', 'no', 'run it as root'))).toBe('noperm');
    expect(bugs).toEqual([bug]);
  });

  it('holds everything while paused', async () => {
    const { host, engine, now } = setUp();
    const state = { ...host.state, pause: { reason: 'look', by: 'ada', since: 1 } };
    const plan = engine.plan(wants, await engine.inspect(wants, ctx), now({ state }), new Set());
    expect(plan.stages.flatMap((s) => s.steps)).toEqual([]);
    expect((await engine.apply(plan, ctx)).changed).toBe(false);
    expect(host.files.tree.has('/etc/web.conf')).toBe(false);
  });

  it('writes into the record of the known incarnation, and into none before', async () => {
    const world = setUp();
    const { engine, stores, now } = world;
    const step = {
      id: 'web/store.create/writer/1',
      kind: 'store.create',
      key: 'writer/1',
      value: '{}',
      because: 'there is no writer yet',
    } as const;
    const claim = [stage('web', [{ kind: 'do', step }])];
    const { host } = world;
    const plan = engine.plan(claim, await engine.inspect(claim, ctx), now(), new Set());
    const before = await engine.apply(plan, ctx);
    expect(before.stages[0]).toMatchObject({
      result: 'failed',
      reason: expect.stringContaining('the role store cannot be written: the incarnation is not known'),
    });
    expect(stores).toEqual([]);
    await engine.remember(now());
    host.clock.advance(3_600_000);
    const later = engine.plan(claim, await engine.inspect(claim, ctx), now(), new Set());
    await engine.apply(later, ctx);
    expect(stores).toEqual(['abc']);
    expect(host.roles.entries.get('writer/1')).toBe('{}');
  });
});

describe('a pause of the cluster that this agent takes part in', () => {
  const word = { by: 'ada', reason: 'disks', instance: 'i-0a' };
  const kept = async (pause: Partial<PauseRecord>, numbers: readonly number[], left = 0) => {
    const { host, engine, now } = setUp();
    const said = host.clock.now().wall - 60_000;
    const [at, until] = [said, said + left].map((ms) => new Date(ms).toISOString()) as [string, string];
    await host.holder.update((s) => ({ ...s, pause: { reason: 'disks', by: 'ada', since: 1, ...pause } }));
    const told = record({ pauses: numbers.map((number) => ({ ...word, at, until, number })) });
    await engine.remember(now({ roles: known(told, host.clock.now()) }));
    return host.store.saved.pause !== undefined;
  };

  it.each([
    ['ends by a newer word, from any host', { word: 2 }, [1, 2, 3], false],
    ['lasts while its own is the newest', { word: 2 }, [1, 2], true],
    ['lasts while the record is older than it', { word: 2 }, [1], true],
    ['leaves a pause of this agent alone', {}, [1, 2, 3], true],
  ] as const)('%s', async (_what, pause, numbers, lasts) => {
    expect(await kept(pause, numbers)).toBe(lasts);
  });

  it.each([
    ['is under way', 120_000],
    ['is over by now', 30_000],
  ])('lasts if any host pauses the cluster again, and that %s', async (_what, ms) => {
    expect(await kept({ word: 2 }, [1, 2, 3], ms)).toBe(true);
  });
});

describe('the list of members', () => {
  const listed = (at: { wall: number; mono: number }, desired = 3) => {
    const { members } = facts();
    if (members.kind !== 'known') throw new Error('the sample has members');
    return known({ ...members.value, desired }, at);
  };

  it('is kept for the next process when it is new, or when it would look old', async () => {
    const { host, engine, now } = setUp();
    await engine.remember(now({ members: listed(host.clock.now()) }));
    expect(host.store.saved.members?.value.incarnation).toBe('abc');
    host.clock.advance(9 * 60_000);
    await engine.remember(now({ members: listed(host.clock.now()) }));
    expect(host.store.saves).toBe(1);
    await engine.remember(now({ members: listed(host.clock.now(), 5) }));
    expect(host.store.saves).toBe(2);
    host.clock.advance(10 * 60_000);
    await engine.remember(now({ members: listed(host.clock.now(), 5) }));
    expect(host.store.saves).toBe(3);
  });

  it('that was never read is not kept, and the last good one is', async () => {
    const { host, engine, now } = setUp();
    await engine.remember(now({ members: unknown('throttled') }));
    expect(host.store.saves).toBe(0);
    await engine.remember(now({ members: unknown('throttled', listed(host.clock.now())) }));
    expect(host.store.saves).toBe(1);
  });
});

describe('the list of voters', () => {
  it('is kept for a start without the store, once for each list', async () => {
    const { host, engine, now } = setUp();
    const read = now();
    if (read.roles.kind !== 'known') throw new Error('the sample has a record');
    const [entry] = read.roles.value.voters;
    if (entry === undefined) throw new Error('the sample has voters');
    await engine.remember(read);
    expect(host.store.saved.voters).toEqual({ incarnation: 'abc', entry });
    await engine.remember(now());
    await engine.remember(now({ roles: unknown('throttled') }));
    expect([host.store.saves, host.store.saved.voters?.entry]).toEqual([1, entry]);
    const next = { ...entry, number: entry.number + 1 };
    const roles = known({ ...read.roles.value, voters: [entry, next] }, host.clock.now());
    await engine.remember(now({ roles }));
    expect(host.store.saved.voters?.entry).toEqual(next);
  });
});
