/** Reads and validates the slot that an operator assigned with an instance tag. The agent never guesses another. Pure. */
import type { Member, MemberList } from '../../model/membership.ts';
import { lastKnown, type Reading } from '../../model/reading.ts';
import { countedMembers, nameOf } from '../../protocol/record/digest.ts';
import type { Assigned } from './view.ts';

const slotIn = ({ tags }: Member, tag: string): string | undefined => tags[tag];

/** The tag's value on `instance`, from the newest member list. Other members with the same value are its `rivals`. */
export const assignedBy = (tag: string, instance: string, members: Reading<MemberList>): Assigned => {
  const list = lastKnown(members)?.value;
  const counted = list === undefined ? [] : countedMembers(list);
  const own = counted.find((m) => m.id === instance);
  const value = own === undefined ? undefined : slotIn(own, tag);
  if (value === undefined) {
    const unread = members.kind === 'unknown' ? members.because : own?.undescribed && own.because;
    return { tag, rivals: [], ...(unread === undefined ? {} : { unread }) };
  }
  const rivals = counted.filter((m) => m.id !== instance && slotIn(m, tag) === value).map(nameOf);
  return { tag, value, rivals };
};

/** Why the assignment cannot be used; undefined if it can. `taken`: the slot that this instance or its data already has. */
export const assignmentProblem = (
  { tag, value, rivals }: Assigned,
  count: number,
  taken: number | undefined,
): { readonly because: string; readonly remedy: string } | undefined => {
  const remedy = `give each member its own number from 1 to ${count} in the tag ${tag}`;
  if (value === undefined) return { because: `this instance has no tag ${tag}`, remedy };
  if (rivals.length > 0)
    return {
      because: `${tag} is ${value} here and also on ${rivals.join(', ')}: none of them takes it`,
      remedy,
    };
  if (!/^[1-9]\d*$/.test(value) || Number(value) > count)
    return { because: `${tag} is ${JSON.stringify(value)}, and there are ${count} slots`, remedy };
  if (taken === undefined || taken === Number(value)) return undefined;
  return {
    because: `${tag} is ${value}, but this host and its data already have slot ${taken}`,
    remedy: `set the tag ${tag} to ${taken}`,
  };
};
