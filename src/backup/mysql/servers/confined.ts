/**
 * Runs a program on restored data, which may be forged: as the directory's owner, without capabilities and without a network. It
 * can write only below that directory, and does not see /run, where the sockets of the live server and the agent are.
 */
import { realpath } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { readFile, stat } from '../../../host/files/guarded.ts';
import { inDirectory } from '../../../host/files/links.ts';
import { runChild } from '../../../host/processes/child.ts';
import { complaint, succeeded } from '../../../host/processes/failed.ts';
import { consume } from '../../../host/processes/stream.ts';
import { OperatorError } from '../../../model/errors.ts';
import { writableMounts } from '../../store/mounts.ts';
import { killOf } from './killed.ts';

/**
 * Runs in new namespaces. Arguments: the directory, where it is to appear, the mounts to make read-only, `--`, the directories to
 * hide, `--`, the command. A mount that another one covers cannot be changed, and cannot be reached either.
 */
const script = `set -e
cd -P "$1"; [ "$PWD" = "$1" ]; work=$2; shift 2
mount -n -o remount,bind,ro /
while [ "$1" != -- ]; do mount -n -o remount,bind,ro "$1" 2>/dev/null || true; shift; done; shift
while [ "$1" != -- ]; do mount -n -t tmpfs -o mode=755,size=64k none "$1"; shift; done; shift
(umask 022; mkdir -p "$work")
mount -n --no-canonicalize --bind . "$work"
mount -n -o remount,bind,rw,nosuid,nodev "$work"
cd "$work"
exec "$@"`;

/** The outermost parent that `uid` may not enter, such as /root. An empty one takes its place. */
const closedParent = async (path: string, uid: number): Promise<readonly string[]> => {
  const parent = dirname(path);
  if (parent === '/') return [];
  const outer = await closedParent(parent, uid);
  const found = await stat(parent);
  return outer.length > 0 || found.uid === uid || (found.mode & 0o001) !== 0 ? outer : [parent];
};

/** The command prefix. The program dies with this process. With `seenAt` it finds the directory there, alone in its parent. */
export const confinedTo = async (directory: string, seenAt?: string): Promise<readonly string[]> => {
  const path = await inDirectory(directory, (pinned) => realpath(pinned));
  const { uid, gid } = await stat(path);
  const mounts = writableMounts(await readFile('/proc/self/mountinfo', 'utf8'));
  const isInRun = (one: string): boolean => `${one}/`.startsWith('/run/');
  const parents = seenAt === undefined ? await closedParent(path, uid) : [dirname(seenAt)];
  const hidden = ['/run', ...parents.filter((one) => !isInRun(one))];
  return [
    ...['setpriv', '--pdeathsig=KILL', '--', 'unshare', '--mount', '--net', '--ipc', '--'],
    ...['sh', '-c', script, 'confine', path, seenAt ?? path],
    ...mounts.filter((one) => one !== '/' && !isInRun(one)),
    ...['--', ...hidden, '--'],
    ...['setpriv', `--reuid=${uid}`, `--regid=${gid}`, '--clear-groups', '--no-new-privs'],
    ...['--bounding-set=-all', '--inh-caps=-all', '--pdeathsig=KILL', '--'],
  ];
};

/** mariadb-backup prints the password of a key file among the arguments of its plugin. */
const withoutPasswords = (text: string): string => text.replaceAll(/(filekey=)(?!FILE:).*/g, '$1…');

export const runConfined = async (
  directory: string,
  argv: readonly string[],
  signal: AbortSignal,
  input?: string,
): Promise<void> => {
  const result = await runChild([...(await confinedTo(directory)), ...argv], {
    ...(input !== undefined && { input }),
    signal,
    deadlineMs: Number.POSITIVE_INFINITY,
  });
  if (succeeded(result)) return;
  const errorText = complaint({ ...result, stderr: withoutPasswords(result.stderr) });
  throw (
    killOf(String(argv[0]), result) ??
    new OperatorError('failed', `${argv[0]}: ${errorText}`, 'run it by hand to see more')
  );
};

/**
 * Feeds an archive to the program that unpacks it, and returns the end of its stderr. Root works in the directory afterwards, so it
 * may hold no link or device.
 */
export const unpackConfined = async (
  directory: string,
  argv: readonly string[],
  archive: Readable,
  signal: AbortSignal,
): Promise<string> => {
  const said = await consume([...(await confinedTo(directory)), ...argv], archive, { signal, name: argv[0] });
  const odd = ['find', directory, '-mindepth', '1', '!', '-type', 'f', '!', '-type', 'd', '-print', '-quit'];
  const found = await runChild(odd, { signal, deadlineMs: Number.POSITIVE_INFINITY });
  if (succeeded(found) && found.stdout === '') return said;
  throw new OperatorError(
    'failed',
    succeeded(found)
      ? `${found.stdout.trim()} is a link or a device, which a backup must not contain`
      : `find: ${complaint(found)}`,
    'use another backup, and see who else writes to the target',
  );
};
