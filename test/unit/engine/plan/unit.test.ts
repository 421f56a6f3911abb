/** What a unit needs: started, reloaded, restarted, recorded, or left alone. */

import { beforeEach, describe, expect, it } from 'vitest';
import { withRestartRequest } from '../../../../src/model/state.ts';
import { EngineHost, stepIds } from '../../../support/engine/host.ts';
import { file, service, stage, unit } from '../../../support/engine/wants.ts';

let host: EngineHost;
beforeEach(() => {
  host = new EngineHost();
  host.units.put('db.service');
});

const only = async (desired = service('db', 'c1', 'h1')) => {
  const [planned] = (await host.plan([desired])).stages;
  if (planned === undefined) throw new Error('no stage');
  return planned;
};

describe('a unit that is not what it should be', () => {
  it('is written, enabled and started from nothing, in the order of the wants', async () => {
    expect((await only()).steps.map((step) => step.id)).toEqual([
      'db/file.write//etc/db.conf',
      'db/unit.enable/db.service',
      'db/unit.start/db.service',
    ]);
  });

  it('that is not known stops the stage and names the package that brings it', async () => {
    const wants = [
      { kind: 'package', anyOf: ['db-server', 'db'], because: 'x' } as const,
      unit('other.service'),
    ];
    host.packages.present.set('db', '1.0');
    expect((await only(stage('db', wants))).stop).toEqual({
      kind: 'refuse',
      exit: 'unavailable',
      because: 'other.service is not known to systemd',
      remedy: 'install the package that provides other.service (wanted here: db-server or db)',
    });
  });

  it('that is not known is started all the same when the stage itself installs its package', async () => {
    const wants = [{ kind: 'package', anyOf: ['db'], because: 'x' } as const, unit('other.service')];
    expect((await only(stage('db', wants))).steps.map((step) => step.kind)).toEqual([
      'package.install',
      'unit.enable',
      'unit.start',
    ]);
  });

  it('that is masked is refused with a remedy', async () => {
    host.units.put('db.service', { load: 'masked' });
    expect((await only()).stop).toMatchObject({ exit: 'refused', remedy: 'systemctl unmask db.service' });
  });

  it('that failed is started, and the reason says how it failed', async () => {
    host.units.put('db.service', { active: 'failed', result: 'exit-code', enabled: 'enabled' });
    expect((await only()).steps.at(-1)).toMatchObject({
      kind: 'unit.start',
      because: 'it failed (exit-code); wanted: the service runs',
    });
  });

  it('that is starting is waited for, locally and by name', async () => {
    host.units.put('db.service', { active: 'activating', sub: 'start' });
    expect((await only()).stop).toEqual({
      kind: 'wait',
      scope: 'local',
      until: 'db.service is active',
      for: ['db.service'],
      because: 'db.service is activating (start)',
    });
  });

  it('that must not run is stopped and disabled', async () => {
    host.units.put('db.service', { active: 'active', enabled: 'enabled' });
    const wants = [unit('db.service', { running: false, enabled: false })];
    expect((await only(stage('db', wants))).steps.map((step) => step.kind)).toEqual([
      'unit.disable',
      'unit.stop',
    ]);
  });

  it('below another root is enabled and nothing else', async () => {
    host.online = false;
    const planned = await only();
    expect(planned.steps.map((step) => step.kind)).toEqual(['file.write', 'unit.enable']);
    expect(planned.skips).toContainEqual({
      subject: 'db.service',
      because: 'below another root units are only enabled or disabled',
    });
  });
});

describe('unit files', () => {
  const dropIn = '/etc/systemd/system/db.service.d/10-agent.conf';

  it('that change are read by systemd once, before the unit is touched', async () => {
    const wants = [file(dropIn, 'a'), file('/etc/systemd/system/db.service', 'b'), unit('db.service')];
    expect((await only(stage('db', wants))).steps.map((step) => step.kind)).toEqual([
      'file.write',
      'file.write',
      'systemd.reload',
      'unit.enable',
      'unit.start',
    ]);
  });

  it('that no unit of the stage follows are read at its end', async () => {
    expect((await only(stage('db', [file(dropIn, 'a')]))).steps.map((step) => step.kind)).toEqual([
      'file.write',
      'systemd.reload',
    ]);
  });

  it('that were written before a crash are read although no file changes any more', async () => {
    host.units.put('db.service', {
      needsDaemonReload: true,
      active: 'active',
      enabled: 'enabled',
      startedAt: 1,
    });
    expect((await only(stage('db', [unit('db.service')]))).steps[0]).toMatchObject({
      kind: 'systemd.reload',
      because: 'a unit file of db.service changed after systemd read it',
    });
  });
});

describe('a running unit', () => {
  beforeEach(async () => {
    await host.converge([service('db', 'c1', 'h1')]);
  });

  it('that has loaded what is wanted is left alone', async () => {
    const planned = await only();
    expect(planned.steps).toEqual([]);
    expect(planned.skips.map((skip) => skip.because)).toEqual([
      'content, mode and owner are as wanted',
      'it runs and has loaded what is wanted',
    ]);
  });

  it('is reloaded when only hot settings change', async () => {
    expect(stepIds(await host.plan([service('db', 'c1', 'h2')]))).toEqual([
      'db/file.write//etc/db.conf',
      'db/unit.reload/db.service',
    ]);
  });

  it('is restarted when it cannot reload', async () => {
    const planned = await only(service('db', 'c1', 'h2', { reload: 'none' }));
    expect(planned.steps.at(-1)?.kind).toBe('unit.restart');
  });

  it('is reloaded by the next pass when a crash came between the write and the reload', async () => {
    host.files.put('/etc/db.conf', 'cold=c1\nhot=h2\n', { mode: 0o640, group: 'svc' });
    expect(stepIds(await host.plan([service('db', 'c1', 'h2')]))).toEqual(['db/unit.reload/db.service']);
  });

  it('waits for its turn when its restart is governed, and takes up what a reload can meanwhile', async () => {
    const planned = await only(service('db', 'c2', 'h2', { restart: 'governed' }));
    expect(planned.steps.at(-1)).toMatchObject({ kind: 'unit.reload', cold: 'c1', hot: 'h2' });
    expect(planned.pending).toEqual([
      {
        subject: 'db.service',
        because: 'restart of db.service is pending: waits for its turn (changed settings need a restart)',
      },
    ]);
  });

  it('is restarted in its turn', async () => {
    host.grants.add('db.service');
    const planned = await only(service('db', 'c2', 'h1', { restart: 'governed' }));
    expect(planned.steps.at(-1)).toMatchObject({ kind: 'unit.restart', cold: 'c2' });
    expect(planned.pending).toEqual([]);
  });

  it('with a newer program installed waits for the maintenance window, unlike one that hangs', async () => {
    host.grants.add('db.service');
    const stepsOf = async (isOpen: boolean, more: { readonly canWait?: true }) => {
      const again = { restart: 'governed', restartBecause: 'x', because: 'y', ...more } as const;
      const window = { times: { opens: 0, closes: 3_600_000 }, isOpen };
      return (await only(service('db', 'c1', 'h1', { again, window }))).steps.map(({ kind }) => kind);
    };
    expect(await stepsOf(false, { canWait: true })).toEqual([]);
    expect(await stepsOf(true, { canWait: true })).toEqual(['unit.restart']);
    expect(await stepsOf(false, {})).toEqual(['unit.restart']);
  });

  it.each(['db.service', 'another.service'])(
    'that hangs is restarted by the rule of that restart, in the turn of its host for %s',
    async (turn) => {
      const again = {
        restart: 'governed',
        restartBecause: 'x',
        because: 'its process does not answer',
      } as const;
      const desired = service('db', 'c1', 'h1', { restart: 'free', again });
      const waiting = await only(desired);
      expect([waiting.steps, waiting.awaitsTurn]).toEqual([[], ['db.service']]);
      expect(waiting.pending[0]?.because).toBe(
        'restart of db.service is pending: waits for its turn (its process does not answer)',
      );
      host.grants.add(turn);
      expect((await only(desired)).steps).toMatchObject([
        { kind: 'unit.restart', because: "its process does not answer; it is this host's turn" },
      ]);
    },
  );

  it('is restarted for an operator by its rule, and only in the run that was meant', async () => {
    const ask = (invocation?: string) =>
      host.holder.update((state) => withRestartRequest(state, 'db.service', invocation));
    const by = (restart: 'governed' | 'held') => only(service('db', 'c1', 'h1', { restart }));
    await ask(host.state.loaded['db.service']?.invocation);
    expect(await by('governed')).toMatchObject({ steps: [], awaitsTurn: ['db.service'] });
    host.grants.add('db.service');
    expect((await by('held')).steps).toEqual([]);
    expect((await by('governed')).steps).toMatchObject([{ kind: 'unit.restart' }]);
    for (const other of [undefined, 'an earlier run']) {
      await ask(other);
      expect(await by('governed')).toMatchObject({ steps: [], pending: [] });
    }
  });

  it('that is held says why', async () => {
    const planned = await only(
      service('db', 'c2', 'h1', { restart: 'held', restartBecause: 'a recovery runs' }),
    );
    expect(planned.pending[0]?.because).toContain('pending: a recovery runs');
  });

  it('that restarted by itself after its files changed is only recorded', async () => {
    host.clock.advance(1000);
    host.units.restartedByItself('db.service');
    const planned = await only();
    expect(planned.steps).toMatchObject([{ kind: 'unit.loaded', cold: 'c1', hot: 'h1' }]);
    await host.converge([service('db', 'c1', 'h1')]);
    expect((await only()).steps).toEqual([]);
  });

  it('of unknown content is restarted when its files changed after it started', async () => {
    host.units.restartedByItself('db.service');
    host.clock.advance(1000);
    host.files.put('/etc/db.conf', 'cold=c1\nhot=h1\n', { mode: 0o640, group: 'svc' });
    expect((await only()).steps).toMatchObject([
      { kind: 'unit.restart', because: 'it started before /etc/db.conf changed' },
    ]);
  });
});

describe('a unit that must not run if it is present', () => {
  const replaced = unit('other.service', { running: false, enabled: false, ifPresent: true });

  it('needs no step while it is missing', async () => {
    const { steps, stop } = await only(stage('db', [replaced]));
    expect([steps, stop]).toEqual([[], undefined]);
  });

  it('is looked for again after a package that may bring it', async () => {
    const { steps, stop } = await only(
      stage('db', [{ kind: 'package', anyOf: ['db'], because: 'x' }, replaced]),
    );
    expect(steps.map(({ kind }) => kind)).toEqual(['package.install']);
    expect(stop).toMatchObject({ kind: 'wait', for: ['other.service'] });
  });
});

it('has systemd read a new drop-in before a start that a profile asks for as a step', async () => {
  const step = {
    id: 'db/unit.start/db.service',
    kind: 'unit.start',
    unit: 'db.service',
    because: 'it is down',
  } as const;
  const dropIn = file('/run/systemd/system/db.service.d/more.conf', '[Service]\n');
  const { steps } = await only(stage('db', [dropIn, { kind: 'do', step }]));
  expect(steps.map(({ kind }) => kind)).toEqual(['file.write', 'systemd.reload', 'unit.start']);
});
