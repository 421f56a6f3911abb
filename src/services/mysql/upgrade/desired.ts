/** Stage `<service>/upgrade`: saves the newest order, and starts each step in a unit that outlives the agent. Pure. */

import type { Facts } from '../../../model/facts.ts';
import { type UpgradeJob, type UpgradeOrder, type UpgradeStep, upgradeUnit } from '../../../model/upgrade.ts';
import type { DesiredStage, WaitWant, Want } from '../../../model/want.ts';
import {
  newerOrder,
  orderInForce,
  upgradeOrderNote,
  upgradeStepNote,
} from '../../../operations/upgrade/order.ts';
import { sideStage } from '../../common/desired-stage.ts';
import { roleStage } from '../../common/replication/role-stages.ts';
import { withConsent } from '../../common/wants.ts';
import { rollbackAsideWants } from '../datadir/desired/aside.ts';
import { command, detached, evenPaused, note, sql, waitFor } from '../desired/steps.ts';
import { dialects } from '../dialect/index.ts';
import { acknowledge } from '../dialect/semi-sync.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { activityOf, mustStopAcknowledging, stepText, type UpgradeState, upgradeStateOf } from './state.ts';

/** Time between two cycles while this host has a step, and while it waits for others; ms. */
const pollMs = { own: 2_000, others: 8_000 };

const stageOf = (service: string): string => `${service}/upgrade`;

const save = (service: string, order: UpgradeOrder, because: string): Want =>
  evenPaused(note(stageOf(service), 'order', { notes: upgradeOrderNote(service).write(order) }, because));

const start = (
  { service, options }: Input,
  { at }: Facts,
  { dialect }: Observed,
  order: UpgradeOrder,
  step: UpgradeStep,
): readonly Want[] => {
  const because = `upgrade: this host ${stepText(step, order)}`;
  const job: UpgradeJob = {
    step,
    order,
    dialect,
    unit: dialects[dialect].unit,
    socket: options.socket,
    datadir: options.datadir,
  };
  const work = ['/usr/bin/agent', 'upgrade-step', JSON.stringify(job)];
  const argv = detached(upgradeUnit, stepText(step, order), [], work);
  return [
    note(stageOf(service), 'step', { notes: upgradeStepNote(service).write({ step, at: at.wall }) }, because),
    withConsent(command(stageOf(service), step, argv, because)),
  ];
};

const waitOf = (
  { service }: Input,
  facts: Facts,
  order: UpgradeOrder,
  { next, failure }: UpgradeState,
): WaitWant => ({
  ...waitFor(
    'barrier',
    'the upgrade goes on',
    ['agent upgrade'],
    failure?.because ?? `this host ${activityOf(service, facts, order, next)}`,
  ),
  due: facts.at.mono + (next.kind === 'wait' ? pollMs.others : pollMs.own),
  apart: true,
});

const stepWants = (
  input: Input,
  facts: Facts,
  observed: Observed,
  order: UpgradeOrder,
  state: UpgradeState,
): readonly Want[] => {
  const { service, options } = input;
  const { next, isDeferred } = state;
  if (next.kind === 'rest') return [];
  if (next.kind === 'end')
    return [save(service, { ...order, ended: true }, 'every host has the wanted version')];
  const wait = waitOf(input, facts, order, state);
  if (next.kind === 'switchover' && mustStopAcknowledging(order, observed)) {
    const because = 'this server must not acknowledge the commits of a newer series';
    return [
      withConsent(
        sql(stageOf(service), 'acknowledge', options.socket, acknowledge(observed.dialect, false), because),
      ),
      wait,
    ];
  }
  return next.kind === 'run' && !isDeferred
    ? [...start(input, facts, observed, order, next.step), wait]
    : [wait];
};

/** Adds the upgrade to the service's stages. While its packages change, no stage starts the server or installs anything. */
export const withUpgrade = (
  input: Input,
  facts: Facts,
  observed: Observed,
  stages: readonly DesiredStage[],
): readonly DesiredStage[] => {
  const { service } = input;
  const side = { service, name: stageOf(service), timeoutMs: 60_000, because: 'an operator ordered it' };
  const stageWith = (wants: readonly Want[]) => (wants.length === 0 ? [] : [sideStage(side, wants)]);
  const order = orderInForce(facts, service);
  const newer = newerOrder(facts, service);
  const saving = newer && [save(service, newer, `the order was given on ${newer.instance}`)];
  if (order === undefined) return [...stages, ...stageWith(saving ?? [])];
  const state = upgradeStateOf(service, facts, observed, order, facts.published?.[service] ?? {});
  // The old version cannot open data that the new one has used.
  const aside =
    state.holdsServer && !state.isDeferred && order.goal === 'rollback'
      ? rollbackAsideWants(input, facts, observed)
      : undefined;
  const own = stageWith(saving ?? (aside ? [] : stepWants(input, facts, observed, order, state)));
  if (!state.holdsServer) return [...stages, ...own];
  const wait = [waitOf(input, facts, order, state)];
  // The role would poll for the server, and time out.
  const held = {
    [service]: aside ?? wait,
    [roleStage(service)]: observed.server.kind === 'unknown' ? wait : undefined,
  };
  return [
    ...stages
      .filter(({ name }) => name !== `${service}/copies` && name !== `${service}/package`)
      .map((stage) => ({ ...stage, wants: held[stage.name] ?? stage.wants })),
    ...own,
  ];
};
