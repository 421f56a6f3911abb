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

/** What the one service with a server has. `name`: the service that was asked for, if any. */
export const onlyDatabase = <Access>(
  verb: string,
  name: string | undefined,
  asked: readonly (readonly [service: string, access: Access | undefined])[],
): Access => {
  const found = asked.filter(([, access]) => access !== undefined);
  const [service, access] = found[0] ?? [];
  if (access === undefined)
    throw new OperatorError(
      'unavailable',
      `${name ?? 'this host'} has no MySQL, MariaDB or PostgreSQL server that is set up`,
      'agent status',
    );
  if (found.length === 1) return access;
  throw new OperatorError(
    'usage',
    `this host has several databases: ${found.map(([one]) => one).join(', ')}`,
    `name one: agent ${verb} ${service}`,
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
  const asked = name === undefined ? all : [serviceNamed(name, all, hint)];
  const clients = asked.map((one) => [one.name, one.sqlClient] as const);
  return onlyDatabase(verb, name, clients);
};
