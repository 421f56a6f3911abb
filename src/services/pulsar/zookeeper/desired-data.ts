/**
 * Decides who owns the data volume, which slot (server id) it has, and whether the server may start with empty data. Nothing
 * is ever deleted.
 */

import { assignedBy } from '../../../cluster/slots/assigned.ts';
import { nameOfSlot } from '../../../cluster/slots/claim.ts';
import { decideSlot } from '../../../cluster/slots/decide.ts';
import type { SlotDecision } from '../../../cluster/slots/view.ts';
import type { Facts } from '../../../model/facts.ts';
import type { Identity } from '../../../model/membership.ts';
import type { SlotEntry, VotersEntry } from '../../../model/roles.ts';
import type { Want } from '../../../model/want.ts';
import { encode } from '../../../protocol/record/entries.ts';
import { create, refuse, waitFor, write } from '../../common/desired-steps.ts';
import { type Volumes, volumeOwnership, writeMarkers } from '../../common/desired-volumes.ts';
import type { Marker } from '../../common/marker.ts';
import { inQuorum } from './in-force.ts';
import { ensembleOf, isSettled } from './members.ts';
import type { DataState, Observed } from './observed.ts';
import type { Places } from './places.ts';

export interface DataInput {
  readonly service: string;
  readonly cluster: string;
  readonly incarnation: string;
  readonly facts: Facts;
  readonly observed: Observed;
  readonly data: DataState;
  readonly places: Places;
  readonly self: Identity;
  readonly founders: VotersEntry;
  readonly slotTag: string | undefined;
  /** The configured number of servers; 0 if the configuration gives no number. */
  readonly wanted: number;
}

/** `held`: this host holds the slot. Otherwise `wants` ends with a wait or a refusal. */
export type SlotDataDecision =
  | { readonly kind: 'held'; readonly entry: SlotEntry; readonly wants: readonly Want[] }
  | { readonly kind: 'not'; readonly superseded: boolean; readonly wants: readonly Want[] };

const not = (wants: readonly Want[], superseded = false): SlotDataDecision => ({
  kind: 'not',
  superseded,
  wants,
});

/** The data volume, and the transaction log's volume if that is separate. */
const volumesOf = ({ data, places }: DataInput): Volumes => ({
  main: { path: places.data, marker: data.marker, entries: data.entries },
  others:
    places.log === places.data
      ? []
      : [{ path: places.log, marker: data.logMarker, entries: data.logEntries }],
  used: data.myid !== undefined,
  remedy: (path) =>
    `mount the volume of the transaction log at ${path}: without it the newest transactions would be lost`,
});

const slotOf = (input: DataInput, marker: Marker): SlotDecision => {
  const { service, facts, self, founders, data, observed, slotTag, wanted } = input;
  const ensemble = ensembleOf(service, facts, observed);
  const serving = (ensemble?.members ?? [])
    .filter(({ report }) => report?.serving === true)
    .map(({ holder }) => holder.instance);
  const { volume, instance, claimed } = marker;
  return decideSlot({
    service,
    at: facts.at,
    self: { instance: self.instance, address: self.address },
    volume: {
      id: volume,
      instance,
      used: data.myid !== undefined,
      ...(claimed === undefined ? {} : { claimed }),
    },
    founders,
    roles: facts.roles,
    members: facts.members,
    ...(slotTag === undefined ? {} : { assigned: assignedBy(slotTag, self.instance, facts.members) }),
    serving,
    wanted,
    added: (inQuorum(service, facts, observed)?.members ?? [])
      .map(({ holder }) => holder.slot)
      .filter((slot) => slot > founders.members.length),
    settled: ensemble !== undefined && isSettled(ensemble),
  });
};

/** Writes the slot number to the data's marker before the role store, so that a stale read cannot mislead this host. */
const claim = (input: DataInput, marker: Marker, entry: SlotEntry, because: string): readonly Want[] => {
  const { slot, epoch, instance } = entry;
  const isNoted =
    marker.claimed?.slot === slot && marker.claimed.epoch === epoch && marker.instance === instance;
  const noted = { ...marker, instance, claimed: { slot, epoch } };
  const { data, log, user } = input.places;
  const paths = [...new Set([data, log])];
  const why = `${nameOfSlot(entry)} is claimed for it`;
  return [
    ...(isNoted ? [] : writeMarkers({ service: input.service, user }, paths, noted, why)),
    ...create(input.service, encode.slot(entry), because),
  ];
};

/** `myid` is written last, because the unit does not start without it. */
const held = (input: DataInput, entry: SlotEntry): SlotDataDecision => {
  const { service, data, places } = input;
  if (data.myid !== undefined && data.myid !== String(entry.slot)) {
    return not([
      refuse(
        `${places.myid} says ${data.myid}, and this data holds ${nameOfSlot(entry)}`,
        `the file was changed: write ${entry.slot} into ${places.myid}`,
      ),
    ]);
  }
  if (data.myid !== undefined) return { kind: 'held', entry, wants: [] };
  const begins = entry.founding && ![...data.entries, ...data.logEntries].includes('version-2');
  const why = begins
    ? 'the slot is new: the server starts with empty data'
    : 'its data comes from the others: until then it has no vote';
  return {
    kind: 'held',
    entry,
    wants: [
      ...(begins ? [write(service, places.initialize, places.user, '', why)] : []),
      write(service, places.myid, places.user, `${entry.slot}\n`, `${nameOfSlot(entry)}; ${why}`),
    ],
  };
};

export const decideSlotData = (input: DataInput): SlotDataDecision => {
  const turn = volumeOwnership({ ...input, user: input.places.user }, volumesOf(input));
  if (turn.kind === 'not') return not(turn.wants);
  const decision = slotOf(input, turn.marker);
  switch (decision.kind) {
    case 'held':
      return held(input, decision.entry);
    case 'claim':
      return not(claim(input, turn.marker, decision.entry, decision.because));
    case 'wait': {
      const wait = waitFor('barrier', decision.until, decision.for, decision.because);
      return not([decision.idle ? { ...wait, idle: true } : wait]);
    }
    case 'refuse':
      return not([refuse(decision.because, decision.remedy)], decision.superseded);
  }
};
