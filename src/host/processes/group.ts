/** Starts a command in a process group of its own, which the warden ends if this process dies. */

import { type ChildProcess, spawn } from 'node:child_process';
import {
  accessSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  statSync,
} from 'node:fs';
import { userInfo } from 'node:os';
import { resolve } from 'node:path';
import { OperatorError } from '../../model/errors.ts';
import { textOrEmpty } from '../files/text.ts';
import { baseEnvironment, killGroup } from './child.ts';
import { announce, announcing, guard, mark, release, wardenPipe } from './warden.ts';

export interface GroupOptions {
  readonly user?: string | undefined;
  readonly directory?: string | undefined;
  /** Added to the variables that it inherits. */
  readonly environment?: { readonly [name: string]: string };
  readonly hasInput?: boolean;
  /** Its input is an empty pipe that stays open. File watchers end when their input does. */
  readonly stdinOpen?: boolean | undefined;
}

/** Variables that a service manager sets for this process only. A child would use them in this process's name. */
const notInherited =
  /^(NOTIFY_SOCKET|WATCHDOG_(PID|USEC)|LISTEN_(PID|FDS|FDNAMES)|INVOCATION_ID|JOURNAL_STREAM|MAINPID|MANAGERPID|SYSTEMD_EXEC_PID|(CREDENTIALS|RUNTIME|STATE|CACHE|LOGS|CONFIGURATION)_DIRECTORY|NODE_CHANNEL_\w+)$/;
/** These name places that belong to this process's user. */
const personal = /^(XDG_\w+_(HOME|DIR)|MAIL|SSH_AUTH_SOCK|DBUS_SESSION_BUS_ADDRESS)$/;

/** The user's own PATH comes first. The system's folders follow, since root's PATH may lack useradd after `su`. */
export const searchPath = (): string => {
  const folders = `${process.env['PATH'] ?? ''}:${baseEnvironment.PATH}`.split(':');
  return [...new Set(folders.filter((folder) => folder !== ''))].join(':');
};

const inherited = (isOtherUser: boolean): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !notInherited.test(name) && !(isOtherUser && personal.test(name)),
    ),
  );

const kindOf = (path: string): 'program' | 'file' | 'directory' | 'nothing' => {
  let kind: 'file' | 'nothing' = 'nothing';
  try {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found === undefined) return 'nothing';
    if (found.isDirectory()) return 'directory';
    kind = 'file';
    accessSync(path, constants.X_OK);
    return 'program';
  } catch {
    return kind;
  }
};

/** The shell would only report these mistakes after a start that looked good. */
const checkCommand = (command: string, path: string, directory: string): void => {
  const refuse = (why: string, remedy: string): never => {
    throw new OperatorError('unavailable', `cannot run ${command}: ${why}`, remedy);
  };
  if (kindOf(directory) !== 'directory')
    refuse(`its working directory ${directory} does not exist`, 'create it, or name another');
  const isPath = command.includes('/');
  const places = (isPath ? [''] : path.split(':')).map((folder) => resolve(directory, folder, command));
  if (places.some((place) => kindOf(place) === 'program')) return;
  const file = places.find((place) => kindOf(place) === 'file');
  if (file !== undefined) refuse(`${file} is not executable`, `chmod +x ${file}`);
  if (isPath) refuse(`there is no file ${places[0]}`, 'install it, or correct the path');
  refuse('it is not in PATH', 'install it, or give its path');
};

/** How to run a command as another user without systemd. */
interface Account {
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

/** Finds the ids, groups and variables of a user. Reads /etc/passwd and /etc/group each time: a package may just have added it. */
const accountOf = (user: string | undefined): Account => {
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

const launchOf = (argv: readonly string[], options: GroupOptions) => {
  const account = accountOf(options.user);
  const env = {
    ...inherited('USER' in account.environment),
    PATH: searchPath(),
    ...account.environment,
    ...options.environment,
    ...mark,
  };
  // Node's own error would quote the value, which may be a secret.
  const [zero] = Object.entries(env).find(([, value]) => value?.includes('\0')) ?? [];
  if (zero !== undefined)
    throw new OperatorError(
      'failed',
      `cannot run ${argv[0]}: ${zero} holds a zero byte`,
      'encode the value as text',
    );
  const cwd = options.directory ?? process.cwd();
  checkCommand(argv[0] ?? '', env.PATH, cwd);
  return { env: { ...env, PWD: cwd }, cwd, account };
};

/** Throws an OperatorError if the command cannot be run. Call `endGroup` when the child has exited. */
export const startGroup = (
  argv: readonly string[],
  options: GroupOptions,
  outlets: readonly ('pipe' | number)[] = ['pipe', 'pipe'],
): ChildProcess => {
  const { env, cwd, account } = launchOf(argv, options);
  // A shell drops variables such as `discovery.type`. Without one, the warden knows the child only by its mark until it is announced.
  const hasShell = Object.keys(env).every((name) => /^[A-Za-z_]\w*$/.test(name));
  const [command = '', ...words] = [...(hasShell ? announcing : []), ...account.prefix, ...argv];
  const warden = wardenPipe();
  const child = spawn(command, words, {
    ...account.ids,
    env,
    cwd,
    stdio: [
      options.hasInput === true || options.stdinOpen === true ? 'pipe' : 'ignore',
      ...outlets,
      ...(hasShell ? [warden] : []),
    ],
    // A Ctrl-C at the terminal reaches only the supervisor, which stops its children in order.
    detached: true,
  });
  if (child.pid === undefined) return child;
  if (!hasShell) announce(child.pid);
  guard(child.pid);
  return child;
};

/** Kills whatever is left in the child's group. */
export const endGroup = (child: Pick<ChildProcess, 'pid'>): void => {
  killGroup(child, 'SIGKILL');
  if (child.pid !== undefined) release(child.pid);
};

const runsIn = (group: number, pid: string): boolean => {
  const stat = textOrEmpty(`/proc/${pid}/stat`);
  const [state, , itsGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return state !== 'Z' && Number(itsGroup) === group;
};

/** Whether a process of the group still runs. Zombies do not count where /proc tells them apart: they may never be reaped. */
export const isGroupAlive = (group: number): boolean => {
  try {
    process.kill(-group, 0);
  } catch {
    return false;
  }
  try {
    if (readlinkSync('/proc/self') !== String(process.pid)) return true;
    return readdirSync('/proc').some((name) => /^\d+$/.test(name) && runsIn(group, name));
  } catch {
    return true;
  }
};
