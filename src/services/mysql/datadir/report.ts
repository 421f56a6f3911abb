/** What a member publishes for those that get their data from it, and for those that keep binary logs for it. Pure. */

import { field } from '../../../model/fields.ts';
import type { PeerStatus } from '../../../model/peer.ts';
import type { ReportOf } from '../../../model/report.ts';
import { declareReport } from '../../../model/report.ts';
import { standstillReport } from '../../../operations/backlog/standstill.ts';
import { comparisonReport } from '../../../protocol/terms/comparison-report.ts';
import type { ServerReport } from '../../../protocol/terms/server-report.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
export const copiesReport = declareReport("Copies of a MySQL or MariaDB server's data", {
  givesCopies: field.boolean('it can be a donor'),
  noCopies: field.text('why it cannot'),
  lacksSince: field.number(
    'while it joins from a backup: when that began, Unix ms; it needs the binary logs since then',
  ),
  watchedSince: field.number('since when its agent has watched the server without a break, Unix ms'),
});

/** All that is asked of a donor. */
export type DonorReport = ServerReport &
  ReportOf<typeof copiesReport> &
  Partial<ReportOf<typeof comparisonReport> & ReportOf<typeof standstillReport>>;

export const donorReportOf = (
  status: Pick<PeerStatus, 'services'> | undefined,
  service: string,
): DonorReport => ({
  ...serverReport.anyAge(status, service),
  ...copiesReport.anyAge(status, service),
  ...comparisonReport.anyAge(status, service),
  ...standstillReport.anyAge(status, service),
});

/** Its data differs from the primary's, or may since a crash. */
export const mayDiffer = ({
  differingTables = [],
  awaitsComparison = false,
}: Partial<ReportOf<typeof comparisonReport>>): boolean => differingTables.length > 0 || awaitsComparison;
