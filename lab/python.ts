/** A Python environment to install pinned tools into: Python itself comes from Debian when it is not there. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { aptEnvironment, aptInstall } from './apt.ts';
import { refreshPrograms } from './hidden.ts';

const run = (argv: readonly string[]): { readonly ok: boolean; readonly output: string } => {
  const [file = '', ...args] = argv;
  const done = spawnSync(file, args, { encoding: 'utf8', env: { ...process.env, ...aptEnvironment } });
  return { ok: done.status === 0, output: `${done.stdout ?? ''}${done.stderr ?? ''}${done.error ?? ''}` };
};

const must = (argv: readonly string[], remedy: string): void => {
  const { ok, output } = run(argv);
  if (!ok) throw new Error(`${argv.slice(0, 4).join(' ')} … failed. ${remedy}\n${output.slice(-2000)}`);
};

const makeVenv = (directory: string): void => {
  const venv = ['python3', '-m', 'venv', directory];
  if (run(venv).ok) return;
  rmSync(directory, { recursive: true, force: true });
  const remedy = 'Remedy: install python3 and python3-venv by hand.';
  must(aptInstall(['python3', 'python3-venv']), remedy);
  refreshPrograms();
  must(venv, remedy);
};

/** Makes the environment and installs into it, or into `target`, which can be moved afterwards. */
export const installPython = (directory: string, requirements: readonly string[], target?: string): void => {
  makeVenv(directory);
  const pip = [`${directory}/bin/python`, '-m', 'pip', 'install', '-q', '--disable-pip-version-check'];
  const aside = target === undefined ? [] : ['--target', target];
  must([...pip, ...aside, ...requirements], 'Remedy: check that the Python package index is reachable.');
};
