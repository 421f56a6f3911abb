/** Asks a new primary how far back its binary logs reach, for a delayed replica that has yet to turn to it. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { knownClaim } from '../../../protocol/record/epochs.ts';
import { addressOf } from '../../../protocol/record/voters/listed.ts';
import { attempt } from '../../common/observe.ts';
import { delayOf } from '../../common/replication/delay.ts';
import { observeReach } from '../datadir/copies.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import type { Seen } from '../replication/durability.ts';

export const observeTurn = async (
  input: Input,
  base: BaseFacts,
  ports: Pick<ServicePorts, 'sql'>,
  { dialect, server }: Omit<Seen, 'marker'>,
  ctx: CallContext,
): Promise<Pick<Observed, 'reach'>> => {
  if (delayOf(input, base, server.replication?.delaySeconds) === undefined) return {};
  const top = knownClaim(base);
  if (top === undefined || server.replication?.host === addressOf(base, top.holder.instance)) return {};
  return { reach: await attempt(base.at, () => observeReach(ports, base, dialect, input.options.port, ctx)) };
};
