/** Finds the files of the configuration that a new root volume would lack, because they were written after this one's first boot. */
import { basename, dirname } from 'node:path';
import { copyPathOf } from '../../config/stored-copy.ts';
import type { Files } from '../../host/files/port.ts';

/** cloud-init leaves a file here for each of its modules that run once, such as those that write files and run the user's scripts. */
const provisioned = '/var/lib/cloud/instance/sem';

/** systemd writes the machine's id at the first boot. */
const endOfFirstBoot = async (files: Files): Promise<number> => {
  const marks = (await files.changedAt(provisioned)) === undefined ? [] : await files.list(provisioned);
  const paths = ['/etc/machine-id', ...marks.map((name) => `${provisioned}/${name}`)];
  return Math.max(...(await Promise.all(paths.map(async (path) => (await files.changedAt(path)) ?? 0))));
};

/** The package's example, and what editors leave. */
const isUnread = (path: string): boolean => /^[.#]|(\.example|\.bak|\.orig|~)$/.test(basename(path));

const filesBelow = async (files: Files, folder: string): Promise<readonly string[]> => {
  const entries = (await files.entries(folder)).filter(({ path }) => !isUnread(path));
  const below = entries.map(({ path, type }) => (type === 'directory' ? filesBelow(files, path) : [path]));
  return (await Promise.all(below)).flat();
};

/** `config`: the main file, whose whole folder counts. The agent's copy of a stored configuration comes again from the store. */
export const editedFiles = async (files: Files, config: string): Promise<readonly string[]> => {
  const since = await endOfFirstBoot(files);
  const paths = (await filesBelow(files, dirname(config))).filter((path) => path !== copyPathOf(config));
  // `cp -p` keeps the time of a change.
  const times = await Promise.all(
    paths.map(async (path) =>
      Math.max((await files.changedAt(path)) ?? 0, (await files.createdAt(path)) ?? 0),
    ),
  );
  return paths.filter((_, at) => (times[at] ?? 0) > since).toSorted();
};
