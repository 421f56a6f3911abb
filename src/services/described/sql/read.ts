/** Reads the file or the folder of a SQL task. Rejects if it cannot be read; what is read and not understood is a refusal. */
import { basename, dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { pathsBelow } from '../../../config/tree-digest.ts';
import type { Files } from '../../../host/files/port.ts';
import type { Tree } from '../../../model/in-force.ts';
import type { Task } from '../options.ts';
import { doubtOf, isSql, layoutOf, singleFile, versionOf } from './layout.ts';
import type { Listed, Migration, Refusal } from './migration.ts';
import { mistypedMarker, sectionsOf } from './sections.ts';
import { type Statement, statementBatches } from './statements.ts';
import { historyUsedIn, toolRemedy, unsupportedIn } from './tools.ts';
import { concurrentIndexes, isControl, isolationOf, transactionOf } from './transaction.ts';
import { destroys, undoIn } from './undo.ts';

/** The names in a folder, which may be a link; undefined for a file. */
export const namesIn = async (files: Files, path: string): Promise<readonly string[] | undefined> => {
  const entries = await files.list(path);
  if (entries.length > 0) return entries;
  const { type } = await files.inspect(path);
  if (type === 'absent') throw new Error(`${path} does not exist, or the agent cannot see it`);
  if (type === 'link')
    throw new Error(`${path} is a symbolic link, which is followed only to a folder with files`);
  return type === 'directory' ? [] : undefined;
};

export const sqlTree = (path: string, { ignore = [] }: Task): Tree => ({
  path,
  ignore,
  followsLinks: true,
  endings: ['.sql', '.sql.conf'],
});

interface Source {
  readonly files: Files;
  readonly task: Task;
  readonly folder: string;
  readonly paths: readonly string[];
}

const noTransaction = /^executeInTransaction\s*=\s*false$/;

/** The lines of the file in which Flyway keeps a script's settings. */
const flywaySettings = async (files: Files, path: string): Promise<readonly string[]> =>
  ((await files.text(`${path}.conf`)) ?? '')
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => !/^(#|$|executeInTransaction\s*=\s*true$)/.test(line));

const onlyFlyway = (statements: readonly Statement[], settings: readonly string[]): string | undefined => {
  const setting = settings.find((line) => !noTransaction.test(line));
  if (setting !== undefined)
    return `has Flyway's setting ${setting.split('=')[0]?.slice(0, 60)} in its .conf file`;
  const placeholder = /\$\{[\w:.-]{1,60}\}/.exec(statements.flatMap(({ words }) => words).join(''))?.[0];
  return placeholder && `has Flyway's placeholder ${placeholder}`;
};

const withTool = ({ task, folder, paths }: Source, { because, remedy }: Refusal, text: string): Refusal => ({
  because: `${because}, so nothing is applied`,
  remedy: `${toolRemedy(task.name, folder, paths, text)}; or, ${remedy}`,
});

const markerRefusal = (relative: string, text: string): Refusal | undefined => {
  const found = mistypedMarker(text);
  if (found === undefined) return undefined;
  const { because, remedy } = doubtOf(relative, 'has a mistyped marker, so nothing is applied');
  return {
    because,
    remedy: `correct the marker in line ${found.line} to "-- ${found.meant}"; or, ${remedy}`,
  };
};

/** A large file takes over a second, and the same event loop may have to renew a primary's lease. */
const statementsIn = async (text: string): Promise<readonly Statement[]> => {
  const statements: Statement[] = [];
  for (const batch of statementBatches(text)) {
    statements.push(...batch);
    await setImmediate();
  }
  return statements;
};

const migrationOf = async (source: Source, listed: Listed, text: string): Promise<Migration> => {
  const { files, task, folder, paths } = source;
  const { relative, layout } = listed;
  const path = join(folder, relative);
  const sections = sectionsOf(text);
  const statements = await statementsIn(sections?.rest ?? text);
  const settings = layout === 'flyway' ? await flywaySettings(files, path) : [];
  const isPlain = layout === 'plain' && sections === undefined;
  const onlyDestroys =
    statements.some(destroys) && statements.every((one) => destroys(one) || isControl(one));
  const why =
    unsupportedIn(text) ??
    (isPlain ? undefined : historyUsedIn(statements)) ??
    (layout === 'flyway' ? onlyFlyway(statements, settings) : undefined) ??
    undoIn(statements, isPlain) ??
    (isPlain && onlyDestroys && paths.length > 1 && versionOf(relative) === undefined
      ? 'has no number and only deletes, like an undo script'
      : undefined);
  // An upward marker says more than a name such as 7_scale_down.sql.
  const byName =
    sections !== undefined && /^\d/.test(relative) && !relative.slice(0, -4).includes('.')
      ? undefined
      : listed.doubt;
  const doubt = why === undefined ? byName : doubtOf(relative, why);
  const wantsNone = sections?.wantsNone || settings.some((line) => noTransaction.test(line));
  return {
    ...listed,
    path,
    sha256: files.fingerprint([text]),
    repeatable: task.repeatable === true || listed.repeatable === true,
    isEmpty: statements.length === 0,
    transaction: transactionOf(statements, { mayCommit: !isPlain, wantsNone }),
    sortsAsText: sections?.sortsAsText === true,
    isolation: isolationOf(statements),
    indexes: concurrentIndexes(statements),
    undo: sections?.undo.length
      ? { lines: sections.undo, restSha256: files.fingerprint([sections.rest]) }
      : undefined,
    doubt: task.apply_whole?.includes(relative)
      ? undefined
      : (markerRefusal(relative, text) ?? (doubt && withTool(source, doubt, text))),
  };
};

/** The position of the file that a baseline names, by its name or its version; -1 unless there is exactly one. */
const baselineAt = (listed: readonly Listed[], baseline: string): number => {
  const version = /^v?[\d._-]+$/i.test(baseline) ? versionOf(baseline) : undefined;
  const fits = ({ name, relative }: Listed): boolean =>
    [name, relative, name.replace(/(\/\w+|\.up)?\.sql$/, '')].includes(baseline) ||
    (version !== undefined && versionOf(name) === version);
  return listed.filter(fits).length === 1 ? listed.findIndex(fits) : -1;
};

const withBaseline = (
  task: Task,
  path: string,
  listed: readonly Migration[],
): readonly Migration[] | Refusal => {
  const { baseline = 'none' } = task;
  const last = baseline === 'none' ? -1 : baselineAt(listed, baseline);
  if (last < 0 && baseline !== 'none')
    return {
      because: `the baseline ${baseline} is not one file of ${path}`,
      remedy: `name the last file that the database has, in the form ${listed[0]?.name}`,
    };
  return listed.map((one, at) => ({ ...one, inBaseline: at <= last }));
};

/** `isFlat`: only the .sql files directly in the folder count. */
export const readMigrations = async (
  files: Files,
  task: Task,
  path: string,
  isFlat = false,
): Promise<readonly Migration[] | Refusal> => {
  const isFile = (await namesIn(files, path)) === undefined;
  const folder = isFile ? dirname(path) : path;
  const all = isFile ? [basename(path)] : await pathsBelow(files, sqlTree(path, task));
  const paths = isFlat ? all.filter((one) => isSql(one) && !one.includes('/')) : all;
  const source = { files, task, folder, paths };
  // A checkout with other line ends changes no migration.
  const textOf = async (name: string) => (await files.text(join(folder, name)))?.replaceAll('\r\n', '\n');
  const listed = isFile ? [singleFile(basename(path))] : layoutOf(paths);
  if ('because' in listed) {
    const samples = await Promise.all(paths.filter(isSql).slice(0, 10).map(textOf));
    return withTool(source, { ...listed, because: `in ${path}, ${listed.because}` }, samples.join('\n'));
  }
  if (listed.length === 0)
    return withTool(
      source,
      { because: `${path} has no .sql file that migrates upward`, remedy: 'correct the path' },
      '',
    );
  const migrations: Migration[] = [];
  for (const one of listed) {
    const text = await textOf(one.relative);
    if (text === undefined)
      return {
        because: `${join(folder, one.relative)} is not UTF-8 text of up to 4 MiB`,
        remedy: 'save it as UTF-8, or load it with a command',
      };
    migrations.push(await migrationOf(source, one, text));
  }
  if (migrations.every(({ sortsAsText, isEmpty }) => sortsAsText || isEmpty))
    migrations.sort((a, b) => (a.name < b.name ? -1 : 1));
  return withBaseline(task, path, migrations);
};
