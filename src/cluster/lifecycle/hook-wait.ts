/**
 * Drives an Auto Scaling lifecycle hook: sends heartbeats while this host is not ready, then completes the hook. Without
 * heartbeats a hook ends at its timeout, which is shorter than the copy of a large server. Pure.
 */
import { showDuration } from '../../lib/quantity.ts';
import type { Facts } from '../../model/facts.ts';
import { field } from '../../model/fields.ts';
import type { Identity } from '../../model/membership.ts';
import { declareNote, type NoteOf } from '../../model/note.ts';
import type { DesiredStage, Want } from '../../model/want.ts';

/** What must happen before the hook can be completed. */
export interface HookCondition {
  readonly until: string;
  readonly for: readonly string[];
  readonly because: string;
  /** A copy that this waits for is moving data now. */
  readonly advances?: boolean | undefined;
  /** How much such a copy has left, in any unit. It advances while this falls. */
  readonly left?: number | undefined;
}

export interface HookWait {
  /** The stage's name. It cannot clash with a service, because no service name has a slash. */
  readonly stage: string;
  readonly hook: string;
  /** Why the group waits, or why it no longer needs to. */
  readonly because: string;
  readonly open?: HookCondition | undefined;
  /** How long the group is asked to wait, ms. Beyond that it is asked only while a copy advances, until AWS's own limit. */
  readonly patienceMs: number;
}

/** The interval between heartbeats, ms: often enough for a hook whose time-out is ten minutes. */
export const heartbeatMs = 5 * 60_000;
/** Well above a hook's longest timeout (2 h), ms. After this long without a heartbeat, a wait counts as a new one. */
const longestMs = 3 * 3_600_000;
/** A copy that has not advanced for this long stands still, ms. */
const stillMs = 3_600_000;
/** A reading requested within this time after the hook was completed may still show the host waiting, ms. */
export const releasedMs = 60_000;

export const hookNote = declareNote('agent.hook', 'The lifecycle hook that holds this instance', {
  hook: field.text('its name'),
  since: field.number('when the wait began, Unix ms'),
  prolonged: field.number('when the last heartbeat was sent, Unix ms'),
  released: field.number('when it was completed, Unix ms'),
  advanced: field.number('when a copy that it waits for was last seen to advance, Unix ms'),
  left: field.number('how much that copy had left at the last heartbeat'),
});

/** When the wait on this hook began, and when the last heartbeat was sent; ms since the Unix epoch. */
const notedOf = ({ at, state }: Pick<Facts, 'at' | 'state'>, hook: string) => {
  const { hook: noted, since, prolonged, advanced, left } = hookNote().read(state);
  if (noted !== hook || since === undefined || prolonged === undefined) return undefined;
  const isOurs = since <= prolonged && prolonged <= at.wall && at.wall - prolonged <= longestMs;
  return isOurs ? { since, prolonged, advanced, left } : undefined;
};

/** When the hook was last completed, ms since the Unix epoch; undefined if that was not recently. */
const releasedAt = ({ at, state }: Pick<Facts, 'at' | 'state'>, hook: string): number | undefined => {
  const { hook: noted, released } = hookNote().read(state);
  if (noted !== hook || released === undefined) return undefined;
  // If the clock was set back since then, the time is unknown, and the hook is completed again.
  return released <= at.wall && at.wall - released <= longestMs ? released : undefined;
};

/** The hook was completed, but the group's reading may not show that yet. `seen`: the reading's time, ms since the Unix epoch. */
export const isReleased = (facts: Pick<Facts, 'at' | 'state'>, hook: string, seen: number): boolean => {
  const released = releasedAt(facts, hook);
  return released !== undefined && seen < released + releasedMs;
};

/**
 * The instance that a call is about. `again`: the hook was completed before. The group may still show this host as waiting
 * because of another hook, which somebody else completes.
 */
type Place = Pick<Identity, 'instance' | 'region' | 'group'> & { readonly again?: true };

const placeOf = ({ instance, region, group }: Identity, released: number | undefined): Place => ({
  instance,
  ...(released === undefined ? {} : { again: true }),
  ...(region === undefined ? {} : { region }),
  ...(group === undefined ? {} : { group }),
});

/**
 * A call to the group, and then its note. In this order, a failed call is tried again. The note of a completion matters because a
 * hook cannot be completed twice.
 */
const notedCall = (
  kind: 'cloud.prolong' | 'cloud.release',
  { stage, hook, because }: HookWait,
  place: Place,
  times: Partial<Omit<NoteOf<typeof hookNote>, 'hook'>>,
): readonly Want[] => [
  { kind: 'do', step: { id: `${stage}/${kind}/${hook}`, kind, ...place, hook, because } },
  {
    kind: 'do',
    step: {
      id: `${stage}/state.note/${hook}`,
      kind: 'state.note',
      patch: {},
      notes: hookNote().write({ hook, ...times }),
      because:
        kind === 'cloud.prolong' ? 'a heartbeat extended the lifecycle hook' : 'the hook was completed',
    },
  },
];

const waiting = (
  wait: HookWait,
  { until, for: whom, because, advances, left }: HookCondition,
  place: Place,
  facts: Pick<Facts, 'at' | 'state'>,
): readonly Want[] => {
  const now = facts.at.wall;
  const noted = notedOf(facts, wait.hook);
  const since = noted?.since ?? now;
  const released = releasedAt(facts, wait.hook);
  const hasLess = left !== undefined && left < (noted?.left ?? left);
  const advanced = advances || hasLess ? now : noted?.advanced;
  const times = { since, prolonged: now, released, advanced, left: left ?? noted?.left };
  const isOver = now - since >= wait.patienceMs && now - (advanced ?? since) >= stillMs;
  const isDue = noted === undefined || now - noted.prolonged >= heartbeatMs;
  const limit = `gave up after ${showDuration(wait.patienceMs)} and with no copy advancing, so the lifecycle hook ${wait.hook} will time out: `;
  return [
    ...(isDue && !isOver ? notedCall('cloud.prolong', { ...wait, because }, place, times) : []),
    { kind: 'wait', scope: 'barrier', until, for: whom, because: `${isOver ? limit : ''}${because}` },
  ];
};

/** The stage for a hook. It blocks no other stage, because the host works as before. */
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
    wants:
      open === undefined
        ? notedCall('cloud.release', wait, place, { released: facts.at.wall })
        : waiting(wait, open, place, facts),
  };
};
