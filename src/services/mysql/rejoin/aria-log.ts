/**
 * Aria's log holds the changes of MariaDB's accounts, routines and events. The server syncs its content and not its time, so after
 * a power loss the time may be that of an earlier change. A primary's agent therefore notes the end of the log with its time. I/O, reading only.
 */
import type { BaseFacts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { sha256 } from '../../../lib/sha256.ts';
import type { NoteWrites } from '../../../model/note.ts';
import { ariaLogNote } from '../notes.ts';
import type { AriaLog, Observed } from '../observed.ts';

/** Aria appends to its newest log, and rewrites only the last page. */
const pageBytes = 8_192;

/** `entries`: the names in the data directory. Undefined if it has no such log. */
export const readAriaLog = async (
  files: Files,
  datadir: string,
  entries: readonly string[],
): Promise<AriaLog | undefined> => {
  const name = entries
    .filter((entry) => /^aria_log\.\d+$/.test(entry))
    .toSorted()
    .at(-1);
  if (name === undefined) return undefined;
  const path = `${datadir}/${name}`;
  const { size, bytes } = await files.end(path, pageBytes);
  // The time is read last, so that it is not older than this content.
  const changedAt = await files.changedAt(path, { follow: true });
  return changedAt === undefined ? undefined : { path, size, lastPage: sha256(bytes), changedAt };
};

export const ariaLogReading = (
  { service }: { readonly service: string },
  { host }: BaseFacts,
  { ariaLog }: Pick<Observed, 'ariaLog'>,
): NoteWrites | undefined => ariaLog && ariaLogNote(service).write({ ...ariaLog, boot: host.bootId });

/** The log's path, if the note of an earlier boot does not show that it was last changed by the time `limit`, Unix ms. */
export const changedAfter = (
  limit: number,
  log: AriaLog | undefined,
  service: string,
  { state, host }: BaseFacts,
): string | undefined => {
  const noted = ariaLogNote(service).whole(state);
  if (log === undefined || noted === undefined || noted.boot === host.bootId) return undefined;
  const isSame = noted.path === log.path && noted.size === log.size && noted.lastPage === log.lastPage;
  return isSame && noted.changedAt <= limit ? undefined : log.path;
};
