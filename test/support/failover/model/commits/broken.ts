/** The successor rule of docs/internals/protocol.md, switched off or broken in one part, with the histories in which that part counts. */

import type * as fc from 'fast-check';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { decideInSync } from '../../../../../src/protocol/durability/in-sync/decide.ts';
import type { RoleInput } from '../../../../../src/protocol/terms/types.ts';
import type { CommitHistory } from './events.ts';
import {
  bystanders,
  departures,
  hastyPromotions,
  secondLosses,
  soleReceivers,
  unnoticedReturns,
} from './histories.ts';
import { type CommitRules, commitRules } from './world.ts';

const shown = (change: (input: RoleInput) => RoleInput): CommitRules => ({
  ...commitRules,
  decide: (input) => commitRules.decide(change(input)),
});

/** A read-only server's agent is shown another record. */
const recorded = (change: (record: RoleRecord) => Partial<RoleRecord>): CommitRules =>
  shown((input) => {
    const { roles, local } = input;
    if (roles.kind === 'unknown' || local.open) return input;
    return { ...input, roles: { ...roles, value: { ...roles.value, ...change(roles.value) } } };
  });

/** Only the successor applies its relay log, and nothing holds Orchestrator back. */
export const withoutTheRule: CommitRules = { ...shown(({ durability: _, ...input }) => input), holds: false };

export const withoutTheHook: CommitRules = { ...commitRules, holds: false };

export const broken: { readonly [part: string]: readonly [CommitRules, fc.Arbitrary<CommitHistory>] } = {
  'a replica that has restarted counts as a witness': [
    { ...commitRules, marks: () => ['always the same'] },
    secondLosses(['host reboots', 'mysqld dies', 'replication is restarted']),
  ],
  'one witness too few is enough': [
    recorded(({ writers }) => ({ writers: writers.map((entry) => ({ ...entry, lossless: { acks: 2 } })) })),
    secondLosses(['host reboots']),
  ],
  'the proof is not repeated before the opening': [
    recorded(({ writers }) => ({ writers: writers.map((entry) => ({ ...entry, unproved: 'takeover' })) })),
    hastyPromotions(),
  ],
  'no witness has to catch up after a voter has left': [
    recorded(({ voters }) => ({ voters: voters.slice(-1) })),
    departures(),
  ],
  'a replica leaves the in-sync set without being locked out': [
    {
      ...commitRules,
      inSync: (input, primary, since) => {
        const decision = decideInSync(
          input,
          { ...primary, shutOut: input.durability?.inSync?.set?.muted ?? [] },
          since,
        );
        return decision && { ...decision, toLock: [] };
      },
    },
    unnoticedReturns(),
  ],
  'a replica leaves the in-sync set before another has its commits': [
    {
      ...commitRules,
      inSync: (input, primary, since) => decideInSync(input, { ...primary, position: '' }, since),
    },
    soleReceivers(),
  ],
  'a host that is no voter acknowledges': [{ ...commitRules, onlyVotersAcknowledge: false }, bystanders()],
};
