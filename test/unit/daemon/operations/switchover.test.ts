/** A switchover in the daemon: begun once, watched by what the cycles see, and its failure told until it is undone. */

import { describe, expect, it, vi } from 'vitest';
import { Inquirer } from '../../../../src/daemon/operations/inquiry.ts';
import { Switchover } from '../../../../src/daemon/operations/switchover.ts';
import { ranks } from '../../../../src/daemon/operations/switchover-causes.ts';
import { Wakeups } from '../../../../src/host/clock/wakeups.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Answers } from '../../../../src/operations/switchover/blockers.ts';
import { agentConfig, boundService, snapshotOf } from '../../../support/builders/daemon.ts';
import { now, openedEntry, record, writerEntry } from '../../../support/builders/mysql.ts';
import { place, plan, type SwitchoverCase, switchoverInput } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

/** `catchesUpMs`: for how long the target has more than a moment's backlog. */
const setUp = (found: Partial<Answers> = {}, catchesUpMs = 0) => {
  const clock = new FakeClock();
  const caughtUpAt = clock.now().mono + catchesUpMs;
  const wakeups = new Wakeups(clock);
  const said: string[] = [];
  const checkpoint = Promise.withResolvers<boolean>();
  const world: { given: SwitchoverCase } = { given: {} };
  const say = (_: object, message: string): void => void said.push(message);
  /** Read now. */
  const facts = () => {
    const at = clock.now();
    const { arbiter, ...facts } = switchoverInput(world.given).facts;
    const view = arbiter?.kind === 'known' ? { ...arbiter, value: { ...arbiter.value, asked: at } } : arbiter;
    return { ...facts, ...(view && { arbiter: view }), at, peersAsked: at.mono };
  };
  const mysql = boundService('mysql', { errantFinder: () => switchoverInput(world.given).errant });
  const agent = {
    assembled: { config: agentConfig(), services: [mysql] } as never,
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
    },
    clock,
    log: { debug: say, info: say, warn: say, error: say },
    wakeups,
    agent,
    cycle: async () => snapshotOf(undefined, { facts: facts() }),
  });
  /** The target gives the order up. `primary`: what the old primary's agent then reports. */
  const declined = (primary = {}): void => {
    world.given = {
      told: { 'i-1': { server: primary }, 'i-2': { server: { declined: switchover.order()?.id ?? '' } } },
    };
  };
  return { clock, world, switchover, said, declined, inquirer, checkpoint };
};

describe('a switchover to a host whose agent has just changed something', () => {
  const changed = { told: { 'i-2': { status: { governor: { well: false, wants: [] } } } } };

  it('begins once that agent has checked the change', async () => {
    const { switchover, world } = setUp();
    world.given = changed;
    const asking = switchover.ask('i-2', true);
    await Promise.resolve();
    world.given = {};
    expect([(await asking).reasons, switchover.order()?.to]).toEqual([[], 'i-2']);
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
  it('is refused', async () => {
    const { switchover } = setUp({ behind: true });
    const { reasons } = await switchover.ask(undefined, true);
    expect(reasons).toEqual([
      { because: expect.stringContaining('more than 2 s'), remedy: 'try again when it has caught up' },
    ]);
    expect(switchover.order()).toBeUndefined();
  });

  it('begins when it is forced, or the host leaves', async () => {
    const forced = setUp({ behind: true });
    const leaving = setUp({ behind: true });
    await forced.switchover.ask(undefined, true, true);
    leaving.world.given = { self: 'i-1' };
    await leaving.switchover.start(undefined, { ...ranks.urgent, onlyFromHere: true });
    expect([forced, leaving].map(({ switchover }) => switchover.order()?.to)).toEqual(['i-2', 'i-2']);
  });

  it.each([
    ['once that is nearly applied', 1_500, false, 1_500],
    ['after 5 s, if it is short and does not shrink', 60_000, false, 5_000],
    ['at once, if it is forced', 60_000, true, 0],
  ])('stops the writes %s', async (_, catchesUpMs, force, waitedMs) => {
    const { switchover, clock } = setUp({}, catchesUpMs);
    const from = clock.now().mono;
    await switchover.ask(undefined, true, force);
    expect([switchover.order()?.to, clock.now().mono - from]).toEqual(['i-2', waitedMs]);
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
    const { switchover, world } = setUp();
    world.given = { self: 'i-3' };
    expect(await switchover.ask(undefined, false)).toMatchObject({ decision: 'plan', from: place('i-1') });
    expect(await switchover.start(undefined, { ...ranks.forced, onlyFromHere: true })).toMatchObject({
      decision: 'refuse',
    });
    expect(switchover.order()).toBeUndefined();
  });

  it('is only planned unless confirmed', async () => {
    const { switchover } = setUp();
    const report = await switchover.ask('i-2', false);
    expect(report).toMatchObject({ decision: 'plan', to: place('i-2') });
    expect(report).not.toHaveProperty('begun');
    expect(switchover.order()).toBeUndefined();
    expect(() => switchover.progress()).toThrow('has not started a switchover');
  });

  it('does not start if there is an objection', async () => {
    const { switchover } = setUp();
    expect(await switchover.ask('i-9', true)).toMatchObject({ decision: 'refuse' });
    expect(switchover.order()).toBeUndefined();
  });

  it('refuses a target with transactions that the primary lacks', async () => {
    const { switchover, world } = setUp();
    world.given = { told: { 'i-2': { server: { executed: 'b' } } } };
    expect(await switchover.ask('i-2', true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: expect.stringContaining('which the primary lacks: b') }],
    });
    expect(switchover.order()).toBeUndefined();
  });

  it('goes as it was planned, once, and is watched', async () => {
    const { switchover, clock, said, world } = setUp();
    expect(await switchover.ask(undefined, true)).toMatchObject({ begun: { steps: [], elapsedMs: 0 } });
    const order = switchover.order();
    expect(order).toMatchObject({ epoch: 1, to: 'i-2' });
    expect(await switchover.ask('i-3', true)).toMatchObject({
      decision: 'refuse',
      reasons: [{ because: 'a switchover to i-2 is under way' }],
    });
    expect(switchover.order()).toBe(order);
    clock.advance(2_300);
    const writers = [writerEntry(1, 'i-1'), writerEntry(2, 'i-2')];
    world.given = { facts: { roles: known(record({ writers, opened: [openedEntry(1)] }), now) } };
    expect(switchover.progress()).toMatchObject({ begun: { steps: ['claimed'], elapsedMs: 2_300 } });
    expect(said.at(-1)).toBe('the switchover to i-2 is done');
    expect(switchover.failed()).toBeUndefined();
  });

  it('that failed is published for a minute', async () => {
    const { switchover, clock, declined } = setUp();
    await switchover.ask(undefined, true);
    expect(switchover.failed()).toBeUndefined();
    declined({ readOnly: true });
    expect(switchover.failed()).toBe(1);
    expect(switchover.progress()).toMatchObject({ begun: { result: 'failed', answer: { kind: 'failed' } } });
    clock.advance(59_999);
    expect(switchover.failed()).toBe(1);
    clock.advance(1);
    expect(switchover.failed()).toBeUndefined();
  });

  it('that failed is no longer published once it is undone: a later read_only is deliberate', async () => {
    const { switchover, clock, world, declined } = setUp();
    await switchover.ask(undefined, true);
    declined();
    expect(switchover.failed()).toBe(1);
    clock.advance(999);
    expect(switchover.failed()).toBe(1);
    clock.advance(1);
    expect(switchover.failed()).toBeUndefined();
    world.given = { told: { 'i-1': { server: { readOnly: true } } }, seen: { 'i-1': { readOnly: true } } };
    expect(switchover.failed()).toBeUndefined();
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
