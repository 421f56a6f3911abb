/** Remarks on a durability that is not the one in force, and what the change waits for. Pure. */

import type { DrillSettings } from '../../model/drill.ts';
import { acknowledgersOf, type Reports } from '../../operations/drill/acknowledgers.ts';
import { reasonsOf } from '../../operations/drill/lossless.ts';
import { changeOverReport } from '../../protocol/terms/change-over-report.ts';
import type { DurabilityReport } from '../../protocol/terms/durability-report.ts';
import type { Durability } from '../../protocol/terms/origin.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import type { Host } from './input.ts';
import type { Server } from './servers.ts';

export interface DurabilityInput {
  readonly reports: Reports;
  readonly settings: DrillSettings;
  readonly primary: Server;
  /** The other voters. */
  readonly replicas: readonly Server[];
}

export const reportOf = ({ status }: Host, service: string): DurabilityReport | undefined =>
  serverReport.anyAge(status, service).durability;

/** The names of the voters that meet the condition; empty if none does. */
const those = (
  { primary, replicas, reports }: DurabilityInput,
  meets: (report: DurabilityReport | undefined, host: Host) => boolean,
): string =>
  [primary, ...replicas]
    .filter(({ host }) => meets(reportOf(host, reports.service), host))
    .map(({ host }) => host.name)
    .join(', ');

/** What keeps the cluster from the durability that a host's configuration asks for. */
const awaited = (input: DurabilityInput, wanted: Durability): string => {
  const { primary, reports } = input;
  const { service } = reports;
  const unwilling = those(input, (report) => report !== undefined && report.wanted !== wanted);
  if (unwilling !== '') return `set it on ${unwilling} too, then: systemctl reload --no-block hostkeel`;
  const unable = those(input, (report, host) => report?.capable === false && host !== primary.host);
  if (unable !== '') return `${unable} will restart with the semi-sync plugins, one at a time`;
  if (reportOf(primary.host, service)?.capable === false)
    return `${primary.host.name} has to restart with the semi-sync plugins, which takes one switchover${changeOverReport.anyAge(primary.host, service).restartsToChange ? '' : ': agent switchover --yes'}`;
  const idle = acknowledgersOf(reports).replicas.filter(({ acknowledges }) => acknowledges !== true);
  return idle.length > 0
    ? `it waits for replicas that acknowledge (${reasonsOf(idle)})`
    : `${primary.host.name} is about to begin a new epoch`;
};

/** `semi-sync` begins when the primary and one replica can take part. Commits that are async after that have fallen back. */
export const awaitsSemiSync = ({ primary, replicas, reports: { service } }: DurabilityInput): boolean => {
  const own = reportOf(primary.host, service);
  const isUnready = (report: DurabilityReport | undefined): boolean =>
    report !== undefined && (!report.capable || report.wanted === 'async');
  return (
    own?.wanted === 'semi-sync' &&
    own.commits === 'async' &&
    (isUnready(own) || replicas.every(({ host }) => isUnready(reportOf(host, service))))
  );
};

const ofLossless = (input: DurabilityInput): readonly string[] => {
  const { primary, reports } = input;
  const wanted = reportOf(primary.host, reports.service)?.wanted ?? 'lossless';
  if (wanted !== 'lossless')
    return [`durability: ${wanted} is not in force yet: ${primary.host.name} is about to begin a new epoch`];
  const others = those(input, (report) => report !== undefined && report.wanted !== 'lossless');
  return others === ''
    ? []
    : [
        `commits would not stay lossless after a move to ${others}: set durability: lossless there, then: systemctl reload --no-block hostkeel`,
      ];
};

export const remarksOf = (input: DurabilityInput): readonly string[] => {
  const { replicas, reports } = input;
  if (reports.top.lossless !== undefined) return ofLossless(input);
  // A single server has no replica to wait for.
  if (replicas.length === 0) return [];
  const notYet = (wanted: Durability) => [
    `durability: ${wanted} is not in force yet: ${awaited(input, wanted)}`,
  ];
  if (those(input, (report) => report?.wanted === 'lossless') !== '') return notYet('lossless');
  return awaitsSemiSync(input) ? notYet('semi-sync') : [];
};
