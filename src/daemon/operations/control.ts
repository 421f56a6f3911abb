/** Implements the commands that root sends to the daemon over its socket. */

import { withoutBackoff } from '../../engine/apply/record.ts';
import { selectionWake } from '../../engine/cycle/selection-queue.ts';
import type { Wakeups } from '../../host/clock/wakeups.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { reloadAgent } from '../../model/remedies.ts';
import type { Selection } from '../../model/selection.ts';
import type { DrainRecord, PauseRecord } from '../../model/state.ts';
import { checkName } from '../../status/reports/unknown-name.ts';
import type { Assembled, RunningAgent } from '../agent.ts';
import type { Parts } from '../parts.ts';

export interface ControlDeps extends Parts<'clock' | 'board' | 'state'> {
  readonly wakeups: Wakeups;
  readonly agent: Pick<RunningAgent, 'plan' | 'digest'> & {
    readonly assembled: Pick<Assembled, 'services'> | undefined;
  };
  /** The version of this program. */
  readonly version: string;
}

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

export const controlOf = ({ clock, board, wakeups, state, agent, version }: ControlDeps) => ({
  /** `of`: the program version and configuration digest for which it is requested. */
  async plan(of: { readonly version: string; readonly digest: string }, signal: AbortSignal): Promise<Plan> {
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
  cycleOf(selection: Selection) {
    wakeups.wake(selectionWake);
    return board.chosen.ask(selection);
  },
  async pause(record: PauseRecord) {
    await state.update((s) => (outlasts(s.pause, record) ? s : { ...s, pause: record }));
    wakeups.wake('agent pause');
  },
  async resume() {
    await state.update(({ pause: _, ...rest }) => rest);
    wakeups.wake('agent resume');
  },
  /** A record that expires now cancels the current drain. */
  async drain(record: DrainRecord) {
    const services = agent.assembled?.services ?? [];
    if (!services.some((s) => s.drains)) throw nothingToDrain(services.map(({ name }) => name));
    await state.update((s) => ({ ...s, drain: record }));
    wakeups.wake('agent drain');
  },
  /** Whether the last cycle found that no other host needs anything from this one. */
  drained() {
    const facts = board.latest?.facts;
    return facts !== undefined && (agent.assembled?.services ?? []).every((s) => s.isDrained(facts));
  },
  async retry(stage: string | undefined) {
    if (stage !== undefined) checkName('stage', stage, Object.keys(state.now().stages));
    await state.update((s) => withoutBackoff(s, stage));
    wakeups.wake('a retry');
  },
});

export type CycleControl = ReturnType<typeof controlOf>;
