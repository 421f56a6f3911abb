/** Stage `<service>/receiver-slots`: each voter has a slot ready for the receiver of every other, because any may be the next primary. Pure. */
import type { DoWant } from '../../../model/want.ts';
import { type Pass, sqlStep } from '../cluster/steps.ts';
import { dropIfIdle, isReceiverSlot, receiverSlot, slotNamed } from './names.ts';
import { receivers, type Seen, slotsBy } from './report.ts';
import type { Slot } from './state.ts';

/** How long the last feedback of a replica that is away may hold up VACUUM, s. */
const awaySeconds = 60;

const isStale = ({ pid, isLost, from, pinsRows, idleSeconds }: Slot): boolean =>
  pid === null && (isLost || ((pinsRows || from !== null) && (idleSeconds ?? 0) > awaySeconds));

/** It reserves no WAL: only the replica's own report may give it a position. */
const create = (name: string): string =>
  `SELECT pg_create_physical_replication_slot('${name}') WHERE '${name}' NOT IN (SELECT slot_name FROM pg_replication_slots)`;

export const receiverWants = (context: Seen & Pass): readonly DoWant[] => {
  const { slotState } = context.server;
  const offered = receivers(context).map(receiverSlot);
  // A receiver that still names its slot could not connect without it.
  const named = context.facts.peers
    .filter(({ instance }) => slotsBy(context, instance).receivesBySlot !== false)
    .map(({ instance }) => receiverSlot(instance));
  const statements = [
    ...slotState.all
      .filter(({ name, pid }) => isReceiverSlot(name) && pid === null)
      .flatMap((slot) => {
        if (![...offered, ...named].includes(slot.name)) return [dropIfIdle(slot.name)];
        return isStale(slot) ? [`${dropIfIdle(slot.name)}; ${create(slot.name)}`] : [];
      }),
    ...offered.filter((name) => slotNamed(slotState, name) === undefined).map(create),
  ];
  const because = 'the voters receive by slots while the cluster has failover slots';
  return statements.length === 0 ? [] : [sqlStep(context, 'slots', statements, because)];
};
