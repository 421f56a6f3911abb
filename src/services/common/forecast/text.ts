/** Figures, users' names and commands in the texts of forecasts. Pure. */
import { showDuration } from '../../../lib/quantity.ts';
import { shellWord } from '../../../lib/shell.ts';
import { docPage } from '../../../model/remedies.ts';

/** Rounded down, so that 100 % is the end. */
export const percent = (share: number): string => `${Math.floor(Math.min(1, share) * 1_000) / 10} %`;

export const figure = (count: number | bigint): string => count.toLocaleString('en');

export const duration = (seconds: number): string => showDuration(Math.max(1, seconds) * 1_000);

/** A user's name must not begin a line of its own. */
export const oneLine = (text: string): string => text.replaceAll(/\p{Cc}/gu, '?');

/** Double quotes spare the reader the escapes of a statement's single quotes, where a shell expands nothing in them. */
const quoted = (word: string): string =>
  word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : shellWord(word);

/** `clientOptions` are passed on to the database's client. */
export const sqlCommand = (
  service: string,
  statements: readonly string[],
  clientOptions: readonly string[] = [],
): string =>
  [
    'agent sql',
    shellWord(service),
    ...statements.map((statement) => `-e ${quoted(statement)}`),
    ...(clientOptions.length === 0 ? [] : ['--', ...clientOptions.map(quoted)]),
  ].join(' ');

/** A statement that removes a cause, as a command. `caution`: what to consider before typing it. */
export interface Cure {
  readonly command: string;
  readonly caution?: string;
}

export const remedyOf = (...cures: readonly Cure[]): string => {
  const commands = cures.map(({ command }) => command).join(' && ');
  const cautions = cures.flatMap(({ caution }) => caution ?? []).join('; ');
  return cautions === '' ? commands : `${commands} # ${cautions}`;
};

/** What holds something back, and how that is ended. */
export interface Culprit extends Cure {
  /** As the subject of a sentence. */
  readonly name: string;
}

/** For what no statement cures. */
export const manualCure = (caution: string): Cure => ({ command: `cat ${docPage('forecasts')}`, caution });

/** For a counter that has the widest type already. */
export const endlessCure = manualCure('no wider type exists, so the rows with the highest ids need new ones');
