/** `fleet status`: each cluster as its own agents see it, and what differs among its hosts. */

import { counted, type Style } from '../lib/style.ts';
import type { Overview } from '../model/overview.ts';
import type { Outcome } from '../model/verdict.ts';
import { overviewLines } from '../status/overview/text.ts';
import { type Host, unreachable } from './hosts.ts';
import type { Fleet } from './port.ts';
import { type Answers, probe } from './readiness/probe.ts';
import { complaintIn, type Status, statusIn, unappliedIn, versionIn } from './readiness/reports.ts';
import { brief, safe, some } from './text.ts';

interface FleetHostReport {
  readonly host: Host;
  readonly status: Status;
  readonly overview: Overview;
  readonly version: string | undefined;
}

/** The hosts that have each value of something that should be the same on all. */
export interface Difference {
  readonly what: string;
  readonly values: readonly { readonly value: string; readonly hosts: readonly string[] }[];
}

export interface ClusterStatus {
  /** The worst that any of its hosts reports. */
  readonly overview: Overview;
  readonly group?: string;
  readonly seenFrom: string;
  readonly pending: readonly { readonly host: string; readonly subject: string }[];
  /** Hosts whose configuration on disk is not the one in force. */
  readonly unapplied: readonly { readonly host: string; readonly because: string }[];
  readonly differences: readonly Difference[];
}

export interface FleetStatus {
  readonly outcome: Outcome;
  readonly clusters: readonly ClusterStatus[];
  /** Hosts that gave no status. Those without an agent do not count for the outcome. */
  readonly silent: readonly {
    readonly instance: string;
    readonly host: string;
    readonly hasAgent?: false;
    readonly because: string;
  }[];
}

const worstFirst: readonly Outcome[] = ['fail', 'degraded', 'unknown', 'pass'];

const differencesOf = (reports: readonly FleetHostReport[]): readonly Difference[] => {
  const facts = reports.flatMap(({ host, version, overview }) => {
    const parts = overview.members.find(({ self }) => self)?.parts ?? [];
    const pairs = [
      ['agent', version],
      ['image', host.image],
      ['verdict', overview.outcome],
      ...parts.map((part) => [part.service, part.version]),
    ];
    return pairs.flatMap(([what = '', value]) =>
      value === undefined ? [] : [{ what, value, host: host.label }],
    );
  });
  return [...Map.groupBy(facts, ({ what }) => what)]
    .map(([what, same]) => ({
      what,
      values: [...Map.groupBy(same, ({ value }) => value)].map(([value, all]) => ({
        value,
        hosts: all.map(({ host }) => host),
      })),
    }))
    .filter(({ values }) => values.length > 1);
};

const clustersOf = (all: readonly FleetHostReport[]): readonly ClusterStatus[] => {
  const keyOf = ({ host, overview, status: { members } }: FleetHostReport): string =>
    JSON.stringify([overview.cluster, overview.alone ? host.id : [members.group, members.incarnation]]);
  const rank = ({ overview }: FleetHostReport): number => worstFirst.indexOf(overview.outcome);
  return [...Map.groupBy(all, keyOf).values()].flatMap((reports) =>
    reports
      .toSorted((a, b) => rank(a) - rank(b))
      .slice(0, 1)
      .map(({ overview, host, status: { members } }) => ({
        overview,
        ...(members.group !== undefined && { group: members.group }),
        seenFrom: host.label,
        pending: reports.flatMap((one) =>
          one.status.pending.map(({ subject }) => ({ host: one.host.label, subject })),
        ),
        unapplied: reports.flatMap((one) => {
          const because = unappliedIn(one.status);
          return because === undefined ? [] : [{ host: one.host.label, because }];
        }),
        differences: differencesOf(reports),
      })),
  );
};

const read = (
  host: Host,
  answers: Answers,
): FleetHostReport | Pick<FleetStatus['silent'][number], 'because' | 'hasAgent'> => {
  if (!answers.has('agent')) return { hasAgent: false, because: 'it has no configured agent' };
  const status = statusIn(answers.get('status'));
  if (status === undefined) return { because: complaintIn('agent status', answers.get('status')) };
  if (status.cluster === undefined)
    return { because: brief(`its agent does not show its cluster yet, and says: ${status.sentence}`) };
  return { host, status, overview: status.cluster, version: versionIn(answers.get('version')) };
};

export const fleetStatus = async (fleet: Fleet, hosts: readonly Host[]): Promise<FleetStatus> => {
  const down = await unreachable(fleet.cloud, hosts);
  const found = new Map<string, ReturnType<typeof read>>([...down].map(([id, because]) => [id, { because }]));
  const request = { questions: ['status', 'version'], units: new Map() } as const;
  // Without its tags no host is asked for its components.
  const asked = hosts.filter(({ id }) => !down.has(id)).map((host) => ({ ...host, tags: new Map() }));
  await probe(
    fleet,
    asked,
    request,
    (host, answers) =>
      void found.set(host.id, 'kind' in answers ? { because: answers.because } : read(host, answers)),
  );
  const all = hosts.flatMap((host) => [found.get(host.id)].flatMap((one) => (one ? [{ host, one }] : [])));
  const clusters = clustersOf(all.flatMap(({ one }) => ('status' in one ? [one] : [])));
  const silent = all.flatMap(({ host, one }) =>
    'status' in one ? [] : [{ instance: host.id, host: host.label, ...one }],
  );
  const outcomes = [
    ...clusters.map(({ overview }) => overview.outcome),
    ...silent.flatMap(({ hasAgent }) => (hasAgent === false ? [] : ['unknown'])),
  ];
  return { outcome: worstFirst.find((outcome) => outcomes.includes(outcome)) ?? 'unknown', clusters, silent };
};

const clusterLines = (
  { overview, group, seenFrom, pending, unapplied, differences }: ClusterStatus,
  style: Style,
): readonly string[] => [
  style.strong(
    safe(
      `== ${overview.alone ? seenFrom : `${overview.cluster}${group ? ` (group ${group})` : ''}, seen from ${seenFrom} *`}`,
    ),
  ),
  ...overviewLines(overview, style),
  ...[...Map.groupBy(pending, ({ subject }) => subject)].map(
    ([subject, all]) => `pending: ${brief(subject)} on ${some(all.map(({ host }) => host))}`,
  ),
  ...[...Map.groupBy(unapplied, ({ because }) => because)].map(
    ([because, all]) => `warning: ${some(all.map(({ host }) => host))}: ${because}`,
  ),
  ...differences.map(
    ({ what, values }) =>
      `differs: ${brief(what)} ${values.map(({ value, hosts }) => `${brief(value)} on ${some(hosts, 5)}`).join('; ')}`,
  ),
  '',
];

export const statusLines = ({ clusters, silent }: FleetStatus, style: Style): readonly string[] => [
  ...clusters.flatMap((cluster) => clusterLines(cluster, style)),
  ...[...Map.groupBy(silent, ({ because }) => because)].map(
    ([because, all]) => `no status of ${some(all.map(({ host }) => host))}: ${because}`,
  ),
  `${clusters.filter(({ overview }) => overview.outcome === 'pass').length} of ${counted(clusters.length, 'cluster')} without a problem` +
    (silent.length === 0 ? '' : `, no status of ${counted(silent.length, 'host')}`),
];
