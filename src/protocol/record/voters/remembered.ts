/**
 * Keeps the last list of voters across a reboot. Entries never change, so it holds while the role store is unreachable. It
 * may be outdated, so nothing is built from it. It only shows whether this host's setup matches what was agreed.
 */
import type { Facts } from '../../../model/facts.ts';
import { lastKnown } from '../../../model/reading.ts';
import type { VotersEntry } from '../../../model/roles.ts';
import type { AgentState } from '../../../model/state.ts';
import { foreignVoters, newestVoters } from './listed.ts';

type Remembered = NonNullable<AgentState['voters']>;

/**
 * The list to keep after a reading. An unreachable store changes nothing, nor does an answer without a list, which may be
 * stale. A list of a version that this agent cannot read discards the kept one.
 */
export const votersToRemember = (
  before: Remembered | undefined,
  { roles, members }: Pick<Facts, 'roles' | 'members'>,
): Remembered | undefined => {
  const incarnation = lastKnown(members)?.value.incarnation;
  if (roles.kind === 'unknown' || incarnation === undefined) return before;
  if (foreignVoters(roles.value) !== undefined) return undefined;
  const entry = newestVoters(roles.value);
  if (entry === undefined) return before;
  const isNews = before?.incarnation !== incarnation || before.entry.number < entry.number;
  return isNews ? { incarnation, entry } : before;
};

/**
 * The instances that hold a slot or a once-only task. One that was lost before this host joined is in no member list, and
 * can be proved gone only if the cloud is asked about it by id.
 */
export const holdersToRemember = (
  before: AgentState['holders'],
  { roles }: Pick<Facts, 'roles'>,
): AgentState['holders'] => {
  if (roles.kind === 'unknown') return before;
  const { slots = [], once = [] } = roles.value;
  const newest = new Map([
    ...slots.map(({ service, slot, instance }) => [`${service} ${slot}`, instance] as const),
    ...once.map(({ service, instance }) => [service, instance] as const),
  ]);
  return newest.size === 0 ? before : [...new Set(newest.values())].toSorted();
};

/**
 * The kept list, or undefined. It is used only until the agent first reads the store, only in the same incarnation, and only
 * if it lists this host at its current address.
 */
export const rememberedVoters = (
  facts: Pick<Facts, 'identity' | 'members' | 'roles' | 'state'>,
): VotersEntry | undefined => {
  const self = lastKnown(facts.identity)?.value;
  const incarnation = lastKnown(facts.members)?.value.incarnation;
  const kept = facts.state.voters;
  if (lastKnown(facts.roles) !== undefined || self === undefined || kept === undefined) return undefined;
  if (kept.incarnation !== incarnation) return undefined;
  const isOn = kept.entry.members.some((v) => v.instance === self.instance && v.address === self.address);
  return isOn ? kept.entry : undefined;
};
