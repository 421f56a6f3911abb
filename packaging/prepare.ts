/** npm's `prepare`: builds dist/ for `npm pack` and for an install from git. It may run before any package is installed. */
import { spawnSync } from 'node:child_process';
import { existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, renameSync, unlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';

const top = join(import.meta.dirname, '..');

// A contributor's `npm ci` only fetches packages. It has to work with sources that do not build.
if (process.env['npm_command'] === 'ci' && process.env['npm_config_local_prefix'] === top) process.exit(0);

const must = (program: string, argv: readonly string[], remedy: string): void => {
  const { status, error } = spawnSync(program, argv, { cwd: top, stdio: ['ignore', 2, 2] });
  if (status === 0) return;
  console.error(`hostkeel: ${program} ${argv.join(' ')}: ${error?.message ?? 'failed'}. Remedy: ${remedy}.`);
  process.exit(1);
};

// For a git URL npm runs a second `npm install` in a temporary clone, and passes --global on to it. That one installs no packages.
// It moves aside the folder that the first is filling, and puts a link to the clone there. The clone is removed in the end.
const isClone = process.env['_PACOTE_NO_PREPARE_'] !== undefined;
const target = join(process.env['npm_config_global_prefix'] ?? top, 'lib/node_modules/hostkeel');
const isDisplaced =
  isClone && existsSync(target) && lstatSync(target).isSymbolicLink() && realpathSync(target) === top;
if (isDisplaced) {
  unlinkSync(target);
  const aside = readdirSync(dirname(target)).find((name) => name.startsWith('.hostkeel-'));
  if (aside === undefined) mkdirSync(target);
  else renameSync(join(dirname(target), aside), target);
}

// That clone has no packages yet, and neither has a fresh one in which somebody runs `npm pack`.
if (!existsSync(join(top, 'node_modules/esbuild'))) {
  const here = ['--global=false', '--location=project', `--prefix=${top}`, '--dry-run=false'];
  const all = ['--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund'];
  must('npm', ['ci', ...here, ...all], 'check that the npm registry is reachable');
}

must(process.execPath, ['packaging/build.ts'], 'correct what is named above');
