/** When an agent delays its server's commits, and that it leaves no delay behind. */
import { expect, it } from 'vitest';
import { BacklogWatch, type BacklogWatchDeps } from '../../../src/daemon/backlog-watch.ts';
import type { FlowControl } from '../../../src/model/flow-control.ts';
import { known } from '../../../src/model/reading.ts';
import { backlogReport } from '../../../src/operations/backlog/report.ts';
import { agentConfig, boundService } from '../../support/builders/daemon.ts';
import * as by from '../../support/builders/mysql.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { guardedServer } from '../../support/fakes/guard.ts';
import { recordIn, statusIn } from '../../support/overview/states.ts';

const { signal } = new AbortController();

const started = (given: object = {}) => {
  const world = {
    limitSeconds: 10 as number | undefined,
    open: true,
    paused: false,
    delay: 0 as number | 'foreign',
    queries: 0,
    ...given,
  };
  const control = (): FlowControl => ({
    limitSeconds: world.limitSeconds,
    target: { socket: '/s' },
    progress: { queries: ['progress'], read: () => undefined },
    delay: { mostMs: 250, query: 'delay', read: () => world.delay, statement: String },
  });
  const service = boundService('mysql', {
    guards: true,
    flowControl: control,
    serverToGuard: () => (world.open ? guardedServer({ epoch: 1 }) : undefined),
  });
  const facts = by.facts('i-1', { roles: known(recordIn(), by.now), observed: { mysql: {} } });
  const agent = {
    config: agentConfig(),
    facts: { ...facts, writability: { mysql: {} } },
    get status() {
      return statusIn('i-1', { status: world.paused ? { paused: true } : {} });
    },
    assembled: { services: [service] },
  };
  const query = async (_: unknown, statements: string[][]) => {
    world.queries += 1;
    if (Number.isInteger(Number(statements.join()))) world.delay = Number(statements.join());
    return [[{}]];
  };
  const status = statusIn('i-2', { server: { applySeconds: 8 } });
  const say = (): void => undefined;
  const watch = new BacklogWatch({
    clock: new FakeClock(),
    log: { debug: say, info: say, warn: say, error: say },
    agent: agent as unknown as BacklogWatchDeps['agent'],
    service: { sql: { query } } as unknown as BacklogWatchDeps['service'],
    answers: () => [{ instance: 'i-2', address: status.address, status }],
  });
  const report = () => backlogReport.anyAge({ services: watch.amend({ mysql: {} }) }, 'mysql');
  return { world, watch, report };
};

it('delays commits and reports that, also after the server has lost the setting', async () => {
  const { world, watch, report } = started();
  await watch.look(signal);
  world.delay = 0;
  await watch.look(signal);
  expect([world.delay, report()]).toMatchObject([250, { commitDelayMs: 250, delayedFor: 'i-2' }]);
});

it.each([{ open: false }, { paused: true }, { limitSeconds: undefined }])(
  'ends the delay at once with %j',
  async (change) => {
    const { world, watch, report } = started();
    await watch.look(signal);
    Object.assign(world, change);
    await watch.look(signal);
    expect([world.delay, report().commitDelayMs]).toEqual([0, undefined]);
  },
);

it('ends the delay when it stops', async () => {
  const { world, watch } = started();
  await watch.look(signal);
  await watch.run(AbortSignal.abort());
  expect(world.delay).toBe(0);
});

it("removes an earlier agent's delay without the option, and then asks a primary nothing more", async () => {
  const { world, watch } = started({ limitSeconds: undefined, delay: 80 });
  for (let look = 0; look < 3; look += 1) await watch.look(signal);
  expect([world.delay, world.queries]).toEqual([0, 2]);
});

it("leaves a person's delay alone, and does not claim to slow the writers", async () => {
  const { world, watch, report } = started({ delay: 'foreign' });
  await watch.look(signal);
  expect([world.delay, report().commitDelayMs]).toEqual(['foreign', undefined]);
});
