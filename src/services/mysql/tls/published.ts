/** What a member tells the others about TLS to the database servers. Each step of a change follows from it. Pure. */
import * as z from 'zod';
import type { ServiceReports } from '../../../model/report.ts';
import { declareReport } from '../../../model/report.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';

const ids = z.array(z.string()).readonly();

const client = z.object({
  verifies: z
    .enum(['none', 'authority', 'identity'])
    .describe(
      "`authority` checks who issued a server's certificate; `identity` also that it names the server's address",
    ),
  trusts: ids,
  presents: z.string().optional().describe('the authority of the certificate that it logs in with'),
});

const member = client.extend({
  serves: ids.describe(
    'the authority of the certificate that the server has, or will start with; two during a reload; empty if it has none',
  ),
  unnamed: z.boolean().describe('its certificate, or its next one, does not name its address'),
  replicates: client.shape.verifies
    .optional()
    .describe('how its receiver is set to verify the primary; absent without replication'),
  requires: z.boolean().describe('the server refuses connections without TLS'),
  accountsRequire: z.boolean().optional().describe("the agent's accounts on it do"),
  plain: z.boolean().optional().describe('the server listens, and was started without its certificate'),
  leaves: z.boolean().describe('its configuration has TLS off'),
});

export const serverTlsReport = declareReport("A MySQL or MariaDB server's TLS", {
  serverTls: member.describe('absent where TLS is off'),
});

export const sqlClientReport = declareReport('The TLS of another service that logs in to MySQL or MariaDB', {
  sqlClient: client.describe('what its running process has loaded'),
});

export type SqlClient = z.output<typeof client>;
export type Verification = SqlClient['verifies'];

export type MemberTls = z.output<typeof member>;

export const memberTlsIn = (services: ServiceReports | undefined): MemberTls | undefined =>
  serverTlsReport.ofEach(services).flatMap(({ serverTls }) => serverTls ?? [])[0];

export const sqlClientsIn = (services: ServiceReports | undefined): readonly SqlClient[] =>
  sqlClientReport.ofEach(services).flatMap(({ sqlClient }) => sqlClient ?? []);

/** Whether a member says that its server runs without a certificate of the cluster. Silence says nothing. */
export const isPlain = (services: ServiceReports | undefined): boolean =>
  serverReport
    .ofEach(services)
    .some(({ dialect, version }) => dialect !== undefined && version !== undefined) &&
  (memberTlsIn(services)?.serves.length ?? 0) === 0;
