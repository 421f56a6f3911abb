/**
 * Sends this host's metrics to CloudWatch, once in each minute of the clock, so that a minute's sum counts the hosts. It uses only what
 * the agent has read anyway, and nothing waits for it. What cannot be sent is dropped.
 */

import type { StatusBoard } from '../engine/cycle/snapshot.ts';
import { messageOf } from '../lib/message.ts';
import { repeat } from '../lib/poll.ts';
import type { CallContext } from '../model/call.ts';
import type { Datapoints } from '../model/cloudwatch.ts';
import { OperatorError, ProviderError } from '../model/errors.ts';
import type { Overview, Warning } from '../model/overview.ts';
import { cloudWatchData } from '../status/reports/cloudwatch.ts';
import type { RunningAgent } from './agent.ts';
import type { View } from './http/view-port.ts';
import type { Parts } from './parts.ts';

export interface CloudWatchSenderDeps extends Parts<'clock' | 'log'> {
  readonly agent: Pick<RunningAgent, 'config'>;
  readonly board: Pick<StatusBoard, 'latest'>;
  readonly view: Pick<View, 'metrics'>;
  readonly overviews: { cached(): Pick<Overview, 'outcome' | 'problems'> };
  readonly putMetrics: (datapoints: Datapoints, ctx: CallContext) => Promise<void>;
}

const minuteMs = 60_000;
const stepMs = 5_000;
const sendMs = 5_000;
/** After this, or after three cycles' time if that is longer, the last cycle's readings are no longer sent. */
const staleMs = 180_000;

interface Failure {
  /** Only a change of it is logged. */
  readonly fault: string;
  readonly warning: Warning;
}

export class CloudWatchSender {
  readonly #deps: CloudWatchSenderDeps;
  /** The last minute that is done with. The agent before this one may have sent in the minute of the start. */
  #minute: number;
  #failure: Failure | undefined;

  constructor(deps: CloudWatchSenderDeps) {
    this.#deps = deps;
    this.#minute = Math.floor(deps.clock.now().wall / minuteMs);
  }

  /** Never rejects. */
  run(signal: AbortSignal): Promise<void> {
    return repeat({ everyMs: stepMs, clock: this.#deps.clock, signal }, () =>
      this.#step(signal).catch((error: unknown) => signal.aborted || this.#failed(error)),
    );
  }

  /** Adds a warning while sending fails. */
  extend(view: View): View {
    return {
      ...view,
      overview: async () => {
        const overview = await view.overview();
        const warning = this.#deps.agent.config.metrics?.cloudwatch && this.#failure?.warning;
        return warning ? { ...overview, warnings: [...(overview.warnings ?? []), warning] } : overview;
      },
    };
  }

  async #step(signal: AbortSignal): Promise<void> {
    const { clock, log, agent, board, view, overviews, putMetrics } = this.#deps;
    const { metrics, cluster, timing } = agent.config;
    if (!metrics?.cloudwatch) {
      this.#failure = undefined;
      return;
    }
    const { wall, mono } = clock.now();
    const minute = Math.floor(wall / minuteMs);
    if (minute === this.#minute) return;
    this.#minute = minute;
    const ageMs = mono - (board.latest?.at.mono ?? Number.NEGATIVE_INFINITY);
    const data = cloudWatchData({
      samples: view.metrics(),
      overview: overviews.cached(),
      isCurrent: ageMs < Math.max(staleMs, 3 * timing.cycleMs),
    });
    await putMetrics(
      { namespace: metrics.namespace, cluster: cluster.name, at: minute * minuteMs, data },
      { signal, deadlineMs: sendMs },
    );
    if (this.#failure !== undefined) log.info({}, 'metrics reach CloudWatch again');
    this.#failure = undefined;
  }

  #failed(error: unknown): void {
    const fault = error instanceof ProviderError ? error.fault : 'other';
    const because = `this host's metrics do not reach CloudWatch: ${messageOf(error)}`;
    const remedy = error instanceof OperatorError ? error.remedy : 'agent logs';
    if (fault !== this.#failure?.fault) this.#deps.log.warn({ remedy }, because);
    this.#failure = { fault, warning: { kind: 'configuration', because, remedy } };
  }
}
