/**
 * Holds a stage until the process that was just started has passed its canary. The host keeps its turn meanwhile, and after
 * the stage's timeout the previous files come back. A later failure is left to the checks: a restart would not fix it. Pure.
 */
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { Reading } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import type { UnitState } from '../../model/units.ts';
import type { DesiredStage, Want } from '../../model/want.ts';
import type { Canary } from './canary.ts';
import { noteStage } from './desired-stage.ts';
import { waitFor } from './wants.ts';

/** The timeout of the canary after a start. It is part of an observation, which has 2 s in all. */
export const startCanaryMs = 1_200;

export const servedNote = declareNote('<service>.served', 'The last start that the canary has tested', {
  invocation: field.text("systemd's id of it"),
  done: field.flag('the canary succeeded'),
});

export const needsCanary = (
  service: string,
  state: Pick<AgentState, 'notes'>,
  unit: Reading<UnitState>,
): boolean =>
  unit.kind === 'known' &&
  unit.value.active === 'active' &&
  servedNote(service).read(state).invocation !== unit.value.invocation;

/** Whether the canary succeeded on the last start that it tested. */
export const hasServed = (service: string, state: Pick<AgentState, 'notes'>): boolean =>
  servedNote(service).read(state).done;

/**
 * Waits while the canary fails. `canary` is absent once this start has passed. A server that cannot be tested is not waited
 * for.
 */
export const untilServing = (
  until: string,
  unitName: string,
  canary: Canary | undefined,
  hopeless = false,
): readonly Want[] =>
  canary !== undefined && 'because' in canary
    ? [{ ...waitFor('local', until, [unitName], canary.because), ...(hopeless && { hopeless }) }]
    : [];

export const servedStages = (
  service: string,
  unit: Reading<UnitState>,
  canary: Canary | undefined,
): readonly DesiredStage[] => {
  if (unit.kind === 'unknown' || canary === undefined || 'because' in canary) return [];
  const note = { invocation: unit.value.invocation, done: canary.kind === 'done' };
  return [
    noteStage(
      service,
      'served',
      servedNote(service).write(note),
      'this start of the server needs no more test requests',
    ),
  ];
};
