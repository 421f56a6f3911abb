/** When the queries between the cycles start one. */
import { expect, it } from 'vitest';
import { type ServerWatchDeps, watchServer } from '../../../src/daemon/server-watch.ts';
import { ProviderError } from '../../../src/model/errors.ts';
import { boundService } from '../../support/builders/daemon.ts';
import * as by from '../../support/builders/mysql.ts';
import { FakeClock } from '../../support/fakes/clock.ts';

/** Watches for 20 s. `answer` gets the watch's name and the ms since the start, and may throw. */
const watched = async (answer: (name: string, ms: number) => number) => {
  const clock = new FakeClock();
  const began = clock.now().mono;
  const stop = new AbortController();
  const asked: string[] = [];
  const woken: string[] = [];
  const watches = () =>
    ['slots', 'premises'].map((name) => ({ name, target: { socket: name }, queries: ['SELECT 1'] }));
  const query = async ({ socket }: { socket: string }) => {
    const ms = clock.now().mono - began;
    if (ms >= 20_000) stop.abort();
    asked.push(socket);
    return [[{ value: answer(socket, ms) }]];
  };
  const deps = {
    clock,
    agent: {
      facts: by.facts('i-1', { observed: { mysql: {} } }),
      assembled: { services: [boundService('mysql', { guards: true, watches })] },
    },
    service: { sql: { query } },
    wakeups: { wake: (why: string) => woken.push(`${clock.now().mono - began}: ${why}`) },
  };
  await watchServer(deps as unknown as ServerWatchDeps, stop.signal);
  return { woken, timesAsked: (name: string) => asked.filter((one) => one === name).length };
};

it('starts a cycle at the first answers, and then only when one changes', async () => {
  const { woken } = await watched((name, ms) => (name === 'premises' && ms > 4_000 ? 3 : 2));
  expect(woken).toEqual([
    "0: its server's slots have changed",
    "0: its server's premises have changed",
    "4500: its server's premises have changed",
  ]);
});

it.each([
  ['timeout', 2],
  ['unreachable', 15],
] as const)(
  'after the fault %s, a query is tried %i times in 20 s, and the others go on',
  async (fault, times) => {
    const { woken, timesAsked } = await watched((name) => {
      if (name === 'premises') throw new ProviderError(fault, 'no answer', '');
      return 2;
    });
    expect([timesAsked('premises'), timesAsked('slots')]).toEqual([times, 15]);
    expect(woken).toHaveLength(1);
  },
);
