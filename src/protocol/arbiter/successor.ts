/** Finds out whether a recovery makes this host the next primary (the claim rule in docs/internals/protocol.md). Pure. */

import type { ArbiterView, SeenRecovery } from '../../model/arbiter.ts';
import type { ClaimEntry, RoleRecord, VotersEntry } from '../../model/roles.ts';
import { lastActivated } from '../record/epochs.ts';
import { addressOf, isHere, nameAt } from '../terms/address.ts';
import { freshServer } from '../terms/server-report.ts';
import { type Advice, type RoleInput, type WaitDecision, wait } from '../terms/types.ts';
import { isGone, recordStatusOf } from '../terms/voters.ts';
import { untilFreshView } from './objections.ts';
import { currentRecovery, isSourceOfAll, successorOf } from './recoveries.ts';

/**
 * Waits while the recorded primary's own agent reports its server writable. That primary did not die, and a claim would lose
 * its newer writes. A takeover counts as undone only when Orchestrator also sees the old primary writable.
 */
const stillServes = (
  input: RoleInput,
  record: RoleRecord,
  view: ArbiterView,
  { kind }: SeenRecovery,
): WaitDecision | undefined => {
  const opened = lastActivated(record);
  if (opened === undefined) return undefined;
  const status = recordStatusOf(input, opened.holder.instance);
  const { readOnly, server } = freshServer(input, opened.holder.instance);
  if (status === undefined || server !== opened.holder.server || readOnly !== false) return undefined;
  const address = addressOf(input, opened.holder.instance) ?? '';
  const seen = view.servers.find((s) => s.address.host === address);
  if (kind === 'takeover' && seen?.readOnly !== false) return undefined;
  return wait(
    `the server of ${nameAt(input, address)} is read-only or unreachable`,
    [nameAt(input, address)],
    'its own agent reports it writable: it did not fail, and a failover would lose its newer writes',
  );
};

const claimBy = (input: RoleInput, top: ClaimEntry, recovery: SeenRecovery): Advice => {
  const orphan = successorOf(recovery) === undefined;
  const failed = nameAt(input, recovery.failed.host);
  const takeover = recovery.kind === 'takeover';
  // To Orchestrator, a primary that has crashed and is back read-only looks like that of a planned takeover.
  const { outage } = input.election ?? {};
  const unplanned = takeover && outage?.epoch === top.epoch && outage.hasFailed === true;
  const kind = takeover && !unplanned ? 'takeover from' : 'recovery of';
  const reason = orphan ? `orphaned ${kind} ${failed}` : `${kind} ${failed}`;
  const because = `${reason} (${recovery.uid}) makes this server the next primary`;
  return { kind: 'claim', claim: { recoveryUid: recovery.uid, reason, takeover, unplanned, because } };
};

/** A running recovery without a successor allows a claim only if its raft leader died and all others replicate from this server. */
const isOrphanHere = (
  input: RoleInput,
  entry: VotersEntry,
  view: ArbiterView,
  recovery: SeenRecovery,
): boolean =>
  successorOf(recovery) === undefined &&
  recovery.orphaned === true &&
  isSourceOfAll(
    input,
    view,
    entry.members.map((voter) => voter.address),
  );

/** Whether the successor that Orchestrator chose is gone for good, so no host waits for it. */
const isLost = (input: RoleInput, entry: VotersEntry, recovery: SeenRecovery): boolean => {
  const host = successorOf(recovery)?.host;
  const voter = entry.members.find((member) => member.address === host);
  return voter !== undefined && isGone(input, voter.instance);
};

export const successor = (
  input: RoleInput,
  record: RoleRecord,
  entry: VotersEntry,
  top: ClaimEntry,
): Advice | 'another host' | undefined => {
  const { arbiter } = input;
  // If a recovery names a passive server, the agents elect another. One that is writable already may have new commits.
  const declines = input.local.passive !== undefined && !input.local.open;
  if (arbiter?.kind !== 'known' || declines) return undefined;
  const view = arbiter.value;
  const recovery = currentRecovery(input, record, view);
  if (recovery === undefined || isLost(input, entry, recovery)) return undefined;
  if (!isHere(input, successorOf(recovery)) && !isOrphanHere(input, entry, view, recovery))
    return 'another host';
  return (
    untilFreshView(input, view) ?? stillServes(input, record, view, recovery) ?? claimBy(input, top, recovery)
  );
};
