/** Each database server beside the recorded primary: what it does now, and what is wrong with that. Pure. */

import { refusalChecks } from '../../model/forecast.ts';
import type { OverviewMember } from '../../model/overview.ts';
import { endLag } from '../../model/remedies.ts';
import { maxLagSeconds } from '../../model/verdict.ts';
import { describeStandstill, standstillReport } from '../../operations/backlog/standstill.ts';
import type { Finding } from './causes.ts';
import { isDiskStalled } from './disks.ts';
import { type Host, type OverviewInput, onHost, partsOf } from './input.ts';
import { isFormerPrimary } from './lost-primary.ts';
import {
  down,
  errant,
  filling,
  findingOf,
  full,
  haltOf,
  isDown,
  misplaced,
  publishedByHost,
  slow,
  whyNotStreaming,
} from './server-problems.ts';
import { sourceOf } from './source.ts';

export interface Server {
  readonly host: Host;
  readonly row: Partial<OverviewMember>;
  /** A primary that clients can write to, or a replica that streams from it. */
  readonly serves: boolean;
  /** Fit for promotion: it replicates, lacks nothing, and has neither errant transactions nor a full disk. */
  readonly sound: boolean;
  readonly problems: readonly Finding[];
}

/** Checks that the live poll of each server replaces, because it is newer. */
export const coveredChecks = ['process', 'replication', 'lag', 'gtid-gap', 'errant', 'durability'];

export const failsCheck = ({ status }: Host, service: string, name: string): boolean =>
  status?.about?.checks.some((c) => c.service === service && c.check === name && c.outcome === 'fail') ===
  true;

const partsAs = (host: Host, service: string, role: string): OverviewMember['parts'] => {
  const parts = partsOf(host);
  return [
    { ...parts.find((p) => p.service === service), service, role },
    ...parts.filter((p) => p.service !== service),
  ];
};

export const primaryOf = (host: Host, service: string, input: OverviewInput): Server => {
  const { status } = host;
  const lease = status?.about?.lease;
  const row = { primary: true, parts: partsAs(host, service, 'primary'), ...(lease && { lease }) } as const;
  const server = { host, serves: false, sound: false, problems: [] };
  if (status === undefined) return { ...server, row };
  // The failing check is listed among the host's problems, with the cause and the remedy.
  if (status.serving?.primary !== false && refusalChecks.some((name) => failsCheck(host, service, name)))
    return { ...server, row: { ...row, state: 'refusing writes' } };
  if (status.serving?.full === true)
    return {
      ...server,
      serves: status.serving.primary,
      row: { ...row, state: 'full' },
      problems: [findingOf(host, full(host))],
    };
  if (status.serving?.primary ?? publishedByHost(host, service).readOnly === false)
    return {
      ...server,
      serves: true,
      row: { ...row, state: sourceOf(host, service) ? 'standby' : 'writable' },
    };
  if (status.serving?.silent === 'slow')
    return { ...server, row: { ...row, state: 'slow' }, problems: [slow(host)] };
  const why = lease === 'lost' ? 'it has lost its lease, and takes no writes' : 'the primary is read-only';
  const problem = isDown(host, service)
    ? down(host, service, input)
    : misplaced(host, service, 'read-only', why);
  return { ...server, row: { ...row, state: problem.state }, problems: [findingOf(host, problem)] };
};

/** Seconds; undefined when it does not stream from the primary. */
const lagBehind = (host: Host, service: string, primary: Host | undefined): number | undefined => {
  const serving = host.status?.serving;
  if (serving !== undefined && serving.silent !== 'slow')
    return serving.replica ? serving.lagSeconds : undefined;
  const { readOnly, replicatesFrom, lagSeconds } = publishedByHost(host, service);
  return readOnly === true && replicatesFrom === primary?.member.address ? lagSeconds : undefined;
};

export const replicaOf = (
  host: Host,
  service: string,
  primary: Host | undefined,
  hosts: readonly Host[],
  input: OverviewInput,
): Server => {
  const parts = partsAs(host, service, primary === undefined ? service : 'replica');
  const server = { host, serves: false, sound: false, problems: [] };
  if (isFormerPrimary(input, host, service)) return { ...server, row: { parts, formerPrimary: true } };
  if (host.status === undefined || primary === undefined) return { ...server, row: { parts } };
  const lagSeconds = lagBehind(host, service, primary);
  const filled = lagSeconds === undefined ? filling(host, service) : undefined;
  const isErrant = filled === undefined && failsCheck(host, service, 'errant');
  const errantProblems = isErrant ? [findingOf(host, errant(host, service, input))] : [];
  const note = isErrant && { state: 'errant', note: 'it has errant transactions' };
  if (lagSeconds === undefined) {
    const problem = filled ?? whyNotStreaming(host, primary, service, input);
    const { replicatesFrom } = publishedByHost(host, service);
    const source = hosts.find(
      ({ member }) => replicatesFrom !== undefined && member.address === replicatesFrom,
    );
    const state = {
      state: problem.state,
      ...(problem.note && { note: problem.note }),
      ...(problem.state === 'stopped' && note),
      ...(problem.state === 'stopped' &&
        haltOf(host, service) === 'broken' && { replicationFailed: true as const }),
    };
    const row = { parts, ...state, streams: false, ...(source && { follows: source.member.id }) };
    return { ...server, row, problems: [...errantProblems, findingOf(host, problem)] };
  }
  const { standstill } = standstillReport.anyAge(host.status, service);
  const stands = standstill && describeStandstill(standstill, service);
  const lags =
    stands !== undefined || lagSeconds > maxLagSeconds + (publishedByHost(host, service).delaySeconds ?? 0);
  const state = lags ? 'lagging' : 'streaming';
  const because = stands?.because ?? `it is ${lagSeconds} s behind`;
  const remedy = stands ? onHost(stands.remedy, host) : endLag;

  // It streams on the connection that it has, but takes no new reader.
  const crowded = host.status.serving?.full ? [findingOf(host, { ...full(host), is: ['full'] })] : [];
  const late = host.status.serving?.silent === 'slow' ? [slow(host)] : [];
  return {
    host,
    serves: true,
    sound:
      !isErrant &&
      !failsCheck(host, service, 'disk') &&
      !isDiskStalled(host, service) &&
      publishedByHost(host, service).lacks.length === 0,
    row: {
      parts,
      state,
      follows: primary.member.id,
      streams: true,
      lagSeconds,
      ...(crowded.length > 0 && { note: 'it refuses new connections' }),
      ...note,
    },
    problems: [
      ...errantProblems,
      ...crowded,
      ...(lags ? [findingOf(host, { state, severity: 'degraded', because, remedy })] : late),
    ],
  };
};
