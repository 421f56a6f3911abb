/**
 * Refuses adopted data that has no GTIDs. Replication could neither pass it on nor notice that other servers lack it, so its
 * server gets no role. Pure.
 */

import type { Voter } from '../../model/roles.ts';
import { nameOfVoter } from '../record/digest.ts';
import { freshServer } from '../terms/server-report.ts';
import type { RefuseDecision, RoleInput } from '../terms/types.ts';

/** What is known of a voter's server, this host's own included. */
export const stateOf = (
  input: RoleInput,
  { instance }: Voter,
): { readonly blank?: boolean | undefined; readonly adopted: boolean } =>
  instance === input.self.instance ? input.local : freshServer(input, instance);

/** Undefined if none of these voters has such data. */
export const refuseWithoutGtids = (
  input: RoleInput,
  voters: readonly Voter[],
): RefuseDecision | undefined => {
  const withoutGtids = voters.filter((voter) => {
    const { adopted, blank } = stateOf(input, voter);
    return adopted && blank === true;
  });
  return withoutGtids.length === 0
    ? undefined
    : {
        kind: 'refuse',
        exit: 'refused',
        because: `the adopted data on ${withoutGtids.map(nameOfVoter).join(', ')} has no GTIDs, so it cannot be replicated`,
        remedy:
          'dump it, move the data directory away so that the server starts blank, and load the dump into the primary once the cluster has one',
      };
};
