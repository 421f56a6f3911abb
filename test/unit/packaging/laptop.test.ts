/** What an install on a laptop rests on: the build's tools for each kind of machine, the machine's Node, and a launcher that the bash of macOS can run. */
import { execFileSync, spawnSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';

const top = join(import.meta.dirname, '../../..');
const launcher = readFileSync(join(top, 'packaging/launcher.sh'), 'utf8');
const room = mkdtempSync(join(tmpdir(), 'hostkeel-laptop-'));
afterAll(() => rmSync(room, { recursive: true, force: true }));

/** The packages that npm would install from the lock file on such a machine. */
const chosenFor = (os: string, cpu: string, project: string): readonly string[] => {
  for (const name of ['package.json', 'package-lock.json'])
    copyFileSync(join(top, name), join(project, name));
  const argv = ['ci', '--dry-run', '--offline', '--ignore-scripts', '--json', '--os', os, '--cpu', cpu];
  const env = { PATH: process.env['PATH'], HOME: room };
  const said = execFileSync('npm', argv, { cwd: project, env, encoding: 'utf8', stdio: 'pipe' });
  const { add } = JSON.parse(said.slice(said.indexOf('{'))) as { add: { name: string; version: string }[] };
  return add.map(({ name, version }) => `${name}@${version}`);
};

it.each([
  ['linux', 'x64'],
  ['linux', 'arm64'],
  ['darwin', 'x64'],
  ['darwin', 'arm64'],
])('on %s %s npm finds the bundler in the lock file', (os, cpu) => {
  const chosen = chosenFor(os, cpu, mkdtempSync(join(room, 'project-')));
  expect(chosen).toContainEqual(expect.stringContaining(`@esbuild/${os}-${cpu}@`));
});

describe('the launcher that npm has installed', () => {
  /** Runs it with such a Node in PATH, which tells its arguments. */
  const launch = (version: string | undefined, manifest = 'package.json') => {
    const project = mkdtempSync(join(room, 'with space '));
    const bin = join(project, 'bin');
    for (const folder of ['dist', 'bin']) mkdirSync(join(project, folder));
    writeFileSync(join(project, manifest), '{}');
    writeFileSync(join(project, 'dist/agent'), launcher, { mode: 0o755 });
    symlinkSync('../dist/agent', join(bin, 'agent'));
    symlinkSync('/usr/bin/readlink', join(bin, 'readlink'));
    const node = `#!/bin/sh\nif [ "$1" = --version ]; then echo ${version}; else echo "$*"; fi\n`;
    if (version !== undefined) writeFileSync(join(bin, 'node'), node, { mode: 0o755 });
    return spawnSync(join(bin, 'agent'), ['fleet', 'wait'], { env: { PATH: bin }, encoding: 'utf8' });
  };

  it.each(['v26.9.0', 'v26.15.1', 'v27.0.0', 'v30.1.0'])('runs on the Node of PATH, %s', (version) => {
    expect(launch(version).stdout).toMatch(/\/dist\/agent\.mjs fleet wait\n$/);
  });

  it.each(['v8.17.0', 'v20.20.2', 'v25.9.0', 'v26.8.2', undefined])('refuses %s', (version) => {
    expect(launch(version)).toMatchObject({
      status: 69,
      stdout: '',
      stderr: expect.stringContaining(`needs Node 26.9 or later, and PATH has ${version ?? 'none'}`),
    });
  });

  it("is not that of a host's package, which runs on no other Node than its own", () => {
    expect(launch('v26.15.1', 'other.json')).toMatchObject({
      status: 69,
      stderr: expect.stringContaining('is missing. Remedy: reinstall the package'),
    });
  });
});

describe('the launcher in bash 3.2', () => {
  const code = launcher.replaceAll(/^\s*#.*$/gm, '');
  const main = code.slice(code.indexOf('\nmain() {'));

  it.each([
    ['an extended pattern', /[@+!?*]\(/],
    ['a coprocess with a body', /\bcoproc( \w+)? [{(]/],
    ['a case that falls through', /;&/],
    ['a short form of redirection', /\|&|&>>/],
    ['the test -v', /\[\[ (! )?-v /],
  ])('can be parsed: it is without %s', (_, syntax) => {
    expect(code).not.toMatch(syntax);
  });

  it.each([
    ['a descriptor in a variable', /\{[\w[\]]+\}[<>]/],
    ['a later builtin', /\b(coproc|mapfile|readarray|(local|declare) -[Aglnu])\b/],
    ['a later expansion', /\$\{\w+(\[[^\]]*\])?(\^|,|@\w)|\[-\d+\]|\b(BASHPID|EPOCH\w+)\b/],
    ['what only Linux has', /\/proc\/|\b(timeout|realpath|systemctl) /],
  ])('can start the agent: main is without %s', (_, feature) => {
    expect(main).toContain('agent.mjs');
    expect(main).not.toMatch(feature);
  });
});
