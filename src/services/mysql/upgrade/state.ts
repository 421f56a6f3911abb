/** This host's part in an upgrade: its next step, and what it publishes. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Published } from '../../../model/report.ts';
import type { UpgradeStatus } from '../../../model/upgrade.ts';
import {
  type UpgradeFailure,
  type UpgradeOrder,
  type UpgradeStep,
  upgradeSteps,
} from '../../../model/upgrade.ts';
import { upgradeClusterOf } from '../../../operations/upgrade/cluster.ts';
import { type NextStep, nextStepOf, stepsDone } from '../../../operations/upgrade/next.ts';
import {
  changesSeries,
  savedOrder,
  upgradeStatusReport,
  upgradeStepNote,
  upgradeSwitchoverNote,
  wantedRelease,
} from '../../../operations/upgrade/order.ts';
import type { Observed } from '../observed.ts';

export interface UpgradeState {
  readonly next: NextStep;
  readonly done: readonly string[];
  /** The step is running, or must not start yet. */
  readonly isDeferred: boolean;
  readonly isBusy: boolean;
  /** The agent must not start the server. */
  readonly holdsServer: boolean;
  readonly failure?: UpgradeFailure | undefined;
}

/** From a step's failure to its next try, ms. */
const retryMs = 60_000;
/** From one start of a step to the next, ms. This is the pace for a unit that is killed. */
const restartMs = 10_000;

export const stepText = (step: UpgradeStep, order: UpgradeOrder): string =>
  ({
    download: `downloads ${wantedRelease(order)}`,
    backup: 'takes a backup',
    stop: 'stops its server',
    install: `installs ${wantedRelease(order)}`,
    tables: 'starts its server, and upgrades the tables',
    'backup-after': 'takes a new backup',
  })[step];

const startFailure = (
  service: string,
  { unit, server }: Observed,
  { to }: UpgradeOrder,
): UpgradeFailure | undefined =>
  server.kind === 'unknown' &&
  unit.kind === 'known' &&
  (unit.value.active === 'failed' || unit.value.restarts > 1)
    ? {
        because: `its server does not start with ${to}`,
        remedy: `fix what agent logs ${service} shows there, or go back: agent upgrade --rollback --yes`,
      }
    : undefined;

/** `own`: what this host publishes about its server. */
export const upgradeStateOf = (
  service: string,
  facts: Facts,
  observed: Observed,
  order: UpgradeOrder,
  own: Published,
): UpgradeState => {
  const { upgrade, server, unit } = observed;
  if (upgrade?.kind !== 'known') {
    const next = { kind: 'wait', because: `its progress cannot be read: ${upgrade?.because}` } as const;
    return { next, done: [], isDeferred: true, isBusy: true, holdsServer: server.kind === 'unknown' };
  }
  const { runs, progress } = upgrade.value;
  const instance = lastKnown(facts.identity)?.value.instance ?? '';
  const started = upgradeStepNote(service).read(facts.state);
  const running = runs ? upgradeSteps.find((step) => step === started.step) : undefined;
  const cluster = upgradeClusterOf(facts, service, { instance, services: { [service]: own } });
  const next: NextStep = running
    ? { kind: 'run', step: running }
    : nextStepOf(order, cluster, instance, progress);
  const step = next.kind === 'run' ? next.step : undefined;
  const done = stepsDone(order, progress);
  const failed = !runs && progress.failed?.step === step ? progress.failed : undefined;
  const isWithin = (ms: number, at: number | undefined): boolean =>
    at !== undefined && Math.abs(facts.at.wall - at) < ms;
  const awaitsServer = step === 'tables' && lastKnown(unit)?.value.active !== 'active';
  return {
    next,
    done,
    isDeferred:
      runs ||
      awaitsServer ||
      isWithin(retryMs, failed?.at) ||
      (started.step === step && isWithin(restartMs, started.at)),
    isBusy: running === 'stop' || step === 'install' || step === 'tables',
    holdsServer: running === 'stop' || step === 'install',
    failure:
      (awaitsServer ? startFailure(service, observed, order) : undefined) ??
      (failed && { because: failed.because, remedy: failed.remedy }),
  };
};

/** A takeover makes the old primary a replica before its agent knows of the new epoch. It must not acknowledge even then. */
export const mustStopAcknowledging = (order: UpgradeOrder, { server }: Observed): boolean =>
  order.goal !== 'rollback' && changesSeries(order) && lastKnown(server)?.value.semiSync?.replica === true;

export const activityOf = (
  service: string,
  { state }: Facts,
  order: UpgradeOrder,
  next: NextStep,
): string => {
  if (next.kind === 'run') return stepText(next.step, order);
  if (next.kind === 'wait') return `waits: ${next.because}`;
  if (next.kind !== 'switchover') return '';
  const { number, because } = upgradeSwitchoverNote(service).read(state);
  return number === order.number && because ? `cannot switch over yet: ${because}` : 'switches over';
};

export const publishUpgrade = (
  service: string,
  facts: Facts,
  observed: Observed,
  own: () => Published,
): Published => {
  const order = savedOrder(facts, service);
  if (order === undefined) return {};
  if (order.ended)
    return upgradeStatusReport.write({
      upgrade: { order, done: [], state: 'settled', activity: '', successors: [] },
    });
  const { next, done, isBusy, failure } = upgradeStateOf(service, facts, observed, order, own());
  const upgrade: UpgradeStatus = {
    order,
    done,
    state: isBusy ? 'busy' : next.kind === 'rest' || next.kind === 'end' ? 'settled' : 'waiting',
    activity: activityOf(service, facts, order, next),
    successors: next.kind === 'switchover' && !mustStopAcknowledging(order, observed) ? next.successors : [],
    ...(failure && { failure }),
    ...(observed.upgrade &&
      lastKnown(observed.upgrade)?.value.progress.lacksOldPackages && { lacksOldPackages: true }),
  };
  return upgradeStatusReport.write({ upgrade });
};
