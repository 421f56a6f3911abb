/** Reads the files of one-time tasks, and which tasks are done. */
import { basename } from 'node:path';
import type { Files } from '../../host/files/port.ts';
import { known } from '../../model/reading.ts';
import { attempt } from '../common/look.ts';
import type { BaseFacts } from '../profile.ts';
import { doneFolder } from './desired-tasks.ts';
import type { TaskFile, TasksSeen } from './observed.ts';
import type { Task } from './options.ts';
import type { Input } from './places.ts';
import { transactionOf } from './sql-transaction.ts';

/** Every pass hashes the inputs. */
const maxInputs = 2_000;

const padded = (name: string): string => name.replaceAll(/\d+/g, (digits) => digits.padStart(30, '0'));

/** Numbers count by their value, so 2 comes before 10; and V1__a before V1.1__b, as in Flyway. */
export const inOrder = (names: readonly string[]): readonly string[] => {
  const keyOf = (name: string): string => `${padded(name).replace('__', '\0')}\0${name}`;
  return names.toSorted((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
};

/** The names in a folder, which may be a link; undefined for a file. */
const namesIn = async (files: Files, path: string): Promise<readonly string[] | undefined> => {
  const entries = await files.list(path);
  if (entries.length > 0) return entries;
  const { type } = await files.inspect(path);
  if (type === 'absent') throw new Error(`${path} does not exist, or the agent cannot see it`);
  if (type === 'link')
    throw new Error(`${path} is a symbolic link, which is followed only to a folder with files`);
  return type === 'directory' ? [] : undefined;
};

const sqlFile = async (files: Files, path: string): Promise<TaskFile> => {
  const text = await files.text(path);
  if (text === undefined) throw new Error(`${path} is no UTF-8 text of up to 4 MiB; load it with a command`);
  if (/^--\s*(migrate:down|\+goose down|\+migrate down)/im.test(text))
    throw new Error(
      `${path} has a part that undoes it, which psql would run too; run its own tool as a command`,
    );
  // A checkout with other line ends changes no migration.
  const sha256 = files.fingerprint([text.replaceAll('\r\n', '\n')]);
  return { path, name: basename(path), sha256, transaction: transactionOf(text) };
};

const sqlFiles = async (files: Files, path: string): Promise<readonly TaskFile[]> => {
  const names = await namesIn(files, path);
  if (names === undefined) return [await sqlFile(files, path)];
  const wanted = names.filter(
    (name) => /\.sql$/i.test(name) && !/^\.|^U\d[\d._]*__|[._]down\.sql$/.test(name),
  );
  if (wanted.length === 0) throw new Error(`${path} has no .sql file`);
  const found: TaskFile[] = [];
  for (const name of inOrder(wanted)) found.push(await sqlFile(files, `${path}/${name}`));
  return found;
};

const inputFiles = async (files: Files, inputs: readonly string[]): Promise<readonly TaskFile[]> => {
  const found: TaskFile[] = [];
  const visit = async (path: string, name: string): Promise<void> => {
    if (found.length >= maxInputs) throw new Error(`its inputs have more than ${maxInputs} files`);
    const { type, sha256 } = await files.inspect(path);
    if (sha256 !== undefined) found.push({ path, name, sha256 });
    else if (type === 'directory' || name === '') {
      // Programs leave their caches beside their sources when they run.
      const entries = ((await namesIn(files, path)) ?? []).filter((one) => !/^\.|^__pycache__$/.test(one));
      for (const entry of entries) await visit(`${path}/${entry}`, `${name}/${entry}`);
    }
  };
  for (const path of inputs) await visit(path, '');
  return found;
};

const filesOf = (files: Files, { sql, inputs = [] }: Task): Promise<readonly TaskFile[]> =>
  sql === undefined ? inputFiles(files, inputs) : sqlFiles(files, sql);

export const observeTasks = async (input: Input, { at }: BaseFacts, files: Files): Promise<TasksSeen> => {
  const { tasks } = input.options;
  return {
    done: tasks.length === 0 ? known([], at) : await attempt(at, () => files.list(doneFolder(input))),
    files: await Promise.all(tasks.map((task) => attempt(at, () => filesOf(files, task)))),
  };
};
