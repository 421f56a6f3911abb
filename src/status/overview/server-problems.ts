/** What can be wrong with a database server, what would explain it, and the command that fixes it. Pure. */

import type { Problem } from '../../model/overview.ts';
import { noAction, runCycle } from '../../model/remedies.ts';
import { lacksData } from '../../operations/drill/acknowledgers.ts';
import { serverReport } from '../../protocol/terms/server-report.ts';
import { type Backlog, backlogOf } from './backlog.ts';
import { type Cause, type Finding, on, type ProblemKind } from './causes.ts';
import { type Host, type OverviewInput, onHost, problemOf, reasonsAt } from './input.ts';
import { crashOf, detailOf } from './problems.ts';

export const publishedByHost = ({ status }: Host, service: string) => serverReport.anyAge(status, service);

/** Whether the server does not answer: by the live poll, or else by its agent's last published status. */
export const isDown = (host: Host, service: string): boolean =>
  host.status?.serving === undefined
    ? publishedByHost(host, service).readOnly === undefined
    : host.status.serving.silent === 'down';

interface ServerProblem extends Pick<Problem, 'severity' | 'because' | 'remedy'> {
  readonly state: string;
  /** For the host's row. */
  readonly note?: string;
  readonly is?: readonly ProblemKind[];
  readonly after?: readonly Cause[];
  readonly stages?: readonly string[];
}

export const findingOf = (
  host: Host,
  { severity, because, remedy, is = [], after = [], stages = [] }: ServerProblem,
): Finding => ({
  ...problemOf(host, severity, because, remedy),
  is: on([host.member.id], 'server', ...is),
  after,
  stages,
});

const slowServer: ServerProblem = {
  state: 'slow',
  severity: 'degraded',
  because: 'its server did not answer within half a second',
  remedy: 'agent status --watch # if it lasts, take load off that host, or use a larger instance',
};

export const slow = (host: Host): Finding => findingOf(host, slowServer);

export const full = (host: Host): ServerProblem => ({
  state: 'full',
  severity: 'fail',
  because: 'too many connections: the server serves connected clients, and refuses new ones',
  remedy: `shrink the clients' pools, or raise max_connections in the option settings; to list the clients, ${onHost('run ss -tnp state established', host)}`,
  is: ['absent', 'full'],
  after: on([host.member.id], 'crowd'),
});

/** Its receiver was stopped for a failover, and its applier has work left. */
const applying = ({ what, left }: Backlog, service: string): ServerProblem => ({
  state: 'catching up',
  note: left,
  severity: 'degraded',
  because: `it applies what it had received before the failover: ${what}`,
  remedy: noAction,
  is: [`role ${service}`],
});

const absent = (host: Host, service: string): ServerProblem => ({
  state: 'down',
  severity: 'fail',
  because: 'its server does not answer',
  remedy: onHost(runCycle, host),
  stages: [service],
  is: ['absent', `down ${service}`, `role ${service}`],
  after: on([host.member.id], 'paused', 'disk', `stage ${service}`),
});

export const down = (host: Host, service: string, { details }: OverviewInput): ServerProblem => {
  const problem = absent(host, service);
  const crash = crashOf(service, reasonsAt(host, details));
  if (crash?.remedy === undefined) return problem;
  return {
    ...problem,
    because: `${problem.because}: ${crash.because}`,
    remedy: onHost(`${crash.remedy}; if a replica's data is damaged: agent rebuild --yes`, host),
    // The stage only waits for an answer, or has given up on one.
    stages: [],
    after: on([host.member.id], 'paused', 'disk'),
  };
};

/** A server that is not in its role. Its agent would have fixed that if it could. */
export const misplaced = (host: Host, service: string, state: string, because: string): ServerProblem => ({
  state,
  severity: 'fail',
  because,
  remedy: onHost(runCycle, host),
  stages: [`${service}/role`, service],
  is: [`role ${service}`],
  after: on([host.member.id], 'disk', `stage ${service}/role`, 'agent'),
});

/** A server that is receiving its data, and needs no operator. */
export const filling = (host: Host, service: string): ServerProblem | undefined => {
  const { rejoins, rebuilds, passive } = serverReport.anyAge(host, service);
  const problem = (state: string, because: string): ServerProblem => ({
    ...absent(host, service),
    state,
    severity: 'degraded',
    because,
    remedy: noAction,
    stages: [service, `${service}/role`],
  });
  if (rejoins)
    return problem(
      'rejoining',
      passive !== undefined
        ? 'it undoes the transactions of the former primary that no voter acknowledged, then replicates'
        : 'this former primary is rejoining: it undoes the transactions that the new primary lacks, then replicates',
    );
  if (rebuilds) return problem('rebuilding', 'it is being rebuilt');
  return lacksData(publishedByHost(host, service)) ? problem('joining', 'it waits for its data') : undefined;
};

/** This host's own stage has the command that shows the transactions. */
export const errant = (host: Host, service: string, { details }: OverviewInput): ServerProblem => {
  const own = host.self ? details : undefined;
  const stage = own?.stages.find(
    ({ name, result }) => result === 'failed' && [`${service}/errant`, `${service}/role`].includes(name),
  );
  const detail = stage
    ? undefined
    : detailOf({ service, check: 'errant', level: '', outcome: 'fail' }, reasonsAt(host, details));
  const rebuild = `${onHost('agent rebuild --yes', host)} # without --yes it only lists what would be lost`;
  return {
    state: 'errant',
    severity: 'fail',
    because: `it has errant transactions${detail === undefined ? '' : `: ${detail}`}`,
    remedy: stage?.remedy ?? rebuild,
    is: [`errant ${service}`, `role ${service}`],
  };
};

/** The poll of the server is current, while the published status may be a cycle old. */
export const haltOf = (host: Host, service: string): string | undefined =>
  host.status?.serving?.halted ?? serverReport.anyAge(host, service).halted;

/** The agent leaves alone what a person has stopped. */
const restartOf = (host: Host, service: string, { failover, database }: OverviewInput): string => {
  const halted = haltOf(host, service);
  const { client } = failover.settings;
  if (halted === 'broken') return onHost('agent rebuild --yes', host);
  if (database?.protocol === 'postgresql')
    return onHost(
      halted === 'stopped' ? "agent sql -e 'SELECT pg_catalog.pg_wal_replay_resume()'" : runCycle,
      host,
    );
  return onHost(halted === 'stopped' ? `${client ?? 'agent sql -e'} 'START REPLICA'` : runCycle, host);
};

/** A failover stops the replicas. On MariaDB, starting one then deletes what it has received and not applied. */
const isInFailover = (host: Host, primary: Host, service: string): boolean => {
  const source = publishedByHost(host, service).replicatesFrom ?? primary.member.address;
  const writes = primary.status?.serving?.primary ?? publishedByHost(primary, service).readOnly === false;
  const isDrained = serverReport.anyAge(host.status, service).durability?.received?.final === true;
  return !writes || isDrained || source !== primary.member.address;
};

export const whyNotStreaming = (
  host: Host,
  primary: Host,
  service: string,
  input: OverviewInput,
): ServerProblem => {
  if (host.status?.serving?.full === true) return full(host);
  if (isDown(host, service)) return down(host, service, input);
  // Neither the poll nor the last pass got an answer, so nothing is known of its replication.
  if (host.status?.serving?.silent === 'slow' && publishedByHost(host, service).readOnly === undefined)
    return { ...absent(host, service), ...slowServer, severity: 'fail' };
  const backlog = backlogOf(host, primary, service);
  if (backlog !== undefined) return applying(backlog, service);
  if (publishedByHost(host, service).readOnly === false)
    return misplaced(host, service, 'writable', 'it is writable, and the record names another primary');
  const stopped = misplaced(host, service, 'stopped', 'it does not replicate from the primary');
  const after = [
    ...on([host.member.id], `errant ${service}`),
    ...on([primary.member.id], 'silent', 'absent'),
    ...(stopped.after ?? []),
  ];
  return {
    ...stopped,
    ...(!isInFailover(host, primary, service) && { remedy: restartOf(host, service, input) }),
    after,
  };
};
