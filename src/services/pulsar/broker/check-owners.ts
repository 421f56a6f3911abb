/** The check `owners`. A dead broker keeps its topics, and gets new ones, until its session in ZooKeeper expires. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Lines } from '../../../host/tcp/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { CheckVerdict } from '../../common/check-verdict.ts';
import { definePulsarCheck } from '../define-check.ts';
import { readMore } from '../zookeeper/reach.ts';
import { talkTo } from './canary.ts';
import { brokerIn, brokerPath, brokersPath, type Observed } from './observed.ts';
import { agentToken } from './token.ts';
import { answersOf, brokerHosts, isAt } from './verdict-messages.ts';

const say = definePulsarCheck(
  'owners',
  'quorum',
  'each other broker that ZooKeeper lists answers',
  'that it takes messages',
);

/** Greets only the brokers for which no agent vouches. Any answer will do. Without ZooKeeper, its own check says so. */
export const checkOwners = async (
  service: string,
  { base, lines, ctx }: { readonly base: BaseFacts; readonly lines: Lines; readonly ctx: CallContext },
  observed: Observed,
): Promise<readonly CheckVerdict[]> => {
  const hosts = brokerHosts(service, base, observed);
  const address = lastKnown(base.identity)?.value.address;
  const suspects = observed.zookeeper.nodes?.children[brokersPath]?.filter(
    (name) => !isAt(name, address ?? '') && answersOf(hosts, name) !== true,
  );
  const nodes =
    suspects && (await readMore(lines, observed.zookeeper, ctx)({ data: suspects.map(brokerPath) }));
  if (suspects === undefined || nodes === undefined) return [];
  const greeted = suspects
    .flatMap((name) => brokerIn(nodes, name) ?? [])
    .map(async (broker) => {
      const { kind } = await talkTo(lines, broker, agentToken(base), () => ({ kind: 'done' }), ctx);
      return kind === 'none' || kind === 'hangs' ? [broker.name] : [];
    });
  const dead = (await Promise.all(greeted)).flat().toSorted();
  if (dead.length === 0) return [say('pass', 'each answers', 'to its agent, or to this host')];
  const because = `topics still belong to ${dead.join(', ')}; a dead broker's move when its session in ZooKeeper expires (metadataStoreSessionTimeoutMillis)`;
  return [{ ...say('degraded', `${dead.length} without an answer`, because), parts: dead }];
};
