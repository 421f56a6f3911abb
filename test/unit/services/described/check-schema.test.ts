/** Checks as people write them: in the shipped examples, in the docs, and with mistakes. */
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { loadConfig } from '../../../../src/config/load.ts';
import { ConfigProblems, showProblem } from '../../../../src/config/problem.ts';
import { checkSchema, portsOf, readinessChecks } from '../../../../src/services/described/checks/index.ts';
import { profiles } from '../../../../src/services/index.ts';
import { main, sourceOf } from '../../config/sample.ts';

const top = join(import.meta.dirname, '../../../..');
const textOf = (path: string): string => readFileSync(join(top, path), 'utf8');
const load = (files: { readonly [path: string]: string }) => loadConfig(main, profiles, sourceOf(files));

describe('the examples', () => {
  const files = readdirSync(join(top, 'examples'));
  const page = textOf('docs/services/checks.md');

  it.each(files)('%s is valid by itself, has its time-out, and is in the docs', async (file) => {
    const { config, warnings } = await load({ [main]: textOf(`examples/${file}`) });
    expect(warnings).toEqual([]);
    const minutes = file === 'opensearch.yaml' ? 10 : 5;
    expect(config.services[file.replace('.yaml', '')]?.stage.timeoutMs).toBe(minutes * 60_000);
    expect(page).toContain(file);
  });

  it('are valid together, as fragments beside the file of the docs', async () => {
    const fragments = files.map((file) => [join(dirname(main), 'conf.d', file), textOf(`examples/${file}`)]);
    const shown = /```yaml\n([\s\S]*?)```/.exec(page)?.[1] ?? '';
    const { config } = await load({ [main]: shown, ...Object.fromEntries(fragments) });
    expect(Object.keys(config.services)).toHaveLength(7);
  });

  it('refuse a service that needs the unit which one of them replaces', async () => {
    const other = '  cache: { profile: service, options: { unit: redis-server.service } }\n';
    await expect(load({ [main]: textOf('examples/redis.yaml') + other })).rejects.toThrow(
      'redis-server.service is the unit of a service in this configuration',
    );
  });
});

describe('a mistake in a check', () => {
  const head = `secrets: { provider: file, credentials: /etc/secrets.json }
services:
  app:
    profile: service
    options:
      command: app
      checks:
`;

  // The keys of a row stand on lines of their own, and the last one is wrong.
  it.for<readonly [readonly string[], string]>([
    [['name: a'], 'add one of tcp, http, command, systemd, file_age, disk'],
    [['htpp: http://a/'], 'did you mean "http"?'],
    [['tcp: 1', 'http: http://a/'], 'begin a new entry of the list with "- http:"'],
    [['tcp: 70000'], 'expected a port such as 6379, or host:port'],
    [['tcp: db'], 'expected a port such as 6379, or host:port'],
    [['tcp: 1', 'status: 200'], 'belongs to http checks: tcp takes send, expect'],
    [['tcp: 1', 'send: a'], 'add expect'],
    [['tcp: 1', 'expect: a', String.raw`send: 'PING\r\n'`], 'write it in double quotes'],
    [['tcp: 1', 'timeout: 30s'], 'must be at most 5s'],
    [['tcp: 1', 'timeout: 3'], 'expected a duration such as'],
    [['tcp: 1', 'level: critical'], 'write counts_as: fail or counts_as: degraded'],
    [['http: localhost:8080/health'], 'expected a URL such as http://'],
    [['http: http://ada:pw@a/'], 'write login: { user, password }'],
    [['http: http://a/?key=${secret.a}'], 'send, headers and login'],
    [['http: http://a/', 'status: 2xx'], 'expected an HTTP status from 100 to 599'],
    [['http: http://a/', 'status: 2000'], 'expected an HTTP status from 100 to 599'],
    [['http: http://a/', 'json: { path: "a[*]" }'], 'without wildcards'],
    [
      ['http: http://a/', 'json: { path: a, equals: { b: 1 } }'],
      'expected text, a number, true, false or null',
    ],
    [['http: http://a/', 'insecure: true'], 'is for https'],
    [['command: redis-cli ping | grep PONG'], 'no shell reads it: write [sh, -c'],
    [["command: [a, '${secret.a}']"], 'every user can read the arguments'],
    [['file_age: /a'], 'add max_age'],
    [['disk: /', 'min_free: 10'], 'expected a share such as 10%, or a size'],
    [['disk: /', 'readiness: true'], 'put it into wait_for'],
  ])('%j is reported once, at its line', async ([keys, remedy]) => {
    const text = `${head}        - ${keys.join('\n          ')}\n`;
    const error = await load({ [main]: text }).catch((caught: unknown) => caught);
    const problems = error instanceof ConfigProblems ? error.problems : [];
    expect(problems.map(showProblem)).toEqual([expect.stringContaining(remedy)]);
    expect(problems[0]?.at?.line).toBe(7 + keys.length);
  });
});

describe('a list of checks', () => {
  const checks = [
    { tcp: 1, readiness: false },
    { tcp: '[::1]:2' },
    { tcp: 'db:3', name: 'tcp-2' },
    { http: 'https://localhost/', counts_as: 'degraded' },
    { command: ['true'] },
    { disk: '/' },
    { file_age: '/a', max_age: '1h' },
  ].map((check) => checkSchema.parse(check));

  it('decides readiness without disks, files and warnings, under names that differ', () => {
    expect(readinessChecks(checks).map(({ name }) => name)).toEqual(['tcp-3', 'tcp-2', 'command']);
  });

  it('claims the ports of this host only', () => expect(portsOf(checks)).toEqual([1, 2, 443]));
});
