/** The in-sync set: which voters a successor needs as witnesses (the in-sync rule in docs/internals/protocol.md). Pure. */
import * as z from 'zod';
import { field } from '../../model/fields.ts';
import type { ClaimEntry, VotersEntry } from '../../model/roles.ts';
import { quorumOf } from '../record/digest.ts';

const instances = (meaning: string) => z.array(z.string()).readonly().describe(meaning);

/** It lists the exceptions, so every epoch and every new voter begins in sync. */
export const inSyncFields = {
  epoch: field.number('whose primary has issued it'),
  number: field.number('rises with each change within the epoch'),
  voters: field.number('the number of the list of voters then'),
  muted: instances('the voters that may not acknowledge'),
  unconfirmed: instances(
    'those of them whose agents have not confirmed that, so that the primary keeps them out',
  ),
  leaving: instances('those of them that can no longer acknowledge, and whose commits are all in `needs`'),
  needs: field.text("the primary's position by then; empty without `leaving`"),
  out: instances('those of them whose commits are on other replicas, so that no successor needs them'),
  standIns: z
    .array(z.string())
    .readonly()
    .default([])
    .describe(
      'the voters of an older series that acknowledge for want of others, until they are `out` again',
    ),
};

const setShape = z.object(inSyncFields);
export type InSyncSet = Readonly<z.output<typeof setShape>>;

export const inSyncShape = z.object({
  set: setShape.exactOptional().describe('the newest that is on its disk'),
  mute: z
    .boolean()
    .exactOptional()
    .describe('with that set on disk, its server was seen unable to acknowledge'),
  forgot: z
    .boolean()
    .exactOptional()
    .describe(
      'it has lost its state, and may have stored a newer set; it counts toward no majority of the set',
    ),
  unfit: z
    .string()
    .exactOptional()
    .describe(
      'why its server should not acknowledge: `stopping`, `passive`, `outdated`, `full`, `disconnected`, `halted` or `behind`',
    ),
});
export type InSyncReport = Readonly<z.output<typeof inSyncShape>>;

/** What an agent publishes, as far as the set rests on it. */
export interface SetKeeper {
  readonly inSync?: InSyncReport | undefined;
}

/** Its agent has every set that it has ever stored, or a newer one. */
export const keepsSet = ({ inSync }: SetKeeper): boolean => inSync !== undefined && inSync.forgot !== true;

export const everyVoter = (epoch: number, voters: number, number = 0): InSyncSet => ({
  epoch,
  number,
  voters,
  muted: [],
  unconfirmed: [],
  leaving: [],
  needs: '',
  out: [],
  standIns: [],
});

/** Two sets have one number only after the primary's agent has lost its notes. The wider one is safe. */
export const newestSet = (sets: readonly (InSyncSet | undefined)[]): InSyncSet | undefined =>
  sets
    .filter((set) => set !== undefined)
    .toSorted((a, b) => b.epoch - a.epoch || b.number - a.number || a.out.length - b.out.length)[0];

/** The voters that may not acknowledge that epoch's commits. */
export const mutedIn = (set: InSyncSet | undefined, epoch: number): readonly string[] =>
  set !== undefined && set.epoch >= epoch ? set.muted : [];

/** Whether a passive voter may have been asked to acknowledge that epoch's commits. */
export const standsIn = (set: InSyncSet | undefined, epoch: number, instance: string): boolean =>
  set?.epoch === epoch && set.standIns.includes(instance);

/**
 * The voters that a successor of `opened` does not need. A voter acknowledges again only once a majority has a set that includes
 * it, so any majority of this list or a neighboring one has that set.
 */
export const outsideSet = (
  { epoch }: ClaimEntry,
  list: VotersEntry | undefined,
  reportOf: (instance: string) => SetKeeper,
): readonly string[] => {
  const reports = (list?.members ?? []).map(({ instance }) => reportOf(instance));
  const set = newestSet(reports.map(({ inSync }) => inSync?.set));
  if (list === undefined || set?.epoch !== epoch || Math.abs(set.voters - list.number) > 1) return [];
  return reports.filter(keepsSet).length < quorumOf(list.members.length) ? [] : set.out;
};
