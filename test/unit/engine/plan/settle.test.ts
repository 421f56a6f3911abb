/** Time-outs, backoff and roll back: what an attempt comes to. */
import { beforeEach, describe, expect, it } from 'vitest';
import { withoutBackoff } from '../../../../src/engine/apply/record.ts';
import type { DesiredStage, Want } from '../../../../src/model/want.ts';
import { EngineHost, stepIds } from '../../../support/engine/host.ts';
import { file, service, stage, unit } from '../../../support/engine/wants.ts';

let host: EngineHost;
beforeEach(() => {
  host = new EngineHost();
  host.units.put('db.service');
});

const comesUp: Want = {
  kind: 'wait',
  scope: 'local',
  until: 'db answers',
  for: ['db.service'],
  because: 'no answer yet',
};
const urgent: Want = {
  kind: 'do',
  step: { id: 'db/unit.stop/b', kind: 'unit.stop', unit: 'b.service', because: 'b', evenPaused: true },
};
const slow = (cold: string) => {
  const base = service('db', cold, 'h');
  return { ...base, timeoutMs: 30_000, wants: [...base.wants, comesUp] };
};

describe('a local wait', () => {
  it('is a wait until the time-out of the stage', async () => {
    await host.pass([slow('c1')]);
    await host.pass([slow('c1')]);
    host.clock.advance(29_000);
    expect((await host.pass([slow('c1')])).stages[0]).toMatchObject({
      result: 'waiting',
      exit: 'tempfail',
      reason: 'waits until db answers: no answer yet',
      waitingFor: ['db.service'],
    });
  });

  it('becomes a failed attempt after it, with a pause before the next', async () => {
    await host.pass([slow('c1')]);
    await host.pass([slow('c1')]);
    host.clock.advance(30_000);
    const [result] = (await host.pass([slow('c1')])).stages;
    expect(result).toMatchObject({ result: 'failed', exit: 'tempfail' });
    expect(result?.reason).toBe(
      'not ready within 30s: db answers; no answer yet; the previous files are put back',
    );
    expect(host.state.stages['db']).toMatchObject({ failures: 1 });
  });

  const waits = async (times: number, desired: DesiredStage = slow('c1')) => {
    let result: string | undefined;
    for (let pass = 0; pass < times; pass += 1) {
      host.clock.advance(10_000);
      result = (await host.pass([desired])).stages[0]?.result;
    }
    return result;
  };

  it('has one timeout from its start, however many passes see it', async () => {
    await host.pass([slow('c1')]);
    await host.pass([slow('c1')]);
    expect(await waits(2)).toBe('waiting');
    expect(await waits(1)).toBe('failed');
  });

  it('starts again after a wait for another host, and after a reboot', async () => {
    await host.pass([slow('c1')]);
    expect(await waits(2)).toBe('waiting');
    await waits(1, stage('db', [{ ...comesUp, scope: 'barrier' }]));
    expect(await waits(3)).toBe('waiting');
    host.clock.reboot();
    expect(await waits(3)).toBe('waiting');
    expect(await waits(1)).toBe('failed');
  });

  it('gets its whole timeout after a start of the agent', async () => {
    await host.pass([slow('c1')]);
    expect(await waits(2)).toBe('waiting');
    host.clock.advance(3_600_000);
    host.reborn();
    host.watchedSince = host.clock.now().mono;
    expect(await waits(2)).toBe('waiting');
    expect(await waits(1)).toBe('failed');
  });

  it('is not ended by somebody who sets the clock', async () => {
    await host.pass([slow('c1')]);
    host.clock.setWall(host.clock.now().wall + 86_400_000);
    expect((await host.pass([slow('c1')])).stages[0]?.result).toBe('waiting');
  });

  it('for others has no time-out', async () => {
    const barrier = stage('db', [{ ...comesUp, scope: 'barrier' }], { timeoutMs: 1000 });
    await host.pass([barrier]);
    host.clock.advance(86_400_000);
    expect((await host.pass([barrier])).stages[0]).toMatchObject({ result: 'waiting' });
  });
});

it('a reload waits for the age that the service asks for', async () => {
  await host.converge([service('db', 'c1', 'h1')]);
  const [planned] = (await host.plan([service('db', 'c1', 'h2', { reloadAfterMs: 3_000 })])).stages;
  expect(planned?.steps.at(-1)).toMatchObject({ kind: 'unit.reload', afterMs: 3_000 });
});

describe('roll back', () => {
  const good = service('db', 'c1', 'h1');
  const bad = service('db', 'c2', 'h1');
  beforeEach(async () => {
    await host.converge([good]);
  });

  it('brings back the files and the service that a failed restart brought down', async () => {
    host.units.behave('db.service', 'fails');
    expect((await host.pass([bad])).stages[0]).toMatchObject({ result: 'failed', exit: 'failed' });
    expect(stepIds(await host.plan([bad]))).toEqual([
      'db/file.restore//etc/db.conf',
      'db/unit.start/db.service',
    ]);
    host.units.behave('db.service', 'well');
    await host.pass([bad]);
    expect((await host.files.inspect('/etc/db.conf', { text: true })).text).toBe('cold=c1\nhot=h1\n');
    expect(host.units.of('db.service').active).toBe('active');
    expect(host.state.loaded['db.service']?.cold).toBe('c1');
    expect(host.state.stages['db']).toMatchObject({ result: 'failed', failures: 1, changed: [] });
  });

  it('after a restart and a fatal reload in one attempt, is followed by a restart and not by a reload', async () => {
    await host.pass([slow('c2')]);
    const wanted = service('db', 'c2', 'h2');
    host.units.behave('db.service', 'dies-at-reload');
    expect((await host.pass([wanted])).stages[0]).toMatchObject({ result: 'failed' });
    host.units.put('db.service', { active: 'inactive', sub: 'dead' }).behave('db.service', 'well');
    await host.pass([wanted]);
    expect((await host.files.inspect('/etc/db.conf', { text: true })).text).toBe('cold=c1\nhot=h1\n');
    host.clock.advance(60_000);
    expect(stepIds(await host.plan([wanted]))).toContain('db/unit.restart/db.service');
  });

  it('is followed by nothing until the pause is over, and then by the next attempt', async () => {
    host.units.behave('db.service', 'fails');
    await host.pass([bad]);
    host.units.behave('db.service', 'well');
    await host.pass([bad]);
    const [resting] = (await host.plan([bad])).stages;
    expect(resting?.steps).toEqual([]);
    expect(resting?.stop).toMatchObject({ kind: 'backoff' });
    host.clock.advance(60_000);
    expect((await host.converge([bad])).stages[0]?.result).toBe('completed');
    expect(host.state.stages['db']).toMatchObject({ failures: 0, changed: [] });
  });

  it('does not replace what a pause lets through', async () => {
    host.units.behave('db.service', 'fails');
    await host.pass([bad]);
    expect(stepIds(await host.plan([{ ...bad, wants: [urgent, ...bad.wants] }]))).toEqual([
      'db/unit.stop/b',
      'db/file.restore//etc/db.conf',
      'db/unit.start/db.service',
    ]);
  });

  it('leaves a service alone that runs although a later step failed', async () => {
    const step = {
      id: 'db/command.run/x',
      kind: 'command.run',
      argv: ['x'],
      timeoutMs: 1,
      because: 'b',
    } as const;
    const more = { ...bad, wants: [...bad.wants, { kind: 'do', step } as const] };
    host.processes.on('x', { code: 1, stderr: 'no' });
    await host.pass([more]);
    expect(host.state.stages['db']).toMatchObject({ result: 'failed', changed: ['/etc/db.conf'] });
    expect(stepIds(await host.plan([more]))).toEqual([]);
  });

  it('never starts a service that never ran here: its files are what keeps it harmless', async () => {
    const blank = new EngineHost();
    blank.units.put('db.service').behave('db.service', 'fails');
    await blank.pass([good]);
    expect(stepIds(await blank.plan([good]))).toEqual([]);
    expect(blank.files.tree.has('/etc/db.conf')).toBe(true);
  });

  it('after a time-out reloads what may only be restarted in its turn', async () => {
    const governed = (hot: string) => {
      const base = service('db', 'c1', hot, { restart: 'governed' });
      return { ...base, wants: hot === 'h2' ? [...base.wants, comesUp] : base.wants };
    };
    await host.pass([governed('h2')]);
    await host.pass([governed('h2')]);
    host.clock.advance(60_000);
    expect(stepIds(await host.plan([governed('h2')]))).toEqual([
      'db/files.reject/settings',
      'db/file.restore//etc/db.conf',
      'db/unit.reload/db.service',
    ]);
    expect(host.state.loaded['db.service']?.hot).toBe('h2');
  });
});

describe('backoff', () => {
  const installing = stage('db', [file('/etc/db.conf', 'x'), unit('db.service')]);
  beforeEach(async () => {
    host.units.behave('db.service', 'fails');
    await host.pass([installing]);
  });

  it('holds nothing back that a pause lets through, and the rest as before', async () => {
    const both = { ...installing, wants: [urgent, ...installing.wants] };
    const [planned] = (await host.plan([both])).stages;
    expect(planned?.steps.map(({ id }) => id)).toEqual(['db/unit.stop/b']);
    expect(planned?.stop).toMatchObject({ kind: 'backoff' });
  });

  it('does not outlive a success of all that is left to do', async () => {
    host.units.put('b.service');
    expect((await host.pass([stage('db', [urgent])])).stages[0]).toMatchObject({ result: 'completed' });
    expect(host.state.stages['db']).toMatchObject({ failures: 0 });
  });

  it('says why and when it goes on', async () => {
    const stop = (await host.plan([installing])).stages[0]?.stop;
    expect(stop).toMatchObject({ kind: 'backoff' });
    expect(stop?.kind === 'backoff' && stop.because).toMatch(
      /^db\/unit\.start\/db\.service: start of db\.service: failed .*; attempt 2 in 2\.5s$/,
    );
  });

  it('holds nothing back that needs no action: a cause that went away heals at once', async () => {
    host.clock.advance(1);
    host.units.restartedByItself('db.service');
    const [planned] = (await host.plan([stage('db', [file('/etc/db.conf', 'x')])])).stages;
    expect(planned?.stop).toBeUndefined();
    expect((await host.pass([stage('db', [file('/etc/db.conf', 'x')])])).stages[0]?.result).toBe('completed');
  });

  it('is ended by a person at once, and for that stage alone', async () => {
    await host.holder.update((state) => withoutBackoff(state, 'other'));
    expect(stepIds(await host.plan([installing]))).toEqual([]);
    const { reason } = host.state.stages['db'] ?? {};
    await host.holder.update((state) => withoutBackoff(state, 'db'));
    expect(host.state.stages['db']).toMatchObject({ failures: 0, reason });
    expect(stepIds(await host.plan([installing]))).toEqual(['db/unit.start/db.service']);
  });

  it('set by a clock that was wrong is ignored', async () => {
    host.clock.setWall(host.clock.now().wall - 86_400_000);
    expect(stepIds(await host.plan([installing]))).toEqual(['db/unit.start/db.service']);
  });
});
