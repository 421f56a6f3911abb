/** The observed state of systemd units. */

export type ActiveState = 'active' | 'reloading' | 'inactive' | 'failed' | 'activating' | 'deactivating';
export type LoadState = 'loaded' | 'not-found' | 'masked' | 'error' | 'bad-setting';

export interface UnitState {
  readonly name: string;
  readonly load: LoadState;
  readonly active: ActiveState;
  readonly sub: string;
  readonly enabled: string;
  /** The unit file or a drop-in changed after systemd read it. */
  readonly needsDaemonReload: boolean;
  /** Differs for each start. Empty when it never ran. */
  readonly invocation: string;
  /** When the main process started, ms since the Unix epoch; absent when it is not running. */
  readonly startedAt?: number;
  /** For a unit of systemd that has failed: when its last start began, ms since the Unix epoch. */
  readonly triedAt?: number;
  readonly mainPid?: number;
  /** systemd's `Result`: success, exit-code, signal, timeout, watchdog, … */
  readonly result: string;
  readonly restarts: number;
  /** Of a child of `agent up` that has ended for good, as a shell gives it: 128 plus the number for a signal. */
  readonly exitCode?: number;
}

/** How the run of a unit before its present one ended. */
export interface UnitEnd {
  /** systemd's `Result`, or `host-lost` if the host went down without stopping the unit. */
  readonly result: string;
  /** ms since the Unix epoch. For `host-lost`: the last sign of that run. */
  readonly at: number;
  /** The host has booted since. */
  readonly isBeforeBoot: boolean;
  /** Of that run; empty if it is not known. */
  readonly invocation: string;
}

/** Why the agent has ended a server's process. `unattended`: the lease expired while no agent ran. */
export type FenceCause = 'switchover' | 'fence' | 'unattended';

/** The last time that a fence ended a unit's process. */
export interface FenceMark {
  /** The invocation that it ended. */
  readonly start: string;
  readonly by: 'stop' | 'kill';
  readonly cause: FenceCause;
}

/** What systemd would run for a unit: each command with its arguments in one line. */
export interface UnitCommands {
  readonly load: LoadState;
  /** ExecStart= */
  readonly start: readonly string[];
  /** ExecStopPost= */
  readonly stopPost: readonly string[];
}

/** The unit has a running process that is not ready yet, and may just be slow. False between two of systemd's attempts. */
export const isStarting = (unit: Pick<UnitState, 'active' | 'sub'> | undefined): boolean =>
  unit?.active === 'activating' && !unit.sub.startsWith('auto-restart');

/** Whether that start of the unit has no process left: it is stopped, about to be restarted, or has restarted. */
export const hasEnded = (unit: UnitState | undefined, start: string): boolean =>
  unit !== undefined &&
  (['inactive', 'failed'].includes(unit.active) ||
    unit.sub.startsWith('auto-restart') ||
    ![start, ''].includes(unit.invocation));

/** Its process has ended by itself, and no later one is ready. */
export const hasCrashed = ({ active, sub, restarts }: UnitState): boolean =>
  active === 'failed' || sub.startsWith('auto-restart') || (active === 'activating' && restarts > 0);
