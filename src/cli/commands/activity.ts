/** What the commands about a database's activity begin with: the server, and what their caller may see of it. */
import { hostname } from 'node:os';
import type { Server } from '../../activity/server.ts';
import { systemClock } from '../../host/clock/system.ts';
import { mysql2Sql } from '../../host/sql/mysql2.ts';
import { withPostgres } from '../../host/sql/postgres.ts';
import { shellWord } from '../../lib/shell.ts';
import { WrongHost } from '../../model/errors.ts';
import type { OverviewMember } from '../../model/overview.ts';
import { UsageError } from '../../model/usage-error.ts';
import { type CommandContext, optionMs, optionText } from '../command.ts';
import { askOverview } from './daemon-client.ts';
import { findDatabase } from './database.ts';

export interface Activity {
  readonly server: Server;
  /** This host's name in its cluster, or its own while the agent does not answer. */
  readonly host: string;
  /** Statements may hold rows and passwords. Another member is not root here. */
  readonly hasStatements: boolean;
  /** Asks the agent. Empty if it does not answer in time. */
  readonly members: () => Promise<readonly OverviewMember[]>;
  /** This command with other options, for the same server. */
  readonly commandFor: (options: string) => string;
}

/** A slow database may slow its agent too, and the server can be read without it. */
const agentPatienceMs = 2_000;

const membersOf = async (ctx: CommandContext): Promise<readonly OverviewMember[]> => {
  const signal = AbortSignal.any([ctx.signal, AbortSignal.timeout(agentPatienceMs)]);
  return (await askOverview({ ...ctx, signal }).catch(() => undefined))?.members ?? [];
};

/** The value of an option for the time between two readings, ms. */
export const intervalOf = ({ options }: CommandContext, verb: string, name: string): number | undefined => {
  const ms = optionMs(options, name, '10s or 2m');
  if (ms === undefined || (ms >= 1_000 && ms <= 3_600_000)) return ms;
  throw new UsageError(`${verb}: --${name} takes from 1s to 1h`, verb);
};

export const openActivity = async (ctx: CommandContext, verb: string): Promise<Activity> => {
  const { job, args, signal } = ctx;
  if (ctx.paths.root !== '/') throw new UsageError(`${verb}: --root has no meaning here`, verb);
  const asking = membersOf(ctx);
  if (job?.isPinned === false && (await asking).some(({ primary, self }) => primary && !self))
    throw new WrongHost('primary', 'this host is not the primary', 'add --host primary, or name this host');
  const { server } = await findDatabase(ctx, verb, args[0]);
  const host = (await asking).find(({ self }) => self)?.name ?? hostname();
  const home = optionText(ctx.options, 'home');
  const here = ['agent', verb, ...args, ...(home === undefined ? [] : ['--home', shellWord(home)])];
  // Only the caller knows its group and region.
  const afar = ['run this command with', '--host', shellWord(host)];
  return {
    server: { ...server, sql: withPostgres(mysql2Sql(systemClock())), signal },
    host,
    hasStatements: job === undefined || job.access === 'root',
    members: () => membersOf(ctx),
    commandFor: (options) => [...(job === undefined ? here : afar), options].join(' '),
  };
};
