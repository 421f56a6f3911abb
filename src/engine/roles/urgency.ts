/**
 * Decides when the roles are urgent. While the primary moves, every agent reads the role store and the arbiter about
 * once a second. A lasting cause stops being urgent: an outage of hours runs at the pace of a forming cluster. Pure.
 */

import type { Facts } from '../../model/facts.ts';
import { lastKnown } from '../../model/reading.ts';
import type { RoleRecord } from '../../model/roles.ts';
import { isRunning, successorOf, unsettled } from '../../protocol/arbiter/recoveries.ts';
import { activationOf, highestClaim } from '../../protocol/record/epochs.ts';
import { newestVoters } from '../../protocol/record/voters/listed.ts';

/** How long they stay urgent after the last hook, ms. */
export const hookMs = 60_000;
/** How long one cause can keep them urgent, ms. */
export const patienceMs = 600_000;

interface Cause {
  readonly kind: 'epoch' | 'voters' | 'recovery' | 'hook' | 'promotion' | 'outage' | 'switchover';
  /** Identifies the cause: two causes of one kind have different texts. */
  readonly what: string;
}

export interface Urgency {
  /** The current causes, each with the monotonic time at which it appeared. */
  readonly causes: readonly (Cause & { readonly since: number })[];
  readonly urgent: boolean;
}

export const calm: Urgency = { causes: [], urgent: false };

const nothing: RoleRecord = { writers: [], opened: [], voters: [], serverIds: [], foreign: [] };

/**
 * Recoveries that are running, or named a successor and have no epoch yet. An operator's acknowledgement ends both cases.
 */
const recoveryCauses = ({ roles, arbiter }: Pick<Facts, 'roles' | 'arbiter'>): readonly Cause[] => {
  if (arbiter?.kind !== 'known') return [];
  return unsettled(lastKnown(roles)?.value ?? nothing, arbiter.value)
    .filter((recovery) => !recovery.acknowledged && recovery.kind !== 'other')
    .flatMap((recovery) => {
      const successor = successorOf(recovery);
      const kind = 'recovery';
      if (successor !== undefined)
        return [{ kind, what: `recovery ${recovery.uid} names ${successor.host}` }];
      return isRunning(recovery) ? [{ kind, what: `recovery ${recovery.uid} runs` }] : [];
    });
};

const epochCauses = (record: RoleRecord | undefined): readonly Cause[] => {
  const top = record === undefined ? undefined : highestClaim(record);
  if (record === undefined || top === undefined || activationOf(record, top.epoch) !== undefined) return [];
  return [{ kind: 'epoch', what: `epoch ${top.epoch} is not active` }];
};

/**
 * A new list of voters counts only once it is acknowledged, and the next change waits for that (the record rule in
 * docs/internals/protocol.md).
 */
const votersCauses = ({
  roles,
  peers,
  state,
}: Pick<Facts, 'roles' | 'peers' | 'state'>): readonly Cause[] => {
  const read = newestVoters(lastKnown(roles)?.value ?? nothing)?.number ?? 0;
  const reported = [state.acknowledged?.voters, ...peers.map(({ status }) => status?.voters)];
  const known = reported.map((number) => number ?? 0).filter((number) => number > 0);
  const newest = Math.max(read, ...known);
  return newest > 1 && [read, ...known].some((number) => number < newest)
    ? [{ kind: 'voters', what: `voters/${newest} is not known to all` }]
    : [];
};

const hookCauses = (now: number, hookedMono: number | undefined): readonly Cause[] =>
  hookedMono !== undefined && now - hookedMono < hookMs
    ? [{ kind: 'hook', what: `a hook came at ${hookedMono}` }]
    : [];

const promotionCauses = ({ promotion }: Pick<Facts, 'promotion'>): readonly Cause[] =>
  promotion === undefined
    ? []
    : [{ kind: 'promotion', what: `an operator promotes this host over epoch ${promotion.epoch}` }];

const electionCauses = ({
  election,
  switchover,
  peers,
}: Pick<Facts, 'election' | 'switchover' | 'peers'>): readonly Cause[] => {
  const { outage } = election ?? {};
  const orders = [switchover, ...peers.map(({ status }) => status?.switchover)];
  return [
    ...(outage === undefined
      ? []
      : [{ kind: 'outage', what: `epoch ${outage.epoch} has no primary` } as const]),
    ...orders.flatMap((order) =>
      order ? [{ kind: 'switchover', what: `switchover ${order.id}` } as const] : [],
    ),
  ];
};

/** `hookedMono`: when the last hook came. While the arbiter does not answer, the recoveries that it reported still count. */
export const trackUrgency = (
  before: Urgency,
  facts: Pick<
    Facts,
    'at' | 'roles' | 'arbiter' | 'promotion' | 'peers' | 'state' | 'election' | 'switchover' | 'inquiry'
  >,
  hookedMono?: number,
): Urgency => {
  const now = facts.at.mono;
  const isKept = ({ kind }: Cause): boolean => kind === 'recovery' && facts.arbiter?.kind === 'unknown';
  const present = [
    ...epochCauses(lastKnown(facts.roles)?.value),
    ...votersCauses(facts),
    ...recoveryCauses(facts),
    ...before.causes.filter(isKept),
    ...hookCauses(now, hookedMono),
    ...promotionCauses(facts),
    ...electionCauses(facts),
  ];
  const causes = present.map(({ kind, what }) => {
    const since = before.causes.find((cause) => cause.what === what)?.since ?? now;
    return { kind, what, since };
  });
  return { causes, urgent: causes.some(({ since }) => now - since < patienceMs) };
};

/** Whether a new cause has appeared, which the peers may not know yet. */
export const hasNewCause = (before: Urgency, after: Urgency): boolean =>
  after.causes.some(({ what }) => !before.causes.some((cause) => cause.what === what));
