/** `agent sql`: runs the database's own client against this host's server. */
import { runAttached } from '../../host/processes/attached.ts';
import { OperatorError } from '../../model/errors.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type Command, optionList, valued } from '../command.ts';
import { findDatabase } from './database.ts';
import { homeOption } from './up-status.ts';

const hint = ", or none; a statement goes after -e, and the client's options, such as the database, after --";

export const command: Command = {
  usage: ['[SERVICE] [-e SQL] [-- CLIENT-OPTION…]'],
  about:
    "Runs mariadb, mysql or psql as the database's administrator, over the local socket. Statements come\n" +
    'from -e, the terminal or standard input. SERVICE is needed only if the host has several databases.\n\n' +
    'On a MySQL or MariaDB replica the session is read-only and has no binary log, so that it makes no\n' +
    "errant transaction. Exits with the client's exit code.",
  options: [
    valued('execute', 'SQL', 'run these statements and exit', { short: 'e', multiple: true }),
    homeOption,
  ],
  maxArgs: 256,
  run: async (ctx) => {
    if (ctx.format === 'json' || ctx.paths.root !== '/')
      throw new UsageError('sql: --format json and --root have no meaning here', 'sql');
    const name = ctx.args[0]?.startsWith('-') ? undefined : ctx.args[0];
    const more = ctx.args.slice(name === undefined ? 0 : 1);
    const {
      argv,
      env,
      pgOptions,
      executeOption,
      refusedOptions = [],
      user,
      notice,
    } = await findDatabase(ctx, 'sql', name, hint);
    const refused = more.find((word) => refusedOptions.some((start) => word.toLowerCase().startsWith(start)));
    if (refused !== undefined)
      throw new OperatorError(
        'refused',
        `${refused.split('=')[0]} could replace the protection against errant transactions`,
        'leave it out, and send its statements first',
      );
    if (notice !== undefined) ctx.stderr.write(`agent: ${notice}\n`);
    const statements = optionList(ctx.options, 'execute').flatMap((sql) => [executeOption, sql]);
    return runAttached(
      [...(user === undefined ? [] : ['/sbin/runuser', '-u', user, '--']), ...argv, ...statements, ...more],
      { ...ctx.env, ...env, ...(pgOptions && { PGOPTIONS: `${pgOptions} ${ctx.env['PGOPTIONS'] ?? ''}` }) },
    );
  },
};
