/** Builds the forecasts' queries, and reads their answers. They read only the catalog. */
import type { Sql, SqlEndpoint } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';

/** A query's rows as one JSON array. */
export const list = (query: string): string => `(SELECT coalesce(json_agg(one), '[]') FROM (${query}) one)`;

/** The planner overestimates queries of the catalog, and would compile them. None waits long for an application's lock. */
const session = 'SET jit = off; SET lock_timeout = 200; SET max_parallel_workers_per_gather = 0';

/** Evaluates each JSON expression in a transaction of its own. */
export const askJson = async <T>(
  sql: Sql,
  endpoint: SqlEndpoint,
  expressions: readonly string[],
  ctx: CallContext,
): Promise<readonly T[]> => {
  const limit = `SET statement_timeout = ${Math.max(1, Math.ceil(ctx.deadlineMs))}`;
  const questions = expressions.map((expression) => [`SELECT ${expression} AS answer`]);
  const [, ...answers] = await sql.query(endpoint, [[`${session}; ${limit}`], ...questions], ctx);
  return answers.map(([row]) => JSON.parse(String(row?.['answer'])));
};
