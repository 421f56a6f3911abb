/** Runs the server's binary to validate new settings before they replace the current ones. */
import type { Processes } from '../../../host/processes/port.ts';
import type { Sql } from '../../../host/sql/port.ts';
import { messageOf } from '../../../lib/message.ts';
import { withNotes } from '../../../model/note.ts';
import type { StepKinds } from '../../../model/step.ts';
import { validationNote } from '../../../model/validation-note.ts';
import type { Executors } from '../executor.ts';

/** Timeout of the validation, ms. It takes one second, and longer on a busy machine. */
const PROGRAM_MS = 15_000;
/** Timeout of the query to the running server, ms. */
const SERVER_MS = 2_000;
/** Limits on the output that is kept: lines, and characters per line. */
const MAX_LINES = 40;
const MAX_LENGTH = 300;

type ValidationStep = StepKinds['settings.judge'];

/** A log line without its timestamp and thread number. */
const withoutLogPrefix = (line: string): string =>
  line.replace(/^\d{4}-\d\d-\d\d\S* +(\d?\d:\S+ +)?\d+ +/, '').trim();

const complaints = (output: string): readonly string[] =>
  output
    .split('\n')
    .filter((line) => /\[(ERROR|Warning)\]/.test(line))
    .map((line) => withoutLogPrefix(line).slice(0, MAX_LENGTH))
    .slice(0, MAX_LINES);

/** The validation's errors and warnings. If it cannot run, nothing is refused: the real start will show any problem. */
const runValidator = async (
  processes: Processes,
  { argv, user, data }: ValidationStep,
  signal: AbortSignal,
) => {
  const options = { user, scratch: data, description: 'hostkeel: would the server take these settings' };
  const { stderr } = await processes.runTransient(argv, options, { signal, deadlineMs: PROGRAM_MS });
  return complaints(stderr);
};

/** The names that the running server knows. The caller uses null if it does not run or does not answer. */
const known = async (
  sql: Sql,
  { target, question }: ValidationStep,
  signal: AbortSignal,
): Promise<string[] | null> => {
  const [rows = []] = await sql.query(target, [question], { signal, deadlineMs: SERVER_MS });
  return rows.map((row) => String(Object.values(row)[0]));
};

interface ValidationPorts {
  readonly processes: Processes;
  readonly sql: Sql;
}

/** The note that has the answers. */
export const askValidator = async (
  { processes, sql }: ValidationPorts,
  step: ValidationStep,
  signal: AbortSignal,
) => {
  const [output, names] = await Promise.all([
    runValidator(processes, step, signal).catch((error: unknown) => {
      signal.throwIfAborted();
      return [messageOf(error)];
    }),
    known(sql, step, signal).catch(() => null),
  ]);
  return { [step.note]: validationNote(step.note).value({ lines: step.lines, said: output, known: names }) };
};

export const validationExecutors = (ports: ValidationPorts): Pick<Executors, 'settings.judge'> => ({
  'settings.judge': async (step, { signal }) => {
    const notes = await askValidator(ports, step, signal);
    return { changed: true, record: (state) => withNotes(state, notes) };
  },
});
