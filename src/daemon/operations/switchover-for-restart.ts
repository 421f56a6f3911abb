/**
 * Asks for a switchover when the primary's restart is pending in an open maintenance window, or ends the rollout of a stored
 * configuration or a change-over. The former primary then restarts in its turn, like any replica.
 */

import type { Snapshot } from '../../engine/cycle/snapshot.ts';
import { isOpen, type ScheduledRestart } from '../../model/maintenance.ts';
import { scheduledRestarts } from '../../model/plan.ts';
import { maintenanceObstacle, needsSwitchover } from '../../operations/switchover/maintenance.ts';
import type { RunningAgent } from '../agent.ts';
import { changeOverRestart } from './change-over.ts';
import type { OperationDeps } from './operation.ts';
import type { SwitchoverRequester } from './switchover-requester.ts';

export interface RestartSwitchoverDeps extends Pick<OperationDeps, 'clock'> {
  readonly agent: Pick<RunningAgent, 'config' | 'status'>;
  readonly requester: Pick<SwitchoverRequester, 'request'>;
  /** A restart that is due without a window. */
  readonly due?: () => ScheduledRestart | undefined;
}

export class RestartSwitchover {
  readonly #deps: RestartSwitchoverDeps;
  /** ms since boot. */
  #readySince: number | undefined;

  constructor(deps: RestartSwitchoverDeps) {
    this.#deps = deps;
  }

  /** Call after each cycle, without waiting: the switchover needs a cycle of its own. Never rejects. */
  async check({ facts, plan, outcome }: Pick<Snapshot, 'facts' | 'plan' | 'outcome'>): Promise<void> {
    const { clock, agent, requester } = this.#deps;
    const { wall, mono } = clock.now();
    const inWindow = scheduledRestarts(outcome.stages).find((restart) => isOpen(restart, wall));
    const due = inWindow ?? this.#deps.due?.() ?? changeOverRestart({ facts, plan });
    const own = due && agent.status;
    if (
      !due ||
      !own ||
      !needsSwitchover(facts, own.instance) ||
      maintenanceObstacle(facts, own) !== undefined
    ) {
      this.#readySince = undefined;
      return;
    }
    // The interval also lets a change that reached the primary first arrive at the replicas.
    this.#readySince ??= mono;
    if (mono - this.#readySince < agent.config.timing.restartIntervalMs) return;
    const because = `${due.unit} has to restart ${inWindow ? 'in this maintenance window' : 'for a new configuration'}`;
    await requester.request({ cause: 'restart', occasion: due.opens, because });
  }
}
