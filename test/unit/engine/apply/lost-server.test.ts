/** Statements that would reach for a lost server run while connections to it are refused. */
import { expect, it } from 'vitest';
import { type CallPorts, callExecutors } from '../../../../src/engine/apply/executors/calls.ts';
import type { Connection } from '../../../../src/model/connection.ts';

const eventsOf = async (more: { readonly lostServer?: Connection }): Promise<readonly string[]> => {
  const events: string[] = [];
  const whileRefusing: CallPorts['whileRefusing'] = ({ address }, work) => {
    events.push(`refuses ${address}`);
    return work().finally(() => events.push('admits'));
  };
  const sql = { query: async () => events.push('statements') };
  const run = callExecutors({ sql, whileRefusing } as never)['sql.run'];
  const step = { id: 's', kind: 'sql.run', target: { socket: '/s' }, statements: [], because: '' } as const;
  await run({ ...step, ...more }, { signal: new AbortController().signal, mono: () => 0 } as never);
  return events;
};

it('refuses them only for a step that names such a server', async () => {
  expect(await eventsOf({})).toEqual(['statements']);
  expect(await eventsOf({ lostServer: { address: '10.0.0.1', port: 3306 } })).toEqual([
    'refuses 10.0.0.1',
    'statements',
    'admits',
  ]);
});
