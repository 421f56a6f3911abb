/** Finds out whether a server cannot load its data. Its exit code is 1 for any cause, so its stack trace decides. */
import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { CallContext } from '../../../model/call.ts';
import { journalLines } from '../../../model/journal-excerpt.ts';
import { listIf } from '../../common/observe.ts';
import { type Places, unitName } from './places.ts';

/** systemd's line, or the server's first. */
const isStart = (line: string): boolean => /^Started |Reading configuration from/.test(line);

/** Faults of the host, with which the files may be sound. Java says "not found" of any file that it cannot open. */
const ofHost = /FileNotFoundException|java\.nio\.file\.|No space left on device|OutOfMemoryError/;

/** The root cause, if the last run in the journal has failed to load the data. Pure. */
export const loadErrorIn = (journal: readonly string[]): string | undefined => {
  const run = journal.slice(journal.findLastIndex(isStart) + 1);
  // A snapshot that is skipped for an older one has a trace too, before this line.
  const end = run.findLastIndex((line) => /exiting abnormally|Unable to load database on disk/.test(line));
  const trace = end < 0 ? [] : run.slice(end);
  if (!trace.some((line) => line.includes('.QuorumPeer.loadDataBase('))) return undefined;
  const cause = trace
    .flatMap((line) => /^(?:Caused by: )?([\w.$]+(?:Exception|Error)\b.*)/.exec(line)?.[1] ?? [])
    .at(-1);
  if (cause === undefined || ofHost.test(cause)) return undefined;
  const place = trace.some((line) => line.includes('.FileTxnLog$')) ? ' in a transaction log' : '';
  return `${cause.slice(0, 200)}${place}`;
};

/** For a server that has crashed, or does not serve: after a failed write it loads its data again, and outlives an error in that. */
export const observeLoadError = async (
  { files, units }: ServicePorts,
  { data, log }: Places,
  ctx: CallContext,
): Promise<string | undefined> => {
  const names = await Promise.all([data, log].map((path) => listIf(files, `${path}/version-2`)));
  // Once the files are moved aside, the journal is out of date.
  if (!names.flat().some((name) => /^(log|snapshot)\./.test(name))) return undefined;
  return loadErrorIn(await units.journal(unitName, journalLines, ctx));
};
