/** What the agent remembers across its own restarts (state.json, 0600). */
import type { Exit } from './errors.ts';
import type { JsonObject } from './json.ts';
import type { Member, MemberList } from './membership.ts';
import type { Known } from './reading.ts';
import type { VotersEntry } from './roles.ts';
import type { Instant } from './time.ts';

/** What a running unit has loaded: recorded at the start or reload that loaded it. */
export interface LoadedRecord {
  /** Fingerprint of what only a restart takes up. */
  readonly cold: string;
  /** Fingerprint of what a reload takes up. */
  readonly hot: string;
  readonly invocation: string;
}

/** What is wanted of a unit, while nobody knows yet whether it lives with it. */
export interface UnitTrial {
  readonly cold: string;
  readonly hot: string;
  /** A start has taken it up. */
  readonly started: boolean;
  /** systemd's count of its restarts when the trial began. */
  readonly restarts: number;
}

/** One try of a stage's own services. Other files, and the start that takes them up, each begin another one. */
export interface Trial {
  /** ms since boot. */
  readonly since: number;
  readonly units: { readonly [unit: string]: UnitTrial };
  /** Others are waited for: its time begins anew after that. */
  readonly rests?: true;
}

export interface StageRecord {
  readonly result: 'completed' | 'failed' | 'waiting' | 'skipped';
  readonly reason: string;
  /** ms since the epoch. */
  readonly at: number;
  readonly failures: number;
  /** Of a failure. */
  readonly exit?: Exit;
  readonly remedy?: string;
  /** Not before this wall time, ms; a person can reset it. */
  readonly retryAt?: number;
  /** Paths whose previous version was kept in the running attempt, for roll back. */
  readonly changed: readonly string[];
  /** A service in use had to wait with its restart for the changed files: until then it runs with the previous ones. */
  readonly awaited?: true;
  /** Since the stage waits for this host's own services, until they are known to live. */
  readonly trial?: Trial;
}

/** Files with which a service in use did not come to life. They are kept from it until they are other ones. */
export interface RejectedRecord {
  /** By path, the sha256 of the wanted content; empty: the file was not wanted. */
  readonly files: { readonly [path: string]: string };
  /** Those of them that were new. */
  readonly changed: readonly string[];
  readonly because: string;
  /** ms since the epoch. */
  readonly at: number;
  /**
   * Failures of the stage by then. Absent once the stage was well with the previous files, which proves that it was for the
   * new ones; another failure before that speaks for another reason.
   */
  readonly failures?: number;
  /** The last time the previous files did not help either, so the new ones get another chance. */
  readonly doubtful?: true;
}

/** One thing that follows from an opened epoch. */
export interface EffectRef {
  readonly incarnation: string;
  readonly epoch: number;
  /** `tag i-1`, `action dns`, `acknowledge <uid>`, `end-downtime 10.0.0.1`. */
  readonly name: string;
}

export interface EffectRecord {
  /** ms since the epoch: when it ended, for the last time. */
  readonly at: number;
  readonly result: 'done' | 'failed';
  /** Of a failure: when it failed first, ms since the epoch. */
  readonly since?: number;
  /** Why it failed, or the last words of what was run. */
  readonly detail?: string;
}

/** What was done after each epoch's opening by this agent, by epoch and name. */
export interface EffectsRecord {
  readonly incarnation: string;
  readonly epochs: { readonly [epoch: string]: { readonly [name: string]: EffectRecord } };
}

export interface PauseRecord {
  readonly reason: string;
  readonly by: string;
  /** ms since the epoch. */
  readonly since: number;
  readonly until?: number;
  /** Of a pause of the whole cluster: its number in the role store. A higher one ends it. */
  readonly word?: number;
}

/** This host gives away what its services hold; what is not done by then is given up, and they keep it. */
export type DrainRecord = PauseRecord & { readonly until: number };

/** The pause in force; one whose time is over is none. */
export const pauseInForce = (pause: PauseRecord | undefined, at: Instant): PauseRecord | undefined =>
  pause === undefined || (pause.until !== undefined && pause.until <= at.wall) ? undefined : pause;

export interface AgentState {
  readonly v: 1;
  readonly loaded: { readonly [unit: string]: LoadedRecord };
  readonly stages: { readonly [stage: string]: StageRecord };
  /** By stage. */
  readonly rejected?: { readonly [stage: string]: RejectedRecord };
  /** Last complete member list, so that an outage after a restart does not empty it. */
  readonly members?: Known<MemberList>;
  /** True once this agent read the role store for this incarnation. */
  readonly recordRead?: { readonly incarnation: string };
  /** Highest epoch seen, persisted: the acknowledgement. */
  readonly acknowledged?: { readonly incarnation: string; readonly epoch: number; readonly voters: number };
  /** Epochs of this instance whose server it closed for good, ascending. */
  readonly closed?: { readonly incarnation: string; readonly epochs: readonly number[] };
  /** The newest list of voters that was read, for a start while the role store is silent. */
  readonly voters?: { readonly incarnation: string; readonly entry: VotersEntry };
  /** Instances to which the role store gives what one host has at a time. */
  readonly holders?: readonly string[];
  readonly pause?: PauseRecord;
  /** The last one that was asked for, also when it is over. */
  readonly drain?: DrainRecord;
  readonly effects?: EffectsRecord;
  /** Free notes of profiles, by "<service>.<name>": e.g. which epoch was opened for which start of mysqld. */
  readonly notes: { readonly [key: string]: JsonObject };
}

export const emptyState: AgentState = { v: 1, loaded: {}, stages: {}, notes: {} };

/** Whether it was done in this epoch of this incarnation, and when. */
export const effectOf = (
  { effects }: Pick<AgentState, 'effects'>,
  { incarnation, epoch, name }: EffectRef,
): EffectRecord | undefined =>
  effects?.incarnation === incarnation ? effects.epochs[epoch]?.[name] : undefined;

/** Instances that the role store names: voters, and who has what it gives to one host at a time. */
export const recordedIn = ({
  voters,
  holders,
}: Pick<AgentState, 'voters' | 'holders'>): readonly string[] => [
  ...(voters?.entry.members.map((v) => v.instance) ?? []),
  ...(holders ?? []),
];

/**
 * Whom to ask the cloud for: instances that belonged to the cluster as far as this host knows. Recorded ones too: a host that came
 * after one of them was lost never saw it in a list, and learns only by asking for it that it is gone for good. That is asked once:
 * the record names ever more of them, and a machine that has ended never runs again.
 */
export const instancesIn = (state: AgentState): readonly string[] => {
  const members = state.members?.value.members ?? [];
  const ended = new Set(members.filter((m) => m.machine === 'terminated').map((m) => m.id));
  return [...members.map((m) => m.id), ...recordedIn(state)].filter((id) => !ended.has(id));
};

/** An instance's tags in the last list of members; undefined where that has none. */
export const tagsIn = (state: AgentState, instance: string): Member['tags'] | undefined => {
  const member = state.members?.value.members.find(({ id }) => id === instance);
  const tags = member?.formerTags ?? member?.tags ?? {};
  return Object.keys(tags).length === 0 ? undefined : tags;
};
