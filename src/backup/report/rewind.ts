/** The report of `agent rewind`, and its text. Pure. */
import { showMoment } from '../../lib/moment.ts';
import { counted } from '../../lib/style.ts';

export interface RewindReport {
  readonly schema: 'hostkeel/rewind/1';
  readonly cluster: string;
  /** The incarnation that the cluster has afterwards. */
  readonly incarnation: string;
  /** What it begins with, written as `backup.begin`. */
  readonly begin: string;
  readonly backup: string;
  readonly logs: number;
  /** Everything before this time comes back. Absent: all that is archived. */
  readonly to?: string;
  /** The archived transactions after that. Absent if there are none, or they are of another incarnation. */
  readonly givenUp?: {
    readonly transactions: number;
    readonly first: string;
    readonly from: string;
    readonly until: string;
  };
  /** It goes back to before an earlier rewind, so all that was written since is given up, too. */
  readonly passesRewind: boolean;
  /** Where each host keeps its present data. */
  readonly kept: string;
  /** `running`: it was ordered, and is no longer watched. Absent: it is only planned. */
  readonly result?: 'done' | 'running';
}

/** For a single server of PostgreSQL. */
export interface ServiceRewindReport
  extends Pick<RewindReport, 'schema' | 'cluster' | 'backup' | 'to' | 'kept' | 'result'> {
  readonly service: string;
}

/** For a cluster of PostgreSQL. */
export type ClusterRewindReport = ServiceRewindReport & Pick<RewindReport, 'incarnation' | 'begin'>;

const at = (iso: string): string => showMoment(Date.parse(iso));

const givenUpText = ({ givenUp, passesRewind }: RewindReport): string => {
  const later = passesRewind
    ? 'all that was written since the last rewind'
    : 'whatever is written until the primary stops';
  if (givenUp === undefined) return `given up: ${later}`;
  const { transactions, first, from, until } = givenUp;
  return `given up: ${counted(transactions, 'transaction')} from ${first} of ${at(from)} to ${at(until)}, and ${later}`;
};

const planText = (name: string, to: string | undefined, steps: readonly string[]): string =>
  [
    `${name} goes back to ${to === undefined ? 'the end of its archive' : `before ${at(to)}`}:`,
    ...steps.map((step, n) => `  ${n + 1}. ${step}`),
  ].join('\n');

export const rewindText = (report: RewindReport): string => {
  const { cluster, to, backup, logs, kept } = report;
  return planText(cluster, to, [
    givenUpText(report),
    'the binary logs are archived first, so another rewind can bring that back',
    `all servers stop, and each host keeps its data in ${kept}`,
    `one host restores backup ${backup} and ${counted(logs, 'binary log')}, and the others copy it; there is no database meanwhile`,
  ]);
};

export const serviceRewindText = ({ service, to, backup, kept }: ServiceRewindReport): string =>
  planText(service, to, [
    `given up: all that is committed from ${to === undefined ? 'then' : at(to)} until the server stops`,
    'the WAL is archived first, so another rewind can bring that back',
    `backup ${backup} and its WAL are restored beside the server, which runs meanwhile`,
    `the server restarts on that data, and the present data is kept in ${kept}`,
  ]);

export const clusterRewindText = ({ cluster, to, backup, kept }: ClusterRewindReport): string =>
  planText(cluster, to, [
    `given up: all that is committed from ${to === undefined ? 'then' : at(to)} until the primary stops`,
    'the primary archives its WAL first, so another rewind can bring that back',
    `backup ${backup} and its WAL are restored here on trial, while the cluster runs`,
    `all servers stop, and each host keeps its data in ${kept}`,
    'one host restores again, and the others copy it; there is no database meanwhile',
  ]);
