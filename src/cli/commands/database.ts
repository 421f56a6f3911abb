/** Finds the database server of this host that a command is about. */
import { existsSync } from 'node:fs';
import { serviceNamed } from '../../config/service-name.ts';
import { OperatorError } from '../../model/errors.ts';
import type { SqlClient } from '../../model/sql-client.ts';
import { readOwnReport } from '../../up/home.ts';
import type { CommandContext } from '../command.ts';
import { askUp, homeOf } from './up-status.ts';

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

/** `hint` ends the message for a `name` that is no service. */
export const findDatabase = async (
  ctx: CommandContext,
  verb: string,
  name: string | undefined,
  hint = ', or none',
): Promise<SqlClient> => {
  const all = await candidatesOf(ctx);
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
    `name one: agent ${verb} ${first.name}`,
  );
};
