/**
 * What the group is told while it waits for this host's word: that it shall wait longer, then that it need not. A hook of AWS
 * ends by itself after its heartbeat time-out, which is shorter than the copy of a large server. Pure.
 */
import { showDuration } from '../lib/quantity.ts';
import type { Facts } from '../model/facts.ts';
import type { Identity } from '../model/membership.ts';
import type { DesiredStage, Want } from '../model/want.ts';

/** What has to come before the group may go on with this host. */
export interface Open {
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
}

export interface HookWait {
  /** No service has a name with a slash. */
  readonly stage: string;
  readonly hook: string;
  /** Why the group waits, and why it need not any longer. */
  readonly because: string;
  readonly open?: Open | undefined;
  /** How long the group is asked to wait at most, ms. */
  readonly patienceMs: number;
}

/** Between two heartbeats, ms: often enough for a hook whose time-out is ten minutes. */
export const heartbeatMs = 5 * 60_000;
/** Clearly more than the longest time-out of a hook (2 h), ms: who was not prolonged for so long waits anew. */
const longestMs = 3 * 3_600_000;
/** A reading that was asked for sooner after the release may still show the host waiting, ms. */
export const releasedMs = 60_000;

const noteKey = 'agent.hook';

/** Since when the group waits by this hook, and when it was last asked to wait longer; ms since the epoch. */
const notedOf = ({ at, state }: Pick<Facts, 'at' | 'state'>, hook: string) => {
  const { hook: noted, since, prolonged } = state.notes[noteKey] ?? {};
  if (noted !== hook || typeof since !== 'number' || typeof prolonged !== 'number') return undefined;
  const isOurs = since <= prolonged && prolonged <= at.wall && at.wall - prolonged <= longestMs;
  return isOurs ? { since, prolonged } : undefined;
};

/** When the group was last told to go on, ms since the epoch; undefined where that was no wait of late. */
const releasedAt = ({ at, state }: Pick<Facts, 'at' | 'state'>, hook: string): number | undefined => {
  const { hook: noted, released } = state.notes[noteKey] ?? {};
  if (noted !== hook || typeof released !== 'number') return undefined;
  // By a clock that was set back since it is not known: then the group is told again.
  return released <= at.wall && at.wall - released <= longestMs ? released : undefined;
};

/** The group was told to go on, and a reading that knows of it has not come yet. `seen`: when the group was read, ms since the epoch. */
export const isReleased = (facts: Pick<Facts, 'at' | 'state'>, hook: string, seen: number): boolean => {
  const released = releasedAt(facts, hook);
  return released !== undefined && seen < released + releasedMs;
};

/**
 * Of whom the group is told. `again`: it was told to go on before, and may show this host as waiting because of another hook, which
 * somebody else completes.
 */
type Place = Pick<Identity, 'instance' | 'region' | 'group'> & { readonly again?: true };

const placeOf = ({ instance, region, group }: Identity, released: number | undefined): Place => ({
  instance,
  ...(released === undefined ? {} : { again: true }),
  ...(region === undefined ? {} : { region }),
  ...(group === undefined ? {} : { group }),
});

/** Noted after it was done: one that failed is tried again. */
const heartbeat = (
  { stage, hook }: HookWait,
  place: Place,
  times: { readonly since: number; readonly prolonged: number; readonly released?: number },
  because: string,
): readonly Want[] => [
  {
    kind: 'do',
    step: { id: `${stage}/cloud.prolong/${hook}`, kind: 'cloud.prolong', ...place, hook, because },
  },
  {
    kind: 'do',
    step: {
      id: `${stage}/state.note/${hook}`,
      kind: 'state.note',
      patch: {},
      notes: { [noteKey]: { hook, ...times } },
      because: 'the hook was prolonged',
    },
  },
];

/** Noted after it was done, too: a hook that is completed already cannot be completed again. */
const release = ({ stage, hook, because }: HookWait, place: Place, released: number): readonly Want[] => [
  {
    kind: 'do',
    step: { id: `${stage}/cloud.release/${hook}`, kind: 'cloud.release', ...place, hook, because },
  },
  {
    kind: 'do',
    step: {
      id: `${stage}/state.note/${hook}`,
      kind: 'state.note',
      patch: {},
      notes: { [noteKey]: { hook, released } },
      because: 'the hook was completed',
    },
  },
];

const waiting = (
  wait: HookWait,
  { until, for: whom, because }: Open,
  place: Place,
  facts: Pick<Facts, 'at' | 'state'>,
): readonly Want[] => {
  const now = facts.at.wall;
  const noted = notedOf(facts, wait.hook);
  const since = noted?.since ?? now;
  const released = releasedAt(facts, wait.hook);
  const times = { since, prolonged: now, ...(released === undefined ? {} : { released }) };
  const isOver = now - since >= wait.patienceMs;
  const isDue = noted === undefined || now - noted.prolonged >= heartbeatMs;
  const limit = `given up after ${showDuration(wait.patienceMs)}, and the hook ${wait.hook} ends by its time-out: `;
  return [
    ...(isDue && !isOver ? heartbeat(wait, place, times, because) : []),
    { kind: 'wait', scope: 'barrier', until, for: whom, because: `${isOver ? limit : ''}${because}` },
  ];
};

/** Holds up nothing else: the host is as whole as it was. */
export const hookStage = (
  wait: HookWait,
  self: Identity,
  facts: Pick<Facts, 'at' | 'state'>,
): DesiredStage => {
  const { stage, because, open } = wait;
  const place = placeOf(self, releasedAt(facts, wait.hook));
  return {
    name: stage,
    service: 'agent',
    dependsOn: [],
    required: false,
    timeoutMs: 60_000,
    shouldRun: { run: true, because },
    prerequisites: [],
    wants: open === undefined ? release(wait, place, facts.at.wall) : waiting(wait, open, place, facts),
  };
};
