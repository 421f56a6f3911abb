/** What the agent remembers across its own restarts (state.json, 0600). */
import type { Exit } from './errors.ts';
import type { ServiceRecords } from './footprint.ts';
import type { Member, MemberList } from './membership.ts';
import type { StoredNotes } from './note.ts';
import type { Known } from './reading.ts';
import type { VotersEntry } from './roles.ts';
import type { Instant } from './time.ts';

/** What a running unit has loaded: recorded at the start or reload that loaded it. */
export interface LoadedRecord {
  /** Fingerprint of the settings that need a restart. */
  readonly cold: string;
  /** Fingerprint of the settings that a reload applies. */
  readonly hot: string;
  readonly invocation: string;
  /** For a program that never restarts: the boot in which it already ran. */
  readonly boot?: string;
}

/** A unit's wanted settings, while it is not yet known whether the unit runs with them. */
export interface UnitTrial {
  readonly cold: string;
  readonly hot: string;
  /** The unit has been started with these settings. */
  readonly started: boolean;
  /** systemd's count of its restarts when the trial began. */
  readonly restarts: number;
}

/** One attempt to bring up a stage's services. Changed files begin a new trial, and so does the start that loads them. */
export interface Trial {
  /** ms since boot. */
  readonly since: number;
  readonly units: { readonly [unit: string]: UnitTrial };
  /** The stage waits for others. The trial's time starts again after that. */
  readonly rests?: true;
}

/** A step that its target has refused in the same words, at each attempt. */
export interface Refusals {
  /** Its id. */
  readonly step: string;
  readonly because: string;
  readonly times: number;
  /** The last of them, ms since the Unix epoch. */
  readonly at: number;
}

export interface StageRecord {
  readonly result: 'completed' | 'failed' | 'waiting' | 'skipped';
  readonly reason: string;
  /** ms since the Unix epoch. */
  readonly at: number;
  readonly failures: number;
  /** Set after a failure. */
  readonly exit?: Exit;
  readonly remedy?: string;
  readonly refusals?: Refusals;
  /** No retry before this wall time, ms. An operator can reset it. */
  readonly retryAt?: number;
  /** Paths whose previous version was kept during the current attempt, for a rollback. */
  readonly changed: readonly string[];
  /** A service in use had to defer the restart that loads the changed files. Until then it runs with the previous ones. */
  readonly awaited?: true;
  /** Set from when the stage waits for this host's own services until they are known to be up. */
  readonly trial?: Trial;
}

/** A service has a new name. */
export interface Renamed {
  readonly from: string;
  readonly to: string;
}

/** The configuration that the last cycle ran with. */
export interface OwnerRecord {
  /** The absolute path of its main file. */
  readonly config: string;
  /** Absent on a host without a cluster. */
  readonly cluster?: string;
  readonly services: readonly string[];
  /** Some of these need no cluster. */
  readonly alone: boolean;
  /** Digest of the services' settings. */
  readonly digest: string;
}

/** A stage of the last plan. */
export interface StageNode {
  readonly name: string;
  readonly service: string;
  readonly dependsOn: readonly string[];
  readonly required: boolean;
}

/** A stage's last piece of work: its steps, and the wait for its own service. Instants are ms since the Unix epoch. */
export interface WorkRecord {
  readonly ms: number;
  /** The work is not finished. */
  readonly open?: true;
  /** The wait for its own service since then is not in `ms` yet. */
  readonly waitsSince?: number;
  /** A step has begun. It stays here if the agent is killed. The time since then is not in `ms` yet. */
  readonly running?: { readonly step: string; readonly since: number };
}

/** Files with which a service in use did not come up. They are not written again until the wanted content changes. */
export interface RejectedRecord {
  /** By path, the sha256 of the wanted content; empty: the file was not wanted. */
  readonly files: { readonly [path: string]: string };
  /** The paths among them that had changed. */
  readonly changed: readonly string[];
  readonly because: string;
  /** ms since the Unix epoch. */
  readonly at: number;
  /**
   * The stage's count of failures at that time. Absent once the stage succeeded with the previous files, which proves that
   * the new ones were the cause. Another failure before that suggests a different cause.
   */
  readonly failures?: number;
  /** Last time the previous files did not help either, so the new ones get another chance. */
  readonly doubtful?: true;
}

/** Identifies one follow-up action of an active epoch. */
export interface EffectRef {
  readonly incarnation: string;
  readonly epoch: number;
  /** `tag i-1`, `action dns`, `acknowledge <uid>`, `end-downtime 10.0.0.1`. */
  readonly name: string;
  /** When it happened, ms since the Unix epoch. Absent: when its step ends. */
  readonly at?: number;
}

export interface EffectRecord {
  /** When the action last ended, ms since the Unix epoch. */
  readonly at: number;
  readonly result: 'done' | 'failed';
  /** After a failure: when the action first failed, ms since the Unix epoch. */
  readonly since?: number;
  /** Why the action failed, or the last output of its command. */
  readonly detail?: string;
}

/** What was done after each epoch's activation by this agent, by epoch and name. */
export interface EffectsRecord {
  readonly incarnation: string;
  readonly epochs: { readonly [epoch: string]: { readonly [name: string]: EffectRecord } };
}

export interface PauseRecord {
  readonly reason: string;
  readonly by: string;
  /** ms since the Unix epoch. */
  readonly since: number;
  readonly until?: number;
  /** For a pause of the whole cluster: its number in the role store. A higher number ends it. */
  readonly word?: number;
}

/** A drain, in which this host hands off what its services hold. At `until` it is given up, and they keep what is left. */
export type DrainRecord = PauseRecord & { readonly until: number };

/** The pause, unless it has expired. */
export const pauseInForce = (pause: PauseRecord | undefined, at: Instant): PauseRecord | undefined =>
  pause === undefined || (pause.until !== undefined && pause.until <= at.wall) ? undefined : pause;

export interface AgentState {
  readonly v: 1;
  readonly loaded: { readonly [unit: string]: LoadedRecord };
  readonly stages: { readonly [stage: string]: StageRecord };
  readonly owner?: OwnerRecord;
  readonly graph?: readonly StageNode[];
  /** By stage. */
  readonly work?: { readonly [stage: string]: WorkRecord };
  /** By stage. */
  readonly rejected?: { readonly [stage: string]: RejectedRecord };
  /** Last complete member list, so that an outage after a restart does not empty it. */
  readonly members?: Known<MemberList>;
  /** True once this agent read the role store for this incarnation. */
  readonly recordRead?: { readonly incarnation: string };
  /** Highest epoch seen, persisted: the acknowledgement. */
  readonly acknowledged?: { readonly incarnation: string; readonly epoch: number; readonly voters: number };
  /** The epochs of this instance that the agent has fenced for good, ascending. */
  readonly closed?: { readonly incarnation: string; readonly epochs: readonly number[] };
  /** The newest list of voters that was read, for a start while the role store is unreachable. */
  readonly voters?: { readonly incarnation: string; readonly entry: VotersEntry };
  /** The instances that hold a slot or a once-only task in the role store. */
  readonly holders?: readonly string[];
  readonly pause?: PauseRecord;
  /** The last drain that was requested, even if it is over. */
  readonly drain?: DrainRecord;
  /** By unit, the invocation that an operator wants ended by a restart. Any later start fulfils the request. */
  readonly restartRequests?: { readonly [unit: string]: string };
  readonly effects?: EffectsRecord;
  /** What services have left on this host, for `agent remove`. */
  readonly services?: ServiceRecords;
  /** What profiles note for later passes (docs/reference/reports.md). */
  readonly notes: StoredNotes;
}

export const emptyState: AgentState = { v: 1, loaded: {}, stages: {}, notes: {} };

/** The stage's step that has been refused five times. A sixth attempt would fare no better, so its profile does something else. */
export const hopelessStep = ({ stages }: AgentState, stage: string): Refusals | undefined => {
  const refusals = stages[stage]?.refusals;
  return refusals !== undefined && refusals.times >= 5 ? refusals : undefined;
};

/** Without an invocation, the unit's request is withdrawn. */
export const withRestartRequest = (
  state: AgentState,
  unit: string,
  invocation: string | undefined,
): AgentState => {
  const { [unit]: _, ...others } = state.restartRequests ?? {};
  return { ...state, restartRequests: invocation === undefined ? others : { ...others, [unit]: invocation } };
};

/** The record of a follow-up action, if it ran in this epoch and incarnation. */
export const effectOf = (
  { effects }: Pick<AgentState, 'effects'>,
  { incarnation, epoch, name }: EffectRef,
): EffectRecord | undefined =>
  effects?.incarnation === incarnation ? effects.epochs[epoch]?.[name] : undefined;

/** The instances that the role store names: voters, and holders of slots and once-only tasks. */
export const recordedIn = ({
  voters,
  holders,
}: Pick<AgentState, 'voters' | 'holders'>): readonly string[] => [
  ...(voters?.entry.members.map((v) => v.instance) ?? []),
  ...(holders ?? []),
];

/**
 * The instances to ask the cloud about: all that this host knows to have been members, and those that the role store names.
 * A host that joined after one of those was lost never saw it listed, and learns that it is gone only by asking. Terminated
 * instances are not asked about again: they never run again, and the record names more and more of them.
 */
export const instancesIn = (state: AgentState): readonly string[] => {
  const members = state.members?.value.members ?? [];
  const ended = new Set(members.filter((m) => m.machine === 'terminated').map((m) => m.id));
  return [...members.map((m) => m.id), ...recordedIn(state)].filter((id) => !ended.has(id));
};

/** An instance's tags from the last member list; undefined if that list has none. */
export const tagsIn = (state: AgentState, instance: string): Member['tags'] | undefined => {
  const member = state.members?.value.members.find(({ id }) => id === instance);
  const tags = member?.formerTags ?? member?.tags ?? {};
  return Object.keys(tags).length === 0 ? undefined : tags;
};
