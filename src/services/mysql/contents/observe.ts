/** Reads the events, tables and accounts of this host's server. */

import type { ServicePorts } from '../../../engine/profile/profile.ts';
import type { Files } from '../../../host/files/port.ts';
import { type Ask, askerOf } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { within } from '../../common/observe.ts';
import { perServer } from '../../common/per-server.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { column, number, text } from '../dialect/rows.ts';
import type { Observed, ServerState } from '../observed.ts';
import type { Input, MysqlOptions } from '../options.ts';
import { configuredIn } from '../settings/configured.ts';
import { readArbiterRight } from './arbiter-right.ts';
import { type LogMemory, logEnd, remember, withLogged } from './event-log.ts';
import { eventsQuestion, notesQuestion, readEvents } from './events.ts';
import type { Contents } from './observed.ts';
import { readRoles, revocationQuestion, roleQuestions } from './privileges.ts';
import { runsEvents, schedulerSetting, schedulerValue, schedulerVariable } from './scheduler.ts';
import { changesQuestion, observeTables } from './tables.ts';

interface Seen {
  readonly dialect: Dialect;
  readonly server: ServerState;
  /** Orchestrator's user names. */
  readonly arbiterUsers: readonly string[];
}

/** The timeout for all queries of one observation, in ms. */
const readTimeoutMs = 1_000;

const logMemoryOf = perServer<LogMemory>(() => ({}));

/** Whether the scheduler is configured on. Sources are tried in the server's order of precedence. */
const isSchedulerWanted = async (
  ask: Ask,
  files: Files,
  options: MysqlOptions,
  { dialect, server }: Seen,
) => {
  const question = `SELECT variable_value AS value FROM performance_schema.persisted_variables WHERE variable_name = '${schedulerVariable}'`;
  const [persisted] = server.persisted.includes(schedulerVariable) ? await ask([question]) : [];
  const value =
    column(persisted, 'value')[0] ??
    schedulerSetting(options.settings) ??
    (await configuredIn(files, dialect, {}))(schedulerVariable);
  return runsEvents(dialect.name, value);
};

const readContents = async (
  ask: Ask,
  { options }: Input,
  { files, sql }: ServicePorts,
  seen: Seen,
): Promise<Contents & { readonly changes?: string }> => {
  const { dialect, server } = seen;
  const position = await logEnd(ask, server);
  const [, [variables] = [], own, eventRows = [], counters, ...roles] = await ask([
    "SET SESSION sql_mode = '', time_zone = '+00:00', lock_wait_timeout = 1",
    `SELECT @@global.${schedulerVariable} AS scheduler`,
    "SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'hostkeel'",
    eventsQuestion,
    changesQuestion,
    ...(dialect.name === 'mariadb' ? roleQuestions : []),
  ]);
  const rowsOf = async (table: string, question: string) =>
    (column(own, 'name').includes(table) ? (await ask([question]))[0] : undefined) ?? [];
  const read = readEvents(eventRows, await rowsOf('event', notesQuestion));
  const revocation = number((await rowsOf('revoked', revocationQuestion))[0], 'revocation');
  const isWanted = await isSchedulerWanted(ask, files, options, seen);
  const memory = logMemoryOf(sql, options.socket);
  if (position !== undefined) remember(memory, position, read);
  return {
    scheduler: { state: schedulerValue(text(variables, 'scheduler')), isWanted },
    events: server.readOnly ? read : await withLogged(ask, memory, server, read),
    ...(dialect.name === 'mariadb' ? { privileges: { roles: readRoles(roles), revocation } } : {}),
    arbiterRight: await readArbiterRight(ask, dialect.name, seen.arbiterUsers, readRoles(roles)),
    changes: column(counters, 'Value').join(' '),
  };
};

/** Reads the server's events, privileges and tables. Never throws. */
export const observeContents = async (
  input: Input,
  ports: ServicePorts,
  seen: Seen,
  outer: CallContext,
): Promise<Pick<Observed, 'contents'>> => {
  const { socket } = input.options;
  const ctx = within(outer, readTimeoutMs);
  const ask = askerOf(ports.sql, socket, ctx);
  const { changes, ...contents } = await readContents(ask, input, ports, seen).catch(() => ({
    changes: undefined,
  }));
  const counted = changes === undefined ? undefined : { changes, uptime: seen.server.uptimeSeconds };
  const tables = await observeTables(ports.sql, socket, seen.dialect.name, counted);
  return { contents: { ...contents, ...(tables === undefined ? {} : { tables }) } };
};
