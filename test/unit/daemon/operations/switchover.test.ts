/** A switchover in the daemon: begun once, watched by what the cycles see, and its failure told until it is undone. */

import { describe, expect, it, vi } from 'vitest';
import { Inquirer } from '../../../../src/daemon/operations/inquiry.ts';
import { Switchover } from '../../../../src/daemon/operations/switchover.ts';
import { ranks } from '../../../../src/daemon/operations/switchover-causes.ts';
import type { ServicePorts } from '../../../../src/engine/profile/profile.ts';
import type { Answers } from '../../../../src/failover/switchover/blockers.ts';
import { Wakeups } from '../../../../src/host/clock/wakeups.ts';
import type { SwitchoverPlan, TakeoverAnswer } from '../../../../src/model/switchover.ts';
import { agentConfig, boundService, snapshotOf } from '../../../support/builders/daemon.ts';
import { recovery } from '../../../support/builders/role.ts';
import { place, plan, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

/** `catchesUpMs`: for how long the target has more than a moment's backlog. */
const setUp = (found: Partial<Answers> = {}, catchesUpMs = 0) => {
  const clock = new FakeClock();
  const caughtUpAt = clock.now().mono + catchesUpMs;
  const wakeups = new Wakeups(clock);
  const asked: SwitchoverPlan[] = [];
  const said: string[] = [];
  /** For each closing of the sessions, the takeovers that had been asked for. */
  const closedAfter: number[] = [];
  const answer = Promise.withResolvers<TakeoverAnswer>();
  const checkpoint = Promise.withResolvers<boolean>();
  const world: { given: SwitchoverCase } = { given: {} };
  const say = (_: object, message: string): void => void said.push(message);
  const orchestrator = boundService('orchestrator', {
    switchOver: (_facts, plan) => {
      asked.push(plan);
      return answer.promise;
    },
  });
  /** Read now. */
  const facts = () => {
    const at = clock.now();
    const { arbiter, ...facts } = switchoverInput(world.given).facts;
    const view = arbiter?.kind === 'known' ? { ...arbiter, value: { ...arbiter.value, asked: at } } : arbiter;
    return { ...facts, ...(view && { arbiter: view }), at, peersAsked: at.mono };
  };
  const mysql = boundService('mysql', { errantFinder: () => switchoverInput(world.given).errant });
  const agent = {
    assembled: { config: agentConfig(), services: [mysql, orchestrator] } as never,
    get facts() {
      return facts();
    },
    get status() {
      return switchoverInput(world.given).own;
    },
  };
  const inquirer = new Inquirer({ clock, wakeups, agent });
  const switchover = new Switchover({
    inquirer: {
      ask: async () => ({
        complete: true,
        blockers: [],
        behind: false,
        ...(clock.now().mono < caughtUpAt && { catchesUp: true }),
        ...found,
      }),
      checkpoint: () => checkpoint.promise,
      closeSessions: async () => void closedAfter.push(asked.length),
      during: (plan, takeover) => inquirer.during(plan, takeover),
    },
    clock,
    log: { debug: say, info: say, warn: say, error: say },
    wakeups,
    agent,
    service: {} as ServicePorts,
    cycle: async () => snapshotOf(undefined, { facts: facts() }),
  });
  const answered = async (with_: TakeoverAnswer): Promise<void> => {
    answer.resolve(with_);
    await new Promise((resolve) => setImmediate(resolve));
  };
  return { clock, world, switchover, asked, said, answered, inquirer, checkpoint, closedAfter };
};

const refused = { kind: 'failed', because: 'Orchestrator answered 500: a hook' } as const;

describe('a switchover to a host whose agent has just changed something', () => {
  const changed = { told: { 'i-2': { status: { governor: { well: false, wants: [] } } } } };

  it('begins once that agent has checked the change', async () => {
    const { switchover, world, asked } = setUp();
    world.given = changed;
    const asking = switchover.ask('i-2', true);
    await Promise.resolve();
    world.given = {};
    expect([(await asking).reasons, asked.length]).toEqual([[], 1]);
  });

  it('is refused if the changes go on for 3 s', async () => {
    const { switchover, world, clock } = setUp();
    world.given = changed;
    const from = clock.now().mono;
    const { reasons } = await switchover.ask('i-2', true);
    expect(reasons[0]?.because).toContain('has just changed something');
    expect(clock.now().mono - from).toBe(3_000);
  });
});

describe('a switchover to a replica with a backlog', () => {
  it('is refused, and names the way to accept the stall', async () => {
    const { switchover, asked } = setUp({ behind: true });
    const { reasons } = await switchover.ask(undefined, true);
    expect(reasons).toEqual([
      { because: expect.stringContaining('more than 2 s'), remedy: expect.stringContaining('--force') },
    ]);
    expect(asked).toEqual([]);
  });

  it('begins when it is forced, or the host leaves', async () => {
    const forced = setUp({ behind: true });
    const leaving = setUp({ behind: true });
    await forced.switchover.ask(undefined, true, true);
    leaving.world.given = { self: 'i-1' };
    await leaving.switchover.start(undefined, { ...ranks.urgent, onlyFromHere: true });
    expect([forced.asked.length, leaving.asked.length]).toEqual([1, 1]);
  });

  it.each([
    ['once that is nearly applied', 1_500, false, 1_500],
    ['after 5 s, if it is short and does not shrink', 60_000, false, 5_000],
    ['at once, if it is forced', 60_000, true, 0],
  ])('stops the writes %s', async (_, catchesUpMs, force, waitedMs) => {
    const { switchover, asked, clock } = setUp({}, catchesUpMs);
    const from = clock.now().mono;
    await switchover.ask(undefined, true, force);
    expect([asked.length, clock.now().mono - from]).toEqual([1, waitedMs]);
  });
});

it('a switchover goes to the replica with a copy of the slot, and to another only by force', async () => {
  const { switchover, world } = setUp();
  const has = { server: { failoverSlots: ['cdc'] } };
  world.given = { told: { 'i-1': has, 'i-3': has } };
  expect(await switchover.ask(undefined, false)).toMatchObject({ decision: 'plan', to: place('i-3') });
  expect(await switchover.ask('i-2', true)).toMatchObject({ decision: 'refuse' });
  expect((await switchover.ask('i-2', false, true)).sentences[0]).toContain('slot cdc');
});

describe('a switchover', () => {
  it('for a host that leaves does not move the writes of its successor', async () => {
    const { switchover, asked, world } = setUp();
    world.given = { self: 'i-3' };
    expect(await switchover.ask(undefined, false)).toMatchObject({ decision: 'plan', from: place('i-1') });
    expect(await switchover.start(undefined, { ...ranks.forced, onlyFromHere: true })).toMatchObject({
      decision: 'refuse',
    });
    expect(asked).toEqual([]);
  });

  it('has the primary watch the takeover until it is answered', async () => {
    const { switchover, inquirer, answered } = setUp();
    await switchover.ask(undefined, true);
    expect(inquirer.current).toMatchObject({ from: 'i-1', begun: true });
    await answered(refused);
    expect(inquirer.current).toBeUndefined();
  });

  it('has the sessions closed before a takeover, and not for a plan or a refusal', async () => {
    const { switchover, closedAfter } = setUp();
    const blocked = setUp({ behind: true });
    await switchover.ask(undefined, false);
    await switchover.ask(undefined, true);
    await blocked.switchover.ask(undefined, true);
    expect([closedAfter, blocked.closedAfter]).toEqual([[0], []]);
  });

  it('is only planned unless confirmed', async () => {
    const { switchover, asked } = setUp();
    const report = await switchover.ask('i-2', false);
    expect(report).toMatchObject({ decision: 'plan', to: place('i-2') });
    expect(report).not.toHaveProperty('begun');
    expect(asked).toEqual([]);
    expect(() => switchover.progress()).toThrow('has not started a switchover');
  });

  it('does not start if there is an objection', async () => {
    const { switchover, asked } = setUp();
    expect(await switchover.ask('i-9', true)).toMatchObject({ decision: 'refuse' });
    expect(asked).toEqual([]);
  });

  it('refuses a target with transactions that the primary lacks', async () => {
    const { switchover, asked, world } = setUp();
    world.given = { told: { 'i-2': { server: { executed: 'b' } } } };
    expect(await switchover.ask('i-2', true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: expect.stringContaining('which the primary lacks: b') }],
    });
    expect(asked).toEqual([]);
  });

  it('goes as it was planned, once, and is watched', async () => {
    const { switchover, asked, clock, said, answered } = setUp();
    expect(await switchover.ask(undefined, true)).toMatchObject({ begun: { steps: [], elapsedMs: 0 } });
    expect(asked).toMatchObject([{ epoch: 1, from: place('i-1'), to: place('i-2') }]);
    expect(await switchover.ask('i-3', true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: 'a switchover to i-2 is under way' }],
    });
    expect(asked).toHaveLength(1);
    clock.advance(2_300);
    await answered({ kind: 'done' });
    expect(switchover.progress()).toMatchObject({ begun: { steps: ['answered'], elapsedMs: 2_300 } });
    expect(said.at(-1)).toBe('the takeover by i-2 is done');
    expect(switchover.failed()).toBeUndefined();
  });

  it('that failed is published for a minute', async () => {
    const { switchover, clock, world, answered } = setUp();
    await switchover.ask(undefined, true);
    expect(switchover.failed()).toBeUndefined();
    world.given = { told: { 'i-1': { server: { readOnly: true } } } };
    await answered(refused);
    expect(switchover.failed()).toBe(1);
    expect(switchover.progress()).toMatchObject({ begun: { result: 'failed', answer: refused } });
    clock.advance(59_999);
    expect(switchover.failed()).toBe(1);
    clock.advance(1);
    expect(switchover.failed()).toBeUndefined();
  });

  it('that failed is no longer published once it is undone: a later read_only is deliberate', async () => {
    const { switchover, clock, world, answered } = setUp();
    await switchover.ask(undefined, true);
    await answered(refused);
    clock.advance(4_999);
    expect(switchover.failed()).toBe(1);
    clock.advance(1);
    expect(switchover.failed()).toBeUndefined();
    world.given = { told: { 'i-1': { server: { readOnly: true } } }, seen: { 'i-1': { readOnly: true } } };
    expect(switchover.failed()).toBeUndefined();
  });

  it('with an uncertain result is not published as failed', async () => {
    const { switchover, answered } = setUp();
    await switchover.ask(undefined, true);
    await answered({ kind: 'doubt', because: 'timeout' });
    expect(switchover.failed()).toBeUndefined();
    expect(switchover.progress().begun).not.toHaveProperty('result');
  });

  it('that is in doubt has failed as soon as that is seen, and is undone like any other', async () => {
    const { switchover, answered, world, clock, said } = setUp();
    await switchover.ask(undefined, true);
    await answered({ kind: 'doubt', because: 'timeout' });
    const nobody = recovery('r1', 'i-1', undefined, { endedAt: 'then', successful: false });
    world.given = { recoveries: [nobody], told: { 'i-1': { server: { readOnly: true } } } };
    clock.advance(1);
    expect(switchover.failed()).toBe(1);
    expect(switchover.progress()).toMatchObject({ begun: { result: 'failed', answer: { kind: 'failed' } } });
    expect(said.at(-1)).toBe('the takeover by i-2 has failed: recovery r1 found no successor');
  });

  it('that never made the primary read-only is not published as failed', async () => {
    const { switchover, answered, clock } = setUp();
    await switchover.ask(undefined, true);
    await answered({ kind: 'doubt', because: 'timeout' });
    clock.advance(60_000);
    expect(switchover.failed()).toBeUndefined();
    clock.advance(5_000);
    expect(switchover.progress()).toMatchObject({ begun: { result: 'failed', steps: ['undone'] } });
  });
});

describe('a switchover from a primary that checkpoints first', () => {
  const reporting = (checkpoint: { running: boolean; doneFor?: string }, more = {}): SwitchoverCase => ({
    told: {
      'i-1': { status: { ballot: {} }, server: { elects: 'first', checkpoint, ...more } },
      'i-2': { status: { ballot: {} }, server: { elects: 'first' } },
      'i-3': { status: { ballot: {} }, server: { elects: 'first' } },
    },
  });

  const checkpointing = async (found: Partial<Answers> = {}) => {
    const made = setUp(found);
    made.world.given = reporting({ running: true });
    expect(await made.switchover.ask('i-2', true)).toMatchObject({ begun: { steps: ['checkpointing'] } });
    return made;
  };

  it('is ordered when the checkpoint ends, however late, and though nobody watches', async () => {
    const { switchover, checkpoint, clock } = await checkpointing();
    clock.advance(3_600_000);
    expect([switchover.order(), switchover.target]).toEqual([undefined, undefined]);
    expect(await switchover.ask('i-3', true)).toMatchObject({ decision: 'refuse' });
    checkpoint.resolve(true);
    await vi.waitFor(() => expect(switchover.order()).toMatchObject({ to: 'i-2' }));
  });

  it.each([
    ['the checkpoint stands still', false, {}, 'does not complete a checkpoint'],
    ['the successor has fallen behind meanwhile', true, { behind: true }, 'more than 2 s'],
  ])('changes nothing if %s', async (_, isDone, found, because) => {
    const { switchover, checkpoint } = await checkpointing(found);
    checkpoint.resolve(isDone);
    const answer = { kind: 'failed', because: expect.stringContaining(because) };
    await vi.waitFor(() => expect(switchover.progress().begun?.answer).toMatchObject(answer));
    expect([switchover.order(), switchover.failed()]).toEqual([undefined, undefined]);
  });

  it('gives way to a forced one', async () => {
    const { switchover, checkpoint } = await checkpointing();
    await switchover.ask('i-3', true, true);
    checkpoint.resolve(true);
    await new Promise((resolve) => setImmediate(resolve));
    expect(switchover.order()).toMatchObject({ to: 'i-3', force: true });
  });

  it('waits for as long as the primary reports its checkpoint running', async () => {
    const { inquirer, world, clock } = setUp();
    world.given = reporting({ running: true });
    const done = inquirer.checkpoint(plan);
    const end = clock.now().mono + 60_000;
    while (clock.now().mono < end && inquirer.current) await Promise.resolve();
    world.given = reporting({ running: false, doneFor: inquirer.current?.id ?? '' });
    expect([await done, inquirer.current]).toEqual([true, undefined]);
  });

  it.each([
    ['has only finished an earlier one', reporting({ running: false, doneFor: 'earlier' })],
    ['has a stalled disk', reporting({ running: true }, { diskStalled: true })],
  ])('does not wait for a primary that %s', async (_, given) => {
    const { inquirer, world } = setUp();
    world.given = given;
    expect(await inquirer.checkpoint(plan)).toBe(false);
  });
});
