/** Processes beside this one: a second Node that reads its lines and ends when they do, and programs that nobody waits for. */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { baseEnvironment } from './child.ts';

export interface Companion {
  /** Never waits. A companion that has long stopped reading is killed. */
  tell(line: string): void;
  end(): void;
}

/** `onLost` is called if it ends by itself, or does not start. */
export const startCompanion = (
  argv: readonly string[],
  env: { readonly [name: string]: string | undefined },
  onLost: (because: string) => void,
): Companion => {
  const child = spawn(process.execPath, argv, {
    env: { ...baseEnvironment, ...env },
    cwd: '/',
    stdio: ['pipe', 'ignore', 'inherit'],
  });
  let isOver = false;
  const lost = (because: string): void => {
    if (!isOver) onLost(because);
    isOver = true;
  };
  child.on('error', ({ message }) => lost(message));
  child.on('exit', (code, signal) => lost(signal ?? `exit code ${code}`));
  child.unref();
  // It is null if no descriptor was left.
  const pipe = (child.stdin as Socket | null)?.on('error', () => undefined).unref();
  return {
    tell(line) {
      if (pipe?.writableLength) child.kill('SIGKILL');
      else pipe?.write(line);
    },
    end() {
      isOver = true;
      child.kill('SIGKILL');
    },
  };
};

/** Runs a short program beside this process, which needs neither its output nor its result. */
export const runAside = (file: string, argv: readonly string[]): void =>
  void spawn(file, argv, { env: baseEnvironment, cwd: '/', stdio: 'ignore' }).on('error', () => undefined);
