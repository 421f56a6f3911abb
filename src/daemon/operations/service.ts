/** Reports on one service, and takes an operator's request to restart it. The cycle restarts it, by the service's own rule. */
import { serviceNamed } from '../../config/service-name.ts';
import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import type { ServicePorts } from '../../engine/profile/profile.ts';
import { OperatorError } from '../../model/errors.ts';
import { pauseInForce, withRestartRequest } from '../../model/state.ts';
import { evaluateServices } from '../../status/overview/services.ts';
import type { ServiceReport } from '../../status/reports/service.ts';
import type { RunningAgent } from '../agent.ts';
import type { ControlDeps } from './control.ts';

interface Deps extends Pick<ControlDeps, 'clock' | 'board' | 'wakeups' | 'state'> {
  readonly agent: Pick<RunningAgent, 'assembled' | 'config' | 'status'>;
  readonly service: Pick<ServicePorts, 'units'>;
  readonly cycle: () => Promise<Snapshot>;
}

const deadlineMs = 4_000;

const inspect = async ({ agent, board, service: { units } }: Deps, name: string) => {
  const snapshot = board.latest;
  const service = agent.assembled && serviceNamed(name, agent.assembled.services);
  if (service === undefined || snapshot?.facts.observed[name] === undefined)
    throw new OperatorError('tempfail', `the first cycle with ${name} has not finished yet`, 'agent stages');
  const unit = service.mainUnit?.(snapshot.facts);
  const ctx = { signal: AbortSignal.timeout(deadlineMs), deadlineMs };
  const [state] = unit === undefined ? [] : await units.states([unit], ctx).catch(() => []);
  return { snapshot, service, unit, state };
};

const reportOf = (
  { agent, clock }: Deps,
  { snapshot, service, unit, state }: Awaited<ReturnType<typeof inspect>>,
): ServiceReport => {
  const { name, profile } = service;
  const { outcome, verdicts, facts } = snapshot;
  const dependsOn = agent.config.services[name]?.dependsOn ?? [];
  const [found] = evaluateServices({
    services: [{ name, profile, dependsOn, ...(unit && { unit }), ...(state && { state }) }],
    stages: outcome.stages,
    verdicts,
    now: clock.now().wall,
    foreground: false,
  });
  const stages = outcome.stages.filter((stage) => stage.service === name);
  const isSeen =
    unit === undefined ||
    (state?.active === 'active' && facts.state.loaded[unit]?.invocation === state.invocation);
  return {
    schema: 'hostkeel/service/1',
    name,
    state: found?.row.state ?? 'unknown',
    health: found?.row.health ?? 'unknown',
    unit,
    pid: state?.mainPid,
    invocation: state?.invocation || undefined,
    startedAt: state?.startedAt,
    restarts: found?.row.restarts,
    ready:
      isSeen &&
      stages.every(
        (stage) =>
          stage.result === 'completed' ||
          (stage.name !== name && (!stage.required || stage.result === 'skipped')),
      ),
    checks: verdicts.filter((verdict) => verdict.service === name),
    pending: [
      ...(found?.row.waitsFor === undefined ? [] : [`waits for ${found.row.waitsFor}`]),
      ...stages.flatMap(({ pending }) => pending.map(({ because }) => because)),
    ],
    problems: found?.problems ?? [],
  };
};

const restart = async (deps: Deps, name: string): Promise<ServiceReport> => {
  const refusal = (because: string, remedy: string) =>
    new OperatorError('refused', `${name} is not restarted: ${because}`, remedy);
  await inspect(deps, name);
  const pause = pauseInForce(deps.state.now().pause, deps.clock.now());
  if (pause !== undefined)
    throw refusal(
      'the agent is paused',
      pause.word === undefined ? 'agent resume' : 'agent resume --cluster',
    );
  // The roles may have changed since the last cycle.
  await deps.cycle();
  const seen = await inspect(deps, name);
  const { snapshot, service, unit, state } = seen;
  if (unit === undefined) throw refusal('it has no program', `agent status ${name}`);
  const want = service
    .desired(snapshot.facts)
    .flatMap(({ wants }) => wants.filter((one) => one.kind === 'unit'))
    .find((one) => one.name === unit && one.running);
  if (state?.active !== 'active')
    throw refusal('it does not run', want?.once?.remedy ?? `agent status ${name}`);
  if (want === undefined) throw refusal('the agent would not start it now', `agent explain ${name}`);
  if (want.restart === 'held')
    throw refusal(
      want.restartBecause,
      want.restartRemedy ??
        (service.guards
          ? `agent switchover --yes && agent restart ${name} --host ${deps.agent.status?.instance}`
          : `agent explain ${name}`),
    );
  await deps.state.update((before) => withRestartRequest(before, unit, state.invocation));
  deps.wakeups.wake('agent restart');
  return reportOf(deps, seen);
};

export const serviceControlOf = (deps: Deps) => ({
  report: async (name: string) => reportOf(deps, await inspect(deps, name)),
  /** Requests a restart unless it is refused, and does not wait for it. */
  restart: (name: string) => restart(deps, name),
  async cancelRestart(name: string) {
    const seen = await inspect(deps, name);
    await deps.state.update((before) => withRestartRequest(before, seen.unit ?? '', undefined));
    deps.wakeups.wake('agent restart');
    return reportOf(deps, seen);
  },
});
