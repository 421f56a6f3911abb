/** What the last comparison of the members' data says about a server. Pure. */
import { field } from '../../model/fields.ts';
import { declareReport } from '../../model/report.ts';

export const comparisonReport = declareReport('A member whose data is compared with the primary', {
  differingTables: field.list(
    "some of the tables in which its present data differs from the primary's; it is promoted last",
  ),
  equalAt: field.number("when its present data was last found equal to the primary's, Unix ms"),
  awaitsComparison: field.flag(
    'it crashed as the primary with tables outside InnoDB, and has been neither compared nor copied since',
  ),
});
