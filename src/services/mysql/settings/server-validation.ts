/** Has the server's own binary validate the operator's settings: builds the command and interprets its output. Pure. */
import type { Facts } from '../../../model/facts.ts';
import { describeText } from '../../../model/secret.ts';
import type { AgentState } from '../../../model/state.ts';
import { validationNote } from '../../../model/validation-note.ts';
import type { FileWant, ValidatedSetting, ValidationWant } from '../../../model/want.ts';
import type { Dialect } from '../dialect/dialect.ts';
import type { DialectName } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';
import { variableName } from './reserved.ts';

/**
 * Neither command opens a port or a log. MariaDB has no --validate-config, but parses all options before it prints its help.
 * MySQL would exit on its default directory for secure_file_priv, which need not exist.
 */
const questions: { readonly [name in DialectName]: readonly string[] } = {
  mariadb: ['--help', '--verbose'],
  mysql: ['--validate-config', '--log-error-verbosity=2', '--secure-file-priv=NULL'],
};

interface Setting {
  /** Without the prefix `loose_`, which lets the server ignore an unknown name. */
  readonly name: string;
  readonly isLoose: boolean;
  readonly value: string;
}

const escapes: { readonly [letter: string]: string } = { b: '\b', t: '\t', n: '\n', r: '\r', s: ' ' };

/** A value as the server reads it in an option file. */
const unquoted = (value: string): string =>
  value
    .replace(/^(["'])(.*)\1$/, '$2')
    .replaceAll(/\\(.)/g, (_, letter: string) => escapes[letter] ?? letter);

const settingOf = (line: string): Setting => {
  const [, name = '', value = ''] = /^([\w-]+)\s*(?:=\s*(.*?))?\s*$/.exec(line) ?? [];
  const variable = variableName(name);
  return {
    name: variable.replace(/^loose_/, ''),
    isLoose: variable.startsWith('loose_'),
    value: unquoted(value),
  };
};

const isUnknown = (output: string): boolean => /unknown (variable|option)/.test(output);

/** A value that the server only adjusts is no refusal, since it still starts. Nor is "no" read as OFF, as intended. */
const isRefusal = (output: string): boolean =>
  output.startsWith('[ERROR]') ||
  isUnknown(output) ||
  /is not a compiled character set/.test(output) ||
  /value '(?!no?')\w*' was(n't| not) recognized/i.test(output);

/** Whether a message is about this setting. Names may be abbreviated, and other files may set it to another value. */
const isAbout = (output: string, { name, value }: Setting): boolean => {
  const named = /(?:variable|option|to) '(?:--)?(?:loose[-_])?([\w-]+)/.exec(output)?.[1];
  const isNamed = named === undefined || variableName(named).startsWith(name);
  return isNamed && (output.includes(`'${value}'`) || output.includes(`=${value}'`));
};

/** `known`: the running server's variables. Without them, a name that the binary does not know may belong to a plugin. */
const refused = (setting: Setting, output: readonly string[], known: readonly string[] | undefined) =>
  output.find((line) => {
    if (!isRefusal(line) || !isAbout(line, setting)) return false;
    if (!isUnknown(line)) return true;
    return !setting.isLoose && known !== undefined && !known.includes(setting.name);
  });

interface Note {
  readonly lines: readonly string[];
  /** The lines that the server's binary printed. */
  readonly output: readonly string[];
  readonly known: readonly string[] | undefined;
}

const noteOf = (service: string, state: AgentState): Note => {
  const { lines, said, known } = validationNote(service).read(state);
  return { lines, output: said, known: known?.map(variableName) };
};

/** Removes the prefix `loose`, which the agent added itself. */
const plain = (output: string): string => output.replace(/'(--)?loose[-_]/, "'");

const validatedSetting = (service: string, key: string, line: string, note: Note): ValidatedSetting => {
  const setting = settingOf(line);
  const because = refused(setting, note.output, note.known);
  return {
    place: `services.${service}.options.settings.${key}`,
    line,
    // Loose, so that one unknown name does not hide the next.
    argument: `--loose-${setting.name}=${setting.value}`,
    ...(note.lines.includes(line)
      ? { answer: because === undefined ? {} : { refused: plain(because) } }
      : {}),
  };
};

const lineOf = (key: string, lines: readonly string[]): string | undefined =>
  lines.findLast((line) => /^[\w-]+/.exec(line)?.[0] === variableName(key));

/** These choose where the server's program finds a library, which it loads even to print its help. MariaDB takes a prefix of a name. */
const loadsCode = /^(\w+_)?(plugin_d|based|wsrep_pro)/;

/** The want that validates the settings. It takes their lines from the file that is about to be written. */
export const validationWant = (
  service: string,
  { settings, datadir, socket }: MysqlOptions,
  dialect: Dialect,
  files: readonly FileWant[],
  { state, isPreview }: Pick<Facts, 'state' | 'isPreview'>,
): readonly ValidationWant[] => {
  const file = files.find(({ path }) => path === dialect.configPath);
  const lines = file === undefined ? [] : describeText(file.content).split('\n');
  const note = noteOf(service, state);
  const toValidate = Object.keys(settings).flatMap((key) => {
    const line = lineOf(key, lines);
    return line === undefined || (isPreview && loadsCode.test(settingOf(line).name))
      ? []
      : [validatedSetting(service, key, line, note)];
  });
  if (toValidate.length === 0) return [];
  const names = toValidate.map(({ line }) => `'${settingOf(line).name}'`).join(', ');
  return [
    {
      kind: 'judge',
      unit: dialect.unit,
      path: dialect.configPath,
      settings: toValidate,
      ask: {
        argv: [dialect.binary, ...questions[dialect.name]],
        user: 'mysql',
        data: [datadir],
        target: { socket },
        question: [`SHOW GLOBAL VARIABLES WHERE Variable_name IN (${names})`],
        note: validationNote(service).key,
      },
      because: 'the server would not start with invalid settings',
    },
  ];
};
