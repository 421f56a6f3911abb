/** Observes the bookie of a kept volume, if this host was ordered to run one. */
import type { BaseFacts, ServicePorts } from '../../../../engine/profile/profile.ts';
import type { CallContext } from '../../../../model/call.ts';
import { lastKnown } from '../../../../model/reading.ts';
import { attempt, unitOf } from '../../../common/observe.ts';
import { type Properties, parseProperties } from '../../java/properties.ts';
import { type KeptOrder, keptUnit, orderPath, parseOrder } from './order.ts';

export interface KeptBookie {
  readonly order: KeptOrder;
  /** Those of this host's own bookie. */
  readonly settings: Properties;
  readonly isStopped: boolean;
}

export const observeKept = async (
  settings: string,
  { at }: BaseFacts,
  { files, units }: ServicePorts,
  ctx: CallContext,
): Promise<KeptBookie | undefined> => {
  const order = parseOrder(await files.read(orderPath).catch(() => undefined));
  if (order === undefined || settings === '') return undefined;
  const active = lastKnown(await attempt(at, () => unitOf(units, keptUnit.unitName, ctx)))?.value.active;
  return {
    order,
    settings: parseProperties(settings),
    isStopped: active === 'inactive' || active === 'failed',
  };
};
