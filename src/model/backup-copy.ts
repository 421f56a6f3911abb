/**
 * Tracks the local copy that a MySQL backup makes before it is stored. The copy's directory is noted beside the agent's
 * state before copying begins. The copy is as large as the data, so it must not be left behind after a kill or a power cut.
 */
import { processlist } from './processlist.ts';
import { encodeText } from './secret.ts';

export interface CopyNote {
  readonly v: 1;
  readonly directory: string;
  /** The process that makes the copy, and the host's boot in which it runs. */
  readonly pid: number;
  readonly boot: string;
  /** When that process started. Without it, only the boot tells a reused pid apart. */
  readonly started?: string | undefined;
}

/** Field 22 of /proc/PID/stat: clock ticks since the boot. */
export const startTimeIn = (stat: string): string | undefined =>
  stat.slice(stat.lastIndexOf(')') + 2).split(' ')[19];

export const copyNoteFile = 'backup-copy.json';

export const decodeCopyNote = (text: string | undefined): CopyNote | undefined => {
  if (text === undefined) return undefined;
  try {
    const note: Partial<CopyNote> | null = JSON.parse(text);
    const isWhole = note?.v === 1 && typeof note.pid === 'number' && typeof note.boot === 'string';
    return isWhole && note.directory?.startsWith('/') ? (note as CopyNote) : undefined;
  } catch {
    return undefined;
  }
};

/**
 * SQL that finds a clone into this directory that is still in progress. A clone goes on after its client has left, and for
 * some seconds after its connection was killed; then `id` is 0.
 */
export const copyingTo = (directory: string): string =>
  `SELECT COALESCE((SELECT p.id FROM ${processlist} WHERE p.id = s.pid), 0) AS id
   FROM performance_schema.clone_status s
   WHERE s.state = 'In Progress' AND LOCATE('${encodeText(directory, 'sql')}/', s.destination) = 1`;

/**
 * Whether an error from that query shows that no clone runs: the server is down, or has no clone plugin. After any other
 * error it may still be writing.
 */
export const copiesNothing = (error: unknown): boolean =>
  error instanceof Error && /\b(ECONNREFUSED|ENOENT|ER_NO_SUCH_TABLE)\b/.test(error.message);
