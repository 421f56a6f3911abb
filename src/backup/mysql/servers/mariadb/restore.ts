/**
 * Turns a stream from `backUpMariadb` into a data directory. No tool can resume, so an interrupted restore starts again in
 * an empty directory. A step that has resolved is complete, but its data is on disk only after a sync.
 */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { ignoreMissing } from '../../../../host/files/errors.ts';
import { readFile, rm, stat } from '../../../../host/files/guarded.ts';
import { OperatorError } from '../../../../model/errors.ts';
import type { TransferShare } from '../../../../model/transfer.ts';
import { writingBehind } from '../../../runner/write-behind.ts';
import { runConfined, unpackConfined } from '../confined.ts';
import { adoptSettings, type ServerSettings, settingsFile } from '../server-settings.ts';
import { type MariadbPrograms, mariadbPrograms, pluginDirectory } from './programs.ts';

/** Later release series name these files after the tool's current name. */
const prefixes = ['mariadb_backup_', 'xtrabackup_'] as const;

const isOfTool = (name: string): boolean =>
  name === settingsFile || prefixes.some((prefix) => name.startsWith(prefix));

const readOwn = async (directory: string, name: string): Promise<string> => {
  for (const prefix of prefixes) {
    const text = await readFile(join(directory, `${prefix}${name}`), 'utf8').catch(() => undefined);
    if (text !== undefined) return text;
  }
  throw new OperatorError(
    'failed',
    `the copy in ${directory} is incomplete: it has no ${prefixes[1]}${name}`,
    'start again in an empty directory',
  );
};

export interface ToolInput {
  readonly share: TransferShare;
  readonly signal: AbortSignal;
  readonly programs?: MariadbPrograms;
}

/** Unpacks into an empty directory as its owner, and returns the GTID position. The data still has to be prepared. */
export const unpackMariadb = async (
  input: Readable,
  directory: string,
  { share, signal, programs = mariadbPrograms }: ToolInput,
): Promise<string> => {
  // mbstream stops at the first file that already exists, and reports success.
  if ((await readdir(directory)).length > 0)
    throw new OperatorError('refused', `${directory} is not empty`, 'name an empty directory');
  const argv = [programs.stream, '-x', '-C', directory, `--parallel=${share.streams}`];
  const said = await writingBehind(directory, signal, (either) =>
    unpackConfined(directory, argv, input, either),
  );
  // A thread that cannot create a file ends without an error, and the others unpack the rest.
  const [complaint] = /^.*(Can't create|failed).*$/m.exec(said) ?? [];
  if (complaint !== undefined)
    throw new OperatorError(
      'failed',
      `mbstream: ${complaint}`,
      'correct that, and start again in an empty directory',
    );
  // This file is sent last. mbstream also reports success for an empty stream, or one cut off between two files.
  await readOwn(directory, 'info');
  const [, , position = ''] = (await readOwn(directory, 'binlog_info')).replaceAll('\n', '').split('\t');
  return position;
};

/** The tool's default. */
const leastMemory = 100 * 1024 ** 2;

/** The tool holds the redo log's records and their pages. With less, it passes over the pages several times. */
export const prepareMemory = (redoBytes: number, { memoryBytes }: TransferShare): number =>
  Math.max(leastMemory, Math.min(8 * redoBytes, memoryBytes));

/** Prepares the unpacked files, for an upgrade or `recoverMariadb`. */
export const prepareMariadb = async (
  directory: string,
  recorded: ServerSettings | undefined,
  { share, signal, programs = mariadbPrograms }: ToolInput,
): Promise<void> => {
  await adoptSettings(directory, recorded);
  // A table with a DATA DIRECTORY is in the archive like any other. Its .isl file names the live server's file instead.
  await runConfined(directory, ['find', '.', '-name', '*.isl', '-type', 'f', '-delete'], signal);
  const redo = await stat(join(directory, 'ib_logfile0')).catch(ignoreMissing);
  const argv = [
    programs.backup,
    `--defaults-file=${join(directory, settingsFile)}`,
    '--prepare',
    `--target-dir=${directory}`,
    `--use-memory=${prepareMemory(redo?.size ?? 0, share)}`,
    // It has no default of its own.
    `--plugin-dir=${pluginDirectory}`,
  ];
  await runConfined(directory, [...argv, `--tmpdir=${directory}`], signal);
};

/** Removes the files that only the backup tools need. */
export const removeBackupToolFiles = async (directory: string): Promise<void> => {
  const entries = await readdir(directory, { withFileTypes: true });
  // A directory with such a name is a user's database.
  const files = entries.filter((entry) => entry.isFile() && isOfTool(entry.name));
  await Promise.all(files.map(({ name }) => rm(join(directory, name))));
};
