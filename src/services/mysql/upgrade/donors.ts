/** Chooses the donors of a copy while an upgrade leaves the cluster with two versions. Pure. */

import type { UpgradeOrder } from '../../../model/upgrade.ts';
import { isUpgraded } from '../../../operations/upgrade/order.ts';
import type { DonorReport } from '../datadir/report.ts';

interface Peer {
  readonly instance: string;
  readonly report?: DonorReport;
}

/**
 * A copy needs a donor of its own version, and a host without data has no server to ask. So it tries the primary's version first,
 * and the other after each failure.
 */
export const ofOneVersion = <T extends Peer>(
  order: UpgradeOrder | undefined,
  peers: readonly T[],
  primary: string | undefined,
  failures: number,
): readonly T[] => {
  if (order === undefined) return peers;
  const isNew = ({ report }: Peer): boolean => isUpgraded(order, report?.version ?? order.from);
  const wantsNew = peers.some((peer) => peer.instance === primary && isNew(peer)) === (failures % 2 === 0);
  const chosen = peers.filter((peer) => isNew(peer) === wantsNew);
  return chosen.some(({ report }) => report?.givesCopies === true) ? chosen : peers;
};
