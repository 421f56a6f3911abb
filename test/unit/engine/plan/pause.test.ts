/** A pause holds back what changes the host, and never what keeps a second server closed. */
import { describe, expect, it } from 'vitest';
import { heldByPause, heldByShutdown } from '../../../../src/engine/plan/pause.ts';
import type { Plan, PlannedStage } from '../../../../src/model/plan.ts';
import type { PauseRecord } from '../../../../src/model/state.ts';
import type { Step } from '../../../../src/model/step.ts';
import type { DesiredStage } from '../../../../src/model/want.ts';

const step = (unit: string, more: object = {}): Step => ({
  id: `web/unit.stop/${unit}`,
  kind: 'unit.stop',
  unit,
  because: 'why',
  ...more,
});

const stage = (steps: readonly Step[]): PlannedStage => ({
  name: 'web',
  service: 'web',
  dependsOn: [],
  required: true,
  timeoutMs: 1_000,
  steps,
  skips: [],
  pending: [],
  diffs: [],
});

const plan = (steps: readonly Step[]): Plan => ({ stages: [stage(steps)] });
const pause: PauseRecord = { reason: 'disk swap', by: 'ada', since: 1_000, until: 5_000 };
const at = (wall: number) => ({ wall, mono: 0 });

describe('a pause', () => {
  it('makes every step pending, with who paused and why', () => {
    const [held] = heldByPause(plan([step('a.service')]), pause, at(2_000)).stages;
    expect(held?.steps).toEqual([]);
    expect(held?.pending).toEqual([
      { subject: 'web/unit.stop/a.service', because: 'paused by ada: disk swap' },
    ]);
    expect(held?.stop).toMatchObject({ kind: 'wait', scope: 'barrier', until: 'agent resume' });
  });

  it('gives its end as the remedy of what it holds back', () => {
    const [held] = heldByPause(plan([step('a.service')]), pause, at(2_000)).stages;
    expect(held?.stop).toMatchObject({ remedy: 'agent resume' });
  });

  it('lets through what is marked for it', () => {
    const closing = step('a.service', { evenPaused: true });
    const [held] = heldByPause(plan([closing, step('b.service')]), pause, at(2_000)).stages;
    expect(held?.steps).toEqual([closing]);
    expect(held?.pending.map((p) => p.subject)).toEqual(['web/unit.stop/b.service']);
  });

  it('changes nothing on a host that is as it should be', () => {
    const calm = plan([]);
    expect(heldByPause(calm, pause, at(2_000))).toEqual(calm);
  });

  it('is over when its time is over, and does not exist when nobody paused', () => {
    const busy = plan([step('a.service')]);
    expect(heldByPause(busy, pause, at(5_000))).toBe(busy);
    expect(heldByPause(busy, undefined, at(2_000))).toBe(busy);
    const { until: _, ...endless } = pause;
    expect(heldByPause(busy, endless, at(1e15)).stages[0]?.steps).toEqual([]);
  });
});

it('a shutdown holds every stage but those that move the roles', () => {
  const whole = plan([step('a.service')]);
  const desired = (more: object) => whole.stages.map(({ name }) => ({ name, ...more }) as DesiredStage);
  expect(heldByShutdown(whole, desired({})).stages).toMatchObject([{ steps: [] }]);
  expect(heldByShutdown(whole, desired({ movesRoles: true }))).toEqual(whole);
});
