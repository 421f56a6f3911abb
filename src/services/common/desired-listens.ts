/**
 * Where a process listens: as it was started, whatever its options say by now. Another port holds from the next start on, which
 * waits for its turn. Were it asked there before, every host would seem down, and nobody would ever get a turn. Pure.
 */
import type { Reading } from '../../model/reading.ts';
import type { AgentState } from '../../model/state.ts';
import type { UnitState } from '../../model/units.ts';
import type { DesiredStage } from '../../model/want.ts';
import { noteStage } from './desired-stage.ts';

/** Options that say where it listens, with their values. */
export type Places = { readonly [option: string]: string | number };

/** What each of them is called in the service's own settings. */
export type Names<P extends Places> = { readonly [option in keyof P]: string };

/** `text`: properties; what they do not say is as `wanted`. */
export const placesIn = <P extends Places>(text: string, names: Names<P>, wanted: P): P => {
  const found = Object.entries(wanted).flatMap(([option, value]) => {
    const start = `${names[option]}=`;
    const said = text.split('\n').find((line) => line.startsWith(start));
    if (said === undefined) return [];
    const written = said.slice(start.length);
    return [[option, typeof value === 'number' ? Number(written) : written]];
  });
  return { ...wanted, ...Object.fromEntries(found) };
};

const keyOf = (service: string): string => `${service}.listens`;

/** `written`: by the settings on disk, which a start that is not noted yet has just loaded. */
export const listensAt = <P extends Places>(
  service: string,
  unit: Reading<UnitState>,
  { notes }: Pick<AgentState, 'notes'>,
  { wanted, written }: { readonly wanted: P; readonly written: P },
): P => {
  if (unit.kind === 'known' && unit.value.active !== 'active') return wanted;
  const { invocation, places } = notes[keyOf(service)] ?? {};
  const isNoted = unit.kind === 'unknown' || unit.value.invocation === invocation;
  return isNoted && typeof places === 'object' ? { ...wanted, ...places } : written;
};

/** Once for each start, as soon as it has answered there. */
export const listensStages = (
  service: string,
  { notes }: Pick<AgentState, 'notes'>,
  unit: Reading<UnitState>,
  places: Places,
  said: Reading<unknown>,
): readonly DesiredStage[] => {
  if (unit.kind === 'unknown' || unit.value.active !== 'active' || said.kind === 'unknown') return [];
  const { invocation } = unit.value;
  const key = keyOf(service);
  if (notes[key]?.['invocation'] === invocation) return [];
  const because = 'it listens there until its next start, whatever its options say';
  return [noteStage(service, 'listens', { [key]: { invocation, places } }, because)];
};
