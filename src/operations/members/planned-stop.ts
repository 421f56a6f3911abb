/** Whether a server that is about to stop should wait to leave the in-sync set (the in-sync rule in docs/internals/protocol.md). Pure. */

import type { Facts } from '../../model/facts.ts';
import { peerStatus } from '../../model/peer.ts';
import { lastKnown } from '../../model/reading.ts';
import { activeEpoch } from '../../protocol/record/epochs.ts';
import { voterIds } from '../../protocol/record/voters/listed.ts';
import { isMoving } from '../../protocol/succession/election/outage.ts';
import { serverIn, serverReport, serviceOf } from '../../protocol/terms/server-report.ts';

export type StopStep =
  | { readonly kind: 'wait' }
  /** `isNeeded`: waiting would not help, but commits or a failover may miss the server. */
  | { readonly kind: 'go'; readonly because: string; readonly isNeeded?: true };

const go = (because: string): StopStep => ({ kind: 'go', because });
const goNeeded = (because: string): StopStep => ({ kind: 'go', because, isNeeded: true });

/** `since`: when the stop began, ms since boot. What was read before that says nothing about who is in sync now. */
export const stopStep = (facts: Facts, since: number): StopStep => {
  const opened = activeEpoch(facts);
  const self = lastKnown(facts.identity)?.value.instance ?? '';
  const service = serviceOf({ services: facts.published ?? {} });
  const voters = voterIds(facts);
  if (opened?.lossless === undefined || service === undefined || !voters.includes(self))
    return go('no commit waits for this server');
  const primary = opened.holder.instance;
  if (primary === self) return goNeeded('this server is the primary');
  if ((facts.peersAsked ?? 0) < since) return { kind: 'wait' };

  const { set, unfit } = serverIn(facts.published).inSync ?? {};
  const { out = [], muted = [] } = set?.epoch === opened.epoch ? set : {};
  // Until the primary can see why, it would take a fit server back.
  if (out.includes(self)) return unfit === undefined ? { kind: 'wait' } : go('it has left the in-sync set');

  const reportOf = (instance: string) => serverReport.anyAge(peerStatus(facts, instance), service);
  if (isMoving(facts) || reportOf(primary).readOnly !== false)
    return goNeeded('it stays in the in-sync set, because no primary takes writes');
  const staying = voters.filter((one) => {
    const { inSync, readOnly } = reportOf(one);
    return readOnly === true && inSync?.unfit === undefined && !muted.includes(one);
  });
  return staying.length < opened.lossless.acks
    ? goNeeded('it stays in the in-sync set, because too few other replicas are in sync')
    : { kind: 'wait' };
};
