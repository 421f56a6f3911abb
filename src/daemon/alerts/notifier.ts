/**
 * Keeps this host's copy of the alert log, and delivers what no other host has. It runs beside the cycles, and none waits for it.
 * Hosts take turns in the order of their ids, so a sender that is dead, hangs or cannot reach the receiver only delays a message.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '../../host/clock/port.ts';
import { backoffMs } from '../../lib/backoff.ts';
import { messageOf } from '../../lib/message.ts';
import { hasFault, OperatorError } from '../../model/errors.ts';
import type { Log } from '../../model/log.ts';
import {
  type Channel,
  channelsOf,
  defaultAfterMs,
  type Notification,
  type NotifyConfig,
} from '../../model/notification.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { type EvaluationInput, evaluate } from '../../status/alerts/evaluate.ts';
import {
  decodeAlerts,
  isFiring,
  type Message,
  mergeLogs,
  type SharedAlerts,
  undelivered,
  withDelivery,
} from '../../status/alerts/log.ts';
import {
  type ChannelReport,
  type NotifyReport,
  notificationOf,
  type Origin,
  testNotification,
} from '../../status/alerts/messages.ts';

type Peer = Pick<PeerStatus, 'instance' | 'alerts'>;

export interface Observation
  extends Pick<
    EvaluationInput,
    'self' | 'incarnation' | 'overview' | 'verdicts' | 'record' | 'hasLeft' | 'mono'
  > {
  /** The agents of this cluster that answered. */
  readonly peers: readonly Peer[];
}

export interface NotifierDeps {
  readonly clock: Pick<Clock, 'now'>;
  readonly log: Log;
  readonly random: () => number;
  readonly config: () => NotifyConfig | undefined;
  readonly origin: () => Origin;
  /** Undefined if the agent has read nothing since the last call. */
  readonly observe: () => Observation | undefined;
  readonly askPeers: (wake: boolean) => Promise<readonly Peer[]>;
  readonly send: (channel: Channel, notification: Notification) => Promise<void>;
  /** Why a channel cannot work, as far as that shows without sending. */
  readonly obstacle: (channel: Channel) => Error | undefined;
  readonly save: (shared: SharedAlerts) => Promise<void>;
}

/** How long a host leaves a message to each host before it. */
export const turnMs = 30_000;
/** How long a new alert waits for a second host to have it. That host would send its end if this one died. */
const copyMs = 10_000;
/** Without a receiver a host watches for no failover, so that one that is added later is not sent those of the past. */
const never = 8e15;
const retry = { firstMs: 5_000, capMs: 60_000 };

interface Failure {
  readonly error: unknown;
  readonly count: number;
  readonly retryAt: number;
}

const shown = (error: unknown): ChannelReport['failure'] =>
  error === undefined
    ? undefined
    : { because: messageOf(error), remedy: error instanceof OperatorError ? error.remedy : 'agent logs' };

const nameOf = ({ alert, status }: Message): string => `${alert.id} ${status}`;

const decodePeers = (peers: readonly Peer[]) =>
  peers.flatMap(({ instance, alerts }) => {
    const shared = decodeAlerts(alerts);
    return shared === undefined ? [] : [{ instance, ...shared }];
  });

export class Notifier {
  readonly #deps: NotifierDeps;
  #shared: SharedAlerts;
  #saved: SharedAlerts | undefined;
  #isSaving = false;
  #hasObserved = false;
  #announced: SharedAlerts['log'];
  #peers: ReturnType<typeof decodePeers> = [];
  #dueSince: EvaluationInput['dueSince'] = new Map();
  /** When this host first knew of each undelivered message, ms since boot. */
  #knownSince = new Map<string, number>();
  readonly #failures = new Map<Channel, Failure>();

  constructor(deps: NotifierDeps, saved: unknown) {
    this.#deps = deps;
    this.#saved = decodeAlerts(saved);
    this.#shared = this.#saved ?? {
      log: [],
      active: [],
      channels: [],
      served: false,
      since: deps.clock.now().wall,
    };
    this.#announced = this.#shared.log;
  }

  get shared(): SharedAlerts {
    return this.#shared;
  }

  /** Takes in the agent's newest readings, and sends what is due. */
  async step(): Promise<void> {
    const config = this.#deps.config();
    const channels = channelsOf(config);
    this.#evaluate(config);
    if (!this.#hasObserved) return;
    if (channels.length === 0) return this.#save();
    await this.#announce();
    this.#noteWaiting(channels);
    if (!channels.some((channel) => this.#due(channel).length > 0)) return;
    await this.#readPeers();
    await Promise.all(channels.map((channel) => this.#deliver(channel)));
    await this.#announce();
  }

  report(): NotifyReport {
    const { config, origin, obstacle } = this.#deps;
    const { log } = this.#shared;
    return {
      schema: 'hostkeel/notify/1',
      channels: channelsOf(config()).map((channel) => ({
        channel,
        pending: undelivered(log, channel).length,
        failure: shown(obstacle(channel) ?? this.#failures.get(channel)?.error),
      })),
      alerts: log
        .toSorted((a, b) => a.startedAt - b.startedAt)
        .map((alert) => notificationOf({ alert, status: isFiring(alert) ? 'firing' : 'resolved' }, origin())),
    };
  }

  /** Sends one message to each channel from this host. The report's failures are those of that message. */
  async test(): Promise<NotifyReport> {
    const { send, origin, clock } = this.#deps;
    const report = this.report();
    const message = testNotification(origin(), clock.now().wall);
    const tried = report.channels.map(async (one) => ({
      ...one,
      failure: await send(one.channel, message).then(() => undefined, shown),
    }));
    return { ...report, channels: await Promise.all(tried) };
  }

  #evaluate(config: NotifyConfig | undefined): void {
    const seen = this.#deps.observe();
    if (seen === undefined) return;
    this.#hasObserved = true;
    this.#peers = decodePeers(seen.peers);
    const { wall } = this.#deps.clock.now();
    const since = this.#shared.since === never ? wall : this.#shared.since;
    const { shared, dueSince } = evaluate({
      ...seen,
      ...this.#shared,
      since: channelsOf(config).length === 0 ? never : since,
      peers: this.#peers,
      answering: seen.peers.map(({ instance }) => instance),
      channels: channelsOf(config),
      afterMs: config?.afterMs ?? defaultAfterMs,
      wall,
      dueSince: this.#dueSince,
    });
    this.#shared = shared;
    this.#dueSince = dueSince;
  }

  /** Saves a changed log, and wakes the peers if it has news for them. */
  async #announce(): Promise<void> {
    this.#save();
    const { log } = this.#shared;
    if (isDeepStrictEqual(log, this.#announced)) return;
    this.#announced = log;
    const isKnown = this.#peers.some((peer) => isDeepStrictEqual(mergeLogs(peer.log, log), peer.log));
    if (!isKnown) await this.#deps.askPeers(true);
  }

  /** Is not waited for, because a full or dead disk is among the things to report. A later step tries again. */
  #save(): void {
    const shared = this.#shared;
    if (this.#isSaving || isDeepStrictEqual(shared, this.#saved)) return;
    this.#isSaving = true;
    void this.#deps
      .save(shared)
      .then(() => {
        this.#saved = shared;
      })
      .catch((err: unknown) => this.#deps.log.debug({ err }, 'the alerts could not be saved'))
      .finally(() => {
        this.#isSaving = false;
      });
  }

  /** Another host may have delivered since the last cycle. */
  async #readPeers(): Promise<void> {
    this.#peers = decodePeers(await this.#deps.askPeers(false));
    this.#shared = {
      ...this.#shared,
      log: mergeLogs(this.#shared.log, ...this.#peers.map(({ log }) => log)),
    };
  }

  #noteWaiting(channels: readonly Channel[]): void {
    const before = this.#knownSince;
    const { mono } = this.#deps.clock.now();
    this.#knownSince = new Map();
    for (const channel of channels) {
      const names = undelivered(this.#shared.log, channel).map(nameOf);
      if (names.length === 0) this.#failures.delete(channel);
      for (const name of names) this.#knownSince.set(name, before.get(name) ?? mono);
    }
  }

  /** The messages for which it is this host's turn. */
  #due(channel: Channel): readonly Message[] {
    const { mono } = this.#deps.clock.now();
    const { sender } = this.#deps.origin();
    if (mono < (this.#failures.get(channel)?.retryAt ?? 0)) return [];
    const others = this.#peers.filter(({ channels }) => channels.includes(channel));
    const waitMs = others.filter(({ instance }) => instance < sender).length * turnMs;
    const copied = new Set(others.flatMap(({ log }) => log.map(({ id }) => id)));
    const held = new Set<string>();
    return undelivered(this.#shared.log, channel).filter((message) => {
      const { id, key } = message.alert;
      const age = mono - (this.#knownSince.get(nameOf(message)) ?? mono);
      if (age < Math.max(waitMs, others.length === 0 || copied.has(id) ? 0 : copyMs)) held.add(key);
      return !held.has(key);
    });
  }

  async #deliver(channel: Channel): Promise<void> {
    const { send, origin, log, clock, random } = this.#deps;
    const count = (this.#failures.get(channel)?.count ?? 0) + 1;
    const refused = new Set<string>();
    for (const message of this.#due(channel)) {
      const { id, key } = message.alert;
      if (refused.has(key)) continue;
      const notification = notificationOf(message, origin());
      try {
        await send(channel, notification);
        this.#shared = { ...this.#shared, log: withDelivery(this.#shared.log, message, channel) };
        log.info({ id }, `sent to ${channel}: ${notification.text}`);
      } catch (error) {
        this.#failures.set(channel, {
          error,
          count,
          retryAt: clock.now().mono + backoffMs(retry, count, random()),
        });
        log.warn(
          { id, remedy: shown(error)?.remedy },
          `a notification was not delivered: ${messageOf(error)}`,
        );
        // A receiver that refuses one message may take the others.
        if (!hasFault(error, 'invalid')) return;
        refused.add(key);
      }
    }
  }
}
