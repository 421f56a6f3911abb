/** `agent help [COMMAND]`. */
import type { Command } from '../command.ts';
import { findEntry } from '../dispatch.ts';
import { commandHelp, overview } from '../help.ts';

export const command: Command = {
  usage: ['[COMMAND]'],
  options: [],
  // An action, as in `agent help fleet image`, is described with its command.
  maxArgs: 2,
  run: async (ctx) => {
    const { table } = ctx;
    const [verb] = ctx.args;
    if (verb === undefined) {
      ctx.stdout.write(overview(table));
      return 'ok';
    }
    const entry = findEntry(table, verb);
    ctx.stdout.write(commandHelp(entry, (await entry.load()).command));
    return 'ok';
  },
};
