/** Finds in the journal whether clients have cancelled commits that waited. The server logs that before it reports their success. */
import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { CallContext } from '../../../model/call.ts';
import { within } from '../../common/observe.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';

const cancel = 'canceling wait for synchronous replication due to user request';
const promotion = 'database system is ready to accept connections';

/** Of this boot. Empty if there is none, or the journal is too slow. */
const newestLine = async (
  input: Input,
  { processes }: ServicePorts,
  ctx: CallContext,
  ...filters: readonly string[]
): Promise<string> => {
  const argv = [
    'journalctl',
    '--quiet',
    '--boot',
    '--reverse',
    '--lines=1',
    '--output=cat',
    `--unit=${placesOf(input).unit}`,
  ];
  return (
    (await processes.run([...argv, ...filters], {}, within(ctx, 1_000)).catch(() => undefined))?.stdout ?? ''
  );
};

/** For a former primary. Undefined unless the journal is whole from its promotion on, which it is not after a reboot. */
export const wasCancelled = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<boolean | undefined> => {
  const line = await newestLine(input, ports, ctx, `--grep=${cancel}|${promotion}|^Suppressed \\d+ messages`);
  if (line.includes(cancel)) return true;
  const hidesWarnings = Object.keys(input.options.settings).some(
    (name) => name.toLowerCase() === 'log_min_messages',
  );
  return line.includes(promotion) && !hidesWarnings ? false : undefined;
};

const dayMs = 86_400_000;
/** Between two searches, unless commits were seen to wait, ms. */
const everyMs = 600_000;

/** By service, ms since 1970. */
const searches = new Map<string, { readonly at: number; readonly foundAt: number }>();

/** For the primary: whether that has happened within a day. Each search reads only what is new. */
export const cancelsLately = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
  now: number,
  isStalled: boolean,
): Promise<boolean> => {
  let { at, foundAt } = searches.get(input.service) ?? { at: now - dayMs, foundAt: 0 };
  if (Math.abs(now - at) >= everyMs || isStalled) {
    const line = await newestLine(
      input,
      ports,
      ctx,
      `--grep=${cancel}`,
      `--since=@${Math.floor(at / 1_000)}`,
    );
    [at, foundAt] = [now, line.includes(cancel) ? now : foundAt];
    searches.set(input.service, { at, foundAt });
  }
  return now - foundAt < dayMs;
};
