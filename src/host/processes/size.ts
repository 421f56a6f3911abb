/** What has to be known of a directory before it is put aside, asked without reading its files. */
import { lstat, readFile, realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { runChild } from './child.ts';

export interface Measure {
  /** On the disk, without what was given up there earlier; absent where nobody could say in time. */
  readonly bytes?: number;
  /** The same without binary and relay logs, which no copy brings. */
  readonly copyBytes?: number;
  /** File systems that are mounted inside: they cannot be moved. */
  readonly mounts: readonly string[];
  /** The directory is a link to this one. */
  readonly link?: string;
}

const askMs = 30_000;
/** Named by the agent's own settings. */
const logs = ['binlog.[0-9]*', 'relay.[0-9]*'];

/** A program of its own: a server may have very many files. */
const bytesIn = async (
  directory: string,
  without: readonly string[],
  signal: AbortSignal,
): Promise<number | undefined> => {
  const excluded = ['lost+found', ...without].map((name) => `--exclude=${name}`);
  const argv = ['/usr/bin/du', '-s', '--block-size=1', ...excluded, '--', directory];
  const told = await runChild(argv, { signal, deadlineMs: askMs }).catch(() => undefined);
  // Files that went away meanwhile make it fail, and are none of the sum.
  const bytes = /^(\d+)\s/.exec(told?.stdout ?? '')?.[1];
  return told?.timedOut === true || bytes === undefined ? undefined : Number(bytes);
};

/** `table`: as the kernel has it, with spaces and the like as octal numbers. */
export const mountsBelow = (directory: string, table: string): readonly string[] =>
  table
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '')
    .map((path) =>
      path.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8))),
    )
    .filter((path) => path.startsWith(`${directory}/`));

export const measure = async (directory: string, signal: AbortSignal): Promise<Measure> => {
  // A slash at the end would look behind the link.
  const isLink = (await lstat(resolve(directory))).isSymbolicLink();
  const real = await realpath(directory);
  const [bytes, copyBytes, table] = await Promise.all([
    bytesIn(real, [], signal),
    bytesIn(real, logs, signal),
    readFile('/proc/self/mountinfo', 'utf8'),
  ]);
  return {
    ...(bytes === undefined ? {} : { bytes }),
    ...(copyBytes === undefined ? {} : { copyBytes }),
    mounts: mountsBelow(real, table),
    ...(isLink ? { link: real } : {}),
  };
};
