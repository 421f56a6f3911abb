/** The built program as an operator calls it, with a configuration in a folder of its own. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { ensureBuild } from '../../../lab/build.ts';
import { folderInMemory } from '../../../lab/in-memory.ts';

export interface Answer {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface Bundled {
  /** Below it is the root that the agent is told. */
  readonly directory: string;
  /** A link to `directory` for the configuration, which refuses paths below /dev. */
  readonly link: string;
  write(name: string, content: string): string;
  /** The whole command, Node included. */
  argv(verb: readonly string[]): readonly string[];
  run(verb: readonly string[], env?: NodeJS.ProcessEnv): Promise<Answer>;
  spawn(verb: readonly string[], env?: NodeJS.ProcessEnv): ChildProcess;
  remove(): void;
}

/**
 * Backups and restores give way to all else in their session, and the tests that run beside them never rest. So they get a
 * session of their own, as in their unit.
 */
const command = (
  prefix: readonly string[],
  [word = '']: readonly string[],
  args: readonly string[],
): [string, readonly string[]] => {
  const session = ['backup', 'restore'].includes(word) ? ['setsid'] : [];
  const [program = '', ...rest] = [...session, ...prefix, process.execPath, ...args];
  return [program, rest];
};

/** This Node runs it; the launcher looks for one beside itself, which a build alone does not have. `prefix` goes before Node. */
export const bundled = async (prefix: readonly string[] = []): Promise<Bundled> => {
  const dist = await ensureBuild();
  const directory = folderInMemory('hostkeel-bundle-');
  const link = join(tmpdir(), `${basename(directory)}.link`);
  symlinkSync(directory, link);
  const config = join(directory, 'agent.yaml');
  const argv = (verb: readonly string[]): string[] => [
    '--disable-warning=ExperimentalWarning',
    join(dist, 'agent.mjs'),
    ...verb,
    '--config',
    config,
    '--root',
    join(directory, 'root'),
  ];
  const environment = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => ({ PATH: process.env['PATH'], ...env });
  mkdirSync(join(directory, 'root/run/hostkeel'), { recursive: true });
  return {
    directory,
    link,
    argv: (verb) => [process.execPath, ...argv(verb)],
    write: (name, content) => {
      writeFileSync(join(directory, name), content, { mode: 0o600 });
      return join(directory, name);
    },
    run: (verb, env = {}) =>
      new Promise((resolve) => {
        const options = { env: environment(env), timeout: 180_000 };
        execFile(...command(prefix, verb, argv(verb)), options, (error, stdout, stderr) =>
          resolve({ code: typeof error?.code === 'number' ? error.code : error ? -1 : 0, stdout, stderr }),
        );
      }),
    spawn: (verb, env = {}) =>
      spawn(...command(prefix, verb, argv(verb)), {
        env: environment(env),
        stdio: ['ignore', 'ignore', 'pipe'],
      }),
    remove: () => {
      for (const path of [link, directory]) rmSync(path, { recursive: true, force: true });
    },
  };
};
