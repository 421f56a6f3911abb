/** Finds the voters that take part in an election (the election rule in docs/internals/protocol.md). Pure. */

import type { PeerStatus } from '../../model/peer.ts';
import { staleAfterMs } from '../../model/report.ts';
import type { RoleRecord } from '../../model/roles.ts';
import { clusterStatuses } from '../record/epochs.ts';
import { newestVoters } from '../record/voters/listed.ts';
import { serverReport } from './server-report.ts';
import type { RoleInput } from './types.ts';

/** The statuses of the other voters whose agents answer. */
export const othersOf = (input: RoleInput, record: RoleRecord): readonly PeerStatus[] =>
  clusterStatuses(input.peers, input.cluster, input.incarnation).filter(
    ({ instance, ageMs = 0 }) =>
      ageMs <= staleAfterMs && newestVoters(record)?.members.some((voter) => voter.instance === instance),
  );

/**
 * Whether every voter's agent that answers takes part in elections. One whose option `failover` keeps it out would neither drain
 * for an election, nor hold its Orchestrator back.
 */
export const allTakePart = (input: RoleInput, record: RoleRecord): boolean =>
  input.election !== undefined &&
  othersOf(input, record).every((status) => {
    const { server, elects } = serverReport.anyAge(status, input.service);
    return status.ballot !== undefined || elects !== undefined || server === undefined;
  });
