/**
 * The log of alerts, of which each agent keeps a copy. Copies merge in any order to the same log, because an alert only moves
 * forward: it fires, it ends, and each of the two is delivered. Pure.
 */
import * as z from 'zod';
import type { Channel } from '../../model/notification.ts';

const time = z.number().min(0).max(8e15);

/** Kinds, severities and channels are plain strings, because a newer agent may have others. */
const alertSchema = z.object({
  id: z.string(),
  /** What it is about. The alerts of one key follow each other, by `number`. */
  key: z.string(),
  number: z.int(),
  kind: z.string(),
  severity: z.string(),
  summary: z.string(),
  remedy: z.string(),
  service: z.string().optional(),
  instance: z.string().optional(),
  /** The instance that saw it first. */
  reporter: z.string(),
  startedAt: time,
  endedAt: time.optional(),
  /** It ended because its reporter has left the cluster. */
  left: z.literal(true).optional(),
  /** By channel, how many of its two messages were delivered. */
  delivered: z.record(z.string(), z.int()),
});

export type Alert = Readonly<z.infer<typeof alertSchema>>;

const sharedSchema = z.object({
  log: z.array(alertSchema).readonly(),
  /** The keys whose alerts must not end, as far as this host can tell. */
  active: z.array(z.string()).readonly(),
  channels: z.array(z.string()).readonly(),
  /** This host has seen clients served. Before that, a service that is down is still being set up. */
  served: z.boolean(),
  /** When this host began to watch. */
  since: time.default(0),
});

/** What an agent shows to its peers, and keeps on disk. */
export type SharedAlerts = Readonly<z.infer<typeof sharedSchema>>;

export const decodeAlerts = (value: unknown): SharedAlerts | undefined => sharedSchema.safeParse(value).data;

export const isFiring = ({ endedAt }: Alert): boolean => endedAt === undefined;

const mergeCopies = (a: Alert, b: Alert): Alert => {
  const first = (a.startedAt - b.startedAt || (a.reporter <= b.reporter ? -1 : 1)) < 0 ? a : b;
  const ends = [a, b].flatMap(({ endedAt }) => endedAt ?? []);
  const delivered = Object.keys({ ...a.delivered, ...b.delivered }).map((channel) => [
    channel,
    Math.max(a.delivered[channel] ?? 0, b.delivered[channel] ?? 0),
  ]);
  return {
    ...first,
    ...(ends.length > 0 && { endedAt: Math.min(...ends) }),
    ...((a.left || b.left) && { left: true }),
    delivered: Object.fromEntries(delivered),
  };
};

/** The alerts of each key, in order. */
const seriesOf = (log: readonly Alert[]): readonly (readonly Alert[])[] =>
  [...Map.groupBy(log, ({ key }) => key).values()].map((all) => all.toSorted((a, b) => a.number - b.number));

/** Of each key, only the newest alert can be firing. */
export const mergeLogs = (...logs: readonly (readonly Alert[])[]): readonly Alert[] => {
  const copies = Map.groupBy(logs.flat(), ({ key, number }) => `${number} ${key}`);
  return seriesOf([...copies.values()].map((same) => same.reduce(mergeCopies))).flatMap((series) =>
    series.map((alert, at) => {
      const next = series[at + 1];
      return next && isFiring(alert) ? { ...alert, endedAt: next.startedAt } : alert;
    }),
  );
};

export interface Message {
  readonly alert: Alert;
  readonly status: 'firing' | 'resolved';
}

/**
 * What a channel has yet to get, in order for each key. So the delivery of an alert stands for all earlier ones of its key. A
 * channel that was added later gets the alerts that still fire.
 */
export const undelivered = (log: readonly Alert[], channel: Channel): readonly Message[] =>
  seriesOf(log).flatMap((series) => {
    const reached = series.findLastIndex(({ delivered }) => (delivered[channel] ?? 0) > 0);
    return series.slice(Math.max(0, reached)).flatMap((alert) => {
      const [due, done] = isFiring(alert) ? [1, 0] : [2, 2];
      const statuses = (['firing', 'resolved'] as const).slice(alert.delivered[channel] ?? done, due);
      return statuses.map((status) => ({ alert, status }));
    });
  });

export const withDelivery = (log: readonly Alert[], { alert, status }: Message, channel: Channel) =>
  mergeLogs(log, [{ ...alert, delivered: { [channel]: status === 'firing' ? 1 : 2 } }]);

/** How many alerts of one key wait for a channel that is down. */
export const maxBacklog = 10;
const departedMs = 7 * 86_400_000;

/** Drops what the delivery of a later alert stands for. The newest of a key stays, for the next number, until its host is long gone. */
export const pruned = (
  log: readonly Alert[],
  channels: readonly Channel[],
  hasLeft: (instance: string) => boolean,
  wall: number,
): readonly Alert[] =>
  seriesOf(log)
    .flatMap((series) => {
      const reached = series.findLastIndex(({ delivered }) =>
        channels.every((one) => (delivered[one] ?? 0) > 0),
      );
      // The first may have been delivered as firing, so its end is owed.
      const rest = series.slice(Math.max(0, reached));
      return rest.toSpliced(1, rest.length - maxBacklog);
    })
    .filter(
      ({ instance, endedAt = wall }) => !(instance && hasLeft(instance) && wall - endedAt > departedMs),
    );
