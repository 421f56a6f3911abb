/** Real processes, under a /proc and a /run that say to which units they belong. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { killStart, processesOf } from '../../../../src/host/units/kill-start.ts';

const unit = 'db.service';

const hostWith = (cgroups: { readonly [pid: number]: string }): string => {
  const root = mkdtempSync(join(tmpdir(), 'kill-start-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [pid, text] of Object.entries(cgroups)) {
    mkdirSync(`${root}/proc/${pid}`, { recursive: true });
    writeFileSync(`${root}/proc/${pid}/cgroup`, `${text}\n`);
  }
  mkdirSync(`${root}/run/systemd/units`, { recursive: true });
  symlinkSync('start-1', `${root}/run/systemd/units/invocation:${unit}`);
  return root;
};

const sleeper = (): ChildProcess & { readonly pid: number } => {
  const child = spawn('sleep', ['60']);
  onTestFinished(() => void child.kill());
  return child as ChildProcess & { readonly pid: number };
};

it.each([
  ['v2', (path: string) => `0::${path}`],
  ['v1', (path: string) => `3:cpu:/\n1:name=systemd:${path}\n0::/`],
  ['v2 beside an unused v1', (path: string) => `9:name=systemd:/\n1:cpu:/\n0::${path}`],
  ['v2 in a container', (path: string) => `0::/machine.slice/host.scope${path}`],
])("finds a unit's processes on cgroup %s, and none of a container's unit of that name", (_, line) => {
  const root = hostWith({
    1: line('/init.scope'),
    10: line(`/system.slice/${unit}`),
    11: line(`/data.slice/data-fast.slice/${unit}/workers`),
    12: line(`/system.slice/docker-1.scope/system.slice/${unit}`),
    13: line(`/system.slice/other-${unit}`),
  });
  expect(processesOf(unit, root)).toEqual([10, 11]);
});

it('kills that start, and spares a later one', async () => {
  const server = sleeper();
  const root = hostWith({ 1: '0::/init.scope', [server.pid]: `0::/system.slice/${unit}` });
  const exited = once(server, 'exit');
  expect(killStart(unit, 'start-0', root)).toBe(false);
  expect(killStart(unit, 'start-1', root)).toBe(true);
  expect(await exited).toEqual([null, 'SIGKILL']);
  expect(killStart(unit, 'start-1', root)).toBe(false);
});
