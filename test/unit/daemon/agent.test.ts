/** The agent keeps what works: a configuration is replaced only by one that can run. */
import { describe, expect, it } from 'vitest';
import { Agent, type Assembled, type PublishFacts } from '../../../src/daemon/agent.ts';
import type { Cycle } from '../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../src/engine/cycle/governor.ts';
import type { AgentConfig } from '../../../src/model/config.ts';
import { OperatorError } from '../../../src/model/errors.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { type AgentState, emptyState } from '../../../src/model/state.ts';
import { serverReport } from '../../../src/protocol/terms/server-report.ts';
import { copiesReport } from '../../../src/services/mysql/datadir/report.ts';
import { agentConfig, boundService, snapshotOf } from '../../support/builders/daemon.ts';
import { at, facts } from '../status/reports/sample.ts';

const signal = new AbortController().signal;
const named = (name: string): AgentConfig => agentConfig({ cluster: { ...agentConfig().cluster, name } });

const setUp = () => {
  const world = {
    next: named('orders'),
    load: undefined as Error | undefined,
    assemble: undefined as Error | undefined,
    identified: Promise.resolve(),
    saved: emptyState as AgentState,
    latest: facts(),
    plan: async (_: AbortSignal): Promise<Plan> => ({ stages: [] }),
    objection: undefined as Error | undefined,
  };
  const did: string[] = [];
  const assembled: string[] = [];
  let see: PublishFacts = () => false;
  const agent = new Agent(
    {
      saved: () => world.saved,
      objection: ({ config }, before) =>
        config.cluster.name === before.config.cluster.name ? undefined : world.objection,
      load: async () => {
        if (world.load !== undefined) throw world.load;
        return { config: world.next, sources: [], digest: world.next.cluster.name };
      },
      assemble: async ({ config }, told): Promise<Assembled> => {
        await world.identified;
        if (world.assemble !== undefined) throw world.assemble;
        assembled.push(config.cluster.name);
        see = told;
        const cycle = {
          run: async () => {
            did.push('cycle');
            return snapshotOf();
          },
          plan: (asked: AbortSignal) => world.plan(asked),
        } as unknown as Cycle;
        return {
          config,
          services: [
            boundService('mysql', {
              publish: ({ at: { wall } }) => ({
                ...serverReport.write({ executed: `0-1-${wall}`, lagSeconds: wall, dataBytes: wall }),
                ...copiesReport.write({ watchedSince: wall }),
              }),
            }),
          ],
          governor: new Governor([], { intervalMs: 0, tickets: false }),
          cycle,
          collector: {
            get latest() {
              return world.latest;
            },
          },
        };
      },
    },
    { config: named('orders'), sources: [], digest: 'orders' },
  );
  const seen = (over: Parameters<typeof facts>[0] = {}): boolean => {
    const now = agent.assembled;
    if (now === undefined) throw new Error('nothing is assembled');
    return see(facts(over), now);
  };
  return { world, agent, assembled, seen, did };
};

describe('a configuration that is unsafe to load now', () => {
  const objected = async () => {
    const given = setUp();
    await given.agent.run(signal);
    Object.assign(given.world, { next: named('billing'), objection: new Error('it takes the writes') });
    return given;
  };

  it('is refused, and what runs stays in force', async () => {
    const { agent, world } = await objected();
    const before = agent.assembled;
    await expect(agent.reload(signal)).rejects.toThrow('it takes the writes');
    expect([agent.assembled, agent.digest]).toEqual([before, 'orders']);
    world.plan = () => Promise.reject(new Error('the cloud is silent'));
    await expect(agent.reload(signal)).rejects.toThrow('it takes the writes');
  });

  it('is loaded if fresh facts show that the cause is gone', async () => {
    const { agent, world } = await objected();
    world.plan = async () => {
      world.objection = undefined;
      return { stages: [] };
    };
    await agent.reload(signal);
    expect([agent.config.cluster.name, agent.digest]).toEqual(['billing', 'billing']);
  });
});

describe('an agent', () => {
  it('is assembled at its first cycle, and once', async () => {
    const { agent, assembled } = setUp();
    expect(agent.config.cluster.name).toBe('orders');
    expect(agent.assembled).toBeUndefined();
    await agent.run(signal);
    expect(await agent.run(signal)).toMatchObject({ converged: true });
    expect(assembled).toEqual(['orders']);
  });

  it('is assembled at the next try when it could not be at the first', async () => {
    const { agent, world, assembled } = setUp();
    world.assemble = new Error('metadata does not answer');
    await expect(agent.run(signal)).rejects.toThrow('metadata does not answer');
    world.assemble = undefined;
    await agent.run(signal);
    expect(assembled).toEqual(['orders']);
  });

  it('publishes its status, and does not count elapsed time or a write as a change', async () => {
    const { agent, seen } = setUp();
    await agent.assembly(signal);
    expect(agent.status).toBeUndefined();
    expect(seen()).toBe(true);
    expect(agent.status).toMatchObject({ instance: 'i-0a', cluster: 'orders', stableForMs: 42_000 });
    expect(seen({ stability: { digest: 'd1', stableForMs: 50_000 } })).toBe(false);
    expect(agent.status?.stableForMs).toBe(50_000);
    expect(seen({ at: { ...at, wall: 7 }, stability: { digest: 'd1', stableForMs: 50_000 } })).toBe(false);
    expect(agent.status?.services).toEqual({
      mysql: { executed: '0-1-7', lagSeconds: 7, dataBytes: 7, watchedSince: 7 },
    });
    expect(seen({ stability: { digest: 'd2', stableForMs: 0 } })).toBe(true);
  });

  it('counts a follow-up action as a change of status, but not its retry', async () => {
    const { agent, seen } = setUp();
    await agent.assembly(signal);
    const tried = (wall: number, result: 'done' | 'failed') => {
      const epochs = { 2: { 'action dns': { at: wall, result } } };
      return seen({ state: { ...emptyState, effects: { incarnation: 'abc', epochs } } });
    };
    expect([tried(1, 'failed'), tried(2, 'failed'), tried(3, 'done')]).toEqual([true, false, true]);
  });

  it('publishes no acknowledgement that is not on disk', async () => {
    const { agent, world, seen } = setUp();
    await agent.assembly(signal);
    const acknowledged = { incarnation: 'abc', epoch: 3, voters: 1 };
    const state = { ...emptyState, acknowledged, closed: { incarnation: 'abc', epochs: [2] } };
    world.saved = { ...emptyState, acknowledged: { ...acknowledged, epoch: 2 } };
    seen({ state });
    expect(agent.status).toMatchObject({ acknowledged: 2, closedEpochs: [] });
    world.saved = state;
    seen({ state });
    expect(agent.status).toMatchObject({ acknowledged: 3, closedEpochs: [2] });
  });

  it('publishes nothing until it has read the role record, then an early status until its first pass ends', async () => {
    const { agent, world, seen } = setUp();
    const acknowledged = { incarnation: 'abc', epoch: 2, voters: 1 };
    world.saved = { ...emptyState, acknowledged, recordRead: { incarnation: 'abc' } };
    expect(agent.peerStatus).toBeUndefined();
    await agent.assembly(signal);
    world.latest = facts({ roles: unknown('it was not read yet') });
    expect(agent.peerStatus).toBeUndefined();
    world.latest = facts();
    expect(agent.peerStatus).toMatchObject({
      instance: 'i-0a',
      record: 'read',
      acknowledged: 2,
      services: { mysql: {} },
    });
    expect(agent.peerStatus).not.toHaveProperty('holder');
    expect(agent.status).toBeUndefined();
    seen({ state: world.saved });
    expect(agent.peerStatus).toBe(agent.status);
    expect(agent.peerStatus?.services).toEqual({
      mysql: expect.objectContaining({ lagSeconds: expect.any(Number) }),
    });
  });

  it('has facts but no status while its identity is unknown', async () => {
    const { agent, seen } = setUp();
    await agent.assembly(signal);
    expect(seen({ identity: unknown('metadata is silent') })).toBe(true);
    expect(agent.status).toBeUndefined();
    expect(agent.facts?.identity.kind).toBe('unknown');
    expect(
      seen({ identity: known({ instance: 'i-9', address: '10.0.0.9', hostname: 'h', tags: {} }, at) }),
    ).toBe(true);
  });
});

describe('a plan', () => {
  it('waits for the running cycle, gives way to a new one, and starts again after it', async () => {
    const { agent, world, did } = setUp();
    world.plan = (asked) => {
      did.push('plan');
      return new Promise((_, reject) => {
        asked.addEventListener('abort', () => reject(new Error('gave way')));
      });
    };
    const cycle = agent.run(signal);
    const plan = agent.plan(signal);
    await cycle;
    await new Promise((resolve) => setImmediate(resolve));
    expect(did).toEqual(['cycle', 'plan']);
    world.plan = () => Promise.reject(new Error(`after ${did.join()}`));
    const next = agent.run(signal);
    await expect(plan).rejects.toThrow('after cycle,plan,cycle');
    expect(await next).toMatchObject({ converged: true });
    expect(did).toEqual(['cycle', 'plan', 'cycle']);
  });

  it('is of the configuration in force', async () => {
    const { agent, world } = setUp();
    world.next = named('billing');
    expect(agent.digest).toBe('orders');
    await agent.reload(signal);
    expect(agent.digest).toBe('billing');
  });
});

describe('a reload', () => {
  it('takes the new configuration for the next cycle', async () => {
    const { agent, world } = setUp();
    await agent.run(signal);
    world.next = named('billing');
    await agent.reload(signal);
    expect(agent.config.cluster.name).toBe('billing');
    expect(agent.assembled?.config.cluster.name).toBe('billing');
  });

  it('before the first cycle does not read the host identity', async () => {
    const { agent, world, assembled } = setUp();
    world.next = named('billing');
    await agent.reload(signal);
    expect(agent.config.cluster.name).toBe('billing');
    expect(assembled).toEqual([]);
  });

  it.each(['load', 'assemble'] as const)('that fails to %s keeps what was there', async (where) => {
    const { agent, world } = setUp();
    await agent.run(signal);
    const before = agent.assembled;
    world.next = named('billing');
    world[where] = new OperatorError('config', 'tag Cluster is not set', 'set it');
    await expect(agent.reload(signal)).rejects.toThrow('tag Cluster is not set');
    expect(agent.assembled).toBe(before);
    expect(agent.config.cluster.name).toBe('orders');
    expect(await agent.run(signal)).toMatchObject({ converged: true });
  });
});

it('a reload is in force even if it comes while the agent still learns who the host is', async () => {
  const { world, agent } = setUp();
  const { promise, resolve } = Promise.withResolvers<void>();
  world.identified = promise;
  const first = agent.assembly(signal);
  world.next = named('later');
  await agent.reload(signal);
  resolve();
  expect([(await first).config.cluster.name, agent.digest]).toEqual(['later', 'later']);
});
