/** Reads the commands that systemd would run for a unit, with its drop-ins applied. */
import type { CallContext } from '../../model/call.ts';
import type { UnitCommands } from '../../model/units.ts';
import { blocksOf, loadOf } from './show.ts';
import type { Systemctl } from './systemctl.ts';

const properties = ['LoadState', 'ExecStart', 'ExecStopPost'] as const;
/** An argument may have several lines. */
const nextProperty = new RegExp(`\\n(?=(?:${properties.join('|')})=)`);

/** Parses `{ path=/bin/a ; argv[]=/bin/a b ; ignore_errors=no ; … }`. A newer systemd's format is returned whole. */
const argvOf = (value: string): string => / ; argv\[\]=(.*?) ; ignore_errors=/s.exec(value)?.[1] ?? value;

const commandsOf = (block: string): UnitCommands => {
  const lines = block.trim().split(nextProperty);
  const values = (property: (typeof properties)[number]): readonly string[] =>
    lines.filter((line) => line.startsWith(`${property}=`)).map((line) => line.slice(property.length + 1));
  return {
    load: loadOf(values('LoadState')[0] ?? ''),
    start: values('ExecStart').map(argvOf),
    stopPost: values('ExecStopPost').map(argvOf),
  };
};

/** All units in one call. */
export const showCommands = async (
  systemctl: Systemctl,
  names: readonly string[],
  ctx: CallContext,
): Promise<readonly UnitCommands[]> => {
  const asked = properties.map((property) => `--property=${property}`);
  return blocksOf(names, await systemctl(['show', ...asked, '--', ...names], ctx)).map(commandsOf);
};
