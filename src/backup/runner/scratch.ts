/** Creates and finds the directories in which private servers work. */
import { lstat, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { lchown, mkdir } from '../../host/files/guarded.ts';
import { runChild } from '../../host/processes/child.ts';
import { OperatorError } from '../../model/errors.ts';

/** Gives a directory to `user` and that user's group. It is created if it is missing. */
export const makeDirectoryFor = async (
  user: string,
  path: string,
  signal: AbortSignal,
  options: Parameters<typeof mkdir>[1] = { recursive: true, mode: 0o700 },
): Promise<void> => {
  const { stdout } = await runChild(['getent', 'passwd', user], { signal, deadlineMs: 60_000 });
  const [, , uid, gid] = stdout.split(':');
  if (gid === undefined)
    throw new OperatorError(
      'failed',
      `there is no user ${user} on this host`,
      "install the server's package",
    );
  await mkdir(path, options);
  await lchown(path, Number(uid), Number(gid));
};

/** What killed runs have left in a shared directory. Anybody can use the prefix, so it must be ours or the data's owner's. */
export const leftoversIn = async (
  top: string,
  prefix: string,
  datadir: string,
): Promise<readonly string[]> => {
  const owners = [process.geteuid?.(), (await stat(datadir).catch(() => undefined))?.uid];
  const paths: string[] = [];
  // A missing directory is reported later.
  for (const name of await readdir(top).catch(() => [])) {
    const found = name.startsWith(prefix) && (await lstat(join(top, name)).catch(() => undefined));
    if (found && owners.includes(found.uid)) paths.push(join(top, name));
  }
  return paths;
};
