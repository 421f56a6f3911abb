/** A preview refuses the libraries that a real server cannot load, and runs none. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { checkSettings } from '../../../src/cli/config/settings-check.ts';
import { systemProcesses } from '../../../src/host/processes/system.ts';
import { preloadWants } from '../../../src/services/postgresql/desired-preloads.ts';
import * as by from '../../support/builders/mysql.ts';
import { startPostgresql } from '../../support/postgresql/server.ts';
import { inputOf } from '../../unit/services/postgresql/sample.ts';

const server = await startPostgresql();
afterAll(() => server.stop());
const ran = join(server.top, 'ran');
const stranger = join(server.top, 'stranger.so');
writeFileSync(stranger, `#!/bin/sh\ntouch ${ran}\n`, { mode: 0o755 });
mkdirSync(join(server.top, 'empty'));

const preview = (options: object, installed: readonly string[] = []) => {
  const { run } = systemProcesses();
  const runTransient = (argv: readonly string[], _: unknown, limits: Parameters<typeof run>[2]) =>
    run(argv, {}, limits);
  const packages = { installed: async () => new Map(installed.map((name) => [name, '1'])) };
  const service = {
    name: 'db',
    desired: () => [{ wants: preloadWants(inputOf(options), 'db', server.bin) }],
  };
  const ports = { processes: { runTransient }, packages };
  const check = { service, facts: by.facts('i-1'), ports, signal: new AbortController().signal };
  return checkSettings(check as unknown as Parameters<typeof checkSettings>[0]);
};

const works = (attempt: Promise<unknown>): Promise<boolean> =>
  attempt.then(
    () => true,
    () => false,
  );

it.each([
  ['auto_explain', true],
  ['$libdir/auto_explain.so', true],
  ['pg_nosuch', false],
  ['$libdir/pg_nosuch', false],
  ['/nowhere/auto_explain', false],
  [stranger, false],
  [`$(touch ${ran})`, false],
])('agrees with the server on %s', async (name, loads) => {
  expect(await works(server.sql(`LOAD '${name}'`))).toBe(loads);
  for (const setting of ['shared_preload_libraries', 'session_preload_libraries'])
    expect(await works(preview({ settings: { [setting]: `plpgsql, "${name}"` } }))).toBe(loads);
  expect(existsSync(ran)).toBe(false);
});

it('follows dynamic_library_path', async () => {
  const along = (path: string) =>
    preview({ settings: { dynamic_library_path: path, shared_preload_libraries: 'auto_explain' } });
  await expect(along(`${server.top}/empty`)).rejects.toThrow('names auto_explain, which is not installed');
  expect(await along(`${server.top}/empty:$libdir`)).toEqual([]);
});

it('only warns while a package that may have the library is yet to be installed', async () => {
  const options = { packages: ['postgresql-17-cron'], settings: { shared_preload_libraries: 'pg_cron' } };
  expect(await preview(options)).toEqual([
    expect.stringMatching(/^unless postgresql-17-cron .* names pg_cron/),
  ]);
  await expect(preview(options, options.packages)).rejects.toThrow('names pg_cron');
});
