/** Reads a broker's topic statistics: which topics have made no progress, and the position of a subscription. Pure. */
import { type Fields, isFields, scalarText } from '../../../lib/json.ts';

/** A subscription that has a backlog and got nothing, or a topic that has pending writes and stored nothing. */
export interface Suspect {
  /** "persistent://public/default/orders". */
  readonly topic: string;
  /** Absent for writes. */
  readonly subscription?: string;
  /** A client waits: a producer, or a consumer with permits. */
  readonly isAwaited: boolean;
}

const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});
const listOf = (value: unknown): readonly Fields[] => (Array.isArray(value) ? value.map(fieldsOf) : []);
const isPositive = (value: unknown): boolean => typeof value === 'number' && value > 0;

/** One for each way in which the topic may be stuck. Subscriptions that are behind mostly share their cause. */
const suspectsOf = (topic: string, stats: Fields): readonly Suspect[] => {
  const reads = Object.entries(fieldsOf(stats['subscriptions'])).flatMap(([subscription, value]) => {
    const { msgBacklog, msgRateOut, consumers } = fieldsOf(value);
    const isAwaited = listOf(consumers).some(({ availablePermits }) => isPositive(availablePermits));
    return isPositive(msgBacklog) && !isPositive(msgRateOut) ? [{ topic, subscription, isAwaited }] : [];
  });
  const awaited = reads.filter(({ isAwaited }) => isAwaited);
  const holdsWrites = isPositive(stats['pendingAddEntriesCount']) && !isPositive(stats['msgRateIn']);
  return [
    ...(holdsWrites ? [{ topic, isAwaited: true }] : []),
    ...(awaited.length > 0 ? awaited : reads.slice(0, 1)),
  ];
};

/** In the answer of broker-stats/topics, which is by namespace, bundle and kind. Its rates are of the last minute. */
const topicsIn = (stats: Fields): readonly (readonly [string, Fields])[] =>
  Object.values(stats)
    .flatMap((bundles) => Object.values(fieldsOf(bundles)))
    .flatMap((kinds) => Object.entries(fieldsOf(fieldsOf(kinds)['persistent'])))
    .map(([topic, value]) => [topic, fieldsOf(value)]);

export const suspectsIn = (stats: Fields): readonly Suspect[] =>
  topicsIn(stats).flatMap(([topic, value]) => suspectsOf(topic, value));

export const loadedIn = (stats: Fields): readonly string[] => topicsIn(stats).map(([topic]) => topic);

/** A subscription whose acknowledged messages have unacknowledged ones between them. */
export interface Gapped {
  readonly topic: string;
  readonly subscription: string;
  readonly gaps: number;
}

/** Those with the most gaps first. */
export const gapsIn = (stats: Fields): readonly Gapped[] =>
  topicsIn(stats)
    .flatMap(([topic, { subscriptions }]) =>
      Object.entries(fieldsOf(subscriptions)).flatMap(([subscription, value]) => {
        const gaps = fieldsOf(value)['totalNonContiguousDeletedMessagesRange'];
        return isPositive(gaps) ? [{ topic, subscription, gaps: Number(gaps) }] : [];
      }),
    )
    .toSorted((a, b) => b.gaps - a.gaps);

export const namespaceOf = (topic: string): string => topic.split('/').slice(2, 4).join('/');

/** A broker reads this topic to its end before it loads any other of the namespace. */
export const holdsPolicies = (topic: string): boolean => /\/__change_events(-partition-\d+)?$/.test(topic);

export const policyTopicsIn = (
  stats: Fields,
): readonly { readonly topic: string; readonly isRead: boolean }[] =>
  topicsIn(stats)
    .filter(([topic]) => holdsPolicies(topic))
    .map(([topic, { subscriptions }]) => ({
      topic,
      isRead: Object.values(fieldsOf(subscriptions)).some(
        (one) => listOf(fieldsOf(one)['consumers']).length > 0,
      ),
    }));

/** Which topics a check tries, where there are too many. */
export interface Choice {
  /** A different seed starts at a different topic. */
  readonly seed: number;
  /** The topics that the last check has found. */
  readonly again: readonly string[];
}

export const rotated = <T>(some: readonly T[], seed: number): readonly T[] => [
  ...some.slice(seed % some.length),
  ...some.slice(0, seed % some.length),
];

/** The topics with a backlog that a quota may limit, the largest first. */
export const backlogsIn = (stats: Fields): readonly string[] =>
  topicsIn(stats)
    .filter(([topic, { backlogSize }]) => isPositive(backlogSize) && !holdsPolicies(topic))
    .toSorted(([, a], [, b]) => Number(b['backlogSize']) - Number(a['backlogSize']))
    .map(([topic]) => topic);

export interface Position {
  readonly ledger: string;
  readonly entry: bigint;
}

/** The broker's outstanding work on a topic. */
export interface TopicProgress {
  /** Changes when the work advances. */
  readonly mark: string;
  /** The broker reports a read or write in progress. A cursor that only waits for new messages does not count. */
  readonly isPending: boolean;
  /** The entry that a subscription gets next. */
  readonly next?: Position;
}

const positionOf = (text: unknown): Position | undefined => {
  const [, ledger, entry] = /^(\d+):(-?\d+)$/.exec(scalarText(text)) ?? [];
  return ledger === undefined || entry === undefined ? undefined : { ledger, entry: BigInt(entry) };
};

/**
 * The next entry that a cursor reads. The cursor may be past the end of a ledger, or in a deleted one. Undefined if it has
 * read everything, or if the entry is offloaded: such reads may be slow.
 */
const nextOf = (internal: Fields, from: Position): Position | undefined => {
  const last = positionOf(internal['lastConfirmedEntry']);
  for (const { ledgerId, entries, offloaded } of listOf(internal['ledgers'])) {
    const ledger = scalarText(ledgerId);
    // The ledger that is being written is listed without entries.
    const count =
      ledger === last?.ledger ? last.entry + 1n : BigInt(Number.isSafeInteger(entries) ? Number(entries) : 0);
    const entry = ledger === from.ledger && from.entry > 0n ? from.entry : 0n;
    if (Number(ledger) >= Number(from.ledger) && entry < count)
      return offloaded === true ? undefined : { ledger, entry };
  }
  return undefined;
};

/** A cursor has its subscription's name, as java.net.URLEncoder writes it. */
const cursorName = (subscription: string): string =>
  new URLSearchParams({ '': subscription }).toString().slice(1);

/** Reads a suspect's outstanding work from its topic's internalStats; undefined if there is none. */
export const progressIn = (internal: Fields, { subscription }: Suspect): TopicProgress | undefined => {
  if (subscription === undefined)
    return isPositive(internal['pendingAddEntriesCount'])
      ? { mark: scalarText(internal['lastConfirmedEntry']), isPending: true }
      : undefined;
  const cursors = fieldsOf(internal['cursors']);
  const cursor = fieldsOf(cursors[cursorName(subscription)] ?? cursors[subscription]);
  const from = positionOf(cursor['readPosition']);
  const next = from && nextOf(internal, from);
  const isPending = cursor['subscriptionHavePendingRead'] === true && cursor['waitingReadOp'] !== true;
  return next && { mark: `${next.ledger}:${next.entry}`, isPending, next };
};
