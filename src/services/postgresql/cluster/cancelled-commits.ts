/** Finds in the journal whether clients have cancelled commits that waited. The server logs that before it reports their success. */
import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { CallContext } from '../../../model/call.ts';
import type { Instant } from '../../../model/time.ts';
import { within } from '../../common/observe.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';

const cancel = 'canceling wait for synchronous replication due to user request';
const promotion = 'database system is ready to accept connections';

/** Empty if there is none, and undefined if the journal is too slow. */
const newestLine = async (
  input: Input,
  { processes }: ServicePorts,
  ctx: CallContext,
  ...filters: readonly string[]
): Promise<string | undefined> => {
  const argv = [
    'journalctl',
    '--quiet',
    '--reverse',
    '--lines=1',
    '--output=cat',
    `--unit=${placesOf(input).unit}`,
  ];
  const result = await processes.run([...argv, ...filters], {}, ctx).catch(() => undefined);
  return result?.timedOut ? undefined : result?.stdout;
};

/** For a former primary. Undefined unless the journal is whole from its promotion on, which it is not after a reboot. */
export const wasCancelled = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
  { wall, mono }: Instant,
): Promise<boolean | undefined> => {
  const pattern = `--grep=${cancel}|${promotion}|^Suppressed \\d+ messages`;
  // --boot can find nothing in a container, where a service may see another boot id than the journal has.
  const thisBoot = `--since=@${Math.ceil((wall - mono) / 1_000)}`;
  const line = (await newestLine(input, ports, within(ctx, 8_000), pattern, thisBoot)) ?? '';
  if (line.includes(cancel)) return true;
  const hidesWarnings = Object.keys(input.options.settings).some(
    (name) => name.toLowerCase() === 'log_min_messages',
  );
  return line.includes(promotion) && !hidesWarnings ? false : undefined;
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
  const filters = [`--grep=${cancel}`, `--since=@${Math.floor(from / 1_000)}`];
  const line = await newestLine(input, ports, within(ctx, 1_000), ...filters);
  const found = line?.includes(cancel) ? now : foundAt;
  // A search that took too long is tried again on the newer half.
  searches.set(input.service, { at: now, from: line === undefined ? (from + now) / 2 : now, foundAt: found });
  return now - found < dayMs;
};

/** Whether a search of this process has found one. */
export const hasFoundCancels = ({ service }: Input): boolean => (searches.get(service)?.foundAt ?? 0) > 0;
