/** Keeps the result of `agent cutover --check` on this host, for the cutover. */

import { join } from 'node:path';
import type { BackupOptions } from '../backup/backups.ts';
import { readNote, writeNote } from '../backup/runner/job.ts';
import { rm } from '../host/files/guarded.ts';
import { parseJson } from '../lib/json.ts';
import type { Objection } from '../model/switchover.ts';
import { bareName } from './accept.ts';
import type { Comparison } from './report.ts';

const comparisonFile = ({ paths }: BackupOptions): string => join(paths.state, 'comparison.json');

export const saveComparison = (options: BackupOptions, found: Comparison) =>
  writeNote(comparisonFile(options), found);

export const savedComparison = async (options: BackupOptions) =>
  parseJson((await readNote(comparisonFile(options))) ?? '') as Comparison | undefined;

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
