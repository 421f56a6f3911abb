/**
 * Claims without a recovery, when the highest epoch was never activated and its holder will not activate it. The voter with the
 * most transactions claims (the claim rule in docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, Voter, VotersEntry } from '../../../model/roles.ts';
import { isOutdatedClaim } from '../../record/change-over.ts';
import { nameOfVoter, quorumOf } from '../../record/digest.ts';
import { sameHolder } from '../../record/epochs.ts';
import { freshServer } from '../../terms/server-report.ts';
import { type Claim, type RoleDecision, type RoleInput, wait } from '../../terms/types.ts';
import { hasOutdatedAgent, isGone, isPassive, recordStatusOf } from '../../terms/voters.ts';
import { claimOf, lacking } from './claimant.ts';
import { unproved } from './proved.ts';

/** Why the epoch's holder will never activate it; undefined if it still may. */
const givenUp = (input: RoleInput, record: RoleRecord, top: ClaimEntry): string | undefined => {
  const { epoch, holder } = top;
  if (isGone(input, holder.instance)) return `${holder.instance} is gone`;
  if (holder.instance === input.self.instance) return 'this instance has other data now';
  if (isOutdatedClaim(record, top, input.peers)) return `the agent of ${holder.instance} has to be upgraded`;
  const status = recordStatusOf(input, holder.instance);
  const reported = status?.holder !== undefined && sameHolder(status.holder, holder);
  if (reported && status.closedEpochs.includes(epoch)) return `${holder.instance} released it`;
  const { server } = freshServer(input, holder.instance);
  return server !== undefined && server !== holder.server
    ? `${holder.instance} has other data now`
    : undefined;
};

/** The claim that replaces an outdated agent's ends the same election. */
const electionOf = ({ elected, lostAt }: ClaimEntry): Pick<Claim, 'elected' | 'lostAt'> => ({
  ...(elected && { elected }),
  ...(lostAt && { lostAt: Date.parse(lostAt) }),
});

interface Candidate {
  readonly voter: Voter;
  readonly executed: string;
  readonly received: string | undefined;
}

const candidates = (input: RoleInput, entry: VotersEntry): readonly Candidate[] =>
  entry.members.flatMap((voter): readonly Candidate[] => {
    if (isGone(input, voter.instance)) return [];
    if (voter.instance === input.self.instance) {
      return [{ voter, executed: input.local.executed, received: 'applied' }];
    }
    if (recordStatusOf(input, voter.instance) === undefined) return [];
    const { executed, received } = freshServer(input, voter.instance);
    return executed === undefined ? [] : [{ voter, executed, received }];
  });

/** The voter whose GTID set contains all the others; the lowest id breaks a tie. Undefined if there is none. */
const greatest = (input: RoleInput, all: readonly Candidate[]): Voter | undefined =>
  all
    .filter((a) => all.every((b) => input.gtid.contains(a.executed, b.executed)))
    .map((a) => a.voter)
    .toSorted((a, b) => (a.instance < b.instance ? -1 : 1))[0];

/** The next step toward such a claim. Undefined while the holder of the highest epoch may still activate it. */
export const decideSuccession = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): RoleDecision | undefined => {
  const why = givenUp(input, record, top);
  if (why === undefined) return undefined;
  const next = `writer/${top.epoch + 1}`;
  const because = `epoch ${top.epoch} was never activated, and ${why}`;
  const proving = unproved(input, record, because);
  if (proving?.kind === 'drain' || (proving?.kind === 'fetch' && input.local.receives === true))
    return proving;
  const missing = lacking(input, top, because);
  if (missing !== undefined && missing.kind !== 'refuse') return missing;
  const all = candidates(input, entry);
  const needed = quorumOf(entry.members.length);
  if (all.length < needed) {
    const unreachable = entry.members.filter((voter) => !all.some((c) => c.voter === voter));
    return wait(`${needed} voters report their positions`, unreachable.map(nameOfVoter), because);
  }
  const busy = all.filter(({ received }) => received !== undefined && received !== 'applied');
  if (busy.length > 0) {
    const whom = busy.map(({ voter }) => nameOfVoter(voter));
    return wait('the other voters have applied what they received', whom, because);
  }
  const able = all.filter(
    ({ voter }) => !isPassive(input, voter.instance) && !hasOutdatedAgent(input, voter.instance),
  );
  if (able.length === 0) return wait('a replica may be promoted', ['the replicas'], because);
  const turn = greatest(input, able);
  if (turn === undefined) {
    return {
      kind: 'refuse',
      exit: 'refused',
      because: `${because}; no voter has all transactions: ${all.map((c) => `${nameOfVoter(c.voter)} ${c.executed}`).join('; ')}`,
      remedy:
        'replicate the missing transactions to one of the voters; only agent promote --writer-gone --give-up-transactions gives some up',
    };
  }
  if (turn.instance !== input.self.instance)
    return wait(`${next} is claimed`, [nameOfVoter(turn)], `${because}; it has the most transactions`);
  return (
    proving ??
    missing ??
    claimOf(input, record, entry, top, {
      recoveryUid: null,
      reason: why,
      ...(isOutdatedClaim(record, top, input.peers) && electionOf(top)),
      because: `${because}; this server has the most transactions`,
    })
  );
};
