/**
 * When the next cycle may not wait: the writes are moving, so every agent looks at the store, the arbiter and its peers
 * at least once a second. Pure. A cause that stays is not urgent for ever: an outage of hours goes on at the pace of a
 * cluster that forms.
 */
import { highestWriter, openedOf } from '../failover/record/epochs.ts';
import { isRunning, successorOf, unsettled } from '../failover/role/evidence.ts';
import { newestVoters } from '../membership/listed.ts';
import type { Facts } from '../model/facts.ts';
import { lastKnown } from '../model/reading.ts';
import type { RoleRecord } from '../model/roles.ts';

/** Between two cycles, ms; with the jitter and the cycle itself about a second. */
export const urgentCycleMs = 800;
/** After the last hook, ms. */
export const hookMs = 60_000;
/** How long one cause hastens, ms. */
export const patienceMs = 600_000;

interface Cause {
  readonly kind: 'epoch' | 'voters' | 'recovery' | 'hook' | 'promotion';
  /** Another one of its kind reads differently. */
  readonly what: string;
}

export interface Urgency {
  /** Those that are present, each with the monotonic instant at which it came up. */
  readonly causes: readonly (Cause & { readonly since: number })[];
  readonly urgent: boolean;
}

export const calm: Urgency = { causes: [], urgent: false };

const nothing: RoleRecord = { writers: [], opened: [], voters: [], serverIds: [], foreign: [] };

/** Running, or it named a successor that no epoch is from. A person's acknowledgement settles both. */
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
  const top = record === undefined ? undefined : highestWriter(record);
  if (record === undefined || top === undefined || openedOf(record, top.epoch) !== undefined) return [];
  return [{ kind: 'epoch', what: `epoch ${top.epoch} is not open` }];
};

/**
 * A new list of voters counts only once it is acknowledged, and the next change waits for that (the record rule in
 * docs/roles.md).
 */
const votersCauses = ({
  roles,
  peers,
  state,
}: Pick<Facts, 'roles' | 'peers' | 'state'>): readonly Cause[] => {
  const read = newestVoters(lastKnown(roles)?.value ?? nothing)?.number ?? 0;
  const told = [state.acknowledged?.voters, ...peers.map(({ status }) => status?.voters)];
  const known = told.map((number) => number ?? 0).filter((number) => number > 0);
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
    : [{ kind: 'promotion', what: `a person promotes this host over epoch ${promotion.epoch}` }];

/** `hookedMono`: when the last hook came. A silent arbiter takes back nothing of what it said. */
export const trackUrgency = (
  before: Urgency,
  facts: Pick<Facts, 'at' | 'roles' | 'arbiter' | 'promotion' | 'peers' | 'state'>,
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
  ];
  const causes = present.map(({ kind, what }) => {
    const since = before.causes.find((cause) => cause.what === what)?.since ?? now;
    return { kind, what, since };
  });
  return { causes, urgent: causes.some(({ since }) => now - since < patienceMs) };
};

/** Something came up that the others may not know yet. */
export const isNews = (before: Urgency, after: Urgency): boolean =>
  after.causes.some(({ what }) => !before.causes.some((cause) => cause.what === what));
