/** Keeps the result of `agent cutover --check` on this host, for the cutover. */
import { join } from 'node:path';
import type { BackupOptions } from '../backup/backups.ts';
import { replaceFile } from '../host/files/atomic.ts';
import { readFile, rm } from '../host/files/guarded.ts';
import { parseJson } from '../lib/json.ts';
import type { Objection } from '../model/switchover.ts';
import { bareName } from './accept.ts';
import type { Comparison } from './report.ts';

const comparisonFile = ({ paths }: BackupOptions): string => join(paths.state, 'comparison.json');

export const saveComparison = (options: BackupOptions, found: Comparison) =>
  replaceFile(comparisonFile(options), JSON.stringify(found), { mode: 0o600, uid: 0, gid: 0 });

export const savedComparison = async (options: BackupOptions) =>
  parseJson(await readFile(comparisonFile(options), 'utf8').catch(() => '')) as Comparison | undefined;

export const forgetComparison = (options: BackupOptions) => rm(comparisonFile(options), { force: true });

export const comparisonObjections = (comparison: Comparison | undefined): readonly Objection[] => {
  if (comparison === undefined)
    return [
      {
        because: 'the tables were not compared on this host',
        remedy: 'run agent cutover --check; or accept that with --skip-check',
      },
    ];
  const flags = [...new Set(comparison.differences.map(({ name }) => `--accept '${bareName(name)}'`))].join(
    ' ',
  );
  return flags === ''
    ? []
    : [
        {
          because: 'the last comparison found differences',
          remedy: `remove them, and run agent cutover --check; or add ${flags}`,
        },
      ];
};
