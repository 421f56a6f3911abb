/** `agent upgrade --check`, which needs no running agent. */
import { styled } from '../../lib/style.ts';
import type { Exit } from '../../model/errors.ts';
import { docPage } from '../../model/remedies.ts';
import { UsageError } from '../../model/usage-error.ts';
import { checkIfPostgresql } from '../../upgrade/check/postgresql/run.ts';
import { checkText, hasErrors } from '../../upgrade/check/report.ts';
import { checkUpgrade } from '../../upgrade/check/run.ts';
import { type CommandContext, emit, optionText } from '../command.ts';
import { refuseOnPostgresql } from './mysql-only.ts';
import { doingOf } from './with-backups.ts';

export const runCheck = async (ctx: CommandContext): Promise<Exit> => {
  const { options } = ctx;
  if (!options['check'])
    throw new UsageError(`--${options['scratch'] ? 'scratch' : 'service'} needs --check`);
  const other = ['yes', 'finish', 'rollback', 'no-backup', 'timeout'].find((name) => options[name]);
  if (other !== undefined) throw new UsageError(`--check and --${other} exclude each other`);
  const request = {
    ...ctx,
    to: optionText(options, 'to'),
    scratch: optionText(options, 'scratch'),
    doing: doingOf(ctx),
  };
  const ofMysql = async () => {
    await refuseOnPostgresql(
      ctx,
      'the rehearsal needs a backup',
      `set the option backup: ${docPage('postgresql/backups')}`,
    );
    return checkUpgrade(request);
  };
  const report = (await checkIfPostgresql(request, optionText(options, 'service'))) ?? (await ofMysql());
  emit(ctx, report, () => checkText(report, styled(ctx.colour)));
  return hasErrors(report) ? 'failed' : 'ok';
};
