/** The option `statistics`: the server counts what each statement costs, for `agent queries` (docs/slow.md). Pure. */
import * as z from 'zod';
import { docPage } from '../../model/remedies.ts';

export const statisticsOption = z
  .boolean()
  .optional()
  .describe(
    `PostgreSQL and MariaDB count what each statement costs, as MySQL always does; a change restarts the servers; absent: true in a cluster, as fixed when it formed (${docPage('slow')})`,
  );
