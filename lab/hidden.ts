/**
 * A test sees this machine as one that has never run a test. It runs in a mount namespace where an overlay hides the programs
 * that tests install, each until the test asks for it. So a missing step fails on every machine, and in any order of tests.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { askedFor } from './debian-packages.ts';

/** Names the folder of the overlays' whiteouts, within such a namespace. */
const variable = 'HOSTKEEL_HIDDEN';

const uncover = 'umount --lazy /usr/bin /usr/sbin';
const cover = `for d in /usr/bin /usr/sbin; do mount -t overlay hostkeel -o "lowerdir=$${variable}$d:$d" $d; done`;

/** No test installs PostgreSQL on the machine, which may have it all the same. */
const enter = `cd "$${variable}"
mount -t tmpfs hostkeel "$PWD" && cd "$PWD"
mkdir -p usr/bin usr/sbin
for file in ${[...Object.values(askedFor).flat(), '/usr/bin/psql'].join(' ')}; do mknod ".$file" c 0 0; done
[ ! -d /usr/lib/postgresql ] || mount -t tmpfs hostkeel /usr/lib/postgresql
${cover}
cd "$0"
exec "$@"`;

/** The command with the programs hidden. `folder` is an empty directory, which any number of commands may share. */
export const hiding = (folder: string, argv: readonly string[]): readonly string[] => [
  ...['env', `${variable}=${folder}`],
  ...['unshare', '--mount', 'sh', '-ec', enter, process.cwd(), ...argv],
];

/** It takes root. */
export const canHide = (folder: string): boolean => {
  const [command = '', ...args] = hiding(folder, ['true']);
  return spawnSync(command, args).status === 0;
};

/** The command as the whole machine sees it, as a package manager needs it. */
export const unhidden = (argv: readonly string[]): readonly string[] =>
  process.env[variable] === undefined
    ? argv
    : ['unshare', '--mount', 'sh', '-ec', `${uncover}; exec "$@"`, 'sh', ...argv];

/** After an installation: an overlay does not notice new files below it. */
export const refreshPrograms = (): void => {
  const folder = process.env[variable];
  if (folder !== undefined) execFileSync('flock', [folder, 'sh', '-ec', `${uncover}; ${cover}`]);
};

export const reveal = (files: readonly string[]): void => {
  const folder = process.env[variable];
  const whiteouts = folder === undefined ? [] : files.map((file) => join(folder, file)).filter(existsSync);
  for (const whiteout of whiteouts) rmSync(whiteout, { force: true });
  if (whiteouts.length > 0) refreshPrograms();
};
