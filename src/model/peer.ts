/** What one agent tells the others on /peer. */
import type { JsonObject } from './json.ts';
import type { Holder } from './roles.ts';
import type { EffectsRecord } from './state.ts';
import type { Serving } from './verdict.ts';

/** The one host that may restart the one unit now. */
export interface RestartTicket {
  readonly instance: string;
  readonly unit: string;
}

/** What restarts are governed by. */
export interface GovernorStatus {
  /** Nothing failed, was waited for or was changed in the last pass; a pending restart is no ailment. */
  readonly well: boolean;
  /** Units whose restart waits for its turn. */
  readonly wants: readonly string[];
  /** Given by this agent, while it coordinates. */
  readonly ticket?: RestartTicket;
}

/** A check that did not pass. Level and outcome are texts: a newer agent may have other words. */
export interface AilingCheck {
  readonly service: string;
  readonly check: string;
  readonly level: string;
  readonly outcome: string;
}

/** For the overview that people see on other hosts. No decision rests on it. */
export interface About {
  readonly hostname: string;
  /** Age of `checks` and `stages`, ms; absent until the first cycle has ended. */
  readonly checkedMs?: number;
  readonly checks: readonly AilingCheck[];
  /** Those that failed or wait. */
  readonly stages: readonly { readonly name: string; readonly result: string; readonly waitsFor?: string }[];
  /** Its newest cycle did not come to its end. */
  readonly failing?: true;
  /** It runs with an older configuration than that on its disk. */
  readonly refused?: true;
  /** Nothing would close its server after the end of its agent, so that server gets no lease. */
  readonly unfenced?: true;
  readonly lease?: 'held' | 'lost';
  /** Instance to which a switchover that was asked for here moves the writes. */
  readonly switchesTo?: string;
}

export interface PeerStatus {
  readonly v: 1;
  readonly instance: string;
  readonly address: string;
  readonly cluster: string;
  readonly incarnation: string;
  /**
   * How old what is told of its server is, ms: 0 at rest, else since the newest look of the cycle that is under way, or of
   * the guard that found the server as it is told. Absent: an older agent.
   */
  readonly ageMs?: number;
  /** Digest of the member list this agent sees; empty while it has none. */
  readonly digest: string;
  /** How long that digest has been the same, ms, monotonic. */
  readonly stableForMs: number;
  /** `new`: this agent has not read the store since its state was new or lost: it answers unknown. */
  readonly record: 'new' | 'read';
  /** Highest valid writer epoch that it has persisted: its acknowledgement. 0 when none. */
  readonly acknowledged: number;
  /** Number of the voter list under which it acknowledged. */
  readonly voters: number;
  /**
   * How long ago it last answered a writer of an epoch below the acknowledged one, who asked to prolong a lease, ms; since its
   * start when none asked. Absent: an older agent.
   */
  readonly lastProofMs?: number;
  /** Epochs whose opening it knows of on its own host: closed and will not be opened again. */
  readonly closedEpochs: readonly number[];
  readonly holder?: Holder;
  /** A person paused it: its server may not be promoted (the pause rule in docs/roles.md). */
  readonly paused?: true;
  /**
   * Epoch of the writer from whom a switchover that was asked for here failed a moment ago (the reopening rule in
   * docs/roles.md).
   */
  readonly failedSwitchover?: number;
  /** What it did after the newest epochs, without what was said of it. Absent: nothing, or an older agent. */
  readonly effects?: EffectsRecord['epochs'];
  /** Absent in the first cycle of an agent. */
  readonly governor?: GovernorStatus;
  /** Absent: an older agent. */
  readonly about?: About;
  /** What its server does at this moment; only for who asked for a look. */
  readonly serving?: Omit<Serving, 'because'>;
  /** Per service, what its profile publishes (`mysql`: blank, gtid, …). */
  readonly services: { readonly [service: string]: JsonObject };
}

/** One asked peer. */
export interface PeerAnswer {
  readonly instance: string;
  readonly address: string;
  /** Absent when it did not answer; `because` says why. */
  readonly status?: PeerStatus;
  readonly because?: string;
}
