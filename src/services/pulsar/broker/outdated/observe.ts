/** Searches this broker's topics beside the cycles, because many topics take longer than a cycle may wait. */
import type { BaseFacts, ServicePorts } from '../../../../engine/profile/profile.ts';
import { withDeadline } from '../../../../lib/deadline.ts';
import type { CallContext } from '../../../../model/call.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { znodesAt } from '../../bookkeeper/copies/ledgers.ts';
import { adminOf } from '../check-topics.ts';
import { brokerIn, brokersPath, type Observed } from '../observed.ts';
import { agentToken } from '../token.ts';
import { topicsIn } from '../topic-stats.ts';
import { outdatedAmong } from './search.ts';

export interface Outdated {
  /** When the search began, Unix ms. */
  readonly at: number;
  readonly topics: readonly string[];
}

const limits = { ms: 30_000, maxBytes: 128 * 1024 ** 2 };
const waitMs = 300;

/** Such a namespace has no policies, and its topics keep nothing. */
const isHeartbeat = (topic: string): boolean => /^persistent:\/\/(pulsar|sla-monitor)\/.*:\d+\//.test(topic);

const search = async (
  base: BaseFacts,
  { zookeeper: { nodes, from } }: Observed,
  { lines }: ServicePorts,
): Promise<Outdated | undefined> => {
  const { signal } = new AbortController();
  const name = nodes?.children[brokersPath]?.find((one) => brokerIn(nodes, one) !== undefined) ?? '';
  const admin = adminOf(lines, { nodes, name }, agentToken(base), { signal, deadlineMs: limits.ms });
  const answer = await admin?.('GET', 'broker-stats/topics', limits);
  if (answer?.status !== 200 || from === undefined) return undefined;
  const loaded = topicsIn(JSON.parse(answer.body || '{}'))
    .map(([topic]) => topic)
    .filter((topic) => !isHeartbeat(topic));
  return { at: base.at.wall, topics: await outdatedAmong(loaded, znodesAt(lines, from, signal)) };
};

/** By instance. */
const searches = new Map<string | undefined, Promise<Outdated | undefined>>();

/** Undefined while the search runs, or if it has failed. Each result is returned once. */
export const observeOutdated = async (
  base: BaseFacts,
  seen: Observed,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<Outdated | undefined> => {
  const key = lastKnown(base.identity)?.value.instance;
  const running = searches.get(key) ?? search(base, seen, ports).catch(() => undefined);
  searches.set(key, running);
  try {
    const found = await withDeadline({ ...ctx, deadlineMs: waitMs }, () => running);
    searches.delete(key);
    return found;
  } catch {
    return undefined;
  }
};
