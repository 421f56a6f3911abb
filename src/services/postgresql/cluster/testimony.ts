/**
 * What a standby says of the commits that it acknowledged (the successor rule in docs/internals/protocol.md). It acknowledges only
 * WAL that is on its disk, so it stays a witness for as long as it keeps its data. Pure.
 */

import type { ClaimEntry } from '../../../model/roles.ts';
import type { WitnessNote } from '../../../protocol/durability/testimony.ts';
import { isCurrent } from '../../../protocol/durability/testimony.ts';
import type { DurabilityReport } from '../../../protocol/terms/durability-report.ts';
import { isSameTimeline, positions, sharedWith, spansOf, tipOf } from './position.ts';
export interface Standby {
  /** The identity of its data. */
  readonly server: string;
  /** What it has replayed. */
  readonly position: string;
  /** From whom it is set to receive: the holder of the epoch, another server, or none. */
  readonly source: 'holder' | 'other' | undefined;
  /** It receives nothing, and has replayed all that it has. */
  readonly isDrained: boolean;
  /** It was the primary, and has not replicated since. */
  readonly isUnattached: boolean;
  readonly note: WitnessNote | undefined;
}

/** This data has once caught up with a primary. Since then it has every commit that this host acknowledged. */
export const hasCaughtUp = ({
  server,
  position,
  note,
}: Pick<Standby, 'server' | 'position' | 'note'>): boolean =>
  note?.marks.includes(server) === true && positions.contains(position, note.needs);

/** A person has promoted it. No successor may follow it there. */
export const isStray = (position: string, { baseGtid }: ClaimEntry): boolean => {
  const tip = tipOf(position);
  const isInherited = spansOf(baseGtid)?.some((span) => tip && isSameTimeline(span, tip));
  return tip?.tag === '' && isInherited !== true;
};

/** `opened`: the newest epoch that was activated, which another server holds. */
export const standbyTestimony = (
  opened: ClaimEntry,
  standby: Standby,
): Pick<DurabilityReport, 'witness' | 'received' | 'abstains'> => {
  const { epoch } = opened;
  const { server, position, source, isDrained, note } = standby;
  if (isStray(position, opened)) return {};
  if (standby.isUnattached && isDrained) return { abstains: epoch };
  const noted = isCurrent(note, epoch, [server]) ? note : undefined;
  if (noted === undefined && source !== 'holder') return {};
  // It fetches from another replica only after it has drained.
  const received = { epoch, gtids: position, final: isDrained || source === 'other' };
  return noted && hasCaughtUp(standby)
    ? { received, witness: { epoch, voters: noted.voters } }
    : { received };
};

/** The position that it publishes. The rest of an abstaining server's WAL is rewound within seconds, so no successor waits for that. */
export const countedPosition = (opened: ClaimEntry, standby: Standby): string =>
  standbyTestimony(opened, standby).abstains === undefined
    ? standby.position
    : sharedWith(standby.position, opened.baseGtid);
