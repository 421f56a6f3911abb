/** The option `compare`. */
import * as z from 'zod';
import { parsed } from '../../../config/values.ts';
import { parseDuration } from '../../../lib/quantity.ts';
import { docPage } from '../../../model/remedies.ts';
import { hour, text } from '../../common/backup-options.ts';

const interval = (value: string): number | undefined => {
  const ms = parseDuration(value) ?? 0;
  return ms < hour ? undefined : ms;
};

const every = parsed(
  'text',
  {
    wanted: 'a duration of at least 1h, such as 7d',
    example: '7d',
    description: 'the interval between comparisons, at least 1h',
  },
  text(interval),
);

export const compareOption = z
  .strictObject({ every })
  .optional()
  .describe(
    `each replica compares its data with the primary's regularly; absent: only by hand (${docPage('mysql/compare')})`,
  );
