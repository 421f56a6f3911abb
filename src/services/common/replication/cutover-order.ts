/** Reads the order that `agent cutover` leaves for its agent (the standby rule in docs/internals/protocol.md). Pure. */

import type { CutoverOrder } from '../../../model/cutover-order.ts';
import type { Facts } from '../../../model/facts.ts';
import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { markerReader } from '../marker-file.ts';

const parse = markerReader<CutoverOrder>(
  ({ epoch, standby, until }) =>
    Number.isSafeInteger(epoch) && typeof standby === 'boolean' && typeof until === 'number',
);

/** The order in this text, unless it has expired or is for another epoch. */
export const orderInForce = (
  text: string | undefined,
  facts: Pick<Facts, 'at' | 'roles'>,
): CutoverOrder | undefined => {
  const order = parse(text);
  if (order.kind !== 'ok') return undefined;
  const { until, epoch } = order.value;
  return facts.at.wall < until && epoch === activeEpoch(facts)?.epoch ? order.value : undefined;
};
