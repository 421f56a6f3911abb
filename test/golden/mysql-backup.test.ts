/** The units and the timers that make backups and store binary logs, byte by byte. */
import { describe, expect, it } from 'vitest';
import { makePlan } from '../../src/engine/plan/make.ts';
import type { Current } from '../../src/model/current.ts';
import type { JsonObject } from '../../src/model/json.ts';
import { describeText } from '../../src/model/secret.ts';
import { emptyState } from '../../src/model/state.ts';
import type { DesiredStage } from '../../src/model/want.ts';
import { mysqlProfile } from '../../src/services/mysql/index.ts';
import type { Observed } from '../../src/services/mysql/observed.ts';
import * as by from '../support/builders/mysql.ts';
import { inputOf, told } from '../support/builders/mysql-stages.ts';

const stageOf = (
  backup: JsonObject,
  seen: Partial<Observed> = {},
  named = 'mysql/backups',
): DesiredStage | undefined =>
  mysqlProfile
    .desired(inputOf({ backup: { target: '/b', ...backup } }), by.facts(), { ...by.observed(), ...seen })
    .find(({ name }) => name === named);

describe('the timer of backups', () => {
  it.each(['service', 'timer'])('has a %s as in the golden files', async (end) => {
    const file = stageOf({ every: '24h' })?.wants.find(
      (want) => want.kind === 'file' && want.path === `/etc/systemd/system/hostkeel-backup.${end}`,
    );
    if (file?.kind !== 'file') throw new Error(`no ${end}`);
    await expect(describeText(file.content)).toMatchFileSnapshot(`mysql/hostkeel-backup.golden.${end}`);
  });

  it.each(['service', 'timer'])(
    'has one beside it for binary logs, with a %s as in the golden files',
    async (end) => {
      const file = stageOf({ logs: '1m' }, {}, 'mysql/logs')?.wants.find(
        (want) => want.kind === 'file' && want.path === `/etc/systemd/system/hostkeel-logs.${end}`,
      );
      if (file?.kind !== 'file') throw new Error(`no ${end}`);
      await expect(describeText(file.content)).toMatchFileSnapshot(`mysql/hostkeel-logs.golden.${end}`);
      expect(stageOf({ logs: 'never' }, {}, 'mysql/logs')).toBeUndefined();
      expect(told(stageOf({ logs: 'never' }, { hasLogTimer: true }, 'mysql/logs')?.wants ?? [])).toContain(
        'absent /etc/systemd/system/hostkeel-logs.timer',
      );
    },
  );

  it.each(['service', 'timer'])(
    'has one beside it that verifies backups, with a %s as in the golden files',
    async (end) => {
      const file = stageOf({ verify: '7d' }, {}, 'mysql/proofs')?.wants.find(
        (want) => want.kind === 'file' && want.path === `/etc/systemd/system/hostkeel-proof.${end}`,
      );
      if (file?.kind !== 'file') throw new Error(`no ${end}`);
      await expect(describeText(file.content)).toMatchFileSnapshot(`mysql/hostkeel-proof.golden.${end}`);
      expect(stageOf({ verify: 'never' }, {}, 'mysql/proofs')).toBeUndefined();
      expect(
        told(stageOf({ verify: 'never' }, { hasProofTimer: true }, 'mysql/proofs')?.wants ?? []),
      ).toContain('absent /etc/systemd/system/hostkeel-proof.timer');
    },
  );

  it('comes with a target, like the other two, and every: never turns all three off', () => {
    const stages = (backup: JsonObject) =>
      ['backups', 'logs', 'proofs'].map((name) => stageOf(backup, {}, `mysql/${name}`)?.required);
    expect(stages({})).toEqual([false, false, false]);
    expect(stages({ every: 'never' })).toEqual([undefined, undefined, undefined]);
  });

  it('is stopped and removed from systemd when it is turned off', () => {
    const stage = stageOf({ every: 'never' }, { hasBackupTimer: true });
    if (stage === undefined) throw new Error('nothing is removed');
    const paths = ['service', 'timer'].map((end) => `/etc/systemd/system/hostkeel-backup.${end}`);
    expect(told(stage.wants)).toEqual([
      'unit hostkeel-backup.timer',
      ...paths.map((path) => `absent ${path}`),
    ]);
    const unit = by.unit({ name: 'hostkeel-backup.timer', enabled: 'static' });
    const current: Current = {
      online: true,
      files: new Map(paths.map((path) => [path, { path, type: 'file' }])),
      wanted: new Map(),
      units: new Map([[unit.name, unit]]),
      installed: new Map(),
      available: new Set(),
      users: new Set(),
    };
    const [planned] = makePlan({ desired: [stage], current, state: emptyState, at: by.now }).stages;
    expect(planned?.steps.map(({ kind }) => kind)).toEqual([
      'unit.stop',
      'file.remove',
      'file.remove',
      'systemd.reload',
    ]);
  });
});
