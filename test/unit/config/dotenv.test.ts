/** `.env` files as people write them, and what a service does with their values. */
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { parseDotenv } from '../../../src/config/dotenv.ts';
import { loadConfig } from '../../../src/config/load.ts';
import { variableSecret, withoutSecrets } from '../../../src/model/secret.ts';
import { profiles } from '../../../src/services/index.ts';
import { DescribedHost } from '../services/described/host.ts';
import { main, sourceOf } from './sample.ts';
import '../../support/seed.ts';

const parse = (text: string) =>
  parseDotenv({ path: '.env', text }, (name) => (name === 'HOME' ? '/h' : undefined));

it.each([
  ['\ufeff# note\r\n\r\n export A = two words  # why\r\n', 'two words'],
  ['A=p#ss=1', 'p#ss=1'],
  ['A=#fff', '#fff'],
  ['A= # none', ''],
  ['A=1\rA=2', '2'],
  ['A=C:\\new', 'C:\\new'],
  ['A={"a": "b"}', '{"a": "b"}'],
  ['A=pa$word', 'pa$word'],
  [String.raw`A="a\n\"b\" # \\ \$HOME \d" # note`, 'a\n"b" # \\ $HOME \\d'],
  [String.raw`A='$HOME\n\'`, '$HOME\\n\\'],
  ['A="one\r\n# two\r\nB=3"', 'one\n# two\nB=3'],
  ["B='$HOME'\nA=${B}:$HOME/bin:${C:-c}", '$HOME:/h/bin:c'],
])('reads %j', (text, value) => {
  const { values, ...rest } = parse(text);
  expect([values.get('A'), rest]).toEqual([value, { warnings: [] }]);
});

it.each(['x$UNSET', '${UNSET}', '$(id)', '${HOME:?x}', '$$HOME'])('keeps %s, and warns', (value) => {
  const { values, warnings } = parse(`A=${value}`);
  expect([values.get('A'), warnings.length]).toEqual([value, 1]);
});

it.each([
  ['hunter2', /expected NAME=VALUE/],
  ['A: hunter2', /expected NAME=VALUE/],
  ['a-hunter2=', /a name has letters/],
  ['A="hunter2\nB=1', /not closed/],
  ['A="hunter2\nB="1"', /closing quote in line 3/],
  ['A=\u201chunter2\u201d', /typographic quote/],
  ['A=hunter2\u200b', /zero-width space/],
  ['A="hunter2\0"', /NUL/],
])('refuses %j at its line, without quoting it', (text, message) => {
  const { problem } = parse(`OK=1\n${text}`);
  expect(problem).toMatchObject({ at: { line: 2 }, message: expect.stringMatching(message) });
  expect(problem?.message).not.toContain('hunter2');
});

it('stops a value that doubles in each line', () => {
  expect(parse(`A=x\n${'A=$A$A\n'.repeat(100)}`).problem).toMatchObject({ at: { line: 18 } });
});

it('never throws, and reads back any value in double quotes', async () => {
  const unit = fc.constantFrom(...'A=\n\r"\'\\$#{} nü\u2028', 'A=', ':-', '$HOME');
  const holds = (text: string): void => {
    parse(`A=${text}`);
    const quoted = text.replaceAll(/["\\$]/g, '\\$&').replaceAll('\r', '\\r');
    expect(Object.fromEntries(parse(`A="${quoted}"\nB=1`).values)).toEqual({ A: text, B: '1' });
  };
  await fc.assert(fc.property(fc.string({ unit, maxLength: 30 }), holds), { numRuns: 1_000 });
});

describe('env_file', () => {
  const first = '/etc/hostkeel/a.env';
  const second = '/etc/hostkeel/b.env';
  const service = (options: string) =>
    `  my_app: { profile: service, options: { command: app, ${options} } }`;

  it('yields to later files and to environment, and restarts the service only for a new value', async () => {
    const host = new DescribedHost(
      service('env_file: [a.env, b.env, { path: c.env, required: false }], environment: { C: own }'),
    );
    host.named = { [first]: "A='${secret.x}'\nB=1\nC=1", [second]: 'B=${B}2' };
    await host.settle();
    expect(host.textOf('/etc/default/hostkeel-my_app')).toContain('A="\\${secret.x}"\nB="12"\nC="own"\n');
    host.named[second] = '# the same\nB=12';
    expect(await host.settle()).toMatchObject({ done: '' });
    host.named[second] = 'B=13';
    expect(await host.settle()).toMatchObject({ done: 'restart my_app' });
  });

  it('shows in no plan, not even in the one that removes it', async () => {
    const host = new DescribedHost(service('env_file: a.env'));
    const plans = vi.spyOn(host, 'plan');
    host.named = { [first]: 'A=hunter2' };
    await host.settle();
    host.services = service('environment: { B: shown }');
    await host.settle();
    const said = JSON.stringify([plans.mock.settledResults, host.state]);
    expect(said).toContain('+B=');
    expect(said).not.toContain('hunter2');
  });

  it('changes the digest of the configuration, which holds none of its values', async () => {
    const load = (text: string) =>
      loadConfig(
        main,
        profiles,
        sourceOf({ [main]: `services:\n${service('env_file: a.env')}`, [first]: text }),
      );
    const loaded = await load('A=hunter2');
    expect(inspect(loaded, { depth: null })).not.toContain('hunter2');
    expect(loaded.digest).not.toBe((await load('A=hunter3')).digest);
  });

  it.each([
    [{ NODE_ENV: 'development', DB_NAME: 'shop' }, 'development shop'],
    [{ PGDATABASE: 'shop', PGPASSWORD: 'shop' }, '[secret] [secret]'],
    [{ WORD: 'shop', SECRET_ENV: 'development', APP_ENV: 'x9Kq2mZ7' }, '[secret] [secret] [secret]'],
  ])('shows only plain words of well-known settings: %j', (values, shown) => {
    const secrets = Object.entries(values).map((one) => variableSecret(...one));
    expect(withoutSecrets(Object.values(values).join(' '), secrets)).toBe(shown);
  });

  it('is masked in output, but for switches and small numbers', () => {
    const secrets = Object.entries({ DEBUG: '1', A: 'hunter2', PIN: '4242' }).map((one) =>
      variableSecret(...one),
    );
    expect(withoutSecrets('line 1: hunter2 4242', secrets)).toBe('line 1: [secret] [secret]');
  });
});
