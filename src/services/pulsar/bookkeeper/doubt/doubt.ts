/**
 * Decides whether a bookie's copies are in doubt. After a write has failed for lack of space, BookKeeper drops entries and
 * indexes later ones at wrong offsets, until it restarts. So a doubt ends only when a later process has been verified. Pure.
 */
import * as z from 'zod';
import { field } from '../../../../model/fields.ts';
import { declareNote } from '../../../../model/note.ts';
import type { UnitState } from '../../../../model/units.ts';

export const doubtNote = declareNote('<service>.doubt', "The last doubt about a bookie's copies", {
  bookie: field.text('its id'),
  because: field.text('what raised the doubt'),
  since: field.number('entry logs that are older are not suspect, ms since 1970'),
  at: field.number('the last sign of damage: a process that began before it has to restart'),
  ended: field.flag('all copies were verified'),
});

export const searchedNote = declareNote(
  '<service>.searched',
  "The search of a bookie's log for a full disk",
  {
    bookie: field.text('whose log it was; blank disks are another bookie in the same unit'),
    until: field.number('how far it has come, ms since 1970'),
  },
);

export const doubtSchema = z.object(doubtNote.fields);
export type Doubt = z.output<typeof doubtSchema>;

/** A sign of damage. */
export type Sign = Pick<Doubt, 'because' | 'since' | 'at'>;

/** The verifier's progress. */
export const verificationSchema = z.object({
  run: z.string(),
  done: z.boolean(),
  ledgers: z.number(),
  verified: z.number(),
  rewritten: z.number(),
  /** The bookie returned an entry with a wrong checksum. Its read cache keeps that, although it was rewritten. */
  corrupt: z.boolean(),
  /** The first 100 ledgers with an entry that no bookie returned. */
  unreadable: z.array(z.string()),
});
export type Verification = z.output<typeof verificationSchema>;

export interface Damage {
  /** Absent unless one is open. */
  readonly doubt?: Doubt | undefined;
  /** Of this doubt and this process. */
  readonly verification?: Verification | undefined;
  /** Why the verifier's last attempt failed. */
  readonly failure?: string | undefined;
  /** The volumes that have a copy of a doubt. */
  readonly marked: readonly string[];
  /** How far the bookie's log has been searched. */
  readonly searched?: number | undefined;
}

/** The copy of the doubt that moves with a volume to another host. */
export const doubtPath = (volume: string): string => `${volume}/current/hostkeel-doubt.json`;
export const verificationPath = (volume: string): string => `${volume}/current/hostkeel-verification.json`;

type Process = Pick<UnitState, 'startedAt' | 'invocation'> | undefined;

export const hasRestarted = ({ at }: Doubt, unit: Process): boolean => (unit?.startedAt ?? 0) > at;

export const runOf = ({ at }: Doubt, unit: Process): string => `${at}-${unit?.invocation}`;

/** The open doubt after these signs. While it waits for a restart, further signs change nothing. */
export const doubtAfter = (
  bookie: string,
  last: Doubt | undefined,
  signs: readonly Sign[],
  unit: Process,
): Doubt | undefined => {
  const open = last?.ended === false ? last : undefined;
  const fresh = signs.filter(({ at }) => last === undefined || at > last.at).toSorted((a, b) => b.at - a.at);
  const [newest] = fresh;
  if (newest === undefined || (open !== undefined && !hasRestarted(open, unit))) return open;
  const since = Math.min(...[...fresh, open ?? newest].map((one) => one.since));
  return { bookie, ...newest, since, ended: false };
};

/** What has to happen next, for people. */
export const describeProgress = ({ doubt, verification, failure }: Damage, unit: Process): string => {
  if (doubt !== undefined && !hasRestarted(doubt, unit))
    return 'once its disks have room, the agent restarts the bookie and verifies every entry';
  if (failure !== undefined) return `the last attempt to verify its entries failed: ${failure}`;
  if (verification === undefined) return 'the agent verifies every entry';
  const { verified, ledgers, rewritten, unreadable } = verification;
  const progress = `${verified} of ${ledgers} ledgers are verified, and ${rewritten} entries rewritten`;
  return unreadable.length === 0
    ? progress
    : `${progress}; no bookie returns all entries of ledger ${unreadable.slice(0, 5).join(', ')}: bring back the bookies that are away, or see agent ledgers`;
};
