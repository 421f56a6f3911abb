/**
 * Ends the children of this process when it dies, however it dies. The warden is a shell that reads a pipe. Each child
 * writes its own process group to that pipe before it becomes the program. The pipe closes only when this process and every
 * child that has not written yet are gone, so a child that is just being started cannot be missed.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { baseEnvironment } from './child.ts';

/** After the groups, it kills what has left its group but still has the mark in its environment. That needs Linux's /proc. */
const script = `trap '' HUP INT QUIT TERM USR1 USR2
groups=' '
while read -r sign group; do
  case "$sign$groups" in
    +*) groups="$groups$group " ;;
    -*" $group "*) groups="\${groups%% $group *} \${groups#* $group }" ;;
  esac
done
for group in $groups; do kill -s KILL -- "-$group"; done
[ /proc/self -ef "/proc/$$" ] || exit 0
for round in 1 2 3 4 5; do
  files=$(grep -lsxzF "$1" /proc/[0-9]*/environ)
  [ -n "$files" ] || break
  for file in $files; do file=\${file#/proc/}; kill -s KILL "\${file%/*}"; done
done`;

/** Every descendant inherits this variable. Its value differs for each supervisor. */
export const mark = { HOSTKEEL_SUPERVISOR: `${process.pid}-${Math.random().toString(36).slice(2)}` } as const;

/** Put before a command, with the warden's pipe as descriptor 3. The shell does not interpret the command's words. */
export const announcing = ['/bin/sh', '-c', 'echo "+ $$" >&3; exec "$@" 3>&-', 'hostkeel'] as const;

/** How long the warden may take for its last work, ms. */
const DISMISS_MS = 2_000;

const groups = new Set<number>();
let warden: ChildProcess | undefined;

const startWarden = (): ChildProcess => {
  const argv = ['-c', 'eval "$SCRIPT"', 'hostkeel-warden', `HOSTKEEL_SUPERVISOR=${mark.HOSTKEEL_SUPERVISOR}`];
  const child = spawn('/bin/sh', argv, {
    // In an argument, the script would fill the list of processes.
    env: { ...baseEnvironment, SCRIPT: script },
    cwd: '/',
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  child.on('error', () => {
    warden = undefined;
  });
  // Somebody has killed it. Another one takes over.
  child.once('exit', () => {
    if (warden === child) warden = startWarden();
  });
  child.stdin?.on('error', () => undefined).write([...groups].map((group) => `+ ${group}\n`).join(''));
  (child.stdin as Socket | null)?.unref();
  child.unref();
  return child;
};

/** Starts the warden at the first call. */
export const wardenPipe = (): Socket => {
  warden ??= startWarden();
  return warden.stdin as Socket;
};

/** Node has no public way to the descriptor of a socket. Undefined if this one fails, or the warden has just died. */
export const wardenDescriptor = (): number | undefined => {
  const { fd = -1 } =
    (wardenPipe() as { readonly _handle?: { readonly fd?: number } } | undefined)?._handle ?? {};
  return fd < 0 ? undefined : fd;
};

/** Remembers a group, in case the warden has to be replaced. */
export const guard = (group: number): void => void groups.add(group);

/** Call this when the group has been killed, because the kernel may give its number to another process. */
export const release = (group: number): void => {
  groups.delete(group);
  warden?.stdin?.write(`- ${group}\n`);
};

/** Call this last. It kills what is left, as after a crash, and waits for the warden, so that nothing outlives this process. */
export const dismissWarden = async (): Promise<void> => {
  const child = warden;
  warden = undefined;
  if (child?.pid === undefined) return;
  const late = setTimeout(() => child.kill('SIGKILL'), DISMISS_MS);
  await new Promise((resolve) => child.once('exit', resolve).stdin?.end());
  clearTimeout(late);
};
