/** What the daemon asks of any service's report, whichever profile wrote it. Pure. */
import { serviceReport } from '../cluster/reports/service.ts';
import { clientLoginsReport } from './mysql/accounts/published.ts';
import { serverTlsReport } from './mysql/tls/published.ts';
import { securityReport } from './pulsar/security/observed.ts';

/** A server can be behind while no stage waits: a replica gets a new password from its primary. */
export const usesOldKeys = (report: object): boolean =>
  serviceReport.decode(report).keysPending || clientLoginsReport.decode(report).logins?.current === false;

/** Whether a service has begun to use TLS or Pulsar's tokens. */
export const isSecured = (report: object): boolean =>
  serverTlsReport.decode(report).serverTls !== undefined ||
  securityReport.decode(report).security?.postures.some(({ accepts }) => Object.keys(accepts).length > 0) ===
    true;
