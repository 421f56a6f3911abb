/** Finds out how to run a command as another user without systemd: with that user's ids, groups and variables. */
import { existsSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { OperatorError } from '../../model/errors.ts';

export interface Account {
  /** Options of `spawn`. */
  readonly ids?: { readonly uid: number; readonly gid: number };
  /** Put before the command. */
  readonly prefix: readonly string[];
  readonly environment: { readonly [name: string]: string };
}

const unchanged: Account = { prefix: [], environment: {} };

const rowsOf = (path: string): readonly (readonly string[])[] =>
  (existsSync(path) ? readFileSync(path, 'utf8') : '').split('\n').map((line) => line.split(':'));

const isSelf = (user: string): boolean => {
  if (user === String(process.getuid?.())) return true;
  try {
    return user === userInfo().username;
  } catch {
    // A container may run under a number that has no name.
    return false;
  }
};

/** Node drops all supplementary groups when it changes the user. util-linux's setpriv can set them. */
const withGroups = (user: string, uid: string, gid: string, groups: readonly string[]): readonly string[] => {
  const setpriv = ['/usr/bin/setpriv', '/bin/setpriv'].find((path) => existsSync(path));
  if (setpriv !== undefined)
    return [setpriv, `--reuid=${uid}`, `--regid=${gid}`, `--groups=${groups.join(',')}`, '--'];
  throw new OperatorError(
    'unavailable',
    `cannot run a program with the groups of ${user}: setpriv is missing`,
    'install util-linux',
  );
};

/** Reads /etc/passwd and /etc/group at each call, since a package may just have added the user. */
export const accountOf = (user: string | undefined): Account => {
  if (user === undefined || isSelf(user)) return unchanged;
  if (process.getuid?.() !== 0)
    throw new OperatorError('refused', `only root can run a program as ${user}`, 'run it as root');
  const users = rowsOf('/etc/passwd');
  const row = users.find(([name]) => name === user) ?? users.find(([, , uid]) => uid === user);
  if (row === undefined)
    throw new OperatorError('failed', `the user ${user} is not in /etc/passwd`, `useradd --system ${user}`);
  const [name = user, , uid = '', gid = '', , home = '/', shell = '/bin/sh'] = row;
  const environment = { HOME: home, USER: name, LOGNAME: name, SHELL: shell };
  const groups = rowsOf('/etc/group').flatMap(([, , id = '', members = '']) =>
    id !== gid && members.split(',').includes(name) ? [id] : [],
  );
  return groups.length === 0
    ? { ids: { uid: Number(uid), gid: Number(gid) }, prefix: [], environment }
    : { prefix: withGroups(name, uid, gid, [gid, ...groups]), environment };
};
