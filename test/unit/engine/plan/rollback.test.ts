/** The way back of a service in use: files wait for a restart, and the restart fails when everybody has forgotten them. */
import { beforeEach, describe, expect, it } from 'vitest';
import { withoutBackoff } from '../../../../src/engine/apply/record.ts';
import type { DesiredStage, UnitWant, Want } from '../../../../src/model/want.ts';
import { EngineHost, stepIds } from '../../../support/engine/host.ts';
import { file, service } from '../../../support/engine/wants.ts';

const path = '/etc/db.conf';
const name = 'db.service';
let host: EngineHost;

const db = (cold: string, restart: UnitWant['restart'], more: readonly Want[] = []): DesiredStage => {
  const stage = service('db', cold, 'h', { restart, reload: 'none' });
  return { ...stage, wants: [...stage.wants, ...more] };
};
const content = async () => (await host.files.inspect(path, { text: true })).text;
const results = async (stage: DesiredStage) =>
  Object.fromEntries((await host.pass([stage])).stages.map((s) => [s.name, s.result]));
const answers: Want = { kind: 'wait', scope: 'local', until: 'db answers', for: [name], because: 'silence' };

/** The server runs with c1, and c2 is written and waits. */
beforeEach(async () => {
  host = new EngineHost();
  host.units.put(name);
  await host.converge([db('c1', 'free')]);
  const outcome = await host.converge([db('c2', 'governed')]);
  expect(outcome.stages[0]).toMatchObject({ result: 'completed', pending: [{ subject: name }] });
  expect(await content()).toBe('cold=c2\nhot=h\n');
  host.clock.advance(3_600_000);
  await host.converge([db('c2', 'governed')]);
});

/** Its turn comes, and the server does not start; then it does again. */
const failInTurn = async (stage = db('c2', 'governed')): Promise<void> => {
  host.grants.add(name);
  host.units.behave(name, 'fails');
  expect((await host.pass([stage])).stages[0]).toMatchObject({ result: 'failed' });
  host.units.behave(name, 'well');
};

const expectBack = async (loaded = 'c1'): Promise<void> => {
  expect(await content()).toBe('cold=c1\nhot=h\n');
  expect(host.units.of(name).active).toBe('active');
  expect(host.state.loaded[name]?.cold).toBe(loaded);
};

describe('a restart that fails in its turn, long after its files were written', () => {
  it('brings the previous files back', async () => {
    await failInTurn();
    await host.pass([db('c2', 'governed')]);
    await expectBack();
  });

  it('does so after a restart of the agent at any time in between', async () => {
    host.reborn();
    await failInTurn();
    host.reborn();
    await host.pass([db('c2', 'governed')]);
    await expectBack();
  });

  it('does so for what was changed twice meanwhile: back to what ran', async () => {
    await host.converge([db('c3', 'governed')]);
    await failInTurn(db('c3', 'governed'));
    await host.pass([db('c3', 'governed')]);
    await expectBack();
  });

  it.each(['governed', 'held'] as const)('does so after a reboot took the files up (%s)', async (restart) => {
    host.clock.reboot();
    host.units.put(name, { active: 'inactive', sub: 'dead' }).behave(name, 'fails');
    await host.pass([db('c2', restart)]);
    host.units.behave(name, 'well');
    await host.pass([db('c2', restart)]);
    await expectBack();
  });

  it('has nothing to go back to once the new files have proved themselves', async () => {
    host.grants.add(name);
    await host.converge([db('c2', 'governed')]);
    expect(host.state.stages['db']).toMatchObject({ changed: [] });
    expect(host.state.stages['db']).not.toHaveProperty('awaited');
    host.units.put(name, { active: 'failed', sub: 'failed' }).behave(name, 'fails');
    await host.pass([db('c2', 'governed')]);
    expect(stepIds(await host.plan([db('c2', 'governed')]))).toEqual([]);
  });
});

describe('files that were lost', () => {
  it('stay when the first start with them fails, and the next one works', async () => {
    const stage = db('c2', 'governed');
    host.grants.add(name);
    await host.converge([stage]);
    await host.files.remove(path);
    host.units.put(name, { active: 'inactive', sub: 'dead' });
    await failInTurn();
    await host.pass([stage]);
    expect(await content()).toBe('cold=c2\nhot=h\n');
    host.clock.advance(60_000);
    await host.converge([stage]);
    expect(await results(stage)).toEqual({ db: 'completed' });
    expect(host.units.of(name).active).toBe('active');
  });
});

describe('files that did not work', () => {
  const bad = db('c2', 'governed');
  beforeEach(async () => {
    await failInTurn();
    await host.pass([bad]);
  });

  it('are not tried again, by no turn and after no time, and hold up nothing else', async () => {
    for (const _ of [1, 2, 3]) {
      host.clock.advance(600_000);
      expect(await results(bad)).toEqual({ db: 'completed', 'db/settings': 'failed' });
      host.reborn();
    }
    expect((await host.plan([bad])).stages.flatMap((s) => s.awaitsTurn ?? [])).toEqual([]);
    await expectBack();
  });

  it('are reported with the last output of the server and a remedy', async () => {
    await host.pass([bad]);
    const finding = (await host.pass([bad])).stages.find((s) => s.name === 'db/settings');
    expect(finding).toMatchObject({ required: true, exit: 'config' });
    expect(finding?.reason).toMatch(/^db did not come up with the new \/etc\/db\.conf, .*it did not work/);
    expect(finding?.remedy).toContain('agent resume --retry db');
  });

  it('stay away when the server ends later for another reason', async () => {
    await host.converge([bad]);
    host.units.put(name, { active: 'failed', sub: 'failed' }).behave(name, 'fails');
    for (const _ of [1, 2, 3]) {
      await host.pass([bad]);
      host.clock.advance(60_000);
    }
    host.units.behave(name, 'well');
    await host.converge([bad]);
    await expectBack();
  });

  it('are proved wrong once, when the server is well again, and not while it still comes up', async () => {
    const proof = () => host.state.rejected?.['db'];
    await host.pass([db('c2', 'governed', [answers])]);
    expect(proof()).toHaveProperty('failures');
    host.clock.advance(60_000);
    host.units.put(name, { enabled: 'disabled' });
    expect(stepIds(await host.plan([bad]))).toEqual(['db/unit.enable/db.service']);
    await host.pass([bad]);
    expect(proof()).toHaveProperty('failures');
    await host.pass([bad]);
    expect(proof()).not.toHaveProperty('failures');
    expect(stepIds(await host.plan([bad]))).toEqual([]);
  });

  it('are other ones as soon as one file more is wanted, or not wanted', async () => {
    const also = (want: Want): DesiredStage => ({
      ...bad,
      wants: [want, ...bad.wants.map((w) => (w.kind === 'unit' ? { ...w, reads: [path, '/etc/b'] } : w))],
    });
    const more = also(file('/etc/b', 'b'));
    const less = also({ kind: 'absent', path: '/etc/b', because: 'b' });
    for (const stage of [more, less]) {
      expect(
        (await host.plan([stage])).stages.map((s) => s.name),
        JSON.stringify(stage.wants[0]),
      ).toEqual(['db']);
    }
  });

  it('are forgotten when others are wanted', async () => {
    await host.converge([bad]);
    expect((await host.converge([db('c3', 'governed')])).stages).toMatchObject([{ result: 'completed' }]);
    expect(await content()).toBe('cold=c3\nhot=h\n');
    expect(host.state.loaded[name]?.cold).toBe('c3');
  });

  it('are tried again when a person says so', async () => {
    await host.converge([bad]);
    await host.holder.update((state) => withoutBackoff(state, 'other'));
    await host.converge([bad]);
    await expectBack();
    await host.holder.update((state) => withoutBackoff(state, 'db'));
    await host.converge([bad]);
    expect(host.state.loaded[name]?.cold).toBe('c2');
  });
});

it.each([
  [{ onTrial: true }, 'keeps crashing'],
  [{}, 'nobody is blamed'],
] as const)(
  'counts the crashes of a server that waits for other hosts after each start: %j',
  async (more, expected) => {
    const barrier: Want = { ...answers, scope: 'barrier', ...more };
    host.grants.add(name);
    await host.pass([db('c2', 'governed', [answers])]);
    host.clock.advance(50_000);
    for (let life = 1; life <= 4; life += 1) {
      await host.pass([db('c2', 'governed', [answers])]);
      host.clock.advance(40_000);
      await host.pass([db('c2', 'governed', [barrier])]);
      const { trial } = host.state.stages['db'] ?? {};
      await host.pass([db('c2', 'governed', [barrier])]);
      expect(host.state.stages['db']?.trial).toEqual(trial);
      host.clock.advance(40_000);
      host.units.restartedByItself(name);
    }
    await host.pass([db('c2', 'governed', [answers])]);
    const because = host.state.rejected?.['db']?.because ?? 'nobody is blamed';
    expect(because).toContain(expected);
  },
);

it('does not blame the files while the previous ones do not help either', async () => {
  const wanted = db('c2', 'governed');
  await failInTurn();
  host.units.behave(name, 'fails');
  // Back and failed, once more with the new files, and failed again.
  await host.pass([wanted]);
  host.clock.advance(60_000);
  await host.pass([wanted]);
  host.units.behave(name, 'well');
  await host.pass([wanted]);
  await expectBack();
  host.clock.advance(60_000);
  expect((await host.converge([wanted])).stages).toMatchObject([{ name: 'db', result: 'completed' }]);
  expect(await content()).toBe('cold=c2\nhot=h\n');
  expect(host.state.rejected).toEqual({});
});

describe('a server that is up, and refuses its work', () => {
  const refusing = db('c2', 'governed', [{ ...answers, because: 'it refuses', hopeless: true }]);
  beforeEach(async () => {
    host.grants.add(name);
    await host.pass([db('c2', 'governed', [answers])]);
    await host.pass([refusing]);
  });
  const settleWith = async (cold: string): Promise<void> => {
    host.clock.advance(60_000);
    await host.converge([db(cold, 'governed')]);
  };

  it('gets its previous files back at once', async () => {
    await expectBack('rolled back');
    expect(host.state.rejected?.['db']?.because).toContain('it refuses');
  });

  it.each([
    ['does not restart when the setting is taken out', 'c1', false],
    ['restarts for another value', 'c3', true],
  ])('%s', async (_, cold, restarts) => {
    await settleWith('c2');
    const { invocation } = host.units.of(name);
    host.grants.clear();
    await settleWith(cold);
    host.grants.add(name);
    await settleWith(cold);
    expect(host.state.loaded[name]?.cold).toBe(cold);
    expect(host.units.of(name).invocation !== invocation).toBe(restarts);
  });
});

describe('a server in a crash loop', () => {
  const wanted = db('c2', 'governed', [answers]);
  const crash = (restarts: number): void => {
    host.clock.advance(5_000);
    host.units.restartedByItself(name);
    host.units.put(name, { restarts });
  };
  beforeEach(async () => {
    host.grants.add(name);
    await host.pass([wanted]);
    host.grants.clear();
    await host.pass([wanted]);
  });

  it('gets its previous files back long before the time-out', async () => {
    crash(2);
    await host.pass([wanted]);
    expect((await host.pass([wanted])).stages[0]).toMatchObject({ result: 'waiting' });
    crash(3);
    const [failed] = (await host.pass([wanted])).stages;
    expect(failed).toMatchObject({ result: 'failed' });
    expect(failed?.reason).toBe('db.service keeps crashing; the previous files are put back');
    expect(await content()).toBe('cold=c1\nhot=h\n');
    expect(host.state.rejected?.['db']?.because).toContain('its journal ends: db.service: it did not work');
  });

  it('is reported with the cause that precedes its stack traces', async () => {
    const trace = [
      ...Array.from({ length: 40 }, () => '\tat org.example.Main.start(Main.java:1)'),
      '\t... 3 more',
    ];
    const journal = ['ERROR no key', ...trace, 'java.lang.Exception: shutdown', ...trace];
    host.units.journal = async (_: string, lines = 0) => journal.slice(-lines);
    crash(3);
    await host.pass([wanted]);
    expect(host.state.rejected?.['db']?.because).toContain(
      'ends: ERROR no key / java.lang.Exception: shutdown',
    );
  });

  it('keeps them, once it answers with them', async () => {
    crash(3);
    await host.pass([wanted]);
    await host.pass([wanted]);
    host.clock.advance(60_000);
    await host.converge([db('c2', 'governed')]);
    await expectBack('rolled back');
  });

  it('waits for its time-out where nothing was changed', async () => {
    await host.converge([db('c2', 'governed')]);
    await host.pass([wanted]);
    crash(3);
    await host.pass([wanted]);
    expect((await host.pass([wanted])).stages[0]).toMatchObject({ result: 'waiting' });
  });

  it('is left alone where that was before', async () => {
    const next = db('c3', 'governed', [answers]);
    await host.pass([next]);
    crash(9);
    for (const _ of [1, 2, 3])
      expect((await host.pass([next])).stages[0]).toMatchObject({ result: 'waiting' });
  });
});

it('takes no lasting file back, also where the first start was recorded before it ended', async () => {
  const blank = new EngineHost();
  const lasting = file('/etc/closed.conf', 'closed', { lasting: true });
  const first = db('c1', 'governed', [answers]);
  const desired = [{ ...first, wants: [lasting, ...first.wants] }];
  blank.units.put(name);
  await blank.pass(desired);
  await blank.pass(desired);
  blank.units.put(name, { restarts: 3, active: 'activating', sub: 'auto-restart' });
  await blank.pass(desired);
  expect(blank.files.tree.has(path)).toBe(false);
  expect(blank.files.tree.has('/etc/closed.conf')).toBe(true);
});

it('leaves the files of a server alone that has not read them yet, and is slow for another reason', async () => {
  const slow = db('c2', 'governed', [answers]);
  await host.pass([slow]);
  host.clock.advance(60_000);
  expect((await host.pass([slow])).stages[0]).toMatchObject({ result: 'failed' });
  expect(await content()).toBe('cold=c2\nhot=h\n');
});
