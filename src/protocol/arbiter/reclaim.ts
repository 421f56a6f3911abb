/**
 * Handles a primary that Orchestrator declared dead but that is writable. The recovery has moved every replica below a successor,
 * which does not claim while the primary lives (the claim rule). The primary resolves this by claiming a new epoch, because
 * replicas replicate from the holder of the highest one (the reactivation rule in docs/internals/protocol.md). Pure.
 */
import type { ServerAddress } from '../../model/arbiter.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { isHere, nameAt } from '../terms/address.ts';
import { freshServer } from '../terms/server-report.ts';
import type { Advice, RoleInput } from '../terms/types.ts';
import { isTerminatedAt, provedByVoters } from '../terms/voters.ts';
import { untilFreshView } from './objections.ts';
import { currentRecovery, isRunning, successorOf } from './recoveries.ts';

const publishedAt = (input: RoleInput, entry: VotersEntry, { host }: ServerAddress) => {
  const voter = entry.members.find(({ address }) => address === host);
  return freshServer(input, voter?.instance);
};

/**
 * Claims a new epoch on the writable primary. Undefined while no recovery names another host. The new epoch makes the primary
 * read-only until it is activated. To keep that to about a second, the primary claims only when all conditions for activation hold.
 */
export const reclaim = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): Advice | undefined => {
  const { arbiter } = input;
  if (arbiter?.kind !== 'known') return undefined;
  const view = arbiter.value;
  const recovery = currentRecovery(input, record, view);
  // A takeover makes the old primary read-only itself. But even an acknowledged recovery or takeover names a successor.
  // Unless an epoch rules that host out, it would claim with stale data as soon as this agent stops answering.
  if (recovery === undefined || (recovery.kind === 'takeover' && !recovery.acknowledged)) return undefined;
  const successor = successorOf(recovery);
  if (successor === undefined || isHere(input, successor)) return undefined;
  // Until the recovery is settled, the replicas stay below a successor that will never report.
  const isLost = !recovery.acknowledged && isTerminatedAt(input, successor.host);
  const activatesAtOnce =
    (isLost || publishedAt(input, entry, successor).readOnly === true) &&
    !view.recoveries.some(isRunning) &&
    untilFreshView(input, view) === undefined &&
    provedByVoters(input, entry, top.epoch) !== undefined;
  if (!activatesAtOnce) return undefined;
  const claim = {
    recoveryUid: null,
    reason: 'the writer lived',
    because: `recovery ${recovery.uid} moved the replicas to ${nameAt(input, successor.host)}, and this server is still alive and writable`,
    reclaims: true,
  } as const;
  return { kind: 'claim', claim };
};
