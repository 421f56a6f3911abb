/** What the daemon asks of any service's report, whichever profile wrote it. Pure. */
import { serviceReport } from '../protocol/terms/service-report.ts';
import { clientLoginsReport } from './mysql/accounts/published.ts';

/** A server can be behind while no stage waits: a replica gets a new password from its primary. */
export const usesOldKeys = (report: object): boolean =>
  serviceReport.decode(report).keysPending || clientLoginsReport.decode(report).logins?.current === false;
