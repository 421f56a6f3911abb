/** The option `tuning`: server settings that suit the machine (docs/tuning.md). Pure. */
import * as z from 'zod';
import { docPage } from '../../model/remedies.ts';

export const tuningOption = z
  .boolean()
  .optional()
  .describe(
    `a cluster's servers get settings for their memory, cores and disk; absent: true, as fixed when the cluster formed (${docPage('tuning')})`,
  );

/** The nearest power of two. Machines of one type report slightly different sizes, and are to get the same settings. */
export const nominal = (bytes: number): number => 2 ** Math.round(Math.log2(bytes));

export const between = (least: number, most: number, value: number): number =>
  Math.min(Math.max(Math.floor(value), least), most);
