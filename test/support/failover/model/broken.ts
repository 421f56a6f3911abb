/** The rules of docs/internals/protocol.md, each broken once: by what an agent is shown, or by what is done with its decision. */

import { known } from '../../../../src/model/reading.ts';
import type { RoleDecision, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { houseRules, type Rules } from './world.ts';

const shown = (change: (input: RoleInput) => RoleInput): Rules => ({
  ...houseRules,
  decide: (input) => houseRules.decide(change(input)),
});

const done = (change: (decision: RoleDecision, input: RoleInput) => RoleDecision): Rules => ({
  ...houseRules,
  decide: (input) => change(houseRules.decide(input), input),
});

/** Changes only the decisions for a read-only server, not those for a writable one. */
const whileClosed =
  (change: (input: RoleInput) => RoleInput) =>
  (input: RoleInput): RoleInput =>
    input.local.open ? input : change(input);

const withoutArbiter = ({ arbiter: _, ...input }: RoleInput): RoleInput => input;

const namedInAll = (input: RoleInput): RoleInput => {
  if (input.arbiter?.kind !== 'known') return input;
  const { value, at } = input.arbiter;
  const successor = { host: input.self.address, port: 3306 };
  const recoveries = value.recoveries.map((r) => ({ ...r, successor, endedAt: 'then', successful: true }));
  return { ...input, arbiter: known({ ...value, recoveries }, at) };
};

const neverNoted = ({ opening: _, ...input }: RoleInput): RoleInput => withoutArbiter(input);

const absentIsTerminated = (input: RoleInput): RoleInput => {
  if (input.members.kind !== 'known') return input;
  const { value, at } = input.members;
  const members = value.members.map((member) =>
    member.lifecycle === 'gone' ? { ...member, machine: 'terminated' as const } : member,
  );
  return { ...input, members: known({ ...value, members }, at) };
};

/** Only where no table proves a lease is one bounded by what the voters remember. */
export const forgetfulVoters: Rules = { ...houseRules, remembersProofs: false };

export const broken: { readonly [rule: string]: Rules } = {
  'claim rule: whoever sees a recovery claims': shown(namedInAll),
  'claim rule: a claimant may lack what the highest epoch began with': shown((input) => ({
    ...input,
    gtid: { ...input.gtid, contains: () => true },
  })),
  'activation rule: what was received counts as applied': shown((input) => ({
    ...input,
    local: { ...input.local, received: 'applied', receives: false },
  })),
  'activation rule: the arbiter is not asked before an opening': shown(whileClosed(withoutArbiter)),
  'reactivation rule: a read-only of somebody else is undone at once': shown(whileClosed(neverNoted)),
  'fencing rule: nothing closes': {
    ...done((decision) =>
      decision.kind === 'close' ? { kind: 'wait', until: '', for: [], because: '' } : decision,
    ),
    leaseCloses: false,
  },
  'lease rule: the fence wait is skipped': shown((input) =>
    input.claimed === undefined
      ? input
      : { ...input, claimed: { ...input.claimed, mono: Number.NEGATIVE_INFINITY } },
  ),
  'lease rule: absence from the list proves a writer closed': {
    ...shown(absentIsTerminated),
    // The shorter lease has nearly always ended by the claim.
    isSlow: true,
  },
};
