/** Finds in the journal whether clients have cancelled commits that waited. The server logs that before it reports their success. */
import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { CallContext } from '../../../model/call.ts';
import { unitOf, within } from '../../common/observe.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';

const cancel = 'canceling wait for synchronous replication due to user request';
const promotion = 'database system is ready to accept connections';

const newestEntry = ['journalctl', '--quiet', '--reverse', '--lines=1', '--output=cat'];

/** Empty if there is none, and undefined if the journal is too slow. */
const newestLine = async (
  input: Input,
  { processes }: ServicePorts,
  ctx: CallContext,
  ...filters: readonly string[]
): Promise<string | undefined> => {
  const argv = [...newestEntry, `--unit=${placesOf(input).unit}`, ...filters];
  const result = await processes.run(argv, {}, ctx).catch(() => undefined);
  return result?.timedOut ? undefined : result?.stdout;
};

/**
 * The journal's id of this boot, from an entry of the running agent. Times do not tell boots apart, because a clock may have been set
 * back. And in a container, a service may see another id than the journal has.
 */
const bootInJournal = async (
  { processes, units }: ServicePorts,
  ctx: CallContext,
): Promise<string | undefined> => {
  const { invocation } = await unitOf(units, 'hostkeel.service', ctx);
  const argv = [
    ...newestEntry,
    '--output-fields=_BOOT_ID',
    '--output=export',
    `_SYSTEMD_INVOCATION_ID=${invocation}`,
  ];
  return /^_BOOT_ID=(\w{32})$/m.exec((await processes.run(argv, {}, ctx)).stdout)?.[1];
};

/** For a former primary. Undefined unless the journal is whole from its promotion on, which it is not after a reboot. */
export const wasCancelled = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<boolean | undefined> => {
  const patient = within(ctx, 8_000);
  const boot = await bootInJournal(ports, patient).catch(() => undefined);
  if (boot === undefined) return undefined;
  const pattern = `--grep=${cancel}|${promotion}|^Suppressed \\d+ messages`;
  const line = (await newestLine(input, ports, patient, pattern, `--boot=${boot}`)) ?? '';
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
