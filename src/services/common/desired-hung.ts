/**
 * Restarts a hung process if the option `restart_hung` is set. Pure.
 *
 * A process hangs when it runs, does not answer on its own port, and counts as lost to the services that track it
 * themselves. A process that answers is never restarted, whatever the answer: the cause of its problem may be elsewhere. Two
 * notes keep the start of the hang and the past restarts across restarts of the agent.
 */
import * as z from 'zod';
import { showDuration } from '../../lib/quantity.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { DesiredStage, UnitWant } from '../../model/want.ts';
import { noteStage } from './desired-stage.ts';
import { note } from './desired-steps.ts';

export interface Hang {
  readonly service: string;
  /** How long the process must hang before a restart, in ms; absent when `restart_hung` is not set. */
  readonly afterMs: number | undefined;
  readonly hangs: boolean;
}

export const restartsAnHour = 2;
const hourMs = 3_600_000;
/** How often the note of a continuing hang is refreshed, in ms. */
const keepMs = 30_000;
/** After this long without an observation, or a clock change, the hang is timed again: the process may have answered. In ms. */
export const gapMs = 120_000;

/** `lost`: the process does not answer on its port, and the services that track it do not see it alive. */
export const hangOf = (
  {
    service,
    options,
  }: { readonly service: string; readonly options: { readonly restart_hung?: number | undefined } },
  unit: Reading<UnitState>,
  lost: boolean,
): Hang => ({
  service,
  afterMs: options.restart_hung,
  hangs: lost && unit.kind === 'known' && unit.value.active === 'active',
});

export const hungNote = declareNote('<service>.hung', 'Its process does not answer', {
  since: field.number('when that began, Unix ms'),
  seen: field.number('when it was last confirmed, Unix ms'),
});

export const hungRestartsNote = declareNote('<service>.hung-restarts', 'The restarts of a hung process', {
  at: z.array(z.number()).default([]).describe('their times within the last hour, Unix ms'),
});

/** When the current uninterrupted hang began; undefined when it begins now. */
const sinceOf = (hang: Hang, { state, at }: Facts): number | undefined => {
  const { since, seen } = hungNote(hang.service).read(state);
  if (since === undefined || seen === undefined) return undefined;
  return since <= seen && seen <= at.wall && at.wall - seen <= gapMs ? since : undefined;
};

const recentRestarts = (hang: Hang, { state, at }: Facts): readonly number[] =>
  hungRestartsNote(hang.service)
    .read(state)
    .at.filter((time) => time <= at.wall && at.wall - time < hourMs);

/** The stage that notes a hang or its end; none while the note is up to date. */
export const hungStages = (hang: Hang, facts: Facts): readonly DesiredStage[] => {
  const { service, afterMs, hangs } = hang;
  if (afterMs === undefined) return [];
  const before = hungNote(service).read(facts.state);
  const now = facts.at.wall;
  const since = sinceOf(hang, facts);
  const isNoted = hangs
    ? since !== undefined && before.seen !== undefined && now - before.seen < keepMs
    : before.since === undefined;
  if (isNoted) return [];
  const because = hangs ? 'its process does not answer' : 'its process answers, or does not run';
  const seen = hangs ? { since: since ?? now, seen: now } : {};
  return [noteStage(service, 'hung', hungNote(service).write(seen), because)];
};

/** Adds a restart to `unit` when its process hangs. It follows the unit's restart rule and always waits for its turn. */
export const restartWhenHung = (unit: UnitWant, hang: Hang, facts: Facts): UnitWant => {
  const { service, afterMs, hangs } = hang;
  const noted = sinceOf(hang, facts);
  if (afterMs === undefined || !hangs || noted === undefined) return unit;
  const restarts = recentRestarts(hang, facts);
  // The timeout also starts again at each restart.
  const since = Math.max(noted, ...restarts);
  const because = `its process has not answered since ${new Date(since).toISOString()}`;
  const held = (restartBecause: string): UnitWant => ({
    ...unit,
    again: { restart: 'held', restartBecause, because },
  });
  if (restarts.length >= restartsAnHour)
    return held(`needs an operator: the hung process was restarted ${restarts.length} times within an hour`);
  const now = facts.at.wall;
  if (now - since < afterMs)
    return held(`the restart is due after ${showDuration(afterMs)} without an answer`);
  if (unit.restart === 'held') return held(unit.restartBecause);
  const attempts = hungRestartsNote(service).write({ at: [...restarts, now] });
  const attempt = note(service, attempts, 'the attempt is recorded first');
  const { restartBecause } = unit;
  return { ...unit, again: { restart: 'governed', restartBecause, beforeRestart: [attempt], because } };
};
