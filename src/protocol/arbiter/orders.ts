/** An operator's orders in the arbiter, which the agents obey also while it is unreachable (the election rule in docs/internals/protocol.md). Pure. */
import type { ArbiterOrders } from '../../model/election.ts';
import { lastKnown } from '../../model/reading.ts';
import type { ElectionInput } from '../terms/election-input.ts';

/**
 * What this host's arbiter says now, or else the newest that any agent has read: an order may have ended since this one last could.
 * `primary`: its address.
 */
export const trackOrders = (
  before: ArbiterOrders | undefined,
  { arbiter, at, peers, roles }: ElectionInput,
  primary: string | undefined,
): ArbiterOrders | undefined => {
  if (arbiter === undefined) return undefined;
  if (arbiter.kind === 'known' && arbiter.value.enabled !== undefined) {
    const { address, spared } = arbiter.value.servers.find((one) => one.address.host === primary) ?? {};
    return {
      at: at.wall,
      ...(!arbiter.value.enabled && { disabled: true }),
      ...(address && spared && { spared: { address: address.host, ...spared } }),
    };
  }
  const [newest] = [before, ...peers.map(({ status }) => status?.ballot?.orders)]
    .filter((orders) => orders !== undefined)
    .toSorted((a, b) => b.at - a.at);
  const pause = lastKnown(roles)?.value.pauses?.at(-1);
  // For a pause, the agents have disabled recoveries themselves.
  return newest && pause !== undefined && !pause.lifted ? { at: newest.at } : newest;
};

/** Why the primary at this address must not be replaced at this time, Unix ms. A downtime ends without the arbiter too. */
export const banOn = (
  orders: ArbiterOrders | undefined,
  primary: string | undefined,
  now: number,
): string | undefined => {
  if (orders?.disabled) return 'recoveries are disabled';
  const { address, because, until = Infinity } = orders?.spared ?? {};
  return address === primary && now < until ? because : undefined;
};
