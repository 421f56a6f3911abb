/** `agent follow-source`: the unit that keeps a PostgreSQL cluster following its source. It is no command for people. */
import type { Command } from '../command.ts';

export const command: Command = {
  usage: [''],
  options: [],
  run: async (ctx) => {
    const { runFollow } = await import('../../moving-in/postgresql/run-follow.ts');
    await runFollow(ctx, (line) => void ctx.stderr.write(`${line}\n`));
    return 'ok';
  },
};
