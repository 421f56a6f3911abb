/**
 * Finds the host that the group has launched in the place of a leaving primary. It is the only one known to outlast an instance
 * refresh, so it gets a vote and then the writes (docs/internals/protocol.md, members and voters). Pure.
 */
import type { MemberList } from '../../model/membership.ts';
import type { PeerStatus } from '../../model/peer.ts';
import { lagOf, serverIn } from '../../protocol/terms/server-report.ts';
import { successorLagSeconds } from '../../protocol/terms/voters.ts';

/**
 * The newest host, if it is in service and has caught up. Undefined where a load balancer sends clients straight to the servers:
 * it has dropped the primary already, and may not check the new host yet.
 */
export const replacementOf = (
  { members, balanced }: MemberList,
  primary: string,
  statuses: readonly PeerStatus[],
): string | undefined => {
  const leaving = members.find(({ id, lifecycle }) => id === primary && lifecycle === 'leaving');
  if (balanced === true || leaving?.launched === undefined) return undefined;
  const [newest] = members
    .filter(({ lifecycle }) => lifecycle === 'active')
    .toSorted((a, b) => (b.launched ?? 0) - (a.launched ?? 0));
  const status = statuses.find(({ instance }) => instance === newest?.id);
  if (status === undefined || (newest?.launched ?? 0) <= leaving.launched) return undefined;
  const isFit =
    status.notice === undefined &&
    status.paused !== true &&
    serverIn(status.services).delaySeconds === undefined;
  return isFit && lagOf(status.services) <= successorLagSeconds ? status.instance : undefined;
};
