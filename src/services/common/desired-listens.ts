/**
 * Tracks the ports that a running process was started with, whatever its options say now. A new port takes effect at the
 * next restart, which waits for its turn. If the agent used the new port earlier, every host would seem down and none would
 * get a turn. Pure.
 */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareNote } from '../../model/note.ts';
import type { Reading } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import type { UnitState } from '../../model/units.ts';
import type { DesiredStage } from '../../model/want.ts';
import { noteStage } from './desired-stage.ts';

/** The options that say where the process listens, with their values. */
export type ListenOptions = { readonly [option: string]: string | number };

/** The name of each such option in the service's own settings. */
export type Names<P extends ListenOptions> = { readonly [option in keyof P]: string };

/** Reads the options from `text`, a properties file. Those that it lacks keep their value from `wanted`. */
export const placesIn = <P extends ListenOptions>(text: string, names: Names<P>, wanted: P): P => {
  const found = Object.entries(wanted).flatMap(([option, value]) => {
    const start = `${names[option]}=`;
    const settingLine = text.split('\n').find((line) => line.startsWith(start));
    if (settingLine === undefined) return [];
    const written = settingLine.slice(start.length);
    return [[option, typeof value === 'number' ? Number(written) : written]];
  });
  return { ...wanted, ...Object.fromEntries(found) };
};

export const listensNote = declareNote('<service>.listens', 'Where its process listens', {
  invocation: field.text("systemd's id of the start"),
  places: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .describe('the options for ports and addresses that it has loaded'),
});

/** Where the process listens now. `written` is from the settings on disk, which a start not yet noted has just loaded. */
export const listensAt = <P extends ListenOptions>(
  service: string,
  unit: Reading<UnitState>,
  state: Pick<AgentState, 'notes'>,
  { wanted, written }: { readonly wanted: P; readonly written: P },
): P => {
  if (unit.kind === 'known' && unit.value.active !== 'active') return wanted;
  const { invocation, places } = listensNote(service).read(state);
  const isNoted = unit.kind === 'unknown' || unit.value.invocation === invocation;
  return isNoted && places !== undefined ? { ...wanted, ...places } : written;
};

/** Notes where the process listens: once for each start, as soon as it has answered there. */
export const listensStages = (
  service: string,
  state: Pick<AgentState, 'notes'>,
  unit: Reading<UnitState>,
  places: ListenOptions,
  answer: Reading<unknown>,
): readonly DesiredStage[] => {
  if (unit.kind === 'unknown' || unit.value.active !== 'active' || answer.kind === 'unknown') return [];
  const { invocation } = unit.value;
  if (listensNote(service).read(state).invocation === invocation) return [];
  const because = 'the process keeps these ports until its next start';
  return [noteStage(service, 'listens', listensNote(service).write({ invocation, places }), because)];
};
