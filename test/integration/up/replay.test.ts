import { mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import type { UpReport } from '../../../src/model/foreground.ts';
import { install, project, soon } from './project.ts';

let installed = '';
beforeAll(async () => {
  installed = await install();
  return () => rmSync(installed, { recursive: true });
}, 300_000);

const service = (name: string, dependsOn: string[] = [], options: object = {}) => ({
  profile: 'service',
  depends_on: dependsOn,
  options: { command: 'program', args: [name], restart: { backoff: '1ms' }, ...options },
});
const yaml = (services: object): string => JSON.stringify({ services });
const plain = {
  web: service('web', ['db']),
  db: service('db'),
  once: service('once', [], { restart: 'never' }),
};

type Project = ReturnType<typeof project>;

/** Only the engine knows how long a stage took. */
const isReplay = ({ services }: UpReport): boolean => services.every(({ tookMs }) => tookMs === undefined);

const whenChecked = async (here: Project): Promise<UpReport> =>
  (await soon(async () => {
    const report = await here.report();
    const wanted = report.services.filter(({ leftOut }) => leftOut !== true);
    expect(new Set(wanted.map(({ state, checks }) => `${state} ${checks?.length}`))).toEqual(
      new Set(['running 1']),
    );
    return report;
  })) as UpReport;

/** Runs it until all is up and checked, and ends it. */
const runOnce = async (here: Project, ...args: string[]) => {
  const up = here.agent('up', ...args);
  const report = await whenChecked(here);
  await soon(() =>
    expect(up.said.stdout.match(/hello/g)).toHaveLength(report.services.filter(({ pid }) => pid).length),
  );
  up.child.kill('SIGINT');
  return { report, ...(await up.ended) };
};

const again = async (services: object = plain) => {
  const here = project(installed, { 'hostkeel.yaml': yaml(services) });
  await runOnce(here);
  rmSync(join(here.folder, 'events'));
  const up = here.agent('up');
  const report = await whenChecked(here);
  expect(isReplay(report)).toBe(true);
  await soon(() => expect(here.events()).toHaveLength(3));
  const pidOf = (name: string): number => report.services.find((one) => one.name === name)?.pid ?? Number.NaN;
  return { here, up, pidOf };
};

describe('agent up with a file of plain commands that it has run before', { timeout: 90_000 }, () => {
  it('does and says the same without the engine', async () => {
    const here = project(installed, { 'hostkeel.yaml': yaml(plain) });
    const [first, second] = [
      await runOnce(here, '--disable', 'once'),
      await runOnce(here, '--disable', 'once'),
    ];
    expect([first, second].map(({ report }) => isReplay(report))).toEqual([false, true]);
    const gist = ({ report, code, stdout, stderr }: typeof first) => ({
      code,
      lines: `${stdout}${stderr}`
        .replaceAll(/pid \d+/g, 'pid')
        .split('\n')
        .sort(),
      rows: report.services.map(({ pid: _, startedAt: __, tookMs: ___, ...row }) => row),
    });
    expect(gist(second)).toEqual(gist(first));
    expect(second.stderr).toMatch(/db: started.*web: started.*web: stopped.*db: stopping/s);
    expect(statSync(join(here.folder, '.hostkeel/recipe.json')).mode & 0o077).toBe(0);
  });

  it('hands over to the engine when a program ends, which starts nothing anew and ignores a file that was not reloaded', async () => {
    const { here, up, pidOf } = await again();
    here.write('hostkeel.yaml', 'services: [');
    process.kill(pidOf('web'), 'SIGKILL');
    process.kill(pidOf('once'), 'SIGKILL');
    await up.says('once has failed (signal), and its restart policy is never');
    await soon(async () =>
      expect(await here.states()).toEqual({ web: 'running', db: 'running', once: 'failed' }),
    );
    expect(here.events().slice(3)).toEqual(['start web']);
    expect(up.said.stderr.match(/db is ready/g)).toHaveLength(1);
    up.child.kill('SIGINT');
    expect((await up.ended).code).toBe(0);
    expect(here.events().slice(4)).toEqual(['stop web', 'stop db']);
  });

  it('reloads only what has changed', async () => {
    const { here, up } = await again();
    here.write('hostkeel.yaml', yaml({ db: plain.db, web: service('www', ['db']) }));
    up.child.kill('SIGHUP');
    await soon(() => expect(here.events().slice(3).sort()).toEqual(['start www', 'stop once', 'stop web']));
  });

  it('holds a program back whose dependency cannot be started any more', async () => {
    const here = project(installed, {
      'hostkeel.yaml': yaml({ ...plain, db: service('db', [], { command: './db', restart: 'never' }) }),
      db: '#!/bin/sh\nexec program "$@"\n',
    });
    await runOnce(here, '--disable', 'once');
    rmSync(join(here.folder, 'db'));
    const { code, stderr } = await here.agent('up', '--disable', 'once').ended;
    expect([code, stderr]).toEqual([1, expect.stringContaining('db: cannot run ./db: there is no file')]);
    expect(stderr).not.toContain('web: started');
  });

  it('takes the engine after any change of what it was made of', async () => {
    const here = project(installed, { 'hostkeel.yaml': yaml({ db: plain.db }) });
    const program = '.hostkeel/programs/hostkeel-db.service.json';
    const changes: readonly (readonly [what: string, change: () => void, ...args: string[]])[] = [
      ['nothing is kept', () => undefined],
      ['the file', () => here.write('hostkeel.yaml', yaml({ db: service('other') }))],
      [
        'a fragment',
        () => {
          mkdirSync(join(here.folder, 'conf.d'));
          here.write('conf.d/more.yaml', yaml({ once: plain.once }));
        },
      ],
      [
        'a program',
        () => here.write(program, readFileSync(join(here.folder, program), 'utf8').replace('other', 'hand')),
      ],
      ['its data', () => rmSync(join(here.folder, '.hostkeel/data/db'), { recursive: true })],
      ['the recipe', () => here.write('.hostkeel/recipe.json', '{"key":')],
      ['an option', () => undefined, '--only', 'db'],
    ];
    for (const [what, change, ...args] of changes) {
      change();
      expect([what, isReplay((await runOnce(here, ...args)).report)]).toEqual([what, false]);
    }
    expect(here.events()).not.toContain('start hand');
    mkdirSync(join(here.folder, '.hostkeel/state'), { recursive: true, mode: 0o755 });
    here.write('.hostkeel/state/state.json', '');
    expect(await here.agent('up', '--only', 'db').ended).toMatchObject({ code: 4, stdout: '' });
  });
});
