/** `fleet wait`: polls all hosts in rounds, until all have the requested level in the same round. */
import { backoffMs } from '../../lib/backoff.ts';
import { describeSelection, findHosts, type Host, type Selection, unreachable } from '../hosts.ts';
import type { Fleet } from '../port.ts';
import { lostBy, rest } from '../remote/dispatch.ts';
import { safe } from '../text.ts';
import { despite, type HostReadiness, hostReadinessOf, type Level, lacksAt, unasked } from './levels.ts';
import { type Probe, probe } from './probe.ts';

export interface FleetWaitRequest {
  readonly selection: Selection;
  readonly level: Level;
  /** At least so many hosts of each component. */
  readonly expect: ReadonlyMap<string, number>;
  readonly units: Probe['units'];
  readonly timeoutMs: number;
  /** The first pause between two rounds. It grows to six times as much. */
  readonly pauseMs: number;
  /** Checks that may be degraded, as `service/check`. */
  readonly accepted?: readonly string[];
  /** Further reasons to go on waiting, when all hosts have their level. */
  readonly holds?: (standings: readonly HostReadiness[]) => readonly string[];
}

export interface Round {
  readonly standings: readonly HostReadiness[];
  /** Problems of the selection as a whole, such as too few hosts. */
  readonly missing: readonly string[];
  readonly elapsedMs: number;
}

export interface Waited extends Round {
  readonly outcome: 'ready' | 'failed' | 'timed-out' | 'interrupted';
}

/** Probes these hosts, no deeper than the level needs. A host whose probe was cancelled is left out. */
const probeReadiness = async (
  fleet: Fleet,
  hosts: readonly Host[],
  { level, units, accepted = [] }: FleetWaitRequest,
): Promise<readonly HostReadiness[]> => {
  const down = await unreachable(
    fleet.cloud,
    level === 'running' ? hosts.filter(({ state }) => state !== 'running') : hosts,
  );
  const standings = hosts.flatMap((host) => {
    const what = down.get(host.id);
    if (what !== undefined)
      return [unasked(host, { level: host.state === 'running' ? 'online' : 'running', what })];
    return level === 'running' || level === 'online' ? [unasked(host)] : [];
  });
  const evaluated = new Set(standings.map(({ host }) => host.id));
  const questions: Probe['questions'] =
    level === 'active' ? ['check', 'status'] : ['check', 'cluster', 'status'];
  await probe(
    fleet,
    hosts.filter(({ id }) => !evaluated.has(id)),
    { questions, units },
    (host, answers) => {
      if (!('kind' in answers)) standings.push(despite(accepted, hostReadinessOf(host, answers, units)));
      else if (answers.kind !== 'cancelled')
        standings.push(unasked(host, { level: 'active', what: `the probe failed: ${answers.because}` }));
    },
  );
  return standings;
};

const shortfalls = (
  standings: readonly HostReadiness[],
  expect: FleetWaitRequest['expect'],
): readonly string[] =>
  [...expect].flatMap(([name, count]) => {
    const found = standings.filter(({ components }) => components.includes(name)).length;
    return found >= count ? [] : [`${safe(name)}: ${found} of ${count} hosts are there`];
  });

/** A ZooKeeper that runs alone serves, which is right only if it is the only one. */
export const strays = (standings: readonly HostReadiness[]): readonly string[] =>
  standings.filter(({ components }) => components.includes('zookeeper')).length < 2
    ? []
    : standings
        .filter(({ isStandalone }) => isStandalone)
        .map(({ host }) => `${host.label}: its ZooKeeper runs standalone, beside others`);

/** Whether waiting is futile. A failed stage of the agent also explains why a lower level is not reached. */
export const hasFailed = (readiness: HostReadiness, level: Level): boolean =>
  lacksAt(readiness, level).length > 0 && readiness.lacks.some(({ isFinal }) => isFinal);

interface PolledRound extends Omit<Round, 'elapsedMs'> {
  readonly isFailed: boolean;
  /** All hosts were asked in this round. */
  readonly isWhole: boolean;
}

/** `before`: hosts that had their level in the last round are not asked again. */
const roundOf = async (
  fleet: Fleet,
  request: FleetWaitRequest,
  before: readonly HostReadiness[],
  askAll: boolean,
): Promise<PolledRound> => {
  const { hosts, absent } = await findHosts(fleet.cloud, request.selection);
  const known = new Map(before.map((readiness) => [readiness.host.id, readiness]));
  const isDone = (host: Host): boolean => {
    const readiness = known.get(host.id);
    return (
      !askAll &&
      host.state === 'running' &&
      readiness !== undefined &&
      lacksAt(readiness, request.level).length === 0
    );
  };
  const fresh = await probeReadiness(
    fleet,
    hosts.filter((host) => !isDone(host)),
    request,
  );
  for (const readiness of fresh) known.set(readiness.host.id, readiness);
  const standings = hosts.map((host) => ({
    ...(known.get(host.id) ?? unasked(host, { level: 'active', what: 'it has not answered yet' })),
    host,
  }));
  const missing = [
    ...(hosts.length + absent.length === 0
      ? [`there is no instance in ${fleet.cloud.region} ${describeSelection(request.selection)}`]
      : []),
    ...absent.map(({ name, hint, isTerminated }) =>
      safe(isTerminated ? `${name} is terminated` : `there is no instance "${name}"${hint}`),
    ),
    ...shortfalls(standings, request.expect),
    ...(request.level === 'active' ? [] : strays(standings)),
  ];
  const isFailed =
    absent.some(({ isTerminated }) => isTerminated) || standings.some((one) => hasFailed(one, request.level));
  return { standings, missing, isFailed, isWhole: fresh.length === hosts.length };
};

export const wait = async (
  whole: Fleet,
  request: FleetWaitRequest,
  onRound: (round: Round) => void,
): Promise<Waited> => {
  const began = performance.now();
  const signal = AbortSignal.any([whole.signal, AbortSignal.timeout(Math.ceil(request.timeoutMs))]);
  const fleet = { ...whole, signal };
  const range = { firstMs: 1.5 * request.pauseMs, capMs: 6 * request.pauseMs };
  let standings: readonly HostReadiness[] = [];
  let askAll = true;
  for (let attempt = 1; ;) {
    const found: PolledRound = await roundOf(fleet, request, standings, askAll).catch((error: unknown) => ({
      standings,
      missing: [lostBy(error).because],
      isFailed: false,
      isWhole: false,
    }));
    standings = found.standings;
    const haveLevel =
      found.missing.length === 0 && standings.every((one) => lacksAt(one, request.level).length === 0);
    const missing = haveLevel ? (request.holds?.(standings) ?? []) : found.missing;
    const round = () => ({ standings, missing, elapsedMs: performance.now() - began });
    onRound(round());
    if (haveLevel && found.isWhole && missing.length === 0) return { ...round(), outcome: 'ready' };
    if (found.isFailed) return { ...round(), outcome: 'failed' };
    askAll = haveLevel;
    // The hosts that were not asked in this round are asked at once.
    const pauseMs =
      haveLevel && !found.isWhole ? 0 : Math.max(request.pauseMs, backoffMs(range, attempt++, Math.random()));
    if (!(await rest(pauseMs, signal)))
      return { ...round(), outcome: whole.signal.aborted ? 'interrupted' : 'timed-out' };
  }
};
