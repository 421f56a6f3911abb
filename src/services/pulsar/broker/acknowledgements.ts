/**
 * Finds subscriptions with more gaps between their acknowledged messages than the broker stores. It keeps the rest only in memory,
 * so those messages are delivered again once the topic moves.
 */

import type { Premise } from '../../../cluster/reports/pulsar-premises.ts';
import type { Fields } from '../../../lib/json.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { type Admin, fieldsAt, statsLimits } from './stuck-topics.ts';
import { type Gapped, gapsIn, namespaceOf } from './topic-stats.ts';

export const gapsSetting = 'managedLedgerMaxUnackedRangesToPersist';

/** A gap takes up to 26 bytes, and all of a subscription's must fit one entry of 5 MiB. */
export const safeGaps = 100_000;

/** From this share of the limit on, a subscription is named. */
const nearShare = 0.8;
const mostNamed = 3;

export interface Gaps {
  /** Of the running process, which may have started with older settings. */
  readonly limit: number;
  /** The subscriptions that are near the limit or over it, the worst first. */
  readonly subscriptions: readonly Gapped[];
}

/** `stats`: the answer of broker-stats/topics. Undefined if the broker does not tell its limit. */
export const readGaps = async (admin: Admin, stats: Fields): Promise<Gaps | undefined> => {
  const all = gapsIn(stats);
  if (all.length === 0) return { limit: Number.POSITIVE_INFINITY, subscriptions: [] };
  const limit = Number((await fieldsAt(admin, 'brokers/configuration/runtime', statsLimits))?.[gapsSetting]);
  if (Number.isNaN(limit)) return undefined;
  return { limit, subscriptions: all.filter(({ gaps }) => gaps >= nearShare * limit) };
};

const overLimit = ({ limit, subscriptions }: Gaps): readonly Gapped[] =>
  subscriptions.filter(({ gaps }) => gaps > limit);

/** Of the broker that is furthest over its limit. Undefined if none is over it, and one did not tell. */
export const worstGaps = (all: readonly (Gaps | undefined)[]): Gaps | undefined => {
  const shareOf = ({ limit, subscriptions }: Gaps): number => (subscriptions[0]?.gaps ?? 0) / limit;
  const [worst] = all.filter((one) => one !== undefined).toSorted((a, b) => shareOf(b) - shareOf(a));
  return worst === undefined || (shareOf(worst) <= 1 && all.includes(undefined)) ? undefined : worst;
};

const namespacesOf = (subscriptions: readonly Gapped[]): readonly string[] => [
  ...new Set(subscriptions.map(({ topic }) => namespaceOf(topic))),
];

const remedyFor = (limit: number, worst: number): string => {
  const acknowledge = 'let the consumers acknowledge the older messages';
  return limit < safeGaps && worst <= safeGaps
    ? `${acknowledge}; then set ${gapsSetting}: ${safeGaps} in the broker's settings, which restarts the brokers`
    : `${acknowledge}; dispatcherPauseOnAckStatePersistentEnabled: true in the broker's settings stops deliveries at the limit`;
};

export const gapsPremise = (found: Gaps | undefined): Premise | undefined => {
  const worst = found?.subscriptions[0];
  if (found === undefined || worst === undefined) return undefined;
  const over = overLimit(found);
  const isBroken = over.length > 0;
  const named = isBroken ? over : found.subscriptions;
  const lines = named
    .slice(0, mostNamed)
    .map(({ topic, subscription, gaps }) => `subscription ${subscription} of ${topic} has ${gaps}`);
  const more = named.length > mostNamed ? `, and ${named.length - mostNamed} more have as many` : '';
  const effect = isBroken
    ? 'a restart or an unload delivers acknowledged messages again'
    : 'acknowledged messages may soon be delivered again after a restart';
  return {
    kind: 'acknowledgements',
    isBroken,
    summary: `acknowledged messages would be delivered again in ${namespacesOf(named).slice(0, mostNamed).join(', ')}`,
    because: `${effect}: the broker stores ${found.limit} gaps between acknowledgements, and ${lines.join(', ')}${more}`,
    remedy: remedyFor(found.limit, worst.gaps),
  };
};

const say = definePulsarCheck(
  'acknowledgements',
  'self',
  'the broker stores the acknowledgements of each subscription',
  'anything about the last minute, or about batches that are acknowledged in part',
);

/** No verdict if the gaps are unknown. */
export const evaluateAcknowledgements = (found: Gaps | undefined): readonly CheckVerdict[] => {
  if (found === undefined) return [];
  const premise = gapsPremise(found);
  const over = overLimit(found);
  if (premise === undefined || over.length === 0)
    return [say('pass', 'all are stored', premise?.because ?? 'no subscription is near the limit of gaps')];
  return [
    {
      ...say('degraded', 'too many gaps', premise.because),
      remedy: premise.remedy,
      parts: namespacesOf(over),
    },
  ];
};
