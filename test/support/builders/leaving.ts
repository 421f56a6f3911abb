/** Hosts 1, 2 and 3 vote and host 1 writes in epoch 1, while the group takes somebody away or brings somebody. */
import type { Facts } from '../../../src/model/facts.ts';
import type { Member } from '../../../src/model/membership.ts';
import { known } from '../../../src/model/reading.ts';
import { emptyState } from '../../../src/model/state.ts';
import { identity, instant, list, member, members, record, voters } from '../membership/build.ts';
import { epoch, openedEntry } from './leader.ts';

export const at = instant(60_000);

export const leaves = (number: number): Member =>
  member(number, { lifecycle: 'leaving', because: 'Terminating:Wait, running', held: true });
/** A load balancer sends its last clients away. */
export const drains = (number: number): Member =>
  member(number, { lifecycle: 'leaving', because: 'Terminating, running', draining: true });
export const comes = (number: number): Member =>
  member(number, { lifecycle: 'joining', because: 'Pending:Wait, running', launching: true });

export interface Given {
  readonly self?: number;
  /** Beside those that the case names. */
  readonly members?: readonly Member[];
  readonly desired?: number;
  readonly voters?: readonly number[];
  readonly writer?: number;
  readonly opened?: boolean;
  readonly state?: Partial<Facts['state']>;
}

export const seenBy = (given: Given = {}) => {
  const changed = given.members ?? [];
  const others = members(1, 2, 3).filter(({ id }) => !changed.some((m) => m.id === id));
  const roles = {
    ...record(voters(given.voters ?? [1, 2, 3])),
    writers: [epoch(1, given.writer ?? 1)],
    opened: given.opened === false ? [] : [openedEntry(1)],
  };
  return {
    at,
    identity: known(identity(given.self ?? 1), at),
    members: known(list([...others, ...changed], given.desired ?? 3), at),
    roles: known(roles, at),
    peers: [],
    state: { ...emptyState, ...given.state },
  };
};
