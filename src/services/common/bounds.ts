/** Settings that bound each other: where they are the wrong way round, a server ends at its start. Pure. */
import type { Settings } from './options.ts';

/** A setting, and what holds where nobody gives it. */
export interface Term {
  readonly key: string;
  readonly preset: number;
  /** One of it in the unit of the other setting. */
  readonly unit?: number;
}

export interface Pair {
  readonly smaller: Term;
  readonly larger: Term;
  /** They may not be the same either. */
  readonly apart?: boolean;
}

const ends = 'the server ends at its start otherwise';

const isGiven = (settings: Settings, { key }: Term): boolean => Object.hasOwn(settings, key);

export const numberOf = (settings: Settings, { key, preset }: Term): number =>
  Number(settings[key] ?? preset);

const inUnits = (settings: Settings, term: Term): number => numberOf(settings, term) * (term.unit ?? 1);

/** Said of the one that is given. What is no number is not compared. */
const pairProblem = (settings: Settings, { smaller, larger, apart = false }: Pair): string | undefined => {
  const [least, most] = [inUnits(settings, smaller), inUnits(settings, larger)];
  const isWrong = least > most || (apart && least === most);
  if (!isWrong || !(isGiven(settings, smaller) || isGiven(settings, larger))) return undefined;
  const [own, other, word] = isGiven(settings, smaller)
    ? [smaller, larger, apart ? 'less than' : 'at most']
    : [larger, smaller, apart ? 'more than' : 'at least'];
  const bound = inUnits(settings, other) / (own.unit ?? 1);
  const because = `${other.key} is ${numberOf(settings, other)}${isGiven(settings, other) ? '' : ' unless it is set as well'}`;
  return `settings.${own.key}: is ${numberOf(settings, own)} and must be ${word} ${bound}, because ${because}: ${ends}`;
};

export const pairProblems = (settings: Settings, pairs: readonly Pair[]): readonly string[] =>
  pairs.flatMap((pair) => pairProblem(settings, pair) ?? []);

const isOn = (value: Settings[string] | undefined): boolean => String(value).toLowerCase() === 'true';

/** What is switched on needs others to be on. */
export const needProblems = (
  settings: Settings,
  key: string,
  needed: readonly string[],
): readonly string[] => {
  const missing = isOn(settings[key]) ? needed.filter((name) => !isOn(settings[name])) : [];
  const wanted = missing.map((name) => `${name}: true`).join(' and ');
  return missing.length === 0 ? [] : [`settings.${key}: needs ${wanted} beside it: ${ends}`];
};

/** A part of a whole, which people write in per cent. */
export const shareProblems = (settings: Settings, key: string): readonly string[] => {
  const value = settings[key];
  const isShare = value === undefined || (Number(value) > 0 && Number(value) < 1);
  return isShare
    ? []
    : [`settings.${key}: is ${value} and must be above 0 and below 1 (0.95 for 95 per cent): ${ends}`];
};
