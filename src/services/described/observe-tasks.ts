/** Reads which one-time tasks are done. Their files are read once for each loaded configuration, so that editing runs nothing. */
import { join } from 'node:path';
import { isObject } from '../../config/merge.ts';
import { treeDigest } from '../../config/tree-digest.ts';
import type { BaseFacts } from '../../engine/profile/profile.ts';
import type { Files } from '../../host/files/port.ts';
import { onceEach } from '../../lib/once-each.ts';
import type { LoadedTree, Tree } from '../../model/in-force.ts';
import { known } from '../../model/reading.ts';
import { attempt } from '../common/observe.ts';
import { doneFolder } from './desired-tasks.ts';
import type { TaskContent, TaskFile, TasksSeen } from './observed.ts';
import type { Task } from './options.ts';
import { type Input, pathOf } from './places.ts';
import { namesIn, readMigrations, sqlTree } from './sql/read.ts';

const maxInputs = 2_000;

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

const treesOf = (task: Task): readonly Tree[] =>
  task.sql === undefined ? (task.inputs ?? []).map((path) => ({ path })) : [sqlTree(task.sql, task)];

const read = async (files: Files, task: Task): Promise<TaskContent> => {
  if (task.sql === undefined) return { kind: 'inputs', files: await inputFiles(files, task.inputs ?? []) };
  const found = await readMigrations(files, task, task.sql);
  if (!('because' in found)) return { kind: 'sql', files: found };
  const flat = await readMigrations(files, task, task.sql, true);
  return 'because' in flat ? { kind: 'refused', ...found } : { kind: 'sql', files: flat, unfit: found };
};

/** The records of those of a service's tasks that are commands. */
const commandsDone = async (input: Input, tasks: unknown, files: Files): Promise<readonly string[]> => {
  const names = (Array.isArray(tasks) ? tasks : []).flatMap((task) =>
    isObject(task) && task['command'] !== undefined ? [`${task['name']}.`] : [],
  );
  const done = names.length === 0 ? [] : await files.list(doneFolder(input));
  return done.filter((record) => names.some((name) => record.startsWith(name)));
};

/** Changes when the agent itself may have written the task's files: from a template, or by a command that runs before it. */
const ownWrites = async (input: Input, task: Task, files: Files): Promise<string> => {
  const { service, config, options } = input;
  const sources = treesOf(task).map(({ path }) => path);
  if (sources.length === 0) return '';
  const templates = Object.keys(options.files)
    .map((name) => pathOf(name, input))
    .filter((path) => sources.some((source) => `${path}/`.startsWith(join(source, '/'))));
  const writes = [
    ...templates.map(async (path) => (await files.inspect(path)).sha256),
    commandsDone(input, options.tasks.slice(0, options.tasks.indexOf(task)), files),
    ...(config.services[service]?.dependsOn ?? []).map((name) =>
      commandsDone({ ...input, service: name }, config.services[name]?.options['tasks'], files),
    ),
  ];
  return JSON.stringify(await Promise.all(writes));
};

interface Loaded {
  readonly writes: string;
  readonly trees: readonly LoadedTree[];
  readonly content: Promise<TaskContent>;
}

/** Each start and each reload makes a new input. */
const readingsOf = onceEach((_: Input) => new Map<Task, Loaded>());

export const loadedTrees = (input: Input): readonly LoadedTree[] =>
  [...readingsOf(input).values()].flatMap(({ trees }) => trees);

const contentOf = async (input: Input, task: Task, files: Files): Promise<TaskContent> => {
  const readings = readingsOf(input);
  const writes = await ownWrites(input, task, files);
  const before = readings.get(task);
  if (before?.writes === writes) return before.content;
  // The digests come first, so that an edit during the reading shows as a difference.
  const trees = await Promise.all(
    treesOf(task).map(async (tree) => ({ ...tree, digest: await treeDigest(files, tree) })),
  );
  const content = read(files, task);
  readings.set(task, { writes, trees, content });
  // A package or a mount may yet bring the files.
  content.catch(() => readings.delete(task));
  return content;
};

export const observeTasks = async (input: Input, { at }: BaseFacts, files: Files): Promise<TasksSeen> => {
  const { tasks } = input.options;
  return {
    done: tasks.length === 0 ? known([], at) : await attempt(at, () => files.list(doneFolder(input))),
    files: await Promise.all(tasks.map((task) => attempt(at, () => contentOf(input, task, files)))),
  };
};
