/** The option `max_backlog`, which both databases have. Pure. */
import * as z from 'zod';
import { duration } from '../../../config/values.ts';
import { docPage } from '../../../model/remedies.ts';

export const maxBacklogOption = z
  .union([z.literal('off'), duration(5_000)])
  .optional()
  .describe(
    `slow the writers before a possible successor needs this long to apply its backlog; off: never; absent: off, but 10s for a saturated primary of MySQL or MariaDB (${docPage('tuning')})`,
  );

interface Options {
  readonly max_backlog?: number | 'off' | undefined;
  readonly settings: object;
}

export const limitSecondsOf = ({ max_backlog }: Pick<Options, 'max_backlog'>): number | undefined =>
  typeof max_backlog === 'number' ? max_backlog / 1_000 : undefined;

/** `delaySettings` matches the server's settings by which the agent delays commits. */
export const backlogProblems = (
  { max_backlog, settings }: Options,
  delaySettings: RegExp,
): readonly string[] =>
  Object.keys(settings)
    .filter(
      (name) =>
        typeof max_backlog === 'number' && delaySettings.test(name.toLowerCase().replaceAll('-', '_')),
    )
    .map((name) => `settings.${name}: the option max_backlog sets it: leave one of them out`);
