/** Whose copies count, and what that makes of a ledger. Pure. */
import type { Placement } from './census.ts';

/** Only the copies of a bookie that is `up` count. One that is `down` may come back; one that is `gone` has lost its host. */
export type Standing = 'up' | 'doubted' | 'down' | 'gone';
export type StandingOf = (bookie: string) => Standing;

export type Condition = 'whole' | 'short' | 'unreachable' | 'lost';

/** A ledger is as bad as its worst entry. */
export const conditionOf = ({ sets }: Placement, standingOf: StandingOf): Condition => {
  const onlyOn = (...standings: readonly Standing[]): boolean =>
    sets.some((set) => set.every((bookie) => standings.includes(standingOf(bookie))));
  if (onlyOn('gone')) return 'lost';
  if (onlyOn('gone', 'down')) return 'unreachable';
  return sets.flat().every((bookie) => standingOf(bookie) === 'up') ? 'whole' : 'short';
};

export const isUnreadable = (placement: Placement, standingOf: StandingOf): boolean =>
  ['lost', 'unreachable'].includes(conditionOf(placement, standingOf));

/** Whether an entry may have no other copy left. A ledger that was written with one copy has all that it is meant to have. */
export const hasLastCopyOn = ({ sets, slack }: Placement, standingOf: StandingOf, id: string): boolean =>
  sets.some((set) => {
    const up = set.filter((bookie) => standingOf(bookie) === 'up');
    return up.includes(id) && up.length < set.length && up.length <= slack + 1;
  });
