/** `agent once` and `agent status` beside a real daemon, whose files are edited. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { table } from '../../../../src/cli/commands/table.ts';
import type { StatusReport } from '../../../../src/status/reports/status.ts';
import { type TestHost, testHost } from '../../../support/builders/host.ts';
import { run } from './sample.ts';

let host: TestHost;
let stopDaemon: () => unknown;
const patiently = { timeout: 30_000 };

const at = (path: string): string => join(host.root, path);
const read = (path: string): string => readFileSync(at(path), 'utf8');
const write = (path: string, text: string): void => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
};
const edit = (from: RegExp | string, to: string): void =>
  write('agent.yaml', read('agent.yaml').replace(from, to));
const service = (name: string, note: string): string =>
  `services: { ${name}: { profile: service, options: { files: { note: ${note} } } } }`;
const status = () => host.json(['status']) as Promise<StatusReport>;
const once = (...args: readonly string[]) => host.agent(['once', ...args]);
const inForce = { converged: true, configuration: { state: 'in-force' } };
const saying = (text: string) => expect.stringContaining(text);

beforeEach(async () => {
  host = testHost();
  for (const file of ['/etc/passwd', '/etc/group']) cpSync(file, at(file));
  await host.configure(`timing: { cycle: 5m }\n${service('web', 'first')}`);
});
afterEach(async () => {
  await stopDaemon();
  await host.remove();
});

describe('beside a daemon', () => {
  let hangup: () => void;
  const start = async (): Promise<void> => {
    const stop = new AbortController();
    const running = host.agent(['run', '--log-level', 'silent'], stop.signal);
    stopDaemon = () => {
      stop.abort();
      return running;
    };
    await expect.poll(async () => (await host.agent(['status'])).code, patiently).toBe(0);
    hangup = () => process.listeners('SIGHUP').at(-1)?.('SIGHUP');
  };
  beforeEach(start, 60_000);

  it('status names a new fragment and applies nothing; once applies it', async () => {
    write('conf.d/extra.yaml', service('extra', 'new'));
    const files = [at('conf.d/extra.yaml')];
    expect(await host.agent(['status'])).toMatchObject({
      code: 0,
      stdout: saying(`differs from the one in force: ${files}\n   remedy: agent once\n`),
    });
    expect(await status()).toMatchObject({ converged: false, configuration: { state: 'changed', files } });
    expect(existsSync(at('etc/hostkeel-extra'))).toBe(false);
    expect(await once()).toEqual({
      code: 0,
      stdout: saying('2 stages completed'),
      stderr: `reloaded: ${files}\n`,
    });
    expect(read('etc/hostkeel-extra/note')).toBe('new');
    expect(await status()).toMatchObject(inForce);
    rmSync(at('conf.d/extra.yaml'));
    expect((await status()).configuration).toMatchObject({ state: 'changed', files });
  });

  it('a template counts, also when no YAML file has changed', async () => {
    edit('first', '{ source: note.txt }');
    for (const text of ['second', 'third']) {
      write('note.txt', text);
      expect((await status()).configuration).toMatchObject({
        files: expect.arrayContaining([at('note.txt')]),
      });
      await once();
      expect(read('etc/hostkeel-web/note')).toBe(text);
      expect(await status()).toMatchObject(inForce);
    }
  });

  it('an optional env_file counts when it comes, changes and goes', async () => {
    edit('files:', 'env_file: { path: web.env, required: false }, files:');
    await once();
    for (const text of ['A=1', 'A=2', undefined]) {
      if (text === undefined) rmSync(at('web.env'));
      else write('web.env', text);
      expect((await status()).configuration).toMatchObject({ state: 'changed', files: [at('web.env')] });
      await once();
      expect(await status()).toMatchObject(inForce);
    }
  });

  it("a file that is saved as it was, and an editor's own files, are no change", async () => {
    edit('', '');
    for (const name of ['.a.yaml.swp', 'a.yaml~']) write(`conf.d/${name}`, '{');
    expect(await status()).toMatchObject(inForce);
    expect(await once()).toEqual({ code: 0, stdout: 'converged: nothing to do\n', stderr: '' });
  });

  it.each([
    ['conf.d/a.yaml', 'servces: {}', 'a.yaml:1:1: servces: unknown key'],
    ['conf.d/a.yml', '', 'only names that end in .yaml'],
  ])('an invalid %s fails once with its error, and nothing is applied', async (file, text, error) => {
    edit('first', 'second');
    write(file, text);
    expect(await once()).toEqual({ code: 78, stdout: '', stderr: saying(error) });
    expect(await status()).toMatchObject({
      converged: false,
      configuration: { state: 'invalid', error: saying(error) },
    });
    expect(read('etc/hostkeel-web/note')).toBe('first');
  });

  it('what only the daemon can refuse fails once too, and is forgotten when the edit is undone', async () => {
    const good = read('agent.yaml');
    edit('first', "'${instance.tags.none}'");
    expect(await once()).toEqual({ code: 78, stdout: '', stderr: saying('none') });
    expect(await status()).toMatchObject({ converged: false, refusedConfiguration: saying('none') });
    write('agent.yaml', good);
    expect((await once()).code).toBe(0);
    expect(await status()).not.toHaveProperty('refusedConfiguration');
  });

  it.each(['listen', 'peer_listen'])('api.%s is in force only after a restart', async (key) => {
    edit(` ${key}: '127.0.0.1`, ` ${key}: '127.0.0.2`);
    edit('first', 'second');
    expect(await once()).toEqual({ code: 4, stdout: '', stderr: saying('systemctl restart') });
    expect(read('etc/hostkeel-web/note')).toBe('first');
    hangup();
    await expect.poll(() => read('etc/hostkeel-web/note'), patiently).toBe('second');
    expect((await status()).configuration).toMatchObject({ state: 'needs-restart', keys: [`api.${key}`] });
    await stopDaemon();
    await start();
    expect(await status()).toMatchObject(inForce);
  });

  it('--only takes a new stage, and the host has not converged until all have run', async () => {
    await once();
    edit('first', 'second');
    write('conf.d/extra.yaml', service('extra', 'new'));
    expect((await once('--only', 'extra')).code).toBe(0);
    expect([read('etc/hostkeel-extra/note'), read('etc/hostkeel-web/note')]).toEqual(['new', 'first']);
    expect(await status()).toMatchObject({ converged: false, configuration: { state: 'applying' } });
  });

  it('once does not succeed for a file that the daemon does not read, unless it is a copy', async () => {
    const other = () => run(['once', '--root', host.root, '--config', at('other.yaml')], table);
    expect(await other()).toMatchObject({ code: 78, stderr: saying('no such file') });
    write('other.yaml', read('agent.yaml'));
    expect(await other()).toMatchObject({ code: 0 });
    write('other.yaml', read('agent.yaml').replace('5m', '4m'));
    expect(await other()).toMatchObject({ code: 4, stderr: saying('other.yaml, which differs') });
  });
});
