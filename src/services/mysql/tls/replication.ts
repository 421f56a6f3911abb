/** Decides which TLS options a replica's receiver is to have, and when wrong ones are corrected. Pure. */

import { peerStatus } from '../../../model/peer.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import type { SourceTls } from '../dialect/tls.ts';
import { followingNote, renewalNote } from '../notes.ts';
import type { ReplicationState } from '../observed.ts';
import { isDelayed } from '../readers/choice.ts';
import type { ReplicaContext, RoleContext } from '../replication/desired/context.ts';
import { errantNow } from '../replication/desired/errant.ts';
import { takeover } from '../replication/desired/repointed.ts';
import { isPrimaryWritable } from '../replication/desired/stranded.ts';
import { isRequiredBySettings } from './mode.ts';
import { isPlain, memberTlsIn } from './published.ts';

/** Undefined: the options are left as they are. */
export const sourceTls = ({ input, facts, tls }: RoleContext, address: string): SourceTls | undefined => {
  if (tls === undefined) return isRequiredBySettings(input.options.settings) ? 'encrypted' : undefined;
  const source = facts.peers.find((peer) => peer.address === address)?.status?.services;
  const verifies = isPlain(source) ? 'none' : tls.own.verifies;
  return { verifies, presents: verifies !== 'none' && tls.plan.certificate?.isClient === true };
};

const differs = ({ tls }: ReplicationState, wanted: SourceTls, isRequired: boolean): boolean => {
  if (tls === undefined) return isRequired || wanted === 'encrypted' || wanted.verifies !== 'none';
  return wanted !== 'encrypted' && (tls.verifies !== wanted.verifies || tls.presents !== wanted.presents);
};

/** Replicas change one after another, so that one is always there to acknowledge commits. */
const hasTurn = ({ facts, present, tls }: ReplicaContext, wanted: SourceTls): boolean =>
  wanted !== 'encrypted' &&
  // Encryption alone can wait for the next connection.
  (wanted.verifies !== 'none' || present.server.replication?.tls !== undefined) &&
  facts.peers.every(({ instance, status }) => {
    const other = memberTlsIn(status?.services);
    if (instance > present.role.self.instance || (other?.leaves && !tls?.own.leaves)) return true;
    return (other?.replicates ?? wanted.verifies) === wanted.verifies;
  });

/**
 * Why replication must be set up again now; undefined if not. Orchestrator's takeover gives the old primary no verification.
 * A replica of a primary that may be lost is left alone: as it is, it can vouch for the commits that it acknowledged.
 */
export const wrongTls = (follow: ReplicaContext): string | undefined => {
  const { input, facts, present, decision } = follow;
  const { replication } = present.server;
  const wanted = sourceTls(follow, decision.address);
  if (replication === undefined || wanted === undefined) return undefined;
  if (!differs(replication, wanted, isRequiredBySettings(input.options.settings))) return undefined;
  const { io, sql, error, lagSeconds = Number.POSITIVE_INFINITY } = replication;
  const isOfEpoch = ({ epoch }: { readonly epoch: number | undefined }): boolean => epoch === decision.epoch;
  const isWritable = isPrimaryWritable(follow);
  // A new primary may wait for this replica before it becomes writable.
  const isAwaited =
    !isOfEpoch(followingNote(input.service).read(facts.state)) &&
    serverReport.fresh(peerStatus(present.role, decision.writer.instance), input.service).readOnly === true;
  const isDue =
    io === 'running'
      ? isWritable &&
        (lagSeconds <= 1 || isDelayed(follow)) &&
        hasTurn(follow, wanted) &&
        takeover(follow, present.role.arbiter) === undefined
      : (isWritable || isAwaited) &&
        sql === 'running' &&
        (error !== '' || isOfEpoch(renewalNote(input.service).read(facts.state)));
  return isDue && errantNow(follow).length === 0
    ? `its receiver has other TLS options than it needs for ${decision.address}`
    : undefined;
};
