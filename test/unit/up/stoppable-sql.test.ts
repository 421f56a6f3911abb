/** What a stop of `agent up` does with the queries that checks have left running. */
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import type { Sql } from '../../../src/host/sql/port.ts';
import { stoppableSql } from '../../../src/up/stoppable-sql.ts';

const ctx = { signal: new AbortController().signal, deadlineMs: 60_000 };

const withRunningQuery = () => {
  const answer = Promise.withResolvers<[]>();
  const query = vi.fn<Sql['query']>(() => answer.promise);
  const sql = stoppableSql({ query });
  const ask = () => sql.query({ socket: '/run/db.sock' }, [['SELECT 1']], ctx);
  return { sql, answer, query, ask, first: ask().catch(() => 'failed') };
};

it.each([
  ['resolve', []],
  ['reject', 'failed'],
] as const)('waits until a running query ends: %s', async (end, outcome) => {
  const { sql, answer, first } = withRunningQuery();
  const stopped = sql.stop(60_000).then(() => 'stopped');
  expect(await Promise.race([stopped, turn('waits')])).toBe('waits');
  answer[end]([]);
  expect(await stopped).toBe('stopped');
  expect(await first).toEqual(outcome);
});

it('gives up on a query that hangs, and opens no further session', async () => {
  const { sql, query, ask } = withRunningQuery();
  await sql.stop(1);
  await expect(ask()).rejects.toThrow('agent up is stopping');
  expect(query).toHaveBeenCalledOnce();
});
