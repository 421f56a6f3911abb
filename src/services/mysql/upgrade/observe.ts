/** Reads how far this host has come in an upgrade, and whether its image has a newer series than the cluster. */

import type { BaseFacts, ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { upgradeFile, upgradeUnit } from '../../../model/upgrade.ts';
import { orderInForce, parseProgress } from '../../../operations/upgrade/order.ts';
import { seriesOf } from '../../../protocol/succession/election/candidates.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { attempt, unitOf } from '../../common/observe.ts';
import type { Observed } from '../observed.ts';

/** Without an order it reads nothing. */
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

/** A host without data has no server to ask, so this asks the program. */
export const observeNewerSeries = async (
  service: string,
  { peers }: BaseFacts,
  processes: Pick<ServicePorts['processes'], 'run'>,
  program: string,
  ctx: CallContext,
): Promise<Pick<Observed, 'hasNewerSeries'>> => {
  const result = await processes.run([program, '--no-defaults', '--version'], {}, ctx).catch(() => undefined);
  const own = seriesOf(/ Ver (\S+)/.exec(result?.stdout ?? '')?.[1]) ?? 0;
  return peers.some((peer) => (seriesOf(serverReport.anyAge(peer?.status, service).version) ?? own) < own)
    ? { hasNewerSeries: true }
    : {};
};
