/** The option `disk_failover`. */
import * as z from 'zod';
import { docPage } from '../../../model/remedies.ts';

export const diskFailoverOption = z
  .boolean()
  .optional()
  .describe(`replace a primary whose disk is stalled or nearly full; absent: true (${docPage('failover')})`);
