/** `npm pack` and `npm install` of the tarball, with the machine's own Node and npm, give an `agent` that runs. */
import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { top } from '../../../lab/bed/paths.ts';
import { must } from '../../../lab/bed/run.ts';
import { version } from '../../../packaging/programs.ts';
import { userEnvironment } from '../../support/user-shell.ts';

const room = mkdtempSync(join(tmpdir(), 'hostkeel-npm-'));
const checkout = join(room, 'checkout');
const tarball = join(checkout, `hostkeel-${version}.tgz`);

const inShell = (argv: readonly string[], cwd: string): Promise<string> =>
  must(argv, { cwd, env: userEnvironment, timeoutMs: 280_000 });

beforeAll(async () => {
  mkdirSync(checkout);
  await must(
    [
      'cp',
      '-a',
      'src',
      'packaging',
      'docs',
      'examples',
      'package.json',
      'tsconfig.json',
      '.gitignore',
      checkout,
    ],
    { cwd: top },
  );
  symlinkSync(join(top, 'node_modules'), join(checkout, 'node_modules'));
  await inShell(['npm', 'pack'], checkout);
});
afterAll(() => rmSync(room, { recursive: true, force: true }));

const ways = [
  ['into a project', [], 'node_modules/.bin/agent', 'node_modules/hostkeel'],
  ['globally', ['--global'], 'bin/agent', 'lib/node_modules/hostkeel'],
] as const;

it.each(ways)('installs %s', async (name, options, agent, folder) => {
  const prefix = join(room, name);
  mkdirSync(prefix);
  writeFileSync(join(prefix, 'package.json'), '{}');
  await inShell(
    ['npm', 'install', ...options, '--prefix', prefix, '--prefer-offline', '--no-audit', tarball],
    prefix,
  );
  const example = join(top, 'packaging/files/agent.yaml.example');
  expect(await inShell([join(prefix, agent), 'config', 'validate', '--config', example], room)).toMatch(
    /^valid: /,
  );
  expect(await inShell([join(prefix, agent), 'version'], room)).toContain(process.versions.node);
  expect(readdirSync(join(prefix, folder, 'examples'))).toEqual(readdirSync(join(top, 'examples')));
  expect(readdirSync(join(prefix, folder, 'packaging/monitoring'))).toContain('alerts.yaml');
  expect(readdirSync(join(prefix, folder, 'docs'))).toEqual(readdirSync(join(top, 'docs')));
  expect(readdirSync(join(prefix, folder))).not.toContain('src');
});
