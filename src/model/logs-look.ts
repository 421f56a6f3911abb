/** What this host last saw of the stored binary logs: left by its timed run, for the agent, whose loop asks no target. */

export interface LogsLook {
  readonly v: 1;
  /** When the target was last seen from here: ms since 1970 by this host's clock, as all times of it. */
  readonly at: number;
  /** What this server wrote before then is stored, or is in the backup that the stored logs begin with. Absent until that was seen. */
  readonly upTo?: number;
  /** A transaction of this server that was not stored when it was last looked for, and since when the server has it. */
  readonly waiting?: { readonly position: string; readonly since: number };
  /** Since when this host sees no backup of its cluster: no log is stored before there is one. */
  readonly unbacked?: number;
  /** The last run here failed. */
  readonly failed?: { readonly at: number; readonly because: string };
  /** Logs that no server had any more when they were to be stored here. */
  readonly hole?: { readonly at: number; readonly from: string; readonly to: string };
  /** Where a hole begins that was left to other hosts: who meets it again stores what is behind it. */
  readonly left?: string;
  /** Tables whose changes cannot be replayed, and when this server was last asked for them. */
  readonly memory?: { readonly at: number; readonly tables: readonly string[] };
  /** Until then it is for other hosts to store them. */
  readonly rests?: number;
}

/** Below the agent's state directory. */
export const logsLookFile = 'backup-logs.json';

/** Undefined where no run has looked yet. */
export const decodeLogsLook = (text: string | undefined): LogsLook | undefined => {
  try {
    const value = JSON.parse(text ?? '') as LogsLook | null;
    return value?.v === 1 ? value : undefined;
  } catch {
    return undefined;
  }
};
