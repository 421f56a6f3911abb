/**
 * MySQL's data is copied before it is stored. Where that copy lies is written down before it is begun, beside the agent's state: it
 * is as large as the data, and must outlive neither a kill nor a power cut.
 */
import { encodeText } from './secret.ts';

export interface CopyNote {
  readonly v: 1;
  readonly directory: string;
  /** Who makes it, in which boot of the host. */
  readonly pid: number;
  readonly boot: string;
}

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
 * SQL for the server's work on a copy there: it goes on when nobody waits for it any more, and for some seconds after its connection
 * was killed; then `id` is 0.
 */
export const copyingTo = (directory: string): string =>
  `SELECT COALESCE((SELECT p.id FROM information_schema.processlist p WHERE p.id = s.pid), 0) AS id
   FROM performance_schema.clone_status s
   WHERE s.state = 'In Progress' AND LOCATE('${encodeText(directory, 'sql')}/', s.destination) = 1`;

/**
 * Whether an error in answer to that question says that the server does no such work: it is down, or has no plugin for it. After any
 * other one it may still be writing.
 */
export const copiesNothing = (error: unknown): boolean =>
  error instanceof Error && /\b(ECONNREFUSED|ENOENT|ER_NO_SUCH_TABLE)\b/.test(error.message);
