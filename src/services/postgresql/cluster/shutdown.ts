/** Reads a primary's last position from its control file, as that was when its unit stopped. Pure. */

import { parseLsn } from '../../../lib/postgresql-wal.ts';
import { shellWord } from '../../../lib/shell.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { memberPlacesOf } from './places.ts';

export interface Shutdown {
  /** systemd's id of the start that ended with it. */
  readonly start: string;
  readonly system: string;
  readonly timeline: number;
  /** One byte into the last record. Positions of standbys are ends of records, so only one that has replayed all of it gets this far. */
  readonly end: bigint;
}

/** For `ExecStopPost=`. The next start changes the control file within moments. The id comes last, so that half a copy has none. */
export const controlScript = (input: Input, bin: string): string =>
  `[ "$SERVICE_RESULT" = success ] || exit 0
exec >${shellWord(memberPlacesOf(input).control)} 2>&1
LC_ALL=C timeout -s KILL 1 ${shellWord(`${bin}/pg_controldata`)} ${shellWord(placesOf(input).data)} && echo "Invocation: $INVOCATION_ID"
`;

/** Undefined unless a primary has shut down cleanly. A standby leaves the state `shut down in recovery`. */
export const parseShutdown = (text: string): Shutdown | undefined => {
  const read = (name: string, form: string) => new RegExp(`^${name}: +(${form})\\n`, 'm').exec(text)?.[1];
  const start = read('Invocation', '\\w+');
  const system = read('Database system identifier', '\\d+');
  const timeline = read("Latest checkpoint's TimeLineID", '\\d{1,10}');
  const checkpoint = read('Latest checkpoint location', '[\\dA-F]{1,8}/[\\dA-F]{1,8}');
  // pg_controldata only warns of a wrong checksum.
  const isClean = read('Database cluster state', 'shut down') !== undefined && !/warning/i.test(text);
  return isClean && start && system && timeline && checkpoint
    ? { start, system, timeline: Number(timeline), end: parseLsn(checkpoint) + 1n }
    : undefined;
};
