/**
 * Scratch directories on a data volume. Each lies in the volume's `lost+found`, which only root may enter, and which servers, copies,
 * backups, rebuilds and rewinds all skip. It is mounted in /var/tmp, because MySQL refuses to clone into its own data directory.
 * Its name says which process has it, so that anybody can tell what a killed one has left.
 */
import { randomBytes } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { startTimeIn } from '../../model/backup-copy.ts';
import { defaultScratch } from '../../model/scratch.ts';
import { ignoreMissing } from '../files/errors.ts';

const shape = /^hostkeel-(\d+)-(\d+)-[0-9a-f]{6}$/;

/** The server's user owns the volume's top directory, and could put a link or a directory of its own in the place of `lost+found`. */
const enter = `set -e
cd -P "$1"; top=\${PWD%/}; name=$2; at=$3
[ -e lost+found ] || mkdir -m 700 lost+found
cd -P ./lost+found
[ "$PWD" = "$top/lost+found" ] && [ -O . ] || { echo "$top/lost+found is not a directory of root's" >&2; exit 1; }`;

const mount = `${enter}
mkdir -m 755 "./$name" "$at"
cd "./$name"
mount --no-canonicalize --bind . "$at"`;

/** The directory on the volume goes last, because the next run finds the rest by it. */
const remove = `${enter}
if [ ! -L "$at" ] && [ -O "$at" ]; then
  if mountpoint -q "$at"; then umount --lazy "$at"; fi
  rmdir "$at"
fi
rm -rf --one-file-system -- "./$name"`;

const startOf = async (pid: number | string): Promise<string | undefined> => {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8').catch(ignoreMissing);
  return stat && startTimeIn(stat);
};

/** The commands need the host's own mounts, so they cannot run in a sandbox. */
export const scratchOn = (volume: string, name: string) => {
  const directory = `${defaultScratch}/${name}`;
  const argv = (script: string): readonly string[] => [
    '/bin/sh',
    '-c',
    script,
    'sh',
    volume,
    name,
    directory,
  ];
  return { directory, mount: argv(mount), remove: argv(remove) };
};

/** A name for this process. */
export const newScratchName = async (): Promise<string> =>
  `hostkeel-${process.pid}-${await startOf(process.pid)}-${randomBytes(3).toString('hex')}`;

/** The names of the volume's scratch directories: those whose process runs, and those that are left over. */
export const listScratch = async (volume: string) => {
  const used: string[] = [];
  const left: string[] = [];
  for (const name of (await readdir(`${volume}/lost+found`).catch(ignoreMissing)) ?? []) {
    const [, pid, start] = shape.exec(name) ?? [];
    if (pid !== undefined) ((await startOf(pid)) === start ? used : left).push(name);
  }
  return { used, left };
};
