/** `bed up --backups`: a directory for backups that all hosts of the bed have, as by NFS. It ends with the bed. */
import { chmodSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { must } from './run.ts';
import type { Bed, Host } from './types.ts';

const target = '/srv/backups';

const diskOf = (bed: Bed): string => join(bed.directory, 'backups');

/** Adds the option to the first service of a file, which is the database. `more`: its further keys, each behind a comma. */
export const withBackups = (yaml: string, more = ''): string =>
  yaml.replace(
    /( {4}profile: \w+\n)( {4}options:\n)?/,
    `$1    options:\n      backup: { target: ${target}${more} }\n`,
  );

/** For who counts or times backups: MySQL makes none by itself, and nothing is verified unasked. */
export const withBackupsByHand = (yaml: string): string =>
  withBackups(yaml, yaml.includes('profile: postgresql') ? ', verify: never' : ', every: never');

export const createBackupDisk = (bed: Bed): void => {
  mkdirSync(diskOf(bed));
  // PostgreSQL's account has to enter it.
  chmodSync(diskOf(bed), 0o755);
};

/** The host is off. Does nothing in a bed without that disk. */
export const mountBackupDisk = async (bed: Bed, host: Host): Promise<void> => {
  if (!existsSync(diskOf(bed))) return;
  mkdirSync(join(host.root, target), { recursive: true });
  await must(['mount', '--bind', diskOf(bed), join(host.root, target)]);
};
