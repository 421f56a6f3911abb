/**
 * Finds in the journal whether clients have cancelled commits that waited. The server logs that before it reports their success. A
 * journal without that warning proves something only if the server would have written it there, and nothing was dropped.
 */
import * as z from 'zod';
import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { CallContext } from '../../../model/call.ts';
import { within } from '../../common/observe.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';

const cancel = 'canceling wait for synchronous replication due to user request';
const promotion = 'database system is ready to accept connections';

/** The settings that a reload, a role or a database can change so that the warning is not found. */
const hiding = 'log_destination|log_min_messages|lc_messages';

/** Whether every session writes its warnings to the unit's standard error, in English. */
export const logsWarningsSql = `NOT current_setting('logging_collector')::bool AND current_setting('log_destination') ~* 'stderr'
    AND current_setting('log_min_messages') ~ '^(debug.?|info|notice|warning)$' AND current_setting('lc_messages') ~ '^(C|POSIX|en|)([._]|$)'
    AND NOT EXISTS (SELECT FROM pg_db_role_setting, unnest(setconfig) AS line WHERE line ~* '^(${hiding})=')`;

/** journald's id of its entry "Suppressed N messages from UNIT". */
const suppressed = 'a596d6fe7bfa4994828e72309e95d61e';

const entryShape = z.object({
  _BOOT_ID: z.string(),
  _STREAM_ID: z.string().optional(),
  __MONOTONIC_TIMESTAMP: z.coerce.number(),
});

/** Undefined if there is none. Rejects if the search fails, or is too slow. */
const newestEntry = async (
  { processes }: Pick<ServicePorts, 'processes'>,
  ctx: CallContext,
  ...filters: readonly string[]
): Promise<z.infer<typeof entryShape> | undefined> => {
  const argv = [
    'journalctl',
    '--quiet',
    '--reverse',
    '--lines=1',
    '--output=json',
    '--output-fields=_STREAM_ID',
  ];
  const { code, stdout, stderr, timedOut } = await processes.run([...argv, ...filters], {}, ctx);
  if (stdout !== '') return entryShape.parse(JSON.parse(stdout));
  // A pattern without a match exits with 1.
  if (timedOut || stderr !== '' || (code !== 0 && code !== 1))
    throw new Error(`journalctl has failed: ${stderr}`);
  return undefined;
};

/** The start in which a former primary last took writes. The ids are systemd's. */
export interface LastStart {
  readonly id: string;
  /** The id of the start that runs now. */
  readonly present: string;
  /** It wrote all the WAL that the successor lacks, and `logsWarningsSql` held whenever the agent looked. */
  readonly isWatched: boolean;
}

const searchStart = async (
  unit: string,
  { id, present, isWatched }: LastStart,
  newest: (...filters: readonly string[]) => ReturnType<typeof newestEntry>,
): Promise<boolean | undefined> => {
  const writtenBy = (start: string) => [`_SYSTEMD_INVOCATION_ID=${start}`, '_TRANSPORT=stdout'];
  // journald reports what it has suppressed before it stores a later line of the unit.
  const later = await newest(...writtenBy(present));
  // Rotation drops the oldest entries first.
  const first = await newest(...writtenBy(id), `--grep=${promotion}`);
  if (first?._STREAM_ID === undefined) return undefined;
  // The line of a backend that has exited may lack the start's id, but it has the stream's.
  const stream = `_STREAM_ID=${first._STREAM_ID}`;
  if (await newest(stream, `--grep=${cancel}`)) return true;
  // A power loss takes the journal's last entries.
  if (!isWatched || later?._BOOT_ID !== first._BOOT_ID) return undefined;
  const doubts = `--grep=parameter "(${hiding})" (changed|removed)|^Suppressed \\d+ messages from .*${RegExp.escape(unit)}`;
  const doubt = await newest(doubts, stream, '+', `MESSAGE_ID=${suppressed}`, `_BOOT_ID=${first._BOOT_ID}`);
  return doubt === undefined || doubt.__MONOTONIC_TIMESTAMP < first.__MONOTONIC_TIMESTAMP ? false : undefined;
};

/** Whether a client has cancelled a waiting commit in that start. Undefined if the journal cannot tell. */
export const wasCancelled = (
  input: Input,
  start: LastStart,
  ports: Pick<ServicePorts, 'processes'>,
  ctx: CallContext,
): Promise<boolean | undefined> => {
  const patient = within(ctx, 8_000);
  const newest = (...filters: readonly string[]) => newestEntry(ports, patient, ...filters);
  return searchStart(placesOf(input).unit, start, newest).catch(() => undefined);
};

const dayMs = 86_400_000;
/** Between two searches, ms. */
const everyMs = 60_000;

/** By service: when it last searched, from when on it has yet to, and when it last found one; ms since 1970. */
const searches = new Map<string, { readonly at: number; readonly from: number; readonly foundAt: number }>();

/** For the primary: whether that has happened within a day. Each search reads only what is new. */
export const cancelsLately = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
  now: number,
): Promise<boolean> => {
  const { at, from, foundAt } = searches.get(input.service) ?? { at: 0, from: now - dayMs, foundAt: 0 };
  if (Math.abs(now - at) < everyMs) return now - foundAt < dayMs;
  const filters = [
    `--unit=${placesOf(input).unit}`,
    `--grep=${cancel}`,
    `--since=@${Math.floor(from / 1_000)}`,
  ];
  const entry = await newestEntry(ports, within(ctx, 1_000), ...filters).catch(() => 'failed' as const);
  const found = typeof entry === 'object' ? now : foundAt;
  // A search that took too long is tried again on the newer half.
  searches.set(input.service, { at: now, from: entry === 'failed' ? (from + now) / 2 : now, foundAt: found });
  return now - found < dayMs;
};

/** Whether a search of this process has found one. */
export const hasFoundCancels = ({ service }: Input): boolean => (searches.get(service)?.foundAt ?? 0) > 0;
