/** What `agent up` makes of a Procfile, and says to the files of other tools. */
import * as fc from 'fast-check';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Parser } from 'yaml';
import { showProblem } from '../../../src/config/problem.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import { profiles } from '../../../src/services/index.ts';
import { loadUp, type UpLoadRequest } from '../../../src/up/config/load.ts';
import { sourceOf } from './sample.ts';
import '../../support/seed.ts';

/** The first file is the main one. */
const load = (files: { readonly [name: string]: string }, wish: Partial<UpLoadRequest> = {}) =>
  loadUp(
    {
      file: `/app/${Object.keys(files)[0]}`,
      foreground: { directory: '/app', home: '/app/.hostkeel' },
      settings: [],
      env: {},
      ...wish,
    },
    profiles,
    sourceOf(Object.fromEntries(Object.entries(files).map(([name, text]) => [`/app/${name}`, text]))),
  );

const Procfile =
  '\ufeff# all\r\nrelease: migrate\r\n\r\nweb:a: "b" ${PORT:-1} $${X} | c \r\nMail_Queue:\twork';

it('hands each line to a shell as it is, after release', async () => {
  const { loaded, label, warnings } = await load({ Procfile, 'conf.d/other.yml': '' });
  expect([Object.keys(loaded.config.services).map(label), warnings]).toEqual([
    ['release', 'web', 'Mail_Queue'],
    [],
  ]);
  expect(loaded.config.services['web']).toMatchObject({
    dependsOn: ['release'],
    options: { command: ['/bin/sh', '-c', 'a: "b" ${PORT:-1} $${X} | c'] },
  });
});

it.each([
  [{}, {}, 5000],
  [{ '.env': 'EISDIR' }, { PORT: '3000' }, 3000],
  [{ '.env': 'PORT=8080' }, { PORT: '3000' }, 8080],
])('with %j and %j counts ports from %d', async (files, env, port) => {
  expect((await load({ Procfile, ...files }, { env })).loaded.config.services).toMatchObject({
    web: { options: { environment: { PORT: `${port}` } } },
    mail_queue: { options: { environment: { PORT: `${port + 100}` } } },
  });
});

it('takes --set and --disable release, and warns of what has no effect', async () => {
  const wish = { disable: ['release'], settings: ['services.web.options.limits.cpus=1'] };
  const { loaded, warnings } = await load({ Procfile, 'Procfile.dev': '' }, wish);
  expect(loaded.config.services['web']?.dependsOn).toEqual([]);
  expect(warnings.map(showProblem).join('\n')).toMatch(
    /Procfile.dev: is not read.*\n.*limits: agent up does not enforce/,
  );
});

it.each([
  [{ Procfile: 'a: b\nweb npm start' }, /Procfile:2:1: expected NAME: COMMAND/],
  [{ 'Procfile.dev': 'web: a\nweb: b' }, /:2:1: web is in line 1 too/],
  [{ Procfile: 'web:' }, /web has no command/],
  [{ Procfile: 'web: npm\u00a0start' }, /column 9 has a no-break space/],
  [{ Procfile: 'web: a \\' }, /join the lines/],
  [{ Procfile: '# none' }, /nothing to run/],
  [{ Procfile, '.env': 'A=1\nB' }, /\.env:2:1: expected NAME=VALUE/],
  [{ Procfile, '.env': 'PORT=65500' }, /PORT in \/app\/.env/],
  [{ procs: 'web: npm start' }, /looks like a Procfile/],
  [{ 'p.yaml': 'version: "0.5"\nprocesses: { a: { command: b } }' }, /a file of process-compose/],
  [{ 'c.yml': 'x: &x {}\nservices: { a: { <<: *x, image: b } }' }, /a file of Docker Compose/],
  [{ 'a.json': '// note\n{ "processes": {} }' }, /:1:1: JSON has no comments/],
  [{ 'a.json': '{ "a": "b://c",\n /* note */ "processes": {}, }' }, /:2:2: JSON has no comments/],
  [{ 'a.json': '{\n // note: one\n "services": {} }' }, /:2:2: JSON has no comments/],
])('refuses %j with one message', async (files, message) => {
  await expect(load(files)).rejects.toThrow(message);
  await expect(load(files)).rejects.not.toThrow(/\d problems/);
});

it.each(['[', '{a: ', '- ', '? '])('reads only the beginning of 100,000 levels of %j', async (level) => {
  const next = vi.spyOn(Parser.prototype, 'next');
  onTestFinished(() => next.mockRestore());
  await expect(load({ 'a.yaml': level.repeat(100_000) })).rejects.toThrow('more than 100 levels');
  expect(next.mock.calls.length).toBeLessThan(1_000);
});

it('loads any Procfile, or says what is wrong with it', async () => {
  const unit = fc.constantFrom(
    ...':\n\r#"\'\\$ {}\0\ufdd0',
    'a',
    '\nA: ',
    '\nrelease: ',
    '\n__proto__: ',
    '\n1:',
    '${',
  );
  const holds = (text: string) =>
    load({ Procfile: `web: x${text}` }).then(
      ({ loaded }) => 'web' in loaded.config.services,
      (error: unknown) => error instanceof OperatorError,
    );
  await fc.assert(fc.property(fc.string({ unit }), holds), { numRuns: 300 });
});
