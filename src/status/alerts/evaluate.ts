/** Fires and ends alerts. Every host does so, and hosts that see the same thing arrive at the same id. Pure. */
import { createHash } from 'node:crypto';
import type { Channel } from '../../model/notification.ts';
import { type Condition, clusterKinds, conditionsOf, type HostView, isUnchecked } from './conditions.ts';
import { type Alert, isFiring, mergeLogs, pruned, type SharedAlerts } from './log.ts';

export interface EvaluationInput extends HostView {
  readonly log: readonly Alert[];
  readonly peers: readonly SharedAlerts[];
  readonly hasLeft: (instance: string) => boolean;
  readonly channels: readonly Channel[];
  readonly afterMs: number;
  /** When the host and its peers were read, ms since boot. */
  readonly mono: number;
  /** Since when each change has been due, from the last evaluation. */
  readonly dueSince: ReadonlyMap<string, number>;
}

export interface Evaluation extends Pick<EvaluationInput, 'dueSince'> {
  readonly shared: SharedAlerts;
}

const fired = (input: EvaluationInput, { holds: _, event, ...about }: Condition, number: number): Alert => {
  const { cluster, alone } = input.overview;
  const scope = [input.incarnation, alone && input.self, about.key];
  const digest = createHash('sha256').update(JSON.stringify(scope)).digest('hex').slice(0, 12);
  return {
    ...about,
    id: `${cluster}-${about.kind}-${digest}-${number}`,
    number,
    reporter: input.self,
    startedAt: event?.startedAt ?? input.wall,
    delivered: Object.fromEntries(input.channels.map((channel) => [channel, 0])),
  };
};

export const evaluate = (input: EvaluationInput): Evaluation => {
  const { self, peers, mono, wall, channels, hasLeft } = input;
  const log = mergeLogs(input.log, ...peers.map((peer) => peer.log));
  const newest = new Map(log.map((alert) => [alert.key, alert]));
  const conditions = new Map(conditionsOf(input).map((condition) => [condition.key, condition]));
  const dueSince = new Map<string, number>();
  const hasLasted = (change: string): boolean => {
    const since = input.dueSince.get(change) ?? mono;
    dueSince.set(change, since);
    return mono - since >= input.afterMs;
  };

  const begun = [...conditions.values()].flatMap((condition) => {
    const { key, event, holds } = condition;
    const last = newest.get(key);
    const next = (last?.number ?? 0) + 1;
    if (event) return event.number >= next ? [fired(input, condition, event.number)] : [];
    const isNew = holds === true && !(last && isFiring(last));
    return isNew && hasLasted(`fire ${next} ${key}`) ? [fired(input, condition, next)] : [];
  });

  const isClearHere = (alert: Alert): boolean =>
    conditions.has(alert.key) ? conditions.get(alert.key)?.holds === false : !isUnchecked(input, alert);
  const elsewhere = new Set(peers.flatMap(({ active }) => active));
  const firing = log.filter(isFiring);
  const ended = firing.flatMap((alert): readonly Alert[] => {
    const { reporter, kind, key, id } = alert;
    const isSeen = reporter === self || input.answering.includes(reporter) || clusterKinds.includes(kind);
    const isOver = isClearHere(alert) && !elsewhere.has(key) && (isSeen || hasLeft(reporter));
    return isOver && hasLasted(`end ${id}`)
      ? [{ ...alert, endedAt: wall, ...(!isSeen && { left: true }) }]
      : [];
  });

  const active = [
    ...[...conditions.values()].filter(({ holds }) => holds),
    ...firing.filter((alert) => alert.reporter === self && !isClearHere(alert)),
  ];
  return {
    dueSince,
    shared: {
      log: pruned(mergeLogs(log, ended, begun), channels, hasLeft, wall),
      active: [...new Set(active.map(({ key }) => key))],
      channels,
      since: input.since,
      served: input.served || ['pass', 'degraded'].includes(input.overview.outcome),
    },
  };
};
