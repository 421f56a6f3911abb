/** How much of the catalog has passed since the last release. */
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { top } from '../../../lab/bed/paths.ts';
import { isLong, type Scenario } from './catalog.ts';

export interface Release {
  readonly version: string;
  /** The time of its commit. */
  readonly at: Date;
}

/** The newest one for which the changelog names a commit. */
export const lastRelease = (): Release => {
  const [, version = '', commit = ''] =
    /^## (\S+) \(commit (\w+)\)/m.exec(readFileSync(join(top, 'CHANGELOG.md'), 'utf8')) ?? [];
  const at = execFileSync('git', ['-C', top, 'log', '-1', '--format=%cI', commit], { encoding: 'utf8' });
  return { version, at: new Date(at.trim()) };
};

/** The default run passes on every commit, so only the long scenarios are counted. */
export const sinceRelease = (scenarios: readonly Scenario[], { version, at }: Release): string => {
  const long = scenarios.filter(isLong);
  const kindOf = ({ passed, failed }: Scenario) => {
    if (failed !== undefined) return 'failed';
    if (passed === undefined) return 'never';
    return new Date(passed.at) > at ? 'since' : 'before';
  };
  const { since = [], before = [], never = [], failed = [] } = Object.groupBy(long, kindOf);
  return `${since.length} of ${long.length} long scenarios have passed since release ${version}. Only before it: ${before.length}. Never: ${never.length}. Failed in their last run: ${failed.length}.`;
};
