/** The option `--to` of the commands that go back in time. */

import { parseTo, type RestoreGoal } from '../../backup/mysql/binlogs/to.ts';
import { showMoment } from '../../lib/moment.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type CommandContext, optionText, valued } from '../command.ts';

export const toOption = valued(
  'to',
  'END',
  "replay logs up to latest, a GTID, or just before a time: '2026-12-24 08:15:00' (UTC, or with +01:00), '5 minutes ago'",
);

/** Repeats a moment in UTC, unless it was typed so. */
export const toOf = ({
  options,
  stderr,
}: Pick<CommandContext, 'options' | 'stderr'>): RestoreGoal | undefined => {
  const text = optionText(options, 'to');
  if (text === undefined) return undefined;
  const to = parseTo(text, Date.now());
  if (to === undefined)
    throw new UsageError(
      `--to ${text} is not a time, a GTID or "latest": write --to '2026-12-24 08:15:00' (UTC), --to '5 minutes ago', or one GTID such as --to 0-1-4711`,
    );
  if (typeof to === 'object' && 'moment' in to && !showMoment(to.moment).startsWith(text))
    stderr.write(`${text} is ${showMoment(to.moment)}\n`);
  return to;
};
