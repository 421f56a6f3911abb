/** What a crashed primary's agent can tell about its replacement, from the record and the other voters. Pure. */

import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Facts } from '../../../model/facts.ts';
import { type PeerStatus, peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { ClaimEntry } from '../../../model/roles.ts';
import { quorumOf } from '../../../protocol/record/digest.ts';
import { highestClaim, lastActivated } from '../../../protocol/record/epochs.ts';
import { clusterPause } from '../../../protocol/record/pause.ts';
import { knownVoters } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { Input } from '../options.ts';

const isSelf = ({ identity }: BaseFacts, instance: string | undefined): boolean =>
  instance === lastKnown(identity)?.value.instance;

/** The statuses of the other voters whose agents answer. */
export const otherVoters = (facts: BaseFacts): readonly PeerStatus[] =>
  knownVoters(facts).flatMap(({ instance }) =>
    isSelf(facts, instance) ? [] : (peerStatus(facts, instance) ?? []),
  );

const hasMajority = (facts: BaseFacts): boolean =>
  otherVoters(facts).length + 1 >= quorumOf(knownVoters(facts).length);

/** Neither a majority nor the store says that this host is still the primary. Its server could then do nothing for anybody. */
export const isCutOff = (facts: BaseFacts): boolean => {
  const { roles } = facts;
  const isHolder = roles.kind === 'known' && isSelf(facts, highestClaim(roles.value)?.holder.instance);
  return knownVoters(facts).length > 0 && !hasMajority(facts) && !isHolder;
};

/** Changes while another host that has claimed advances: a replica applies its backlog, or an epoch is activated. */
export const failoverProgress = (service: string, facts: BaseFacts): string => {
  const record = lastKnown(facts.roles)?.value;
  if (record === undefined || isSelf(facts, highestClaim(record)?.holder.instance)) return '';
  const left = otherVoters(facts).flatMap(
    (status) => serverReport.fresh(status, service).backlog?.transactionsLeft ?? [],
  );
  return [lastActivated(record)?.epoch, ...left].join(' ');
};

/** Whether another host has claimed a later epoch, or the others are about to elect one that can commit without this server. */
export const expectsSuccessor = (
  { service, options }: Pick<Input, 'service' | 'options'>,
  facts: Facts,
  held: ClaimEntry,
  top: ClaimEntry,
): boolean => {
  const { roles, election, at } = facts;
  const others = otherVoters(facts);
  if (others.some(({ acknowledged = 0 }) => acknowledged > top.epoch)) return true;
  if (top.holder.instance !== held.holder.instance) return true;
  const isAllowed = election !== undefined && election.forbidden === undefined && !clusterPause(roles, at);
  if (roles.kind === 'unknown' || !isAllowed) return false;
  if (!hasMajority(facts)) return true;
  if (options.crash_failover === false) return false;
  const witnesses = others.filter(
    (status) => serverReport.fresh(status, service).durability?.witness?.epoch === held.epoch,
  );
  return witnesses.length > (held.lossless?.acks ?? 1) && witnesses.some(({ paused }) => !paused);
};
