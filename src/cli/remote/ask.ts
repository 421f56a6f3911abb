/** For a command that runs at the caller, and needs something from a member. */
import { parseJson } from '../../lib/json.ts';
import { type Exit, exitCodes, OperatorError } from '../../model/errors.ts';
import { type CommandContext, optionText } from '../command.ts';
import { dispatch, findEntry } from '../dispatch.ts';
import { parseOptions } from '../parse.ts';
import { type Captured, capturing, carry } from './carry.ts';

/** Default: the command's own `--group` and `--host`. Without both, this host. */
export interface Where {
  readonly group?: string | undefined;
  readonly host?: string | undefined;
  /** Also gets what the command writes to standard error, as it arrives. */
  readonly onStderr?: (text: string) => void;
}

/** Runs `agent ARGV --format json` on a member. Throws an OperatorError if none is reached. */
export const askMember = async (
  ctx: CommandContext,
  [verb = '', ...rest]: readonly string[],
  { group = optionText(ctx.options, 'group'), host = optionText(ctx.options, 'host'), onStderr }: Where = {},
): Promise<Captured> => {
  const { command } = await findEntry(ctx.table, verb).load();
  const reach = command.reach?.(parseOptions(rest, verb, command)) ?? { effect: 'works' };
  const argv = [verb, '--format=json', ...rest];
  const here = [`--config=${ctx.paths.config}`, `--root=${ctx.paths.root}`, ...argv];
  return capturing(
    { ...ctx, options: { ...ctx.options, group, host } },
    async (quiet) => (await carry(quiet, { argv, reach, isBrief: true })) ?? dispatch(here, ctx.table, quiet),
    onStderr,
  );
};

/** The JSON of a command that has to succeed. */
export const needFromMember = async (...question: Parameters<typeof askMember>): Promise<unknown> => {
  const { code, stdout, stderr } = await askMember(...question);
  if (code === 0) return parseJson(stdout);
  const exit = (Object.keys(exitCodes) as Exit[]).find((name) => exitCodes[name].code === code) ?? 'failed';
  throw new OperatorError(
    exit,
    `a member answered:\n${stderr.trim()}`,
    'mend that, or name another member with --host',
  );
};
