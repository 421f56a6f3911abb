/** Reads from the journal how a unit's previous run ended. systemd resets the unit's own `Result` at the next start. */
import { isFields, parseJson } from '../../lib/json.ts';
import type { CallContext } from '../../model/call.ts';
import type { Processes } from '../processes/port.ts';
import type { Units } from './port.ts';

/** The id of systemd's message that a unit has ended without a failure. A failure has the field UNIT_RESULT. */
const successId = '7ad2d189f7e94e70a38c781354912448';
/** systemd logs about five entries for each run, and two for each reload. */
const mostEntries = 200;

interface Entry {
  readonly invocation: string;
  readonly boot: string;
  readonly at: number;
  /** Only in the entry that ends a run. */
  readonly result: string | undefined;
}

const decode = (line: string): readonly Entry[] => {
  const fields = parseJson(line);
  if (!isFields(fields)) return [];
  const text = (name: string): string | undefined => {
    const value = fields[name];
    return typeof value === 'string' ? value : undefined;
  };
  return [
    {
      invocation: text('INVOCATION_ID') ?? '',
      boot: text('_BOOT_ID') ?? '',
      at: Math.floor(Number(text('__REALTIME_TIMESTAMP')) / 1_000),
      result: text('MESSAGE_ID') === successId ? 'success' : text('UNIT_RESULT'),
    },
  ];
};

/** Oldest first. An unreadable journal has none. */
const entries = async (processes: Processes, filter: readonly string[], ctx: CallContext) => {
  const format = ['--output=json', '--output-fields=INVOCATION_ID,MESSAGE_ID,UNIT_RESULT'];
  const { stdout } = await processes.run(
    ['journalctl', '--no-pager', '--quiet', ...format, ...filter],
    {},
    ctx,
  );
  return stdout.split('\n').flatMap(decode);
};

/** systemd's entries about the unit. A busy journal stores a start later than systemd reports it, and `--sync` waits for that. */
const entriesUpTo = async (processes: Processes, unit: string, invocation: string, ctx: CallContext) => {
  const read = () => entries(processes, [`--lines=${mostEntries}`, '_PID=1', `UNIT=${unit}`], ctx);
  const stored = await read();
  if (stored.some((entry) => entry.invocation === invocation)) return stored;
  await processes.run(['journalctl', '--sync'], {}, ctx);
  return read();
};

export const endBeforeBy =
  (processes: Processes): NonNullable<Units['endBefore']> =>
  async (unit, invocation, ctx) => {
    const bySystemd = await entriesUpTo(processes, unit, invocation, ctx);
    const start = bySystemd.find((entry) => entry.invocation === invocation);
    if (start === undefined) return undefined;
    const earlier = bySystemd.slice(0, bySystemd.indexOf(start)).filter((entry) => entry.invocation !== '');
    const last = earlier.at(-1);
    const end = earlier.findLast((entry) => entry.invocation === last?.invocation && entry.result);
    if (end?.result !== undefined) {
      const isBeforeBoot = end.boot !== start.boot;
      return { result: end.result, at: end.at, isBeforeBoot, invocation: end.invocation };
    }
    // The journal may have dropped the start of a run that lasted for months, but not its last lines.
    if (last?.boot === start.boot || (last === undefined && bySystemd.length >= mostEntries))
      return undefined;
    const filter = ['--lines=1', `--boot=${last?.boot ?? -1}`, `--unit=${unit}`];
    const [sign = last] = await entries(processes, filter, ctx);
    return (
      sign && { result: 'host-lost', at: sign.at, isBeforeBoot: true, invocation: last?.invocation ?? '' }
    );
  };
