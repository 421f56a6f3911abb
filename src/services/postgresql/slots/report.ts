/** What members tell each other about failover slots, and who takes part in carrying them. Pure. */

import * as z from 'zod';
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { field } from '../../../model/fields.ts';
import { peerStatus } from '../../../model/peer.ts';
import { lastKnown } from '../../../model/reading.ts';
import { declareReport, type Published } from '../../../model/report.ts';
import { type SlotDetails, slotDetailsReport } from '../../../operations/switchover/slots.ts';
import { voterIds } from '../../../protocol/record/voters/listed.ts';
import { serverReport } from '../../../protocol/terms/server-report.ts';
import { standbyName } from '../cluster/connection.ts';
import type { ServerState } from '../cluster/observed.ts';
import { holderReport, isHolder, memberOf } from '../cluster/reports.ts';
import type { Observed } from '../observed.ts';
import type { Input } from '../options.ts';
import { consumerSlots, receiverSlot, slotNamed } from './names.ts';
import type { Slot } from './state.ts';

export const slotReport = declareReport('The slots of a PostgreSQL member', {
  hasFailoverSlots: field.flag('it has a failover slot or a copy of one, even a lost one'),
  receivesBySlot: field.boolean('its receiver is set to use a slot; absent if the server does not answer'),
  offersSlotTo: field.list('the instances that can receive from it by a slot'),
  slotPositions: z
    .array(
      z.object({
        name: z.string(),
        from: z.string().regex(/^[\dA-F]{1,8}\/[\dA-F]{1,8}$/),
        catalogXmin: z.int(),
      }),
    )
    .default([])
    .describe('on the primary: the oldest WAL and the oldest transaction that each failover slot needs'),
});

export interface Seen {
  readonly input: Input;
  readonly facts: BaseFacts;
  readonly observed: Observed;
  readonly server: ServerState;
}

type Cluster = Pick<Seen, 'input' | 'facts'>;

export const slotsBy = ({ input, facts }: Cluster, instance: string) =>
  slotReport.anyAge(peerStatus(facts, instance), input.service);

export const otherVoters = ({ roles, identity }: BaseFacts): readonly string[] =>
  voterIds({ roles }).filter((instance) => instance !== lastKnown(identity)?.value.instance);

/** A former primary's own slots follow no consumer. */
const failoverSlotsOf = ({ facts, observed, server }: Seen): readonly Slot[] =>
  consumerSlots(server.slotState).filter(
    ({ failover, synced }) =>
      failover && (synced || !server.readOnly || isHolder(facts, memberOf(observed)?.server)),
  );

export const usableSlots = (seen: Seen): readonly Slot[] =>
  failoverSlotsOf(seen).filter(({ isLost }) => !isLost);

export const slotDetailsOf = (seen: Seen): readonly SlotDetails[] =>
  usableSlots(seen).flatMap(({ name, database, plugin, from, confirmed }) => {
    if (database === null || plugin === null || from === null || confirmed === null) return [];
    const slotProgress = { from: String(parseLsn(from)), confirmed: String(parseLsn(confirmed)) };
    return [{ name, database, plugin, slotProgress }];
  });

/** It lasts until the last copy is gone, because only the synchronization can drop one. */
export const carriesSlots = (seen: Seen): boolean =>
  seen.server.slotState.canSync &&
  (failoverSlotsOf(seen).length > 0 ||
    otherVoters(seen.facts).some((one) => slotsBy(seen, one).hasFailoverSlots));

/** The members for whose receivers this server keeps slots. Read replicas have none. */
export const receivers = (seen: Seen): readonly string[] =>
  carriesSlots(seen) ? otherVoters(seen.facts) : [];

/** The primary's report, if it offers this host a slot. */
export const offerTo = (cluster: Cluster) => {
  const self = lastKnown(cluster.facts.identity)?.value.instance ?? '';
  const primary = holderReport(cluster.input, cluster.facts);
  const report = primary && { ...primary, ...slotsBy(cluster, primary.instance), slot: receiverSlot(self) };
  return report?.offersSlotTo.includes(self) ? report : undefined;
};

/** This standby's own slots that have the name of one of the primary's. Any of them ends the synchronization. */
export const slotsInTheWay = (seen: Seen): readonly Slot[] =>
  consumerSlots(seen.server.slotState).filter(
    ({ name, synced }) => !synced && offerTo(seen)?.failoverSlots?.includes(name),
  );

export const publishSlots = (seen: Seen): Published => {
  const { slotState, readOnly } = seen.server;
  const { canSync, receivesBySlot } = slotState;
  if (!canSync) return slotReport.write({ receivesBySlot });
  const usable = usableSlots(seen);
  const isFreeFor = (instance: string): boolean => {
    const slot = slotNamed(slotState, receiverSlot(instance));
    return slot?.isLogical === false && !slot.isLost && [null, standbyName(instance)].includes(slot.reader);
  };
  return {
    ...serverReport.write({ failoverSlots: usable.map(({ name }) => name) }),
    ...slotDetailsReport.write({ slotDetails: slotDetailsOf(seen) }),
    ...slotReport.write({
      receivesBySlot,
      hasFailoverSlots: failoverSlotsOf(seen).length > 0,
      offersSlotTo: receivers(seen).filter(isFreeFor),
      slotPositions: usable.flatMap(({ name, from, catalogXmin }) =>
        readOnly || from === null || catalogXmin === null ? [] : [{ name, from, catalogXmin }],
      ),
    }),
  };
};
