/** `npm run check`: types, and the lint and the unit tests of the files that differ from the last commit. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { top } from '../../../lab/bed/paths.ts';
import { check, type Suite, typeChecks, unit } from './suites.ts';

const git = (...args: readonly string[]): readonly string[] =>
  execFileSync('git', ['-C', top, ...args], { encoding: 'utf8' })
    .split('\0')
    .filter(Boolean);

/** New files too. */
export const changedSince = (commit: string): readonly string[] => [
  ...git('diff', '--name-only', '-z', commit, '--'),
  ...git('ls-files', '--others', '--exclude-standard', '-z'),
];

export const headCommit = (): string => git('rev-parse', '--short=12', 'HEAD').join().trim();

const importsOf = (file: string, source: string): readonly string[] =>
  [...source.matchAll(/(?:from |import\()'(\.[^']+)'/g)].map(([, path = '']) => join(dirname(file), path));

/**
 * Of `tests`, by path with their source: those that changed, import a changed file, or mirror its folder. Nearly all of them
 * import the common modules by way of others, so longer chains do not count.
 */
export const testsOf = (
  changed: readonly string[],
  tests: ReadonlyMap<string, string>,
): readonly string[] => {
  const mirrors = changed.flatMap((file) =>
    /^src\/.*\//.test(file) ? dirname(file).replace('src', 'test/unit') : [],
  );
  return [...tests]
    .filter(
      ([test, source]) =>
        changed.includes(test) ||
        mirrors.includes(dirname(test)) ||
        importsOf(test, source).some((file) => changed.includes(file)),
    )
    .map(([test]) => test);
};

/** They read the whole tree. */
const always = [
  'test/architecture.test.ts',
  'test/unit/guard/architecture.test.ts',
  'test/unit/support/catalog.test.ts',
];

export const changedSuites = (commit = 'HEAD'): readonly Suite[] => {
  const changed = changedSince(commit);
  const tests = globSync('test/{unit,golden}/**/*.test.ts', { cwd: top }).map(
    (test) => [test, readFileSync(join(top, test), 'utf8')] as const,
  );
  const files = [...new Set([...always, ...testsOf(changed, new Map(tests))])];
  const present = changed.filter((file) => existsSync(join(top, file)));
  const lint = ['biome', 'check', '--no-errors-on-unmatched', '--files-ignore-unknown=true', ...present];
  return [
    { ...check, tools: [...typeChecks, ...(present.length === 0 ? [] : [lint])] },
    {
      ...unit,
      about: `${files.length} files of tests, for ${changed.length} changed since ${commit}`,
      files,
    },
  ];
};
