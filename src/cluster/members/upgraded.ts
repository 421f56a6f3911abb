/** Whether every member's agent has the present defaults, so that a cluster may change over to them. Pure. */

import type { Facts } from '../../model/facts.ts';
import type { PeerAnswer } from '../../model/peer.ts';

/** The peers that answer, and whose agent has to be upgraded. */
export const outdatedPeers = ({ peers }: Pick<Facts, 'peers'>): readonly PeerAnswer[] =>
  peers.filter(({ status }) => status !== undefined && status.safeDefaults !== true);

/** False while a peer is silent. So it may let a change begin, and must never undo one. */
export const areAllUpgraded = ({ peers }: Pick<Facts, 'peers'>): boolean =>
  peers.every(({ status }) => status?.safeDefaults === true);
