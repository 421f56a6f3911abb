import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ConfigProblems, type Problem, showProblem, sortProblems } from '../../../src/config/problem.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import { base, load, main, problemsOf } from './sample.ts';

const problem = (line: number, message: string, file = 'a.yaml'): Problem => ({
  at: { file, line, column: 1 },
  subject: 'x',
  message,
});

describe('problems', () => {
  it('are one line each, with what is known of their place', () => {
    expect(showProblem(problem(3, 'is wrong'))).toBe('a.yaml:3:1: x: is wrong');
    expect(showProblem({ subject: '', message: 'is empty' })).toBe('is empty');
  });

  it('stand in the order in which one works through the files, each once', () => {
    const sorted = sortProblems([
      problem(2, 'b', 'z.yaml'),
      problem(9, 'c'),
      problem(1, 'a'),
      problem(9, 'c'),
    ]);
    expect(sorted.map(showProblem)).toEqual(['a.yaml:1:1: x: a', 'a.yaml:9:1: x: c', 'z.yaml:2:1: x: b']);
  });

  it('are one error with exit code 78 and a remedy', () => {
    const error = new ConfigProblems('/etc/a.yaml', [problem(2, 'b'), problem(1, 'a')]);
    expect(error).toBeInstanceOf(OperatorError);
    expect(error.exit).toBe('config');
    expect(error.message).toBe(
      'configuration /etc/a.yaml: 2 problems\n  a.yaml:1:1: x: a\n  a.yaml:2:1: x: b',
    );
    expect(error.remedy).toBe('correct the lines named above; "agent config schema" describes every key');
    expect(new ConfigProblems('f', [problem(1, 'a')]).message).toMatch(/^configuration f: 1 problem\n/);
  });
});

describe('an empty or broken file', () => {
  it('lacks every section at once', async () => {
    expect(await problemsOf('')).toEqual([
      'agent.yaml:1:1: cluster: is missing: expected a mapping',
      'agent.yaml:1:1: secrets: is missing: expected a mapping',
      'agent.yaml:1:1: roles: is missing: expected a mapping',
    ]);
  });

  it('shows its wrong syntax, and nothing that only follows from it', async () => {
    const problems = await problemsOf({
      [main]: base.replace('orders', '"-"'),
      '/etc/hostkeel/conf.d/a.yaml': 'api: { listen: [ }\nx: 1\n',
    });
    expect(problems[0]).toMatch(/^agent\.yaml:2:9: cluster\.name: expected /);
    expect(problems.length).toBeGreaterThan(1);
    for (const p of problems.slice(1)) expect(p).toMatch(/^conf\.d\/a\.yaml:\d+:\d+: not valid YAML: /);
  });

  it('has sections that are mappings', async () => {
    expect(await problemsOf(`${base}api: []\ntiming: 5\nhost:\nservices: [db]\n`)).toEqual([
      'agent.yaml:6:6: api: expected a mapping, found a list',
      'agent.yaml:7:9: timing: expected a mapping, found the number 5',
      'agent.yaml:8:6: host: expected a mapping, found nothing',
      'agent.yaml:9:11: services: expected a mapping, found a list',
    ]);
  });

  it('never ends in anything but a configuration or problems with a place', async () => {
    const line = fc.constantFrom(
      'cluster:',
      '  name: a',
      '  - x',
      'roles: {provider: ssm}',
      '{',
      ']',
      '&a *a',
      '? x',
      ': y',
      '\t',
      '  expected: 4',
      'services:',
      '  db:',
      '    profile: database',
      '"',
      '|',
      '${',
      '#',
    );
    await fc.assert(
      fc.property(fc.array(line, { maxLength: 10 }), async (lines) => {
        const outcome = await load(lines.join('\n')).catch((error: unknown) => error);
        if (!(outcome instanceof ConfigProblems)) {
          expect(outcome).toHaveProperty('config');
          return;
        }
        expect(outcome.problems.length).toBeGreaterThan(0);
        for (const p of outcome.problems) expect(p.at?.line).toBeGreaterThan(0);
      }),
      { numRuns: 300 },
    );
  });
});
