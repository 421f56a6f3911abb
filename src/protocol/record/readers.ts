/** Tells the read replicas from the voters: they are the members beyond `cluster.expected` (docs/read-replicas.md). Pure. */
import type { AgentConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Member } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import { newestVoters } from './voters/listed.ts';

type Config = Pick<AgentConfig, 'cluster'>;

/** Whether a member, by default this host, is a read replica. A new host is one until it gets a vote. */
export const isReader = (
  { cluster }: Config,
  { roles, identity }: Pick<Facts, 'roles' | 'identity'>,
  instance = lastKnown(identity)?.value.instance,
): boolean => {
  const record = lastKnown(roles)?.value;
  if (cluster.readReplicas !== true || record === undefined || instance === undefined) return false;
  return newestVoters(record)?.members.every((voter) => voter.instance !== instance) === true;
};

/** `count` members in as many zones as possible. Within a zone, the earlier ones come first. */
export const spreadOverZones = (members: readonly Member[], count: number): readonly Member[] => {
  const zones = Map.groupBy(members, ({ zone }) => zone);
  const rankOf = (member: Member): number => zones.get(member.zone)?.indexOf(member) ?? 0;
  const picked = members.toSorted((a, b) => rankOf(a) - rankOf(b)).slice(0, count);
  return members.filter((member) => picked.includes(member));
};
