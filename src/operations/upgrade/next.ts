/**
 * Decides a host's next step in an upgrade. No host leads: each derives its turn from the order and the others' reports, so the
 * upgrade goes on after any interruption (the upgrade rule in docs/internals/protocol.md). Pure.
 */
import type { UpgradeOrder, UpgradeProgress, UpgradeStep } from '../../model/upgrade.ts';
import {
  gateFor,
  hasOrder,
  newVersionWrites,
  oldPrimaryOf,
  type UpgradeCluster,
  type UpgradeHost,
  wasUndone,
} from './cluster.ts';
import { changesSeries, isAtGoal, wantedRelease } from './order.ts';

export type NextStep =
  | { readonly kind: 'run'; readonly step: UpgradeStep }
  | { readonly kind: 'wait'; readonly because: string }
  | { readonly kind: 'switchover'; readonly successors: readonly string[] }
  | { readonly kind: 'rest' | 'end' };

const run = (step: UpgradeStep): NextStep => ({ kind: 'run', step });
const wait = (because: string | undefined): NextStep | undefined =>
  because === undefined ? undefined : { kind: 'wait', because };

/** Weeks may lie between two orders, so each gets its own download and its own closing backup. */
export const stepsDone = (order: UpgradeOrder, { done }: UpgradeProgress): readonly string[] =>
  Object.keys(done).filter(
    (step) => !['download', 'backup-after'].includes(step) || done[step] === order.number,
  );

/** The step that brings a stopped server back. It waits for no other host. */
const unfinishedStep = (order: UpgradeOrder, done: readonly string[]): UpgradeStep | undefined => {
  const steps: readonly UpgradeStep[] = order.goal === 'rollback' ? ['install'] : ['install', 'tables'];
  return done.includes('stop') ? steps.find((step) => !done.includes(step)) : undefined;
};

interface Turn {
  readonly order: UpgradeOrder;
  readonly cluster: UpgradeCluster;
  readonly self: UpgradeHost;
  readonly done: readonly string[];
  /** The hosts whose version has yet to change, the primary last. */
  readonly line: readonly UpgradeHost[];
}

const after = (host: UpgradeHost | undefined, self: UpgradeHost): NextStep | undefined =>
  host === undefined || host === self ? undefined : wait(`${host.instance} comes first`);

const asPrimary = ({ order, cluster, self, line }: Turn): NextStep => {
  const successors = cluster.hosts
    .filter((host) => host.votes && !host.passive && host.problem === undefined && hasOrder(order, host))
    .filter(
      ({ version, status }) => version !== undefined && isAtGoal(order, version) && status?.state !== 'busy',
    )
    .map(({ instance }) => instance);
  const move: NextStep =
    successors.length > 0
      ? { kind: 'switchover', successors }
      : { kind: 'wait', because: `no healthy replica runs ${wantedRelease(order)}` };
  if (order.goal === 'rollback') return wait(cluster.hindrance) ?? move;
  if (order.goal === 'upgrade' && wasUndone(order, cluster))
    return {
      kind: 'wait',
      because: 'the writes came back to the old version; agent upgrade --yes moves them again',
    };
  return after(line[0], self) ?? wait(gateFor(order, cluster, self)) ?? move;
};

const toNewVersion = ({ order, cluster, self, done, line }: Turn): NextStep => {
  const unready = line.find((host) => host !== self && host.status?.done.includes('download') !== true);
  const isFirst =
    !newVersionWrites(order, cluster) &&
    !cluster.hosts.some(({ status }) => status?.done.includes('install'));
  return (
    after(line[0], self) ??
    wait(gateFor(order, cluster, self)) ??
    wait(unready && `${unready.instance}: it has not downloaded the packages`) ??
    wait(self.votes && !self.passive ? self.problem : undefined) ??
    run(order.backups && isFirst && !done.includes('backup') ? 'backup' : 'stop')
  );
};

/** A replica that the new version has broken keeps all others at the gate, so it goes first. */
const toOldVersion = ({ order, cluster, self, line }: Turn): NextStep =>
  wait(newVersionWrites(order, cluster) ? 'the switchover comes first' : undefined) ??
  (self.replicates ? after(line[0], self) : undefined) ??
  wait(gateFor(order, cluster, self)) ??
  run('stop');

/** A backup is restored only by its own series, so a change of series ends with a new one. */
const atTheEnd = ({ order, cluster, self, done }: Turn): NextStep => {
  const { hosts, primary } = cluster;
  const hasArrived = ({ version }: UpgradeHost): boolean => version !== undefined && isAtGoal(order, version);
  const backsUp = hosts.find((host) => host.votes && host !== primary && hasArrived(host)) === self;
  const isTaken = [done, ...hosts.map((host) => (hasOrder(order, host) ? host.status?.done : []))].some(
    (steps) => steps?.includes('backup-after'),
  );
  if (backsUp && order.backups && changesSeries(order) && !isTaken)
    return wait(cluster.hindrance ?? self.problem) ?? run('backup-after');
  const isSettled = (host: UpgradeHost): boolean =>
    host === self || host.status === undefined || (hasOrder(order, host) && host.status.state === 'settled');
  const isOver = hosts.every(
    (host) => isSettled(host) && (!host.votes || (hasArrived(host) && host.problem === undefined)),
  );
  return { kind: isOver ? 'end' : 'rest' };
};

export const nextStepOf = (
  order: UpgradeOrder,
  cluster: UpgradeCluster | undefined,
  instance: string,
  progress: UpgradeProgress,
): NextStep => {
  const done = stepsDone(order, progress);
  const unfinished = unfinishedStep(order, done);
  if (unfinished !== undefined) return run(unfinished);
  const self = cluster?.hosts.find((host) => host.instance === instance);
  if (cluster === undefined || self === undefined)
    return { kind: 'wait', because: 'the primary is not known' };
  const isRollback = order.goal === 'rollback';
  const kept = order.goal === 'upgrade' ? oldPrimaryOf(order, cluster) : undefined;
  const line = cluster.hosts
    .filter((host) => {
      // A server that does not start on the new version is rolled back too.
      const version = host.version ?? (host === self && isRollback ? progress.installing : undefined);
      return host !== kept && version !== undefined && !isAtGoal(order, version);
    })
    .toSorted((a, b) => Number(a === cluster.primary) - Number(b === cluster.primary));
  const turn = { order, cluster, self, done, line };
  if (!line.includes(self)) {
    if (self.version === undefined) return { kind: 'wait', because: 'its server does not run yet' };
    const isOtherBusy = cluster.hosts.some((host) => host !== self && host.status?.state === 'busy');
    const isEarly = line.length > 0 || isOtherBusy || newVersionWrites(order, cluster) === isRollback;
    return isEarly ? { kind: 'wait', because: 'other hosts have steps left' } : atTheEnd(turn);
  }
  if (done.includes('install'))
    return { kind: 'wait', because: `the packages are installed, but its server is still ${self.version}` };
  // The way back must not depend on a repository.
  if (self === cluster.primary && isRollback) return asPrimary(turn);
  if (!done.includes('download')) return run('download');
  if (self === cluster.primary) return asPrimary(turn);
  return isRollback ? toOldVersion(turn) : toNewVersion(turn);
};
