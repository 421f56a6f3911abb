/** Each database server beside the recorded primary: what it does now, and what is wrong with that. Pure. */
import { publishedBy } from '../../failover/role/voters.ts';
import type { OverviewMember, Problem } from '../../model/overview.ts';
import { maxLagSeconds } from '../../model/verdict.ts';
import { type Host, onHost, partsOf, problemOf } from './input.ts';

export interface Server {
  readonly host: Host;
  readonly row: Partial<OverviewMember>;
  /** A primary that clients can write to, or a replica that streams from it. */
  readonly serves: boolean;
  /** It would lose nothing and bring nothing foreign as the next primary. */
  readonly sound: boolean;
  readonly problems: readonly Problem[];
}

/** Checks that the look at each server stands for: that is newer than they are. */
export const coveredChecks = ['process', 'replication', 'lag', 'gtid-gap'];

const toldBy = ({ status }: Host, service: string) => publishedBy(status && { ...status, status }, service);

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

/** Without a look of this moment: by the last one of its agent. */
const isDown = (host: Host, service: string): boolean =>
  host.status?.serving === undefined
    ? toldBy(host, service).readOnly === undefined
    : host.status.serving.silent === 'down';

const slow = (host: Host, service: string): Problem =>
  problemOf(
    host,
    'degraded',
    'its server did not answer within half a second',
    onHost(`agent check ${service}`, host),
  );

export const primaryOf = (host: Host, service: string): Server => {
  const { status } = host;
  const lease = status?.about?.lease;
  const row = { primary: true, parts: partsAs(host, service, 'primary'), ...(lease && { lease }) } as const;
  const server = { host, serves: false, sound: false, problems: [] };
  if (status === undefined) return { ...server, row };
  if (status.serving?.primary ?? toldBy(host, service).readOnly === false)
    return { ...server, serves: true, row: { ...row, state: 'writable' } };
  if (status.serving?.silent === 'slow')
    return { ...server, row: { ...row, state: 'slow' }, problems: [slow(host, service)] };
  const [state, why] = isDown(host, service)
    ? ['down', 'its server does not answer']
    : [
        'read-only',
        lease === 'lost' ? 'it has lost its lease, and is read-only' : 'the primary is read-only',
      ];
  return {
    ...server,
    row: { ...row, state },
    problems: [problemOf(host, 'fail', why, onHost('agent explain', host))],
  };
};

/** State, and what is wrong. */
const whyNotStreaming = (host: Host, service: string): readonly [string, Problem['severity'], string] => {
  const { awaitsData, blank, readOnly, replicatesFrom } = toldBy(host, service);
  if (host.services[service]?.['rebuilds'] === true) return ['rebuilding', 'degraded', 'it is being rebuilt'];
  if (awaitsData || (blank === true && replicatesFrom === undefined))
    return ['joining', 'degraded', 'it waits for its data'];
  if (isDown(host, service)) return ['down', 'fail', 'its server does not answer'];
  if (readOnly === false) return ['writable', 'fail', 'it is writable, and the record names another primary'];
  return ['stopped', 'fail', 'it does not replicate from the primary'];
};

/** Seconds; undefined when it does not stream from the primary. */
const lagBehind = (host: Host, service: string, primary: Host | undefined): number | undefined => {
  const serving = host.status?.serving;
  if (serving !== undefined && serving.silent !== 'slow')
    return serving.replica ? serving.lagSeconds : undefined;
  const { readOnly, replicatesFrom, lagSeconds } = toldBy(host, service);
  return readOnly === true && replicatesFrom === primary?.member.address ? lagSeconds : undefined;
};

export const replicaOf = (
  host: Host,
  service: string,
  primary: Host | undefined,
  hosts: readonly Host[],
): Server => {
  const parts = partsAs(host, service, primary === undefined ? service : 'replica');
  const server = { host, serves: false, sound: false, problems: [] };
  if (host.status === undefined || primary === undefined) return { ...server, row: { parts } };
  const lagSeconds = lagBehind(host, service, primary);
  const errant = failsCheck(host, service, 'errant');
  if (lagSeconds === undefined) {
    const [state, severity, why] = whyNotStreaming(host, service);
    const { replicatesFrom } = toldBy(host, service);
    const source = hosts.find(
      ({ member }) => replicatesFrom !== undefined && member.address === replicatesFrom,
    );
    const row = { parts, state, streams: false, ...(source && { follows: source.member.id }) };
    // The agent leaves alone what a person has stopped.
    const start = state === 'stopped' ? ' # if a person stopped it, run START REPLICA in SQL there' : '';
    return {
      ...server,
      row,
      problems: [problemOf(host, severity, why, onHost('agent explain', host) + start)],
    };
  }
  const lags = lagSeconds > maxLagSeconds;
  const late = host.status.serving?.silent === 'slow' ? [slow(host, service)] : [];
  const state = errant ? 'errant' : lags ? 'lagging' : 'streaming';
  return {
    host,
    serves: true,
    sound: !errant && !failsCheck(host, service, 'disk'),
    row: { parts, state, follows: primary.member.id, streams: true, lagSeconds },
    problems: lags
      ? [problemOf(host, 'degraded', `it is ${lagSeconds} s behind`, onHost(`agent check ${service}`, host))]
      : late,
  };
};
