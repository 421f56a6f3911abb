/** The logical slots that a switchover would lose, because its target has no copy of them. Pure. */
import * as z from 'zod';
import { declareReport, type ReportOf } from '../../model/report.ts';
import type { Objection } from '../../model/switchover.ts';
import { publishedOf, type SwitchoverSnapshot } from './snapshot.ts';

const position = z.string().regex(/^\d+$/);

export const slotDetailsReport = declareReport(
  "A PostgreSQL member's failover slots, or its copies of them",
  {
    slotDetails: z
      .array(
        z.object({
          name: z.string(),
          database: z.number(),
          plugin: z.string(),
          slotProgress: z.object({ from: position, confirmed: position }),
        }),
      )
      .default([])
      .describe(
        "for each of `failoverSlots`: its database's OID, its plugin, the oldest WAL that it needs, and what its consumer has confirmed",
      ),
  },
);

export type SlotDetails = ReportOf<typeof slotDetailsReport>['slotDetails'][number];

type Snapshot = Pick<SwitchoverSnapshot, 'statuses' | 'service'>;

export const slotsOf = ({ statuses, service }: Snapshot, instance: string): readonly SlotDetails[] =>
  slotDetailsReport.anyAge(statuses.get(instance), service).slotDetails;

const isOfSameKind = (slot: SlotDetails, copy: SlotDetails): boolean =>
  slot.database === copy.database && slot.plugin === copy.plugin;

/** A new slot begins behind all that an earlier one of its name had confirmed. */
export const isCurrentCopy = (slot: SlotDetails, copy: SlotDetails): boolean =>
  isOfSameKind(slot, copy) && BigInt(copy.slotProgress.confirmed) >= BigInt(slot.slotProgress.from);

/** The slots that have a copy of their name which does not fit. */
const failing = (
  slots: readonly SlotDetails[],
  copies: readonly SlotDetails[],
  fits: (slot: SlotDetails, copy: SlotDetails) => boolean,
): readonly string[] =>
  slots
    .filter((slot) => copies.some((copy) => copy.name === slot.name && !fits(slot, copy)))
    .map(({ name }) => name);

/** The primary's slots of which the target has no copy for the same database and plugin. Reports of any age will do. */
export const slotsMissingAt = (snapshot: Snapshot, primary: string, target: string): readonly string[] => {
  const others = failing(slotsOf(snapshot, primary), slotsOf(snapshot, target), isOfSameKind);
  return (publishedOf(snapshot, primary).failoverSlots ?? []).filter(
    (name) => !publishedOf(snapshot, target).failoverSlots?.includes(name) || others.includes(name),
  );
};

/** Those of `slots` whose copies are not current. The target's report must be newer than `slots`. */
export const slotsBehindAt = (
  snapshot: Snapshot,
  slots: readonly SlotDetails[],
  target: string,
): readonly string[] => failing(slots, slotsOf(snapshot, target), isCurrentCopy);

export const slotLoss = (target: string, names: readonly string[]): readonly Objection[] =>
  names.map((name) => ({
    because: `${target} has no copy of the slot ${name} yet, whose consumer would have to start again`,
    remedy: `let that consumer catch up, or give the slot up: agent switchover --to ${target} --force --yes`,
  }));
