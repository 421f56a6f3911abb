/** The port for querying and controlling systemd units. */
import type { CallContext } from '../../model/call.ts';
import type { UnitCommands, UnitEnd, UnitState } from '../../model/units.ts';

export interface JobResult {
  /** systemd's job result: done, canceled, timeout, failed, dependency, skipped. */
  readonly result: string;
  readonly unit: UnitState;
  /** The last journal lines when it failed. */
  readonly journal: readonly string[];
}

/** A text, and the span in which to look for it, in ms since the Unix epoch. */
export interface LogSearch {
  readonly text: string;
  readonly since: number;
  readonly until: number;
}

/** The service manager. */
export interface Units {
  /** All of them in one call. A name that systemd does not know has `load: 'not-found'`. */
  states(names: readonly string[], ctx: CallContext): Promise<readonly UnitState[]>;
  /** Whether that start of the unit is still active, at a fraction of the cost of its state. False if that is not known. */
  isActiveAs?(unit: string, invocation: string, ctx: CallContext): Promise<boolean>;
  /** Reads all units in one call, as systemd has loaded them, with their drop-ins. */
  commands(names: readonly string[], ctx: CallContext): Promise<readonly UnitCommands[]>;
  /** Starts, stops, …: enqueued with --no-block and awaited by its result. */
  start(unit: string, ctx: CallContext): Promise<JobResult>;
  stop(unit: string, ctx: CallContext): Promise<JobResult>;
  restart(unit: string, ctx: CallContext): Promise<JobResult>;
  reload(unit: string, ctx: CallContext): Promise<JobResult>;
  enable(unit: string, ctx: CallContext): Promise<void>;
  disable(unit: string, ctx: CallContext): Promise<void>;
  daemonReload(ctx: CallContext): Promise<void>;
  journal(unit: string, lines: number, ctx: CallContext): Promise<readonly string[]>;
  /** When the unit last logged the text, if it did. Rejects if the search did not finish. Absent where no log is kept. */
  lastLogged?(unit: string, search: LogSearch, ctx: CallContext): Promise<number | undefined>;
  /** How the run before this invocation ended. Undefined if there was none, or the log does not tell. Absent where no log is kept. */
  endBefore?(unit: string, invocation: string, ctx: CallContext): Promise<UnitEnd | undefined>;
}
