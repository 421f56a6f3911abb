/** `agent upgrade --check`, which needs no running agent. */
import { styled } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import { checkText, hasErrors } from '../../upgrade/check/report.ts';
import { checkUpgrade } from '../../upgrade/check/run.ts';
import { type CommandContext, emit, optionText } from '../command.ts';

export const runCheck = async (ctx: CommandContext): Promise<Exit> => {
  const { options } = ctx;
  if (!options['check']) throw new UsageError('--scratch needs --check');
  const other = ['yes', 'finish', 'rollback', 'no-backup', 'timeout'].find((name) => options[name]);
  if (other !== undefined) throw new UsageError(`--check and --${other} exclude each other`);
  const report = await checkUpgrade({
    ...ctx,
    to: optionText(options, 'to'),
    scratch: optionText(options, 'scratch'),
    doing: (line) => void ctx.stderr.write(`${line}\n`),
  });
  emit(ctx, report, () => checkText(report, styled(ctx.colour)));
  return hasErrors(report) ? 'failed' : 'ok';
};
