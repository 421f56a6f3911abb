/**
 * Merges a reading of the Auto Scaling group with the last good one. A failed or empty answer never replaces a list. One
 * complete reading that lacks a member does not yet prove it gone.
 */

import type { Member, MemberList } from '../../model/membership.ts';
import { type Known, type Reading, unknown } from '../../model/reading.ts';
import { byId } from '../../protocol/record/digest.ts';

/**
 * How many gone members stay listed. Those that the role store names stay forever, because a vote, a restart ticket or a
 * bookie's data passes on only once its holder is proved gone.
 */
const keptGone = 32;

/**
 * How long the cloud must not know an instance before it counts as ended, ms. The cloud forgets terminated instances, but
 * may also not know a running one. This is longer than the cloud may lag for a new instance.
 */
const forgottenMs = 600_000;

/**
 * What is known of an absent member's machine. A terminated one never runs again. One that the cloud has not known for ten
 * minutes counts as terminated, and `forgottenSince` marks that as unproved. `stopped` is not kept, because the machine may
 * have been started since.
 */
const machineStateOf = (
  { machine, forgottenSince }: Member,
  isForgotten: boolean,
  mono: number,
): Pick<Member, 'machine' | 'forgottenSince'> => {
  if (machine === 'terminated')
    return forgottenSince === undefined ? { machine } : { machine, forgottenSince };
  if (!isForgotten) return {};
  const since = Math.min(forgottenSince ?? mono, mono);
  return {
    forgottenSince: since,
    ...(mono - since >= forgottenMs ? { machine: 'terminated' as const } : {}),
  };
};

/** A member that the new reading lacks: `unknown` at first, `gone` once readings a settle time apart lack it. */
const missing = (before: Member, isForgotten: boolean, mono: number, settleMs: number): Member => {
  const { machine: _, forgottenSince: __, ...rest } = before;
  const member = { ...rest, ...machineStateOf(before, isForgotten, mono) };
  if (member.lifecycle === 'gone') return { ...member, absentSince: member.absentSince ?? mono };
  const absentSince = Math.min(member.absentSince ?? mono, mono);
  const forMs = mono - absentSince;
  const proved = forMs > 0 && forMs >= settleMs;
  const because = proved
    ? `absent from complete readings ${Math.floor(forMs / 1000)} s apart`
    : 'absent from the last complete reading, not yet proved gone';
  return { ...member, absentSince, lifecycle: proved ? 'gone' : 'unknown', because };
};

/** A voter that was terminated before this host joined, and that the cloud does not describe. Only the record names it. */
const unseen = (id: string): Member => ({
  id,
  lifecycle: 'unknown',
  because: 'the cloud does not know it',
  tags: {},
});

const withFormerTags = (member: Member, before: Member): Member => {
  const formerTags = before.formerTags ?? before.tags;
  const hasLost = Object.keys(member.tags).length < Object.keys(formerTags).length;
  return member.lifecycle === 'leaving' && hasLost ? { ...member, formerTags } : member;
};

/** Completes a listed member from the previous list. Its address and `terminated` hold forever; `stopped` does not. */
const completed = (member: Member, before: Member | undefined): Member => {
  if (before === undefined) return member;
  if (!member.undescribed) return withFormerTags(member, before);
  if (before.machine === 'terminated') return before;
  const { address, tags } = before;
  return withFormerTags({ ...member, ...(address === undefined ? {} : { address }), tags }, before);
};

const withServiceTime = (member: Member, previous: readonly Member[], wall: number): Member => {
  if (member.lifecycle !== 'active' || previous.length === 0) return member;
  const before = previous.find(({ id }) => id === member.id);
  const isNew = before === undefined || before.lifecycle === 'joining' || before.lifecycle === 'standby';
  const inServiceSince = isNew ? wall : before.inServiceSince;
  return inServiceSince === undefined ? member : { ...member, inServiceSince };
};

const join = (
  previous: readonly Member[],
  { members: present, forgotten = [], unanswered = [] }: MemberList,
  mono: number,
  settleMs: number,
  recorded: readonly string[],
): readonly Member[] => {
  const ids = new Set(present.map((m) => m.id));
  const strangers = [...forgotten, ...unanswered].filter(
    (id) => !ids.has(id) && !previous.some((m) => m.id === id),
  );
  const absent = [...previous, ...strangers.map(unseen)]
    .filter((m) => !ids.has(m.id))
    .map((m) => missing(m, forgotten.includes(m.id), mono, settleMs));
  const gone = absent
    .filter((m) => m.lifecycle === 'gone')
    .toSorted((a, b) => (b.absentSince ?? 0) - (a.absentSince ?? 0))
    .filter(({ id }, i) => i < keptGone || recorded.includes(id));
  const earlier = new Map(previous.map((member) => [member.id, member]));
  const listed = present.map((member) => completed(member, earlier.get(member.id)));
  return [...listed, ...absent.filter((m) => m.lifecycle !== 'gone'), ...gone].toSorted(byId);
};

/**
 * The list to act on. `settleMs`: how far apart two complete readings without a member must be to prove it gone. `recorded`:
 * the instances that the role store names. A list of another incarnation replaces the old list entirely, because the old
 * members were another cluster's.
 */
export const mergeReading = (
  lastGood: Known<MemberList> | undefined,
  reading: Reading<MemberList>,
  settleMs: number,
  recorded: readonly string[] = [],
): Reading<MemberList> => {
  if (reading.kind === 'unknown') return unknown(reading.because, lastGood ?? reading.lastGood);
  if (reading.value.members.length === 0) {
    return unknown(`the cloud returned no members for group ${reading.value.group}`, lastGood);
  }
  const previous = lastGood?.value.incarnation === reading.value.incarnation ? lastGood.value.members : [];
  const members = join(previous, reading.value, reading.at.mono, settleMs, recorded).map((member) =>
    reading.value.balanced ? withServiceTime(member, previous, reading.at.wall) : member,
  );
  return { ...reading, value: { ...reading.value, members } };
};
