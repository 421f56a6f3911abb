/** Reads how far this host has come in an upgrade. Without an order it reads nothing. */
import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import { orderInForce, parseProgress } from '../../../failover/upgrade/order.ts';
import type { CallContext } from '../../../model/call.ts';
import { upgradeFile, upgradeUnit } from '../../../model/upgrade.ts';
import { attempt, unitOf } from '../../common/observe.ts';
import type { Observed } from '../observed.ts';

export const observeUpgrade = async (
  service: string,
  base: BaseFacts,
  { units, files }: ServicePorts,
  ctx: CallContext,
): Promise<Pick<Observed, 'upgrade'>> => {
  const order = orderInForce(base, service);
  if (order === undefined) return {};
  const upgrade = await attempt(base.at, async () => {
    // The unit first: once it has ended, the file has its result.
    const { active } = await unitOf(units, upgradeUnit, ctx);
    return {
      runs: !['inactive', 'failed'].includes(active),
      progress: parseProgress(await files.read(upgradeFile), order),
    };
  });
  return { upgrade };
};
