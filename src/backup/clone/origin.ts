/** What the jobs that make a clone share: their errors about the origin, and the record of the result. */

import { showMoment } from '../../lib/moment.ts';
import { didYouMean } from '../../lib/suggest.ts';
import { describeTarget } from '../../model/backup.ts';
import type { CloneSettings } from '../../model/clone.ts';
import type { CloneRecord, Disabled } from '../../model/clone-record.ts';
import { OperatorError } from '../../model/errors.ts';
import { cloneKeys } from '../../model/key-names.ts';
import type { Doing } from '../backups.ts';

/** A moment as `clone.to` takes it. */
export const asOption = (ms: number): string => `"${showMoment(ms).replace(' UTC', '')}"`;

/** `names`: the folders beside the origin's; empty if they cannot be listed. */
export const noOrigin = ({ of, from }: CloneSettings, names: readonly string[]): OperatorError => {
  const others = names.filter((name) => name !== of).toSorted();
  const known =
    others.length === 0 ? '' : `; it has ${others.slice(0, 20).join(', ')}${didYouMean(of, others)}`;
  return new OperatorError(
    'unavailable',
    `${describeTarget(from)} has no complete backup of ${of}${known}`,
    `correct clone.of or clone.from, or run agent backup now on ${of}`,
  );
};

/** `first`: when the oldest usable backup ended, ms since 1970. */
export const tooEarly = ({ of }: CloneSettings, moment: number, first: number): OperatorError =>
  new OperatorError(
    'refused',
    `${of} has no backup from before ${showMoment(moment)}`,
    `set clone.to to ${asOption(Math.floor(first / 1_000) * 1_000 + 1_000)} or later`,
  );

export const noSuchBackup = ({ of, start }: CloneSettings, ids: readonly string[]): OperatorError =>
  new OperatorError(
    'refused',
    `${of} has no complete backup ${start.which}; its newest are ${ids.slice(-3).join(', ')}`,
    'correct clone.backup, or leave it out',
  );

export const keyRemedy = ({ of }: CloneSettings): string =>
  `put the value that "backup-encryption" has in the secret of ${of} into this secret, as "${cloneKeys.encryption}"`;

export const accessRemedy = `add the output of agent iam-policy to the instance profile, or correct "${cloneKeys.s3}" in the secret; a bucket of another account must allow the same in its policy`;

/** A clone that has made backups is a cluster like any other, and never takes the origin's data again by itself. */
export const hasOwnBackups = (where: string, other: string): OperatorError =>
  new OperatorError(
    'refused',
    `there is no data, and ${where} holds backups of this clone`,
    `to restore them, set backup.begin: latest; to clone the origin again, set another backup.target or ${other}`,
  );

/** More names would weigh on every status that the members exchange. The log has all. */
const mostNames = 20;

export interface Found extends Pick<Disabled, 'what' | 'remedy'> {
  readonly names: readonly string[];
}

export const recordOf = (
  clone: CloneSettings,
  made: { readonly backup: string; readonly at: number; readonly isCut: boolean },
  found: readonly Found[],
  doing: Doing,
): CloneRecord => {
  const disabled = found.filter(({ names }) => names.length > 0);
  for (const { what, names, remedy } of disabled)
    doing(`turned off in the clone: the ${what} ${names.join(', ')}; to turn one on: ${remedy}`);
  return {
    of: clone.of,
    from: describeTarget(clone.from),
    backup: made.backup,
    at: new Date(made.at).toISOString(),
    ...(made.isCut && { cut: true }),
    ...(clone.isRecovery && { recovery: true }),
    ...(clone.task !== undefined && { task: clone.task }),
    disabled: disabled.map(({ names, ...one }) => ({
      ...one,
      count: names.length,
      names: names.slice(0, mostNames),
    })),
  };
};
