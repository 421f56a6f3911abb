/** The options of a described service as people type them, and their mistakes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../../src/config/load.ts';
import { ConfigProblems, showProblem } from '../../../../src/config/problem.ts';
import { shownConfig } from '../../../../src/config/show.ts';
import { describedProfile } from '../../../../src/services/described/index.ts';
import { inOrder } from '../../../../src/services/described/sql/layout.ts';
import { profiles } from '../../../../src/services/index.ts';
import { main, sourceOf } from '../../config/sample.ts';

const secrets = 'secrets: { provider: file, credentials: /etc/hostkeel/secrets.json }\n';

/** The options begin on line 5. */
const load = (options: string, files: object = {}, top = secrets) => {
  const text = `${top}services:\n  web:\n    options:\n${options.replaceAll(/^/gm, '      ')}\n    profile: service\n`;
  return loadConfig(main, profiles, sourceOf({ [main]: text, ...files }));
};

const optionsOf = async (options: string, files?: object) =>
  describedProfile.options.parse((await load(options, files)).config.services['web']?.options);

const problemsOf = (...given: Parameters<typeof load>): Promise<string> =>
  load(...given).then(
    () => 'no problem',
    (error: unknown) => {
      if (!(error instanceof ConfigProblems)) throw error;
      return error.problems
        .map(showProblem)
        .join('\n')
        .replaceAll(/\/etc\/hostkeel\/|services\.web\.options\.?/g, '');
    },
  );

describe('what people type', () => {
  it.each([
    ['command: npm start', { command: ['npm', 'start'] }],
    [
      `command: sh -c 'echo "a  b"' --name="x y" ''`,
      { command: ['sh', '-c', 'echo "a  b"', '--name=x y', ''] },
    ],
    ['command: app ${vars.name}\nvars: { name: two words }', { command: ['app', 'two words'] }],
    ['command: /opt/My App/run\nargs: [1]', { command: ['/opt/My App/run'], args: ['1'] }],
    ['command: ./run.sh', { command: ['./run.sh'], directory: '/etc/hostkeel' }],
    ['command: bin/run\ndirectory: ./app/', { directory: '/etc/hostkeel/app' }],
    ['command: a\nargs: [8080, true, 1.10, 007, 1e3]', { args: ['8080', 'true', '1.10', '007', '1e3'] }],
    ['environment: { A: 3.10, B: False, C: 0022 }', { environment: { A: '3.10', B: 'False', C: '0022' } }],
    [
      'command: a\nbefore_start: [./check -t, [b, 1.10]]',
      {
        before_start: [
          ['./check', '-t'],
          ['b', '1.10'],
        ],
        directory: '/etc/hostkeel',
      },
    ],
    ['command: exec ./x -v', { command: ['./x', '-v'], directory: '/etc/hostkeel' }],
    ['command: a\nrestart: no', { restart: { policy: 'never' } }],
    ['command: a\nrestart: false', { restart: { policy: 'never' } }],
    ['command: a\nrestart: on-failure', { restart: { policy: 'on_failure' } }],
    ['command: a\nrestart: unless-stopped', { restart: { policy: 'always' } }],
    ['command: a\nrestart: { policy: OnFailure }', { restart: { policy: 'on_failure' } }],
    ['command: a\nlimits: { memory: 1GiB, cpus: 250m }', { limits: { memory: 2 ** 30, cpus: 0.25 } }],
    ['unit: a\nlimits: { cpus: 150% }', { limits: { cpus: 1.5 } }],
    ['unit: redis-server', { unit: 'redis-server.service' }],
    ['command: a\nrestart: never', { restart: { policy: 'never', backoffMs: 500, maxBackoffMs: 10_000 } }],
    ['command: a\nrestart: { backoff: 1m }', { restart: { backoffMs: 60_000, maxBackoffMs: 60_000 } }],
    ['vars: { port: 6380 }\nports: ["${vars.port}"]', { ports: [6380] }],
    ['files: { a: "$${HOME} $HOME $$" }', { files: { a: { content: '${HOME} $HOME $$' } } }],
    ['files:\nenvironment:', { files: {}, environment: {} }],
  ])('%j', async (options, expected) => {
    expect(await optionsOf(options)).toMatchObject(expected);
  });

  it.each(['0644', '644', '0o644', '"0644"'])('the mode %s is octal', async (mode) => {
    const { files } = await optionsOf(`files: { a: { content: x, mode: ${mode} } }`);
    expect(files).toMatchObject({ a: { mode: 0o644 } });
  });

  it('a path is relative to the file that names it, and a changed template changes the digest', async () => {
    const fragment = 'services: { web: { options: { files: { a: { source: a.in } } } } }';
    const files = (text: string) => ({
      '/etc/hostkeel/conf.d/1.yaml': fragment,
      '/etc/hostkeel/conf.d/a.in': text,
    });
    const options = 'vars: { n: 1 }\nenvironment: { DATABASE_URL: x }\ntasks: [{ name: t, sql: sql }]';
    expect(await optionsOf(options, files('n=${vars.n}'))).toMatchObject({
      files: { a: { content: 'n=1' } },
      tasks: [{ sql: '/etc/hostkeel/sql' }],
    });
    expect((await load(options, files('a'))).digest).not.toBe((await load(options, files('b'))).digest);
  });

  it('is shown as it is written', async () => {
    const loaded = await load('environment: { A: "${secret.db | url}" }');
    expect(JSON.stringify(shownConfig(loaded, profiles))).toContain('"A":"${secret.db | url}"');
  });
});

it.each([
  [
    'files:\n  a: |\n    one\n    two ${vars.prot}\nvars: { port: 1 }',
    /^agent.yaml:8:15: .*did you mean "port"/,
  ],
  ['files: { a: { source: a.in } }', /^a.in:2:3: .*unknown reference \$\{HOME\}.*write \$\$\{HOME\}/],
  ['files: { a: { source: b.in } }', /^agent.yaml:5:29: .*template b.in: there is no such file/],
  ['files: { a: { source: a.in, content: x } }', /content or source, not both/],
  ['files: { a: { mode: 0644 } }', /has no text/],
  ['files: { a: { content: x, mod: 0644 } }', /^agent.yaml:5:33: .*did you mean "mode"/],
  ['files: { a: { content: x, mode: 0689 } }', /expected a mode such as 0640/],
  ['files: { ../a: x }', /expected a name such as app.conf/],
  ['files: { a: x, /etc/hostkeel-web/a: y }', /would be written twice/],
  [
    'files:\n  a:\n    content: ${secret.db} ${host.hostname}\n    mode: 0644',
    /^agent.yaml:8:.*to every user/,
  ],
  [
    'command: a\nargs: [-p, "${secret.db}"]',
    /^agent.yaml:6:18: args\[1\]: .*every user can read the arguments/,
  ],
  ['command: a ${vars.p}\nvars: { p: "${secret.db}" }', /^agent.yaml:5:.*every user can read the arguments/],
  ['checks: [{ command: [a, "${secret.db}"] }]', /every user can read the arguments/],
  ['user: ${secret.db.username}', /a secret may be used in files/],
  ['environment: { A: "${secret.db.user}" }', /write \$\{secret.KEY\} or/],
  ['environment: { A: "${secret.db | base64}" }', /unknown escape "base64".*json, yaml, url, shell/],
  ['environment: { A: "${service.dta}" }', /did you mean "service.data"/],
  ['environment: { A: "\\ufdd0password db\\ufdd1" }', /U\+FDD0 and U\+FDD1 are refused/],
  ['environment: { A-B: 1 }', /the name of a variable/],
  ['environment: [A=1]', /expected a mapping/],
  ['vars: { a: "${vars.b}", b: "${vars.a}" }', /one variable cannot use another/],
  ['command: a | b', /no shell reads it: write \[sh, -c/],
  ['command: PORT=1 npm start', /put NAME=VALUE into environment/],
  ['command: ""', /expected a program/],
  ['command: a\nunit: b', /^agent.yaml:6:.*not both/],
  ['unit: b\nrestart: never', /^agent.yaml:6:.*the package's unit decides/],
  ['command: a\nrestart: on-failure:3', /expected "always", "on_failure", "never"/],
  ['command: [exec, ./x]', /^agent.yaml:5:16: .*needs no exec/],
  ['command: source venv/bin/activate', /"source" is a word of the shell/],
  ['command: [sleep\u00a05]', /^agent.yaml:5:16: .*a no-break space/],
  ['command: a\nlimits: { memory: 512 }', /a size such as 512MiB/],
  ['command: a\nlimits: { cpus: 0 }', /a number of processors/],
  ['limits: { cpus: 1 }', /belongs to a command or a unit/],
  ['env_file: gone', /^agent.yaml:5:17: .*gone: there is no such file.*required: false/],
  ['env_file: a.in', /^a.in:1:1: expected NAME=VALUE/],
  ['env_file: ${host.hostname}.env', /references are not allowed here/],
  ['command: a\nrestart: { backoff: 500 }', /expected a duration/],
  ['command: a\nrestart: { backoff: 5s, max_backoff: 1s }', /must not be shorter/],
  ['unit: b\nbefore_start: [a]', /before_start.*the package's unit decides/],
  ['command: a\nbefore_start: ["b ${secret.db}"]', /every user can read the arguments/],
  ['packages: [a b]', /the name of one package/],
  ['directories: [data]', /an absolute path, or one below/],
  ['tasks: [{ name: a }]', /needs command or sql/],
  ['tasks: [{ name: a, command: x }, { name: a, command: y }]', /an earlier task has this name/],
  ['tasks: [{ name: a, sql: x }]', /^agent.yaml:5:.*a has no database/],
])('%j is refused', async (options, expected) => {
  expect(await problemsOf(options, { '/etc/hostkeel/a.in': 'one\n  ${HOME}' })).toMatch(expected);
});

it.each([
  ["environment: { PATH: './node_modules/.bin:$PATH' }", /:5:28: .*\$PATH is not expanded/],
  [
    'tasks: [{ name: t, command: a, environment: { A: ~/x } }]',
    /tasks\[0\].environment.A: ~ is not expanded/,
  ],
  ['command: sleep\u00a05', /:5:16: .*character 6 is a no-break space/],
  ['command: [sh, -c, "sleep\u00a05"]', /command\[2\]: .*no-break space/],
  ['command: a\nstdin_open: true', /only agent up/],
  ['command: [sh, -c, $HOME]\nenvironment: { A: pa$WORD, B: "${secret.DB}" }\nlimits: { cpus: 1 }', /^$/],
])('%j has the warnings %s', async (options, expected) => {
  expect((await load(options)).warnings.map(showProblem).join('\n')).toMatch(expected);
});

it('a secret needs a provider', async () => {
  expect(await problemsOf('environment: { A: "${secret.db}" }', {}, '')).toMatch(
    /secret.db\} needs a secret: add/,
  );
});

it('SQL files are in the order of their numbers', () => {
  const names = ['2_b.sql', '10_a.sql', 'V1__a.sql', 'V1.1__a.sql', 'V2__a.sql', 'V10__a.sql'];
  expect(inOrder(names.toReversed())).toEqual(names);
});

it('the example in docs/services/setup.md is valid', async () => {
  const page = readFileSync(join(import.meta.dirname, '../../../../docs/services/setup.md'), 'utf8');
  const loaded = await loadConfig(
    main,
    profiles,
    sourceOf({ [main]: /```yaml\n(.*?)```/s.exec(page)?.[1] ?? '' }),
  );
  expect([Object.keys(loaded.config.services), loaded.warnings]).toEqual([['db', 'cache', 'web'], []]);
});

it('says where a key goes that stands at the wrong level', async () => {
  expect(await problemsOf('depends_on: [db]')).toMatch(/:5:7: depends_on: unknown key.*goes beside options/);
  const text = 'services: { web: { profile: service, command: serve } }';
  await expect(loadConfig(main, profiles, sourceOf({ [main]: text }))).rejects.toMatchObject({
    problems: [{ subject: 'services.web.command', message: expect.stringContaining('go under options') }],
  });
});

it.each(
  readdirSync(join(import.meta.dirname, '../../../../systemd')).filter((unit) =>
    unit.startsWith('hostkeel-'),
  ),
)('refuses a service whose unit would replace %s', async (unit) => {
  const text = `services: { ${unit.slice('hostkeel-'.length, -'.service'.length)}: { profile: service, options: { command: a } } }`;
  await expect(loadConfig(main, profiles, sourceOf({ [main]: text }))).rejects.toThrow(
    `${unit} is a unit of the agent`,
  );
});
