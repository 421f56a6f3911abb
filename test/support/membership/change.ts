/** What a change of the voters is planned from, by host number. */

import type { Lifecycle, Member } from '../../../src/model/membership.ts';
import { known } from '../../../src/model/reading.ts';
import { planMembershipChange } from '../../../src/protocol/record/voters/change.ts';
import type { MembershipView } from '../../../src/protocol/record/voters/change-view.ts';
import { instant, list, member, members, voters } from './build.ts';

export const address = (n: number): string => `10.0.0.${n}`;

export const voter = (n: number) => ({ instance: `i-${n}`, address: address(n) });

export interface Case {
  readonly voters?: readonly number[];
  readonly members?: readonly Member[];
  readonly answering?: readonly number[];
  /** Their servers replicate from the primary. */
  readonly settled?: readonly number[];
  readonly peers?: readonly number[];
  readonly expected?: number;
  /** Their servers have the data. Default: all voters'. */
  readonly whole?: readonly number[];
}

/** A healthy cluster of 1, 2, 3 except for what a case says. */
export const view = (given: Case, extra: Partial<MembershipView> = {}): MembershipView => ({
  voters: voters(given.voters ?? [1, 2, 3]),
  members: known(list(given.members ?? members(1, 2, 3)), instant(0)),
  peers: known((given.peers ?? given.voters ?? [1, 2, 3]).map(address), instant(0)),
  answering: (given.answering ?? given.voters ?? [1, 2, 3]).map(voter),
  settled: (given.settled ?? []).map(voter),
  whole: (given.whole ?? given.voters ?? [1, 2, 3]).map(address),
  leads: true,
  expected: given.expected ?? 3,
  ...extra,
});

export const plan = (given: Case) => planMembershipChange(view(given));
export const is = (n: number, lifecycle: Lifecycle): Member => member(n, { lifecycle });
