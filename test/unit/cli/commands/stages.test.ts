/** `agent stages`, chosen stages and owners, as a shell runs them: described services below a root of their own. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { table } from '../../../../src/cli/commands/table.ts';
import type { StagesReport } from '../../../../src/status/reports/stages.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { run } from './sample.ts';

let host: TestHost;
beforeEach(() => {
  host = testHost();
  const uid = process.getuid?.();
  const gid = process.getgid?.();
  mkdirSync(join(host.root, 'etc'));
  writeFileSync(join(host.root, 'etc/passwd'), `root:x:${uid}:${gid}::/:/bin/sh\n`);
  writeFileSync(join(host.root, 'etc/group'), `root:x:${gid}:\n`);
});
afterEach(() => host.remove());

const shop = `services:
  db: { profile: service, options: { files: { conf: wanted } } }
  web: { profile: service, depends_on: [db], options: { files: { conf: wanted } } }`;
const confOf = (service: string): string => join(host.root, `etc/hostkeel-${service}/conf`);
const stages = async () => (await host.json(['stages'])) as StagesReport;
const states = async () => (await stages()).stages.map(({ name, state }) => `${name} ${state}`);

/** Runs `agent once` with an edited copy of the configuration. */
const onceWith = (edit: (text: string) => string) => {
  const other = join(host.root, 'other.yaml');
  writeFileSync(other, edit(readFileSync(host.config, 'utf8')));
  return run(['once', '--root', host.root, '--config', other], table, { env: {} });
};

describe('without a daemon', () => {
  it('runs the chosen stages once their needs have completed, and shows the rest as not run', async () => {
    await host.configure(shop);
    expect((await host.agent(['stages'])).stdout).toMatch(/^no stage has run/);
    expect(await host.agent(['once', '--only', 'web', '--wait'])).toMatchObject({ code: 4 });
    expect(await host.agent(['once', '--only', 'db'])).toMatchObject({
      code: 0,
      stdout: 'as chosen: 1 stage completed, 1 left out\n',
    });
    expect(await states()).toEqual(['db completed', 'web not run']);
    expect((await host.agent(['once', '--from', 'db'])).code).toBe(0);
    expect(await states()).toEqual(['db completed', 'web completed']);
    expect((await stages()).agent).toBeUndefined();
    const { code, stderr } = await host.agent(['once', '--from', 'wbe']);
    expect([code, stderr]).toEqual([64, expect.stringContaining('did you mean "web"?')]);
  });

  it('refuses another owner by name, but not a copy or a file that takes its place', async () => {
    await host.configure(shop);
    await host.agent(['once']);
    const blog = (text: string) => text.replace('web:', 'blog:');
    const { code, stderr } = await onceWith(blog);
    expect(code).toBe(4);
    expect(stderr).toContain(`belong to ${host.config} (cluster orders)`);
    expect(stderr).toContain('would take over db and abandon web');
    expect((await onceWith((text) => text)).code).toBe(0);
    rmSync(join(host.root, 'other.yaml'));
    writeFileSync(host.config, blog(readFileSync(host.config, 'utf8')));
    expect((await host.agent(['once'])).code).toBe(0);
  });

  it('refuses the services of another cluster in the same file, but not a new name for the cluster', async () => {
    await host.configure(shop);
    await host.agent(['once']);
    const renamed = readFileSync(host.config, 'utf8').replace('name: orders', 'name: billing');
    writeFileSync(host.config, renamed.replace('web:', 'blog:'));
    expect((await host.agent(['once'])).code).toBe(4);
    writeFileSync(host.config, renamed);
    expect((await host.agent(['once'])).code).toBe(0);
  });

  it('knows every stage that release f010111 has recorded, under the same name', async () => {
    await host.configure('services: { mysql: { profile: mysql }, orchestrator: { profile: orchestrator } }');
    mkdirSync(join(host.root, 'var/lib/hostkeel'), { recursive: true });
    const stored = join(import.meta.dirname, '../../../fixtures/state/f010111-failed.json');
    copyFileSync(stored, join(host.root, 'var/lib/hostkeel/state.json'));
    const old = await stages();
    expect(old).toMatchObject({ stages: { length: 5 } });
    const plan = (await host.json(['plan'])) as StagesReport;
    expect(plan.stages.map((s) => s.name)).toEqual(expect.arrayContaining(old.stages.map((s) => s.name)));
    expect((await host.agent(['once', '--only', 'mysql/record'])).code).toBe(0);
    expect((await stages()).stages.find((s) => s.name === 'mysql')).toMatchObject({
      state: 'failed',
      failures: 3,
    });
  });
});

it('a daemon runs the chosen stages only, and names itself to a second agent', async () => {
  await host.configure(`timing: { cycle: 1h, forming_cycle: 1h }\n${shop}`);
  const stop = new AbortController();
  const running = host.agent(['run', '--log-level', 'silent'], stop.signal);
  try {
    await expect.poll(async () => (await host.agent(['explain'])).code, { timeout: 20_000 }).toBe(0);
    const holder = `(pid ${process.pid}, agent run, configuration ${host.config})`;
    expect((await stages()).agent).toEqual({ pid: process.pid, command: 'agent run', config: host.config });
    for (const name of ['db', 'web']) writeFileSync(confOf(name), 'edited');
    expect((await host.agent(['once', '--only', 'web'])).code).toBe(0);
    expect((await host.agent(['once', '--only', 'wbe'])).code).toBe(64);
    expect(['db', 'web'].map((name) => readFileSync(confOf(name), 'utf8').trim())).toEqual([
      'edited',
      'wanted',
    ]);
    expect(await host.json(['status'])).toMatchObject({ converged: true });
    expect(await host.agent(['run'])).toMatchObject({ code: 75, stderr: expect.stringContaining(holder) });
    const second = await onceWith((text) => text.replace('web:', 'blog:'));
    expect(second).toMatchObject({ code: 4, stderr: expect.stringContaining(holder) });
    expect((await host.agent(['once'])).code).toBe(0);
    expect(readFileSync(confOf('db'), 'utf8')).toContain('wanted');
  } finally {
    stop.abort(new DOMException('stopped by SIGTERM', 'AbortError'));
    await running;
  }
}, 60_000);

it.each([
  ['2', 0],
  ['0', 78],
  ['1.5', 78],
  ['many', 78],
])('host.parallel_stages: %s validates with the code %i', async (value, code) => {
  await host.configure(`host: { parallel_stages: ${value} }\n${shop}`);
  expect((await host.agent(['config', 'validate'])).code).toBe(code);
});
