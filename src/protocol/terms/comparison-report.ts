/** What the last comparison of the members' data says about a server. Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import { declareReport, type ReportOf } from '../../model/report.ts';

export const comparisonReport = declareReport('A member whose data is compared with the primary', {
  differingTables: field.list(
    "some of the tables in which its present data differs from the primary's; it is promoted last",
  ),
  differingCount: field.number('how many there are in all'),
  differenceFingerprints: field.list(
    'one for each of `differingTables`; two replicas that differ in the same way have the same',
  ),
  equalAt: field.number("when its present data was last found equal to the primary's, Unix ms"),
  awaitsComparison: field.flag(
    'it crashed as the primary with tables outside InnoDB, and has been neither compared nor copied since',
  ),
  comparedWith: field.text(
    "the identity of the primary's data to which `differingTables` or `equalAt` refers",
  ),
  notCompared: field.text('for people: what its last comparison left out, and why'),
  doubtedSince: field.number(
    'on a primary with `differingTables` or `awaitsComparison`: since when, Unix ms; the replicas then compare themselves with it',
  ),
  comparedSince: z
    .object({ server: z.string(), all: z.number().optional(), outsideInnodb: z.number().optional() })
    .describe(
      "when it last began to compare all tables, and all outside InnoDB, with that primary's data; by the primary's clock, Unix ms",
    ),
});

export type ComparisonReport = ReportOf<typeof comparisonReport>;
