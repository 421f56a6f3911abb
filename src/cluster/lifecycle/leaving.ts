/**
 * The lifecycle hooks' stages. A leaving host is held until the cluster no longer needs it, and a new host until it is ready.
 * Pure.
 */
import type { ClusterConfig } from '../../model/config.ts';
import type { Facts } from '../../model/facts.ts';
import type { Identity, Member } from '../../model/membership.ts';
import { lastKnown } from '../../model/reading.ts';
import { pauseInForce } from '../../model/state.ts';
import type { DesiredStage } from '../../model/want.ts';
import { type HookCondition, hookStage, isReleased } from './hook-wait.ts';

/** Why this host is leaving: an operator drains it, or the group removes it. Undefined while it stays. */
export const leavingBecause = (
  { at, members, state }: Pick<Facts, 'at' | 'members' | 'state'>,
  { instance }: Identity,
): string | undefined => {
  const drain = pauseInForce(state.drain, at);
  if (drain !== undefined) return `${drain.by} drains this host: ${drain.reason}`;
  const member = lastKnown(members)?.value.members.find(({ id }) => id === instance);
  return member?.lifecycle === 'leaving' ? `this host leaves the group: ${member.because}` : undefined;
};

type HookFacts = Pick<Facts, 'at' | 'identity' | 'members' | 'state'>;

/** The same as the longest drain by an operator. A host that cannot leave by then, and waits for no copy, needs an operator. */
const leavingPatienceMs = 4 * 3_600_000;
/** A new host may have to wait for an operator before its copy can begin. */
const launchPatienceMs = 24 * 3_600_000;

/**
 * This host's entry in the group, from a current reading. An older one may show a wait that has ended, as it has once the hook is
 * completed.
 */
const ownMember = (
  hook: string | undefined,
  facts: HookFacts,
): { self: Identity; member: Member } | undefined => {
  const { identity, members } = facts;
  const self = lastKnown(identity)?.value;
  if (hook === undefined || members.kind === 'unknown' || isReleased(facts, hook, members.at.wall))
    return undefined;
  const member = members.value.members.find(({ id }) => id === self?.instance);
  return self === undefined || member === undefined ? undefined : { self, member };
};

/** `open`: what must happen before this host may go. The stage exists only while the hook waits, and is not required. */
export const leavingStages = (
  { terminationHook: hook }: Pick<ClusterConfig, 'terminationHook'>,
  facts: HookFacts,
  open: () => HookCondition | undefined,
): readonly DesiredStage[] => {
  const own = ownMember(hook, facts);
  if (hook === undefined || own?.member.held !== true) return [];
  const needed = open();
  const rest = needed === undefined ? ', and the cluster no longer needs it' : '';
  const because = `this host leaves the group (${own.member.because})${rest}`;
  const wait = { stage: 'agent/leaving', hook, because, open: needed, patienceMs: leavingPatienceMs };
  return [hookStage(wait, own.self, facts)];
};

/** `open`: what must happen before this host can replace another. */
export const launchStages = (
  { launchHook: hook }: Pick<ClusterConfig, 'launchHook'>,
  facts: HookFacts,
  open: () => HookCondition | undefined,
): readonly DesiredStage[] => {
  const own = ownMember(hook, facts);
  if (hook === undefined || own?.member.launching !== true) return [];
  const needed = open();
  const rest = needed === undefined ? ', and can take the place of another' : '';
  const because = `this host is new in the group (${own.member.because})${rest}`;
  const wait = { stage: 'agent/launch', hook, because, open: needed, patienceMs: launchPatienceMs };
  return [hookStage(wait, own.self, facts)];
};
