/** Builds the input of the role decision from the facts, and from what the driver says of its server. Pure. */

import type { ProfileInput } from '../../../engine/profile/profile.ts';
import type { Facts, Writability } from '../../../model/facts.ts';
import type { PromotionDecision, PromotionRequest } from '../../../model/promotion.ts';
import { pauseInForce } from '../../../model/state.ts';
import { decideVoters } from '../../../protocol/record/voters/voters.ts';
import { decidePromotion } from '../../../protocol/succession/promotion/decide.ts';
import type { InSyncReport } from '../../../protocol/terms/in-sync-set.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { RoleInput } from '../../../protocol/terms/types.ts';
import { notedSet } from './in-sync.ts';
import { mayHaveForgotten } from './notes.ts';
import { acknowledgedIn } from './record-stage.ts';

const sinceOf = (seen: Writability | undefined): Pick<RoleInput['local'], 'openSince' | 'closedSince'> => {
  if (seen === undefined) return {};
  return seen.open ? { openSince: seen.since } : { closedSince: seen.since };
};

const inSyncOf = (facts: Facts, service: string): InSyncReport => {
  const set = notedSet(facts, service);
  return { ...(set && { set }), ...(mayHaveForgotten(facts, service) && { forgot: true }) };
};

type OfDriver = Pick<
  RoleInput,
  'incarnation' | 'self' | 'local' | 'opening' | 'release' | 'gtid' | 'durability'
>;

export const roleInputOf = (input: ProfileInput<unknown>, facts: Facts, own: OfDriver): RoleInput => ({
  ...own,
  ...(own.durability && { durability: { ...own.durability, inSync: inSyncOf(facts, input.service) } }),
  at: facts.at,
  service: input.service,
  cluster: input.config.cluster.name,
  local: {
    ...own.local,
    published: facts.published,
    failoverSlots: serverReport.own(facts, input.service).failoverSlots,
    ...sinceOf(facts.writability?.[input.service]),
    ...(serverReport.own(facts, input.service).lacks.length > 0 && { unequipped: true }),
    ...(serverReport.own(facts, input.service).nearlyFull && { nearlyFull: true }),
  },
  roles: facts.roles,
  voters: decideVoters(facts, input.config),
  members: facts.members,
  digest: facts.stability.digest,
  peers: facts.peers,
  ...(facts.peersAsked === undefined ? {} : { peersAsked: facts.peersAsked }),
  confirmation: facts.confirmation,
  ...acknowledgedIn(facts, own.incarnation),
  ...(facts.arbiter === undefined ? {} : { arbiter: facts.arbiter }),
  ...(facts.failedSwitchover === undefined ? {} : { failedSwitchover: facts.failedSwitchover }),
  ...(facts.claimed === undefined ? {} : { claimed: facts.claimed }),
  ...(facts.firstClaim === undefined ? {} : { firstClaim: facts.firstClaim }),
  ...(facts.promotion === undefined ? {} : { promotion: facts.promotion }),
  ...(facts.election === undefined ? {} : { election: facts.election }),
  ...(facts.switchover === undefined ? {} : { switchover: facts.switchover }),
  ...(facts.lease?.hasGate && { hasGate: true }),
  paused: pauseInForce(facts.state.pause, facts.at) !== undefined,
  unproved: input.config.cluster.provider === 'static',
  bootstrapTimeoutMs: input.config.cluster.bootstrapTimeoutMs,
  roleStore: input.config.roles.provider,
});

/** `present`: the input of the role decision, or the name of what is still missing. */
export const promotionOf = (
  present: { readonly role: RoleInput } | string,
  request: PromotionRequest,
): PromotionDecision =>
  typeof present === 'string'
    ? {
        kind: 'unknown',
        because: `${present} is not known`,
        remedy: 'see what this host lacks: agent explain',
      }
    : decidePromotion(present.role, request);
