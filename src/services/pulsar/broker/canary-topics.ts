/**
 * The topics of the brokers' canary. They are a fixed set in one ordinary namespace, so replaced hosts leave nothing behind. A
 * broker takes the first one that no other broker owns. Pure.
 */

import { sha256 } from '../../../lib/sha256.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Znodes } from '../zookeeper/znodes.ts';
import { agentToken } from './token.ts';

/** Every cluster has this tenant. Brokers treat only `pulsar/system` and their heartbeat namespaces specially. */
export const canaryNamespace = 'pulsar/hostkeel';
export const canaryPoliciesPath: string = `/admin/policies/${canaryNamespace}`;

const bundles = 128;
const topics = 256;
const lookups = 32;

/** Only what keeps the topics available and small. All else follows the broker's settings, which are on trial. */
export const canaryPolicies = (cluster: string): object => ({
  replication_clusters: [cluster],
  bundles: { numBundles: bundles },
  autoTopicCreationOverride: { allowAutoTopicCreation: true, topicType: 'non-partitioned' },
  max_topics_per_namespace: 0,
  inactive_topic_policies: {
    inactiveTopicDeleteMode: 'delete_when_no_subscriptions',
    maxInactiveDurationSeconds: 60,
    deleteWhileInactive: false,
  },
  retention_policies: { retentionTimeInMinutes: 0, retentionSizeInMB: 0 },
  compaction_threshold: 0,
});

/** Whether the canary's namespace is missing. `nodes` were read with `canaryPoliciesPath`. False while ZooKeeper cannot be read. */
export const lacksCanaryNamespace = (nodes: Znodes | undefined): boolean =>
  nodes !== undefined && nodes.data[canaryPoliciesPath] === undefined;

/** For the canary of the broker of that name. */
export const trialOf = (facts: Pick<Facts, 'at' | 'secrets'>, name: string, nodes: Znodes | undefined) => ({
  wall: facts.at.wall,
  token: agentToken(facts),
  topics: canaryTopics(name, nodes),
});

/** The canary's topics, in the order in which they are tried on this broker. */
export const canaryTopics = (name: string, nodes: Znodes | undefined): readonly string[] => {
  if (lacksCanaryNamespace(nodes)) return [];
  const first = Number.parseInt(sha256(name).slice(0, 4), 16);
  return Array.from(
    { length: lookups },
    (_, at) => `persistent://${canaryNamespace}/canary-${(first + at) % topics}`,
  );
};
