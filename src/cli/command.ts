/** What a verb of the command line is made of. */
import type { Paths } from '../model/config.ts';
import type { Exit } from '../model/errors.ts';

export interface OptionSpec {
  /** Without the dashes: `detailed-exitcode`. */
  readonly name: string;
  readonly type: 'string' | 'boolean';
  /** What stands for the value in help: `FILE`. Shells complete FILE and DIR as paths. */
  readonly value?: string;
  /** The only values that are taken. */
  readonly choices?: readonly string[];
  readonly multiple?: boolean;
  readonly summary: string;
}

export type OptionValue = string | boolean | readonly string[] | undefined;
export interface Options {
  readonly [name: string]: OptionValue;
}

/** Where results and messages go. Writing after the reader has left is no error. */
export interface Sink {
  write(text: string): unknown;
}

export interface CommandContext {
  /** Positional arguments after the verb. */
  readonly args: readonly string[];
  /** The verb's own options, by name. */
  readonly options: Options;
  readonly format: 'text' | 'json';
  readonly logLevel: LogLevel;
  readonly paths: Paths;
  /** Every verb of the program: help and completion speak of the others. */
  readonly table: readonly CommandEntry[];
  /** Results. */
  readonly stdout: Sink;
  /** Errors, progress and logs. */
  readonly stderr: Sink;
  /** True when stdout is a terminal and NO_COLOR is not set. */
  readonly colour: boolean;
  /** True when stderr is a terminal: a line there may be written over. */
  readonly live?: boolean;
  readonly env: { readonly [name: string]: string | undefined };
  /** Aborted by the first SIGINT or SIGTERM. */
  readonly signal: AbortSignal;
}

export const logLevels = ['trace', 'debug', 'info', 'warn', 'error', 'silent'] as const;
export type LogLevel = (typeof logLevels)[number];

/** Each file in src/commands exports one as `command`. */
export interface Command {
  /** What follows `agent NAME`, one line for each form. */
  readonly usage: readonly string[];
  /** More than the table's summary says; optional paragraphs of help. */
  readonly about?: string;
  readonly options: readonly OptionSpec[];
  /** Words that the first argument may be, with a summary each: completed, and checked before `run`. */
  readonly actions?: { readonly [word: string]: string };
  /** Most positional arguments; more are wrong usage. Default 0, with actions 1. */
  readonly maxArgs?: number;
  /**
   * Throws OperatorError for what a person can mend, UsageError for a wrong call. Whatever else is thrown is
   * a bug: exit 70 with its stack.
   */
  run(ctx: CommandContext): Promise<Exit>;
}

/** One line of the table; the module loads only when the verb is used. */
export interface CommandEntry {
  readonly name: string;
  readonly summary: string;
  readonly load: () => Promise<{ readonly command: Command }>;
}

/** The value of a string option; undefined when it was not given. */
export const optionText = (options: Options, name: string): string | undefined => {
  const value = options[name];
  return typeof value === 'string' ? value : undefined;
};

export const optionFlag = (options: Options, name: string): boolean => options[name] === true;

/** Prints the result in the asked format. JSON is one document with a newline at its end. */
export const emit = (
  ctx: Pick<CommandContext, 'format' | 'stdout'>,
  json: { readonly schema: string },
  text: () => string,
): void => {
  const shown = ctx.format === 'json' ? JSON.stringify(json, null, 2) : text();
  ctx.stdout.write(shown.endsWith('\n') || shown === '' ? shown : `${shown}\n`);
};
