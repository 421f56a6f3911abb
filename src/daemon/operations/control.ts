/** Implements the commands that root sends to the daemon over its socket. */
import { withoutBackoff } from '../../engine/apply/record.ts';
import { selectionWake } from '../../engine/cycle/selection-queue.ts';
import type { StatusBoard } from '../../engine/cycle/snapshot.ts';
import type { Clock } from '../../host/clock/port.ts';
import type { Wakeups } from '../../host/clock/wakeups.ts';
import type { StateHolder } from '../../host/state/holder.ts';
import { didYouMean } from '../../lib/suggest.ts';
import { type AgentConfig, hasPeers } from '../../model/config.ts';
import { OperatorError, withoutCluster } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { reloadAgent } from '../../model/remedies.ts';
import type { PauseRecord } from '../../model/state.ts';
import type { Assembled, RunningAgent } from '../agent.ts';
import type { Control } from '../http/routes.ts';
import type { OverviewReader } from '../status/overview.ts';

export interface ControlDeps {
  readonly clock: Clock;
  readonly board: StatusBoard;
  readonly wakeups: Wakeups;
  readonly state: StateHolder;
  readonly agent: Pick<RunningAgent, 'plan' | 'digest'> & {
    readonly assembled: Pick<Assembled, 'services'> | undefined;
  };
  /** The version of this program. */
  readonly version: string;
}

const unknownStage = (stage: string, names: readonly string[]): OperatorError => {
  const hint = didYouMean(stage, names) || `: stages are ${names.join(', ') || 'none'}`;
  return new OperatorError(
    'usage',
    `there is no stage "${stage}" on this host${hint}`,
    'name one of them, or none for all',
  );
};

/** A host can be removed without a drain if its services hold nothing that other hosts need. */
const nothingToDrain = (names: readonly string[]): OperatorError =>
  new OperatorError(
    'refused',
    `no service of this host has to be drained: ${names.join(', ') || 'it runs none yet'}`,
    'only bookies and ensemble members need draining; other hosts can be removed without it',
  );

/** Another version or configuration would give another plan, so the caller has to make the plan itself. */
const outdatedDaemon = (): OperatorError =>
  new OperatorError(
    'tempfail',
    'the running agent has a different version, or has not loaded the current configuration',
    `${reloadAgent}; after an upgrade: systemctl restart --no-block hostkeel`,
  );

/** Whether this agent has a pause of its own that lasts longer than the cluster's pause. */
const outlasts = (own: PauseRecord | undefined, { word, until = 0 }: PauseRecord): boolean =>
  word !== undefined && own !== undefined && own.word === undefined && (own.until ?? Infinity) > until;

export const controlOf = ({
  clock,
  board,
  wakeups,
  state,
  agent,
  version,
}: ControlDeps): Omit<Control, 'switchover' | 'promotion' | 'rebuild' | 'cluster' | 'drill' | 'unblock'> => ({
  async plan(of, signal): Promise<Plan> {
    if (of.version !== version || of.digest !== agent.digest) throw outdatedDaemon();
    // The digest does not cover the files of tasks, which this process reads only at a reload.
    if (agent.assembled?.services.some(({ loaded }) => (loaded?.() ?? []).length > 0)) throw outdatedDaemon();
    return agent.plan(signal);
  },
  async cycle() {
    const asked = clock.now().mono;
    wakeups.wake('agent once');
    // Skip a cycle that began before the request: its readings may predate what the caller just did.
    for (;;) {
      const { at, snapshot, error } = await board.next();
      if (at.mono >= asked) {
        if (snapshot === undefined) throw error;
        return snapshot;
      }
      wakeups.wake('agent once');
    }
  },
  cycleOf(selection) {
    wakeups.wake(selectionWake);
    return board.chosen.ask(selection);
  },
  async pause(record) {
    await state.update((s) => (outlasts(s.pause, record) ? s : { ...s, pause: record }));
    wakeups.wake('agent pause');
  },
  async resume() {
    await state.update(({ pause: _, ...rest }) => rest);
    wakeups.wake('agent resume');
  },
  async drain(record) {
    const services = agent.assembled?.services ?? [];
    if (!services.some((s) => s.drains)) throw nothingToDrain(services.map(({ name }) => name));
    await state.update((s) => ({ ...s, drain: record }));
    wakeups.wake('agent drain');
  },
  drained() {
    const facts = board.latest?.facts;
    return facts !== undefined && (agent.assembled?.services ?? []).every((s) => s.isDrained(facts));
  },
  async retry(stage) {
    const names = Object.keys(state.now().stages);
    if (stage !== undefined && !names.includes(stage)) throw unknownStage(stage, names);
    await state.update((s) => withoutBackoff(s, stage));
    wakeups.wake('a retry');
  },
});

/** Wraps the cluster commands: they are refused on a host without a cluster, and accept host names as well as instance ids. */
export const withClusterCommands = (
  control: Control,
  agent: { readonly config: AgentConfig },
  hosts: Pick<OverviewReader, 'instanceOf'>,
): Control => {
  const only =
    <Args extends readonly unknown[], Result>(command: string, order: (...args: Args) => Promise<Result>) =>
    async (...args: Args): Promise<Result> => {
      if (!hasPeers(agent.config)) throw withoutCluster(command);
      return order(...args);
    };
  const { switchover, promotion, rebuild, cluster } = control;
  return {
    ...control,
    switchover: {
      ask: only('switchover', (to, go, force) => switchover.ask(to && hosts.instanceOf(to), go, force)),
      progress: () => switchover.progress(),
    },
    promotion: {
      ask: only('promote', ({ target, ...request }, go) =>
        promotion.ask(target === undefined ? request : { ...request, target: hosts.instanceOf(target) }, go),
      ),
      progress: () => promotion.progress(),
    },
    rebuild: {
      ask: only('rebuild', (request, go) => rebuild.ask(request, go)),
      forget: only('rebuild', (request, go) => rebuild.forget(request, go)),
      progress: () => rebuild.progress(),
    },
    cluster: {
      pause: only('pause --cluster', (record) => cluster.pause(record)),
      resume: only('resume --cluster', (by) => cluster.resume(by)),
    },
    drill: only('drill', ({ lose, to, ...rest }) =>
      control.drill({
        ...rest,
        ...(lose === undefined ? {} : { lose: hosts.instanceOf(lose) }),
        ...(to === undefined ? {} : { to: hosts.instanceOf(to) }),
      }),
    ),
    unblock: async ({ action, subject }) =>
      control.unblock({ action, subject: action === 'end-downtime' ? hosts.instanceOf(subject) : subject }),
    drain: only('drain', (record) => control.drain(record)),
  };
};
