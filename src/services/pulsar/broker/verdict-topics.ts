/** Turns the brokers' reports on single topics into check results. Each names the affected namespaces. Pure. */

import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import type { Stuck, Topics } from './stuck-topics.ts';
import { holdsPolicies, namespaceOf } from './topic-stats.ts';

export interface Hindrances {
  /** Why a broker would deny the agent access. */
  readonly denied: string;
  /** A fault of another service that holds the brokers up. */
  readonly cause?: string | undefined;
}

/** The findings by broker; undefined if the brokers could not be read from ZooKeeper. */
type Brokers = ReadonlyMap<string, Topics> | undefined;

const lineOf = ({ topic, subscription, because }: Stuck): string =>
  holdsPolicies(topic)
    ? `no topic of ${namespaceOf(topic)} can be loaded, because its topic policies cannot be read: ${because}`
    : `${topic}${subscription === undefined ? '' : `, subscription ${subscription}`}: ${because}`;

const evaluateFindings = (
  say: ReturnType<typeof definePulsarCheck>,
  { label, remedyOf }: { readonly label: string; readonly remedyOf: (first: Stuck) => string },
  brokers: Brokers,
  { denied, cause }: Hindrances,
): CheckVerdict => {
  if (brokers === undefined)
    return say('unknown', 'not told', 'the list of brokers could not be read from ZooKeeper');
  const asked = [...brokers.values()].filter((one) => one.kind === 'asked');
  const stuck = [
    ...new Map(asked.flatMap((one) => one.stuck).map((one) => [one.topic, one])).values(),
  ].toSorted((a, b) => Number(holdsPolicies(b.topic)) - Number(holdsPolicies(a.topic)));
  const [first] = stuck;
  const lines = stuck.slice(0, 3).map(lineOf).join('; ');
  if (first !== undefined && cause !== undefined)
    return say('unknown', 'held up by others', `${cause}; ${lines}`);
  if (first !== undefined)
    return {
      ...say('fail', `${stuck.length} ${label}`, `${lines}; ${remedyOf(first)}`),
      parts: [...new Set(stuck.map(({ topic }) => namespaceOf(topic)))],
    };
  const unreported = [...brokers].flatMap(([name, one]) =>
    one.kind === 'asked' ? [] : [`${name}: ${one.kind === 'barred' ? denied : one.because}`],
  );
  if (unreported.length > 0 || asked.length === 0)
    return say('unknown', 'not told', unreported.join('; ') || 'ZooKeeper lists no broker');
  const untried = asked.reduce((sum, one) => sum + one.untried, 0);
  const rest = untried === 0 ? '' : `; ${untried} more are left to later checks`;
  return say('pass', `none ${label}`, `asked from this host: ${[...brokers.keys()].join(', ')}${rest}`);
};

const stuckRemedy = ({ topic, isLost }: Stuck): string => {
  if (!holdsPolicies(topic))
    return 'unload it: pulsar-admin topics unload TOPIC; if it stays unreadable, that ledger is lost or its bookies are down';
  const recreate = `pulsar-admin topics delete --force ${topic} drops the policies of single topics there; first give the namespace a retention that covers theirs, and afterwards set them again; its topics can take a minute to load`;
  return isLost
    ? recreate
    : `bring back any bookie that is down or slow; only if that ledger is lost, ${recreate}`;
};

export const evaluateTopics = (brokers: Brokers, hindrances: Hindrances): CheckVerdict =>
  evaluateFindings(
    definePulsarCheck(
      'topics',
      'write',
      'no topic with a backlog or pending writes is stuck',
      'anything about other topics, or about the last minute',
    ),
    { label: 'stuck', remedyOf: stuckRemedy },
    brokers,
    hindrances,
  );

const quotaRemedy = (): string =>
  'producers are refused: let the consumers catch up (pulsar-admin topics stats TOPIC names them), or raise the backlog quota';

export const evaluateQuotas = (brokers: Brokers, { denied }: Hindrances): CheckVerdict =>
  evaluateFindings(
    definePulsarCheck(
      'quotas',
      'write',
      'no backlog quota blocks producers',
      'anything about topics that are not loaded, or about the last minute',
    ),
    { label: 'blocked', remedyOf: quotaRemedy },
    brokers,
    { denied },
  );
