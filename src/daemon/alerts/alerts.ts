/** The daemon's side of alerts. Without a receiver they fire all the same, for `agent events`. */
import { repeat } from '../../lib/poll.ts';
import { OperatorError } from '../../model/errors.ts';
import { channelsOf } from '../../model/notification.ts';
import type { Warning } from '../../model/overview.ts';
import { docPage, reloadAgent } from '../../model/remedies.ts';
import type { Alert } from '../../status/alerts/log.ts';
import type { ChannelReport, NotifyReport } from '../../status/alerts/messages.ts';
import { gauge, type Sample } from '../../status/reports/metrics.ts';
import type { View } from '../http/view-port.ts';
import type { Notifier } from './notifier.ts';
import type { AlertsDeps } from './start.ts';

const pendingSample = (channels: readonly ChannelReport[]): Sample =>
  gauge(
    'notifications_pending',
    'Number of notifications that no host is known to have delivered. Absent without notify.',
    channels.map(({ channel, pending }) => ({ labels: { channel }, value: pending })),
  );

const warningsOf = ({ channel, failure }: ChannelReport): readonly Warning[] =>
  failure
    ? [{ ...failure, kind: 'configuration', because: `notifications by ${channel} fail: ${failure.because}` }]
    : [];

const stepMs = 2_000;

export class Alerts {
  readonly #deps: AlertsDeps;
  readonly #signal: AbortSignal;
  #starting: Promise<void> | undefined;
  #notifier: Notifier | undefined;
  readonly #started = Promise.withResolvers<Notifier>();

  constructor(deps: AlertsDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
  }

  get #isConfigured(): boolean {
    return channelsOf(this.#deps.agent.config.notify).length > 0;
  }

  get log(): readonly Alert[] | undefined {
    return this.#notifier?.shared.log;
  }

  /** Does nothing if the notifier runs. Never rejects. */
  async start(): Promise<void> {
    this.#starting ??= import('./start.ts')
      .then(async ({ startNotifier }) => {
        this.#notifier = await startNotifier(this.#deps, this.#signal);
        this.#started.resolve(this.#notifier);
      })
      .catch((err: unknown) => {
        this.#starting = undefined;
        this.#deps.log.error({ err }, 'the notifier did not start');
      });
    await this.#starting;
  }

  /** Keeps the notifier going, from the end of the first cycle if no receiver is waiting. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#deps;
    if (this.#isConfigured) await this.start();
    const notifier = await this.#started.promise;
    await repeat({ everyMs: stepMs, clock, signal }, () =>
      notifier.step().catch((err: unknown) => signal.aborted || log.error({ err }, 'the notifier failed')),
    );
  }

  /** For `agent notify`. */
  async report(sendsTest: boolean): Promise<NotifyReport> {
    if (!this.#isConfigured)
      throw new OperatorError(
        'config',
        'the configuration in force names no receiver of notifications',
        `add notify as in ${docPage('notifications')}, then run ${reloadAgent}`,
      );
    await this.start();
    if (this.#notifier === undefined || this.#deps.agent.status === undefined)
      throw new OperatorError('tempfail', 'the agent is still starting', 'try again in a moment');
    return sendsTest ? this.#notifier.test() : this.#notifier.report();
  }

  /** Adds the log for peers, and undelivered messages for people and monitors. */
  extend(view: View): View {
    const channels = () => this.#notifier?.report().channels ?? [];
    return {
      ...view,
      alerts: () => this.#notifier?.shared,
      metrics: () => [...view.metrics(), pendingSample(channels())],
      overview: async () => {
        const overview = await view.overview();
        const warnings = [...(overview.warnings ?? []), ...channels().flatMap(warningsOf)];
        return warnings.length === 0 ? overview : { ...overview, warnings };
      },
    };
  }
}
