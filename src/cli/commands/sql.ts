/** `agent sql`: runs the database's own client against this host's server. */
import { existsSync } from 'node:fs';
import { serviceNamed } from '../../config/service-name.ts';
import { runAttached } from '../../host/processes/attached.ts';
import { OperatorError } from '../../model/errors.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import { UsageError } from '../../model/usage-error.ts';
import { readOwnReport } from '../../up/home.ts';
import { type Command, type CommandContext, optionList, valued } from '../command.ts';
import { askUp, homeOf, homeOption } from './up-status.ts';

interface Candidate {
  readonly name: string;
  readonly sqlClient?: SqlClient | undefined;
}

const candidatesOf = async (ctx: CommandContext): Promise<readonly Candidate[]> => {
  if ((await askUp(ctx, existsSync(ctx.paths.state))) !== undefined)
    return readOwnReport(homeOf(ctx)).services;
  const { openAgent } = await import('../../daemon/wiring/open.ts');
  const { services, ports } = await (await openAgent(ctx)).agent.assembly(ctx.signal);
  const call = { signal: ctx.signal, deadlineMs: 10_000 };
  return Promise.all(
    services.map(async ({ name, sqlClient }) => ({
      name,
      sqlClient: await sqlClient?.(ports.service, call),
    })),
  );
};

const hint = ", or none; a statement goes after -e, and the client's options, such as the database, after --";

const clientAmong = (all: readonly Candidate[], name: string | undefined): SqlClient => {
  const found = (name === undefined ? all : [serviceNamed(name, all, hint)]).filter(
    ({ sqlClient }) => sqlClient,
  );
  const [first] = found;
  if (first?.sqlClient === undefined)
    throw new OperatorError(
      'unavailable',
      `${name ?? 'this host'} has no MySQL, MariaDB or PostgreSQL server that is set up`,
      'agent status',
    );
  if (found.length === 1) return first.sqlClient;
  throw new OperatorError(
    'usage',
    `this host has several databases: ${found.map((one) => one.name).join(', ')}`,
    `name one: agent sql ${first.name}`,
  );
};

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
    } = clientAmong(await candidatesOf(ctx), name);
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
