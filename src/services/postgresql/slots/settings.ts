/** The settings by which replicas copy failover slots, and a primary holds changes back until no failover can take them back. Pure. */

import { activeEpoch } from '../../../protocol/record/epochs.ts';
import { mutedVoters } from '../../common/replication/in-sync.ts';
import { standbyName } from '../cluster/connection.ts';
import { serverOf } from '../cluster/reports.ts';
import { asked } from '../settings.ts';
import { receiverSlot, slotNamed } from './names.ts';
import { carriesSlots, offerTo, otherVoters, type Seen, slotsInTheWay } from './report.ts';

export const streamsBySlot = ({ server }: Seen, instance: string): boolean => {
  const slot = slotNamed(server.slotState, receiverSlot(instance));
  return slot?.state === 'streaming' && slot.reader === standbyName(instance);
};

/**
 * The voters that must all have a change before a consumer gets it. They may all acknowledge, and are at least as many as a commit
 * needs. So the change is as safe as an acknowledged commit.
 */
export const awaitedVoters = (seen: Seen): readonly string[] => {
  if (!carriesSlots(seen)) return [];
  const { input, facts } = seen;
  const acks = activeEpoch(facts)?.lossless?.acks ?? 0;
  const unmuted = otherVoters(facts).filter((one) => !mutedVoters(input, facts).includes(one));
  const streaming = unmuted.filter((one) => streamsBySlot(seen, one));
  return streaming.length >= acks ? streaming : unmuted;
};

/** The operator's own list stays in force. */
export const holdingBack = (seen: Seen) => {
  const slots = awaitedVoters(seen).map(receiverSlot);
  const own = asked(seen.input)['synchronized_standby_slots'] || [];
  return slots.length > 0 && { synchronized_standby_slots: [...slots, own].flat().join(', ') };
};

/** Undefined unless the server at that address is the primary, and has a slot ready for this host. */
export const copyingFrom = (pass: Omit<Seen, 'server'>, address: string) => {
  const offer = offerTo(pass);
  if (offer?.address !== address) return undefined;
  const server = serverOf(pass.observed);
  // A worker that has failed starts again only after ten seconds.
  const isReady =
    offer.readOnly === false &&
    server?.slotState.canSync === true &&
    server.slotState.receivesBySlot &&
    slotsInTheWay({ ...pass, server }).length === 0;
  return { primary_slot_name: offer.slot, hot_standby_feedback: true, sync_replication_slots: isReady };
};

export const endWorker =
  "SELECT pg_terminate_backend(pid) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'slotsync worker'";
