/** systemd units as they are. */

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
  /** When the main process started, ms since the epoch; absent when it is not running. */
  readonly startedAt?: number;
  readonly mainPid?: number;
  /** systemd's `Result`: success, exit-code, signal, timeout, watchdog, … */
  readonly result: string;
  readonly restarts: number;
}

/** What systemd would run for a unit: each command with its arguments in one line. */
export interface UnitCommands {
  readonly load: LoadState;
  /** ExecStart= */
  readonly start: readonly string[];
  /** ExecStopPost= */
  readonly stopPost: readonly string[];
}

/** A process of it lives and is not ready yet: slow, for all that anybody knows. Between two tries of systemd there is none. */
export const isStarting = (unit: Pick<UnitState, 'active' | 'sub'> | undefined): boolean =>
  unit?.active === 'activating' && !unit.sub.startsWith('auto-restart');
