/** The option `maintenance_window`. */
import { parsed } from '../../../config/values.ts';
import { parseWindow } from '../../../model/maintenance.ts';
import { docPage } from '../../../model/remedies.ts';

export const windowOption = parsed(
  'text',
  {
    wanted:
      'a span of 30 minutes to 24 hours in UTC, such as sun:23:00-mon:01:00 (weekly) or 03:00-04:00 (daily)',
    example: 'sun:03:00-sun:04:00',
  },
  (value) => parseWindow(String(value)),
)
  .optional()
  .describe(
    `when servers restart for changed settings, the primary after a switchover: sun:03:00-sun:04:00 or 03:00-04:00, in UTC (${docPage('maintenance')})`,
  );
