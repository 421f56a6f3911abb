/** Reads the variables, filters and replicas on which the premises of a MariaDB or MySQL server depend. */

import type { Row, Sql } from '../../../host/sql/port.ts';
import { isAtLeast } from '../../../lib/version.ts';
import type { CallContext } from '../../../model/call.ts';
import { processlistByAddress } from '../../../model/processlist.ts';
import { describeText } from '../../../model/secret.ts';
import { perServer } from '../../common/per-server.ts';
import type { Dialect } from '../dialect/dialect.ts';
import { number, text } from '../dialect/rows.ts';
import { isLink } from '../source/observe.ts';
import type { Senders } from './acknowledgers.ts';
import { type Variables, watchedVariables } from './variables.ts';

export interface Answers {
  readonly variables: Variables;
  /** Undefined unless the server was writable. */
  readonly senders: Senders | undefined;
}

interface Server {
  readonly dialect: Dialect;
  readonly socket: string;
  readonly version: string;
  readonly readOnly: boolean;
  /** Differs for each start. */
  readonly start: string;
}

const questionFor = (variables: readonly string[]): string =>
  `SHOW GLOBAL VARIABLES WHERE variable_name IN ('${variables.join("', '")}')`;

const sendersQuestion = `SELECT id, user, address FROM ${processlistByAddress} WHERE command LIKE 'Binlog Dump%'`;

const countQuestion =
  "SHOW GLOBAL STATUS WHERE variable_name IN ('rpl_semi_sync_master_clients', 'rpl_semi_sync_source_clients')";

/** A sender is listed before it is counted, and until after that. So the two lists have all that were counted. */
const senderQuestions = [sendersQuestion, countQuestion, sendersQuestion];

/**
 * Their answers change when a premise of the primary breaks, or its transactions are made read-only. The list of senders costs
 * more with each client, and is left out.
 */
export const briefQuestions = [
  questionFor([...watchedVariables, 'tx_read_only', 'transaction_read_only']),
  countQuestion,
];

const sendersIn = ([before = [], counts = [], after = []]: readonly (readonly Row[])[]): Senders => ({
  all: [...new Map([...before, ...after].map((row) => [number(row, 'id'), row])).values()].map((row) => ({
    user: text(row, 'user'),
    address: text(row, 'address'),
  })),
  acknowledging: number(counts[0], 'Value'),
});

type Entries = readonly (readonly [variable: string, value: string])[];

/** The status of replication and of the binary log show filters in columns that are named like their options. */
const filtersIn = (row: Row | undefined): Entries =>
  Object.keys(row ?? {})
    .filter((column) => watchedVariables.includes(column.toLowerCase()))
    // The server reads the agent's option file twice, and lists a filter each time.
    .map((column) => [column.toLowerCase(), [...new Set(text(row, column).split(','))].join()]);

const logFiltersOf = perServer<{ start?: string; filters?: Entries }>(() => ({}));

/** Once for each start: they cannot change, and the statement waits behind commits that wait for a replica. */
const readLogFilters = async (sql: Sql, { dialect, socket, version, start }: Server, ctx: CallContext) => {
  const memory = logFiltersOf(sql, socket);
  if (memory.start === start && memory.filters !== undefined) return memory.filters;
  const isRenamed = dialect.name === 'mysql' && isAtLeast(version, 8, 2);
  const [[row] = []] = await sql.query(
    { socket },
    [[isRenamed ? 'SHOW BINARY LOG STATUS' : 'SHOW MASTER STATUS']],
    ctx,
  );
  memory.start = start;
  memory.filters = filtersIn(row);
  return memory.filters;
};

export const readPremises = async (sql: Sql, server: Server, ctx: CallContext): Promise<Answers> => {
  const { dialect, socket, readOnly } = server;
  const questions = [
    questionFor(watchedVariables),
    describeText(dialect.replicationQuery),
    ...(readOnly ? [] : senderQuestions),
  ];
  const [[variables = [], channels = [], ...senders], logFilters] = await Promise.all([
    sql.query(
      { socket },
      questions.map((question) => [question]),
      ctx,
    ),
    readLogFilters(sql, server, ctx),
  ]);
  return {
    variables: new Map([
      ...variables.map((row) => [text(row, 'Variable_name').toLowerCase(), text(row, 'Value')] as const),
      ...filtersIn(channels.find((row) => !isLink(row))),
      ...logFilters,
    ]),
    senders: readOnly ? undefined : sendersIn(senders),
  };
};
