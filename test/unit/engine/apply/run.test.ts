/** Stages by dependency, results with reasons, and what is remembered. */
import { beforeEach, describe, expect, it } from 'vitest';
import { aboutOf } from '../../../../src/daemon/status/health-summary.ts';
import type { DesiredStage, Want } from '../../../../src/model/want.ts';
import { EngineHost } from '../../../support/engine/host.ts';
import { file, service, stage } from '../../../support/engine/wants.ts';

let host: EngineHost;
beforeEach(() => {
  host = new EngineHost();
});

const broken = (name: string, more: Partial<DesiredStage> = {}): DesiredStage => {
  host.processes.on(`fail-${name}`, { code: 3, stderr: 'it is broken' });
  const step = {
    id: `${name}/command.run/x`,
    kind: 'command.run',
    argv: [`fail-${name}`],
    timeoutMs: 5,
    because: 'b',
  } as const;
  return stage(name, [{ kind: 'do', step }], more);
};
const fine = (name: string, ...dependsOn: string[]): DesiredStage =>
  stage(name, [file(`/etc/${name}`, 'x')], { dependsOn });
const wait: Want = {
  kind: 'wait',
  scope: 'barrier',
  until: 'three members',
  for: ['i-2 (10.0.0.2)'],
  because: 'two of three',
};
const results = async (desired: readonly DesiredStage[]) =>
  (await host.pass(desired)).stages.map((one) => `${one.name} ${one.result}: ${one.reason}`);

describe('dependencies', () => {
  it('let a stage begin only after what it depends on', async () => {
    await host.pass([fine('c', 'b'), fine('b', 'a'), fine('a')]);
    const begun = host.events.filter((event) => event.phase === 'begun').map((event) => event.stage);
    expect(begun).toEqual(['a', 'b', 'c']);
  });

  it('stop those that depend on a required stage that failed, and nobody else', async () => {
    expect(await results([broken('a'), fine('b', 'a'), fine('c', 'b'), fine('d')])).toEqual([
      'a failed: a/command.run/x: fail-a: exit code 3: it is broken',
      'b skipped: stage a failed',
      'c skipped: stage b did not begin',
      'd completed: as wanted',
    ]);
  });

  it('let others go on after an optional stage failed', async () => {
    expect(await results([broken('a', { required: false }), fine('b', 'a')])).toEqual([
      'a failed: a/command.run/x: fail-a: exit code 3: it is broken',
      'b completed: as wanted',
    ]);
  });

  it('let others wait for a stage that waits', async () => {
    expect(await results([stage('a', [wait]), fine('b', 'a')])).toEqual([
      'a waiting: waits until three members: two of three',
      'b waiting: waits for stage a',
    ]);
  });

  it('let other services go on where what is waited for may need them, and nothing of its own', async () => {
    const apart = { ...wait, apart: true } as const;
    const own = { ...fine('a/role', 'a'), service: 'a' };
    expect(await results([{ ...stage('a', [apart]), service: 'a' }, own, fine('b', 'a')])).toEqual([
      'a waiting: waits until three members: two of three',
      'a/role waiting: waits for stage a',
      'b completed: as wanted',
    ]);
  });

  it('count a stage that is switched off as done', async () => {
    const off = stage('a', [], { shouldRun: { run: false, because: 'switched off' } });
    expect(await results([off, fine('b', 'a')])).toEqual([
      'a skipped: switched off',
      'b completed: as wanted',
    ]);
  });

  it('that are circular or unknown are configuration errors, and do not hang', async () => {
    expect(await results([fine('a', 'b'), fine('b', 'a'), fine('c', 'nobody')])).toEqual([
      'a failed: its dependencies form a cycle: a, b',
      'b failed: its dependencies form a cycle: a, b',
      'c failed: it depends on nobody, which has no stage',
    ]);
  });

  it('let independent stages run side by side', async () => {
    const both = Promise.withResolvers<void>();
    let waiting = 0;
    const outcome = await host.pass([fine('a'), fine('b')], {
      onBoundary: async (boundary) => {
        if (boundary !== 'before') return;
        waiting += 1;
        if (waiting === 2) both.resolve();
        await both.promise;
      },
    });
    expect(outcome.stages.map((one) => one.result)).toEqual(['completed', 'completed']);
  });
});

describe('a result', () => {
  it('of a failure has reason, remedy, exit code and duration, and the steps that were done', async () => {
    const [step] = broken('a').wants;
    const wants = [file('/etc/a', 'x'), ...(step === undefined ? [] : [step]), file('/etc/late', 'x')];
    const [result] = (await host.pass([stage('a', wants)])).stages;
    expect(result).toMatchObject({
      result: 'failed',
      exit: 'failed',
      remedy: 'run it by hand to see more',
      done: ['a/file.write//etc/a'],
    });
    expect(host.files.tree.has('/etc/late')).toBe(false);
  });

  it('of a stage that waits says for whom, since when, and how long by now for the same reason', async () => {
    const since: (number | undefined)[] = [];
    const waited = async (want: Want) => {
      const [result] = (await host.pass([stage('a', [want])])).stages;
      since.push(result?.waitingSince);
      return [result?.waitingFor, Math.round((result?.waitedMs ?? -1_000) / 1_000)];
    };
    expect(await waited(wait)).toEqual([['i-2 (10.0.0.2)'], 0]);
    host.clock.advance(90_000);
    expect(await waited(wait)).toEqual([['i-2 (10.0.0.2)'], 90]);
    expect(await waited({ ...wait, because: 'one of three' })).toEqual([['i-2 (10.0.0.2)'], 0]);
    expect(since[0]).toBeTypeOf('number');
    expect([since[1], since[2] === since[1]]).toEqual([since[0], false]);
    const [ended] = (await host.pass([fine('a')])).stages;
    expect([ended?.waitingSince, ended?.waitedMs]).toEqual([undefined, undefined]);
  });

  it('of a wait with a grace reaches the status only when it has lasted that long', async () => {
    const shown = async () => {
      const outcome = await host.pass([stage('a', [{ ...wait, graceMs: 60_000 }])]);
      const now = host.clock.now();
      const board = {
        latest: { at: now, durationMs: 0, outcome, verdicts: [] },
        isFailing: false,
        refused: undefined,
      };
      return aboutOf({ hostname: 'a', board, now, lease: undefined, switchesTo: undefined }).stages;
    };
    expect(await shown()).toEqual([]);
    host.clock.advance(61_000);
    expect(await shown()).toMatchObject([{ name: 'a', result: 'waiting' }]);
  });

  it('of an unmet prerequisite has its list and no backoff', async () => {
    const prerequisites = [{ missing: 'a key', remedy: 'add it', exit: 'config' as const }];
    const outcome = await host.pass([stage('a', [], { prerequisites })]);
    expect(outcome.stages[0]).toMatchObject({ result: 'failed', exit: 'config', reason: 'missing: a key' });
    expect(host.state.stages['a']?.retryAt).toBeUndefined();
  });

  it('of a stage in backoff keeps the exit code and remedy of its failure', async () => {
    await host.pass([broken('a')]);
    expect((await host.pass([broken('a')])).stages[0]).toMatchObject({
      result: 'failed',
      exit: 'failed',
      remedy: 'run it by hand to see more',
      done: [],
    });
  });

  it('of something unexpected is a bug of ours', async () => {
    host.files.write = () => Promise.reject(new TypeError('x is undefined'));
    expect((await host.pass([fine('a')])).stages[0]).toMatchObject({ result: 'failed', exit: 'bug' });
  });

  it('of an interrupted stage is no failure', async () => {
    const controller = new AbortController();
    const outcome = await host.pass([stage('a', [file('/etc/a', 'x'), file('/etc/b', 'x')])], {
      signal: controller.signal,
      onBoundary: (boundary) => (boundary === 'after' ? controller.abort(new Error('SIGTERM')) : undefined),
    });
    expect(outcome.stages[0]).toMatchObject({
      result: 'waiting',
      exit: 'tempfail',
      done: ['a/file.write//etc/a'],
    });
    expect(host.state.stages['a']?.failures).toBe(0);
  });

  it('of a state that cannot be saved is a failure, and nothing after it is done', async () => {
    host.store.full = true;
    const [result] = (await host.pass([fine('a')])).stages;
    expect(result).toMatchObject({ result: 'failed', exit: 'unavailable' });
    expect(host.files.tree.has('/etc/a')).toBe(false);
  });
});

describe('the state', () => {
  it('is not written again while nothing is new', async () => {
    host.units.put('db.service');
    const desired = [
      service('db', 'c1', 'h1'),
      stage('w', [{ kind: 'wait', scope: 'barrier', until: 'u', for: [], because: 'b' }]),
    ];
    await host.converge(desired);
    const { saves } = host.store;
    host.clock.advance(30_000);
    await host.pass(desired);
    await host.pass(desired);
    expect(host.store.saves).toBe(saves);
  });

  it('grows its pause from failure to failure up to a minute', async () => {
    const pauses: number[] = [];
    for (let attempt = 0; attempt < 6; attempt += 1) {
      await host.pass([broken('a')]);
      const { retryAt = 0 } = host.state.stages['a'] ?? {};
      pauses.push(retryAt - host.clock.now().wall + 10);
      host.clock.advance(120_000);
    }
    expect(pauses).toEqual([2500, 5000, 10_000, 20_000, 30_000, 30_000]);
  });
});
