/** Observes what tells a broker's own fault from a shared one: the canary's ledgers, and the other brokers. */

import type { BaseFacts, ProfileInput } from '../../../engine/profile/profile.ts';
import type { Lines } from '../../../host/tcp/port.ts';
import { withDeadline } from '../../../lib/deadline.ts';
import type { CallContext } from '../../../model/call.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { Canary } from '../../common/canary.ts';
import { needsCanary } from '../../common/desired-canary.ts';
import { isRegistered } from '../bookkeeper/registry.ts';
import { type Reached, readMore } from '../zookeeper/reach.ts';
import { walkAt } from '../zookeeper/walk.ts';
import { messageCanary } from './canary.ts';
import { findLostParts } from './canary-ledgers.ts';
import { trialOf } from './canary-topics.ts';
import { brokerReport } from './desired-mending.ts';
import { refusalNote } from './desired-refusal.ts';
import { brokerIn, brokerPath, metadataOf, type Observed } from './observed.ts';
import { type BrokerOptions, clusterOf } from './options.ts';
import { isAt } from './verdict-messages.ts';

const tryBrokers = async (
  names: readonly string[],
  base: BaseFacts,
  { zookeeper, lines }: { readonly zookeeper: Reached; readonly lines: Lines },
  ctx: CallContext,
): Promise<readonly Canary['kind'][]> => {
  const nodes = await readMore(lines, zookeeper, ctx)({ data: names.map(brokerPath) });
  const tried = names.map((name) =>
    messageCanary(lines, brokerIn(nodes, name), trialOf(base, name, zookeeper.nodes), ctx),
  );
  return (await Promise.all(tried)).map(({ kind }) => kind);
};

/** Asks nothing in a healthy cluster, nor while ZooKeeper or too many bookies are missing. */
export const observeCauses = async (
  input: ProfileInput<BrokerOptions>,
  base: BaseFacts,
  { zookeeper, version, unit }: Observed,
  lines: Lines,
  ctx: CallContext,
): Promise<Pick<Observed, 'lostParts' | 'others'>> => {
  const { service, options } = input;
  const metadata = metadataOf(zookeeper, clusterOf(input));
  const self = lastKnown(base.identity)?.value;
  if (!metadata || !zookeeper.from || !self || version.kind === 'unknown') return {};
  const { bookies, brokers } = metadata;
  const mayBeLost =
    needsCanary(service, base.state, unit) ||
    bookies.known.filter((id) => !isRegistered(id, bookies)).length >= options.write_quorum ||
    base.peers.some(({ status }) => brokerReport.anyAge(status, service).canaryLost);
  if (!mayBeLost || bookies.writable.length < options.ensemble) return {};
  const names = brokers.filter((name) => !isAt(name, self.address));
  const [lostParts, others] = await Promise.all([
    walkAt(lines, zookeeper.from, findLostParts(bookies), ctx),
    refusalNote(service).isEmpty(base.state)
      ? undefined
      : withDeadline(ctx, () => tryBrokers(names, base, { zookeeper, lines }, ctx)).catch(() => undefined),
  ]);
  return { ...(lostParts && { lostParts }), ...(others && { others }) };
};
