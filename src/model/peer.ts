/** The status that an agent publishes to the other agents on /peer. */

import type { Ballot, SwitchoverOrder } from './election.ts';
import type { ImageAge } from './image.ts';
import type { ScheduledRestart } from './maintenance.ts';
import type { Notice } from './notice.ts';
import type { ServiceReports } from './report.ts';
import type { Holder } from './roles.ts';
import type { EffectsRecord } from './state.ts';
import type { ConfigurationDetails, RolloutStatus } from './stored-config.ts';
import type { Inquiry } from './switchover.ts';
import type { Serving } from './verdict.ts';
import type { VolumeStatus } from './volume.ts';

/** Permits one host to restart one unit now. */
export interface RestartTicket {
  readonly instance: string;
  readonly unit: string;
}

/** The part of a status by which restarts are coordinated. */
export interface GovernorStatus {
  /** Nothing failed, waited or changed in the last pass. A pending restart does not count against this. */
  readonly well: boolean;
  /** Units whose restart waits for its turn. */
  readonly wants: readonly string[];
  /** A restart is pending that goes before all others, though it may not ask for its turn yet. */
  readonly urgent?: true;
  /** A restart is pending for a maintenance window. */
  readonly scheduled?: true;
  /** The ticket that this agent has given as the coordinator. */
  readonly ticket?: RestartTicket;
}

/** A check that did not pass. Level and outcome are plain strings, because a newer agent may use other values. */
export interface FailingCheck {
  readonly service: string;
  readonly check: string;
  readonly level: string;
  readonly outcome: string;
  readonly delay?: string;
  /** The first few. */
  readonly parts?: readonly string[];
}

/** For the overview that people see on other hosts. No decision rests on it. */
export interface HealthSummary {
  readonly hostname: string;
  /** Absent on a host that has no record of its image. */
  readonly image?: ImageAge;
  /** Age of `checks` and `stages`, ms; absent until the first cycle has ended. */
  readonly checkedMs?: number;
  readonly checks: readonly FailingCheck[];
  /** The stages that failed or are waiting. */
  readonly stages: readonly { readonly name: string; readonly result: string; readonly waitsFor?: string }[];
  /** The services whose process has ended since `checks`. */
  readonly ended?: readonly string[];
  /** The units that have yet to be restarted. */
  readonly pending?: readonly string[];
  readonly scheduled?: readonly ScheduledRestart[];
  /** The agent's latest cycle did not finish. */
  readonly failing?: true;
  /** The agent runs with an older configuration than the one on its disk. */
  readonly refused?: true;
  /** Nothing would fence the server if its agent died, so the server gets no lease. */
  readonly unfenced?: true;
  readonly lease?: 'held' | 'lost';
  /** Why its kernel could not end a lease. */
  readonly gateFault?: string;
  /** The instances whose agents do not answer this one. */
  readonly misses?: readonly string[];
  /** The target instance of a switchover that was requested on this host. */
  readonly switchesTo?: string;
  /** On the primary of a cluster that has yet to change over: why a new host might not get this release. */
  readonly oldImage?: string;
}

/** Why the stages and checks of a health summary are as they are. These texts may quote rows. */
export interface Reasons {
  readonly stages: readonly { readonly name: string; readonly reason: string; readonly remedy?: string }[];
  readonly verdicts: readonly {
    readonly service: string;
    readonly check: string;
    readonly outcome: string;
    readonly found: string;
    readonly because: string;
    readonly remedy?: string;
  }[];
  /** What its checks foresee, beyond the reasons in `verdicts`. */
  readonly forecasts?: readonly { readonly because: string; readonly remedy?: string }[];
  /** Why the newest cycle did not finish. */
  readonly failure?: string;
  /** Why nothing would fence the host's server if its agent exited. */
  readonly unfenced?: string;
  /** Why the newest configuration is not the one in force. */
  readonly refused?: string;
  readonly configuration?: ConfigurationDetails | undefined;
}

/** The secret with which an agent's last cycle ran. */
export interface KeysStatus {
  /** An id of each key's value. */
  readonly ids: { readonly [key: string]: string };
  /** The stages and services that have work left, and so may not use these values yet. */
  readonly unfinished: readonly string[];
}

/** What a follower needs beside a status (the news rule in docs/internals/protocol.md). */
export interface News {
  /** Identifies the agent's process. */
  readonly run: string;
  /** Counts the changes of its status. */
  readonly number: number;
  /** How long the request had waited for one, ms. */
  readonly heldMs: number;
  /** The newest entries about epochs that the role store has confirmed. `store` names that store, with the record's prefix. */
  readonly record?: {
    readonly store: string;
    readonly entries: readonly { readonly key: string; readonly value: string }[];
  };
}

/** The longest that a request is held, ms. So a follower hears of positions, which are no news, and of a host that is lost. */
export const holdMs = 1_000;

/** What a follower names as the last that it has. */
export const newsId = ({ run, number }: Pick<News, 'run' | 'number'>): string => `${run}.${number}`;

export interface PeerStatus {
  readonly v: 1;
  /** Always sent, because its absence asks a peer to accept unsigned requests. This agent accepts none. */
  readonly signs?: true;
  /** The agent gives every cluster the same defaults. One without this field has to be upgraded before its cluster changes over. */
  readonly safeDefaults?: true;
  readonly instance: string;
  readonly address: string;
  readonly cluster: string;
  readonly incarnation: string;
  /**
   * The age of the report about the server, ms. 0 between cycles. During a cycle, the time since it last observed the
   * server, or since the guard last found the server as reported. The listener adds it.
   */
  readonly ageMs?: number;
  /** Digest of the member list this agent sees; empty while it has none. */
  readonly digest: string;
  /** How long that digest has been the same, ms, monotonic. */
  readonly stableForMs: number;
  /** `new`: the agent has not read the role store since its state was new or lost, so its answers count as unknown. */
  readonly record: 'new' | 'read';
  /** Highest valid epoch that the agent has persisted: its acknowledgement. 0 when none. */
  readonly acknowledged: number;
  /** Number of the voter list under which it acknowledged. */
  readonly voters: number;
  /**
   * ms since the agent last answered a request to renew the lease of an epoch below its acknowledged one. Without such a
   * request, ms since the agent started. The listener adds it.
   */
  readonly lastProofMs?: number;
  /** Epochs of this host that the agent has fenced and will not reactivate. */
  readonly closedEpochs: readonly number[];
  readonly holder?: Holder;
  /** An operator paused this agent, so its server may not be promoted (the pause rule in docs/internals/protocol.md). */
  readonly paused?: true;
  /** The primary's epoch, if a switchover requested on this host has just failed (the reactivation rule in docs/internals/protocol.md). */
  readonly failedSwitchover?: number;
  /** Absent: the agent takes no part in elections (the election rule in docs/internals/protocol.md). */
  readonly ballot?: Ballot;
  /** The announced loss of this host. */
  readonly notice?: Notice;
  /** Asked on this host before a switchover. */
  readonly inquiry?: Inquiry;
  /** The switchover that was ordered on this host, while it runs. */
  readonly switchover?: SwitchoverOrder;
  /** The agent's follow-up actions for the newest epochs, without their details. */
  readonly effects?: EffectsRecord['epochs'];
  /** Absent in the first cycle of an agent. */
  readonly keys?: KeysStatus;
  /** Absent: the host does not use a stored configuration. */
  readonly rollout?: RolloutStatus;
  /** Those of `host.volumes`. */
  readonly volumes?: readonly VolumeStatus[];
  /** Absent in the first cycle of an agent. */
  readonly governor?: GovernorStatus;
  /** Absent until the agent knows its host's name. */
  readonly about?: HealthSummary;
  /** Included only on request. */
  readonly reasons?: Reasons;
  /** The agent's copy of the alert log, which its reader decodes. Only in an answer that renews no lease. */
  readonly alerts?: unknown;
  /** The agent's copy of the event log, which its reader decodes. Included only on request. */
  readonly events?: unknown;
  /** Included only on request. `agent once` has none, and cannot be followed. */
  readonly news?: News;
  /** What the server is serving at this moment. Included only on request. */
  readonly serving?: Omit<Serving, 'because'>;
  /** What each service's profile publishes (docs/reference/reports.md). */
  readonly services: ServiceReports;
}

/** The result of asking one peer. */
export interface PeerAnswer {
  readonly instance: string;
  readonly address: string;
  /** Absent when it did not answer; `because` says why. */
  readonly status?: PeerStatus;
  readonly because?: string;
  /** When `status` arrived, ms since boot. Its ages include the time since. */
  readonly heardAt?: number;
  /** Its host is up, and no agent listens there. */
  readonly isRefused?: true;
  /** Its host does not answer either. */
  readonly unreachable?: true;
  /** How long that has lasted. Absent at the first miss. */
  readonly unreachableMs?: number;
}

/** The answers to a request that was made to confirm an epoch. */
export interface Confirmation {
  /** When it began, ms since boot. */
  readonly asked: number;
  readonly peers: readonly PeerAnswer[];
}

/** A peer's status, however old. Undefined if it did not answer. */
export const peerStatus = (
  { peers }: { readonly peers: readonly PeerAnswer[] },
  instance: string | undefined,
): PeerStatus | undefined => peers.find((peer) => peer.instance === instance)?.status;
