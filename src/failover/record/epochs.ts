/** What the record of epochs says, read by everyone alike (the record rule in docs/roles.md). Pure. */
import type { PeerAnswer, PeerStatus } from '../../model/peer.ts';
import type { Holder, OpenedEntry, RoleRecord, Voter, VotersEntry, WriterEntry } from '../../model/roles.ts';

/** The entry with the highest epoch; only that one may be valid. */
export const highestWriter = (record: RoleRecord): WriterEntry | undefined =>
  record.writers.reduce<WriterEntry | undefined>(
    (best, entry) => (best === undefined || entry.epoch > best.epoch ? entry : best),
    undefined,
  );

export const openedOf = (record: RoleRecord, epoch: number): OpenedEntry | undefined =>
  record.opened.find((entry) => entry.epoch === epoch);

export const sameHolder = (a: Holder, b: Holder): boolean =>
  a.instance === b.instance && a.server === b.server;

/** Epochs without an `opened` entry took no write. */
export const lastOpened = (record: RoleRecord): WriterEntry | undefined =>
  record.writers
    .filter((entry) => openedOf(record, entry.epoch) !== undefined)
    .toSorted((a, b) => b.epoch - a.epoch)[0];

/** No server of such a cluster may begin blank: binary logs that were switched on late, or reset, look complete. */
export const beganWithData = (record: RoleRecord | undefined): boolean =>
  record?.writers.some(({ adopted }) => adopted === true) ?? false;

/** Its holder may have been open before it claimed. Where the entry has no field for it, the first words of its reason tell. */
export const isFromTakeover = ({ takeover, reason }: Pick<WriterEntry, 'takeover' | 'reason'>): boolean =>
  takeover ?? /^(orphaned )?takeover from /.test(reason);

/** What the agents of this cluster in this incarnation tell; the others know nothing about its epochs. */
export const kinOf = (
  peers: readonly PeerAnswer[],
  cluster: string,
  incarnation: string,
): readonly PeerStatus[] =>
  peers.flatMap(({ status }) =>
    status?.cluster === cluster && status.incarnation === incarnation ? [status] : [],
  );

/** The highest epoch that an agent has persisted in this incarnation, and the number of the list that it counts for. */
type Acknowledged = { readonly epoch: number; readonly voters: number } | undefined;

/** This host's agent, of which no peer tells. */
export interface Acknowledger {
  readonly instance: string;
  readonly acknowledged?: Acknowledged;
}

/** Nothing from an agent that has not read the record since its state was new or lost. */
export const acknowledgedBy = (
  instance: string,
  kin: readonly PeerStatus[],
  own?: Acknowledger,
): Acknowledged => {
  if (instance === own?.instance) return own.acknowledged;
  const status = kin.find((s) => s.instance === instance && s.record === 'read');
  return status && { epoch: status.acknowledged, voters: status.voters };
};

/** The epoch that a voter has persisted under this very list: answers for different lists are never added. */
export const acknowledgedUnder =
  (list: VotersEntry, kin: readonly PeerStatus[], own?: Acknowledger) =>
  ({ instance }: Voter): number | undefined => {
    const told = acknowledgedBy(instance, kin, own);
    return told?.voters === list.number ? told.epoch : undefined;
  };

/**
 * What a voter's answer says about claims under this list: one that has taken up a later list answers for that one alone.
 * Under an earlier one it knows every claim that this list's voters could have made valid (docs/roles.md, members and voters).
 */
export const knownUnder =
  (list: VotersEntry, kin: readonly PeerStatus[], own?: Acknowledger) =>
  ({ instance }: Voter): number | undefined => {
    const told = acknowledgedBy(instance, kin, own);
    if (told === undefined || told.voters === 0) return undefined;
    return told.voters <= list.number ? told.epoch : undefined;
  };

/**
 * The highest epoch that anybody here is known to have seen: read now or earlier, acknowledged by this agent, or by one
 * that answered. Higher than what the store says means that the store's answer is old.
 */
export const highestKnown = (
  record: RoleRecord | undefined,
  acknowledged: number,
  kin: readonly PeerStatus[],
): number =>
  Math.max(
    0,
    acknowledged,
    ...(record?.writers ?? []).map((entry) => entry.epoch),
    ...kin.map((status) => status.acknowledged),
  );
