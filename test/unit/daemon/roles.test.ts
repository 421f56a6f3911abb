/** What the roles' loop tells the rest of the daemon, and how hooks reach it. */
import { expect, it } from 'vitest';
import { hookIntakeOf, roleHooksOf } from '../../../src/daemon/roles.ts';
import { StatusBoard } from '../../../src/engine/cycle/snapshot.ts';
import { makeEvent } from '../../../src/operations/hooks/events/event.ts';
import { snapshotOf } from '../../support/builders/daemon.ts';
import { at, outcomeOf, result, waiting } from '../status/reports/sample.ts';

const logging = () => {
  const said: string[] = [];
  const say = (level: string) => (_: object, message: string) => void said.push(`${level} ${message}`);
  return { said, log: { debug: () => undefined, info: say('info'), warn: say('warn'), error: say('error') } };
};

it('hook events are journaled one call at a time, and a full disk only delays them', async () => {
  const { said, log } = logging();
  const event = { ...makeEvent('detection', {}, 1, 2), id: '1-2-a.json' };
  const answers = [() => Promise.reject(new Error('ENOSPC')), async () => [event], async () => []];
  const take = hookIntakeOf({
    log,
    inbox: { ensure: () => undefined },
    journal: async () => answers.shift()?.() ?? [],
    roleLoop: { hooked: () => void said.push('hooked') },
  });
  await Promise.all([take(), take(), take()]);
  expect(said).toEqual([
    'error failover events stay in the inbox: ENOSPC',
    'info failover hook: detection',
    'hooked',
  ]);
});

it.each([
  [waiting, false],
  [result('mysql/role'), true],
])('a role that waits ends the convergence before the next cycle does: %#', (stage, converged) => {
  const board = new StatusBoard(at);
  board.post(snapshotOf());
  const hooks = roleHooksOf({ log: logging().log, board, wakeups: { wakeAlone: () => undefined } });
  hooks.passed({ outcome: outcomeOf(stage), readMs: 1, ms: 2 });
  expect(board.latest?.converged).toBe(converged);
});
