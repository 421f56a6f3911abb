/**
 * What this host last saw of the stored binary logs. A scheduled run writes it for the agent, whose loop never reads the
 * target.
 */

export interface LogsLook {
  readonly v: 1;
  /** When this host last read the target. Like all times here, ms since 1970 on this host's clock. */
  readonly at: number;
  /** This server's writes before this time are in the stored logs, or in their base backup. Absent until known. */
  readonly upTo?: number;
  /** A transaction of this server that was not yet stored at the last check, and since when the server has had it. */
  readonly waiting?: { readonly position: string; readonly since: number };
  /** Since when this host has seen no backup of its cluster. No log is stored until there is one. */
  readonly unbacked?: number;
  /** The last run here failed. */
  readonly failed?: { readonly at: number; readonly because: string };
  /** A gap: logs that no server had any more when this host was to store them. */
  readonly hole?: { readonly at: number; readonly from: string; readonly to: string };
  /** The start of a gap that this host left to other hosts. If it meets the same gap again, it stores the logs after it. */
  readonly left?: string;
  /** Tables whose changes cannot be replayed, and when this server was last asked for them. */
  readonly memory?: { readonly at: number; readonly tables: readonly string[] };
  /** This host leaves storing the logs to other hosts until this time. */
  readonly rests?: number;
}

/** Below the agent's state directory. */
export const logsLookFile = 'backup-logs.json';

/** Undefined if no run has checked the target yet. */
export const decodeLogsLook = (text: string | undefined): LogsLook | undefined => {
  try {
    const value = JSON.parse(text ?? '') as LogsLook | null;
    return value?.v === 1 ? value : undefined;
  } catch {
    return undefined;
  }
};
