/**
 * Restarts a process that hangs, where the option `restart_hung` says so: it runs, says nothing on its own port, and is lost for
 * those that hear of it by themselves. Who answers is never restarted, whatever it says: its trouble may be that of others. Since
 * when it hangs, and how often it was restarted for that, outlives the agent in two notes. Pure.
 */
import { showDuration } from '../../lib/quantity.ts';
import type { Facts } from '../../model/facts.ts';
import type { Json } from '../../model/json.ts';
import type { Reading } from '../../model/reading.ts';
import type { UnitState } from '../../model/units.ts';
import type { DesiredStage, UnitWant } from '../../model/want.ts';
import { noteStage } from './desired-stage.ts';
import { note } from './desired-steps.ts';

export interface Hang {
  readonly service: string;
  /** ms; absent: nobody asked for it. */
  readonly afterMs: number | undefined;
  readonly hangs: boolean;
}

export const restartsAnHour = 2;
const hourMs = 3_600_000;
/** How often it is noted that it still hangs, ms. */
const keepMs = 30_000;
/** Nobody looked for so long, or the clock was set: it may have answered meanwhile, ms. */
export const gapMs = 120_000;

/** `lost`: neither its port nor those that hear of it by themselves know of a living process. */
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

const seenKey = ({ service }: Hang): string => `${service}.hung`;
const restartsKey = ({ service }: Hang): string => `${service}.hung-restarts`;

const isTime = (value: Json | undefined): value is number => typeof value === 'number';

/** Since when it hangs without a break; undefined where that begins now. */
const sinceOf = (hang: Hang, { state, at }: Facts): number | undefined => {
  const { since, seen } = state.notes[seenKey(hang)] ?? {};
  if (!isTime(since) || !isTime(seen)) return undefined;
  return since <= seen && seen <= at.wall && at.wall - seen <= gapMs ? since : undefined;
};

const recentRestarts = (hang: Hang, { state, at }: Facts): readonly number[] => {
  const { at: times } = state.notes[restartsKey(hang)] ?? {};
  return Array.isArray(times)
    ? times.filter(isTime).filter((time) => time <= at.wall && at.wall - time < hourMs)
    : [];
};

/** Only while there is something to note. */
export const hungStages = (hang: Hang, facts: Facts): readonly DesiredStage[] => {
  const { service, afterMs, hangs } = hang;
  if (afterMs === undefined) return [];
  const before = facts.state.notes[seenKey(hang)] ?? {};
  const now = facts.at.wall;
  const since = sinceOf(hang, facts);
  const isNoted = hangs
    ? since !== undefined && isTime(before['seen']) && now - before['seen'] < keepMs
    : before['since'] === undefined;
  if (isNoted) return [];
  const because = hangs ? 'its process does not answer' : 'its process answers, or does not run';
  const seen = hangs ? { since: since ?? now, seen: now } : {};
  return [noteStage(service, 'hung', { [seenKey(hang)]: seen }, because)];
};

/** `unit` as it is, and to be restarted again where its process hangs: by the same rule, and never without its turn. */
export const againWhenHung = (unit: UnitWant, hang: Hang, facts: Facts): UnitWant => {
  const { service, afterMs, hangs } = hang;
  const noted = sinceOf(hang, facts);
  if (afterMs === undefined || !hangs || noted === undefined) return unit;
  const restarts = recentRestarts(hang, facts);
  // A restart is a beginning, too.
  const since = Math.max(noted, ...restarts);
  const because = `its process has not answered since ${new Date(since).toISOString()}`;
  const held = (restartBecause: string): UnitWant => ({
    ...unit,
    again: { restart: 'held', restartBecause, because },
  });
  if (restarts.length >= restartsAnHour)
    return held(`a person has to look: it was restarted for this ${restarts.length} times within an hour`);
  const now = facts.at.wall;
  if (now - since < afterMs) return held(`it comes after ${showDuration(afterMs)} without an answer`);
  if (unit.restart === 'held') return held(unit.restartBecause);
  const attempts = { [restartsKey(hang)]: { at: [...restarts, now] } };
  const attempt = note(service, attempts, 'an attempt is noted before it is made');
  const { restartBecause } = unit;
  return { ...unit, again: { restart: 'governed', restartBecause, beforeRestart: [attempt], because } };
};
