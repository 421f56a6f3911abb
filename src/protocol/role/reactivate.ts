/**
 * Decides whether to reactivate the recorded primary after read_only was set on it. The agent assumes that somebody meant it (the
 * reactivation rule in docs/internals/protocol.md). Pure.
 */

import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { arbiter } from '../arbiter/rules.ts';
import { clusterStatuses } from '../record/epochs.ts';
import type { RoleInput } from '../terms/types.ts';
import { settledAfterMs } from '../terms/types.ts';

/** The wait after a failed switchover, ms. By then Orchestrator would list a new takeover. */
const undoneAfterMs = 5_000;

/** Whether a switchover made the server read-only, and the agent that ran it reports that it failed. */
export const isFailedSwitchover = (input: RoleInput, epoch: number): boolean =>
  input.failedSwitchover === epoch ||
  clusterStatuses(input.peers, input.cluster, input.incarnation).some(
    (status) => status.failedSwitchover === epoch,
  );

/** Why the server stays read-only; undefined once nothing suggests that anybody still wants that. */
export const staysReadOnly = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): string | undefined => {
  const { closedSince } = input.local;
  if (closedSince === undefined) return 'it is not known when';
  const forMs = input.at.mono - closedSince;
  const afterMs = isFailedSwitchover(input, top.epoch) ? undoneAfterMs : settledAfterMs;
  if (forMs < afterMs)
    return `${Math.floor(forMs / 1000)} s ago, and it is undone after ${afterMs / 1000} s at the earliest`;
  return arbiter.keepsReadOnly(input, record, entry, top);
};
