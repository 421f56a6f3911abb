/** `agent sql --list-users`: the declared users of this host's database, and what their clients need to reach it. */

import { serviceNamed } from '../../config/service-name.ts';
import { columns } from '../../lib/columns.ts';
import { hasPeers } from '../../model/config.ts';
import { type Exit, OperatorError, WrongHost } from '../../model/errors.ts';
import type { OverviewMember } from '../../model/overview.ts';
import type { SqlUsersReport } from '../../model/sql-access.ts';
import { type CommandContext, emit } from '../command.ts';
import { askOverview } from './daemon-client.ts';
import { onlyDatabase } from './database.ts';

const needPrimary = (members: readonly OverviewMember[]): void => {
  const primary = members.find((one) => one.primary);
  if (primary?.self || members.length === 1) return;
  if (primary !== undefined)
    throw new WrongHost('primary', 'this host is not the primary', 'add --host primary, or name this host');
  throw new OperatorError(
    'unavailable',
    members.length === 0 ? 'no agent says which host is the primary' : 'the cluster has no primary now',
    'name a host with --host; agent status shows them',
  );
};

const textOf = ({ users }: SqlUsersReport): string =>
  users.length === 0
    ? 'no user is declared'
    : columns([
        ['USER', 'DATABASE', 'FROM'],
        ...users.map(({ name, database = '', allow, locked }) => [
          name,
          database,
          locked ? 'locked' : (allow?.join(', ') ?? 'anywhere'),
        ]),
      ]).join('\n');

/** For a caller who has named no host, the primary answers. */
export const listUsers = async (ctx: CommandContext): Promise<Exit> => {
  const { openAgent } = await import('../../daemon/wiring/open.ts');
  const { services, ports, identity, config } = await (await openAgent(ctx)).agent.assembly(ctx.signal);
  const members = (await askOverview(ctx).catch(() => undefined))?.members ?? [];
  if (ctx.job?.isPinned === false && hasPeers(config)) needPrimary(members);
  const call = { signal: ctx.signal, deadlineMs: 10_000 };
  // The secret may have the name of PostgreSQL's user.
  const secrets = await ports.secrets.bundle(call).catch(() => undefined);
  const [name] = ctx.args;
  const asked = name === undefined ? services : [serviceNamed(name, services, ', or none')];
  const answers = await Promise.all(
    asked.map(
      async (one) => [one.name, await one.sqlAccess?.({ identity, secrets }, ports.service, call)] as const,
    ),
  );
  const report: SqlUsersReport = {
    schema: 'hostkeel/sql-users/1',
    instance: identity.instance,
    host: members.find(({ self }) => self)?.name ?? identity.hostname,
    secret: config.secrets,
    ...onlyDatabase('sql', name, answers),
  };
  emit(ctx, report, () => textOf(report));
  return 'ok';
};
