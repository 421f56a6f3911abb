/** A cycle reads, plans and acts until nothing changes, and its peers hear of news at once. */

import { describe, expect, it } from 'vitest';
import { Cycle } from '../../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../../src/engine/cycle/governor.ts';
import type { Collector } from '../../../../src/engine/facts/collect.ts';
import type { Freshness } from '../../../../src/engine/facts/freshness.ts';
import type { CycleDeps } from '../../../../src/engine/pass-deps.ts';
import { RoleLoop } from '../../../../src/engine/roles/loop.ts';
import type { Current } from '../../../../src/model/current.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { Outcome, Plan } from '../../../../src/model/plan.ts';
import { known } from '../../../../src/model/reading.ts';
import type { ClusterPause } from '../../../../src/model/roles.ts';
import type { AgentState } from '../../../../src/model/state.ts';
import type { Step } from '../../../../src/model/step.ts';
import { sideStage } from '../../../../src/services/common/desired-stage.ts';
import { agentConfig, boundService, plannedStage, planOf } from '../../../support/builders/daemon.ts';
import { record } from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { facts, failed, outcomeOf, result, verdict, waiting } from '../../status/reports/sample.ts';

interface Pass {
  readonly plan?: Plan;
  readonly outcome: Outcome;
}

const did = outcomeOf(result('mysql', { done: ['start mysqld'] }));
const nothing = outcomeOf(result('mysql'));
const waits = (scope: 'local' | 'barrier') =>
  plannedStage('mysql', { stop: { kind: 'wait', scope, until: 'mysqld answers', for: [], because: '' } });

const own = sideStage({ service: 'mysql', name: 'mysql', timeoutMs: 1_000 }, []);

/** This host has no role stages. */
const ofCycle =
  (plan: () => Plan): CycleDeps['engine']['plan'] =>
  (desired) =>
    desired.length === 0 ? planOf() : plan();

const withState = (state: () => AgentState) => ({ state, saved: state, isUnsaved: () => false });

type CollectorFake = Partial<Collector>;

/** A host whose passes go as told; the last one repeats. */
const setUp = (passes: readonly Pass[], over: Partial<CycleDeps> = {}, collecting: CollectorFake = {}) => {
  const clock = new FakeClock();
  const calls: string[] = [];
  const freshness: Freshness[] = [];
  let pass = 0;
  const now = (): Pass => passes[Math.min(pass, passes.length) - 1] ?? { outcome: nothing };
  const collector: CollectorFake = {
    base: async (_state, fresh) => {
      pass += 1;
      freshness.push(fresh);
      calls.push('read');
      const { observed: _, ...base } = facts();
      return { ...base, at: clock.now() };
    },
    readServices: async (base) => ({ ...base, observed: {} }),
    conclude: (seen) => seen,
    expireRoles: () => void calls.push('expire roles'),
    expireAll: () => void calls.push('expire all'),
    announce: async () => void calls.push('wake'),
    markPublished: () => undefined,
    ...collecting,
  };
  const roles = new RoleLoop(clock);
  const cycle = new Cycle(
    {
      clock,
      config: agentConfig(),
      services: [boundService('mysql', { desired: () => [own] })],
      collector: collector as Collector,
      governor: new Governor([], { intervalMs: 60_000, tickets: false }),
      engine: {
        inspect: async () => ({}) as Current,
        plan: ofCycle(() => now().plan ?? planOf(plannedStage('mysql'))),
        apply: async ({ partial }) => {
          if (partial) return outcomeOf();
          calls.push('apply');
          return now().outcome;
        },
        ...withState(() => facts().state),
        remember: async () => void calls.push('remember'),
      },
      check: async () => [verdict()],
      see: () => false,
      ...over,
    },
    roles,
  );
  return { roles, clock, calls, freshness, cycle, passes: () => pass };
};

const signal = new AbortController().signal;

it('each pass gets the facts of the daemon', async () => {
  const own = { failedSwitchover: 3, promotion: { epoch: 1, givesUp: [] } };
  const { cycle } = setUp([{ outcome: nothing }], { own: () => own });
  expect((await cycle.run(signal)).facts).toMatchObject(own);
});

describe('a cycle', () => {
  it('lets the checks reuse what its last pass observed, unless that pass had steps', async () => {
    const seenAfter = async (plan: Plan) => {
      const given: unknown[] = [];
      const check: CycleDeps['check'] = async (_base, _ctx, seen) => {
        given.push(seen);
        return [];
      };
      await setUp([{ plan, outcome: nothing }], { check }).cycle.run(signal);
      return given;
    };
    expect(await seenAfter(planOf(plannedStage('mysql')))).toEqual([{}]);
    expect(await seenAfter(planOf(plannedStage('mysql', { steps: [{} as Step] })))).toEqual([undefined]);
  });

  it('of a converged host is one pass, with the verdicts at its end', async () => {
    const { cycle, calls } = setUp([{ outcome: nothing }]);
    expect(await cycle.run(signal)).toMatchObject({
      converged: true,
      outcome: { changed: false },
      verdicts: [{ service: 'mysql', check: 'listen' }],
    });
    expect(calls).toEqual(['read', 'remember', 'apply']);
  });

  it('that cannot save its readings still publishes them and fences, and then fails', async () => {
    const step = (id: string, more: Partial<Step> = {}): Step =>
      ({ id, kind: 'sql.run', target: { socket: '' }, statements: [], because: '', ...more }) as Step;
    const plan = planOf(
      plannedStage('mysql/close', { steps: [step('close', { evenPaused: true })] }),
      plannedStage('mysql/role', { steps: [step('open')] }),
    );
    const did: string[] = [];
    const engine: CycleDeps['engine'] = {
      inspect: async () => ({}) as Current,
      plan: ofCycle(() => plan),
      apply: async ({ stages }) => {
        did.push(...stages.flatMap(({ steps }) => steps.map(({ id }) => id)));
        return nothing;
      },
      ...withState(() => facts().state),
      remember: async () => Promise.reject(new Error('the disk is full')),
    };
    const see = () => {
      did.push('told');
      return false;
    };
    await expect(setUp([], { engine, see }).cycle.run(signal)).rejects.toThrow('the disk is full');
    expect(did).toEqual(['told', 'close']);
  });

  it('continues while a pass changes something, and rereads the role record after each', async () => {
    const { cycle, calls } = setUp([{ outcome: did }, { outcome: did }, { outcome: nothing }]);
    const passed: Outcome[] = [];
    const { outcome, converged } = await cycle.run(signal, {
      doing: () => undefined,
      passed: (o) => passed.push(o),
    });
    expect({ changed: outcome.changed, converged }).toEqual({ changed: true, converged: true });
    expect(calls.filter((c) => c === 'expire roles')).toHaveLength(2);
    expect(passed).toEqual([did, did]);
  });

  it('waits a little for its own service, and not for others', async () => {
    const local = planOf(plannedStage('agent'), waits('local'));
    const own = setUp([{ plan: local, outcome: outcomeOf(waiting) }, { outcome: nothing }]);
    await own.cycle.run(signal);
    expect(own.clock.sleeps).toEqual([250]);
    expect(own.passes()).toBe(2);
    const others = setUp([{ plan: planOf(waits('barrier')), outcome: outcomeOf(waiting) }]);
    expect((await others.cycle.run(signal)).converged).toBe(false);
    expect(others.passes()).toBe(1);
  });

  it('ends after sixty passes, whatever still changes', async () => {
    const { cycle, passes } = setUp([{ outcome: did }]);
    await cycle.run(signal);
    expect(passes()).toBe(60);
  });

  it('ends with its pass when it is told to stop', async () => {
    const stop = new AbortController();
    const { cycle, passes } = setUp([{ outcome: did }], {
      see: () => {
        stop.abort();
        return true;
      },
    });
    await cycle.run(stop.signal);
    expect(passes()).toBe(1);
  });

  it('is content with older readings once it has converged, and no longer after a failure', async () => {
    const { cycle, freshness } = setUp([
      { outcome: nothing },
      { outcome: outcomeOf(failed) },
      { outcome: nothing },
    ]);
    for (let n = 0; n < 3; n += 1) await cycle.run(signal);
    expect(freshness).toEqual([
      { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 },
      { membersMs: 60_000, secretsMs: 60_000, rolesMs: 15_000 },
      { membersMs: 2_000, secretsMs: 5_000, rolesMs: 1_000 },
    ]);
  });

  it('can plan without acting', async () => {
    const { cycle, calls } = setUp([{ outcome: did }]);
    expect((await cycle.plan(signal)).stages).toHaveLength(1);
    expect(calls).toEqual(['expire all', 'read']);
  });
});

describe('during a change of primary', () => {
  const moving = (): Facts => ({
    ...facts(),
    observed: {},
    arbiter: arbiter([recovery('u-9', 'i-1')]),
  });
  const look: CollectorFake['readServices'] = async () => moving();

  it('the store is asked about once a second, and the peers are woken by each new cause once', async () => {
    const { cycle, freshness, calls } = setUp([{ outcome: nothing }], {}, { readServices: look });
    expect((await cycle.run(signal)).urgent).toBe(true);
    expect((await cycle.run(signal)).urgent).toBe(true);
    expect(freshness.map((f) => f.rolesMs)).toEqual([1_000, 700]);
    expect(calls.filter((c) => c.includes('wake'))).toEqual(['wake']);
  });

  it('a hook makes the agent reread the role record and wake the peers', async () => {
    const { cycle, roles, calls, clock, freshness } = setUp([{ outcome: nothing }]);
    await cycle.run(signal);
    roles.hooked();
    expect((await cycle.run(signal)).urgent).toBe(true);
    expect(calls.slice(3)).toEqual(['expire roles', 'read', 'remember', 'wake', 'apply']);
    clock.advance(60_001);
    expect((await cycle.run(signal)).urgent).toBe(false);
    expect((await cycle.run(signal)).urgent).toBe(false);
    expect(freshness.map((f) => f.rolesMs)).toEqual([1_000, 15_000, 700, 15_000]);
  });
});

describe('a change of status', () => {
  it('wakes the peers before the steps of its pass', async () => {
    const news = [true];
    const { cycle, calls } = setUp([{ outcome: nothing }], { see: () => news.pop() === true });
    await cycle.run(signal);
    expect(calls).toEqual(['read', 'remember', 'wake', 'apply']);
  });

  it('is published as of the end of the cycle, even after an earlier change in it', async () => {
    const told: (boolean | undefined)[] = [];
    const governor = new Governor([], { intervalMs: 60_000, tickets: false });
    const see = (_: Facts) => {
      told.push(governor.status?.well);
      return true;
    };
    const { cycle } = setUp([{ outcome: nothing }], { governor, see });
    await cycle.run(signal);
    expect(told).toEqual([undefined, true]);
  });
});

describe('a pause of the cluster that another host has ended', () => {
  it('is read by the host that paused, which resumes in the same cycle', async () => {
    const { pause: _, ...free } = facts().state;
    let state: AgentState = { ...free, pause: { by: 'ann', reason: 'disks', since: 0, word: 1 } };
    const engine: CycleDeps['engine'] = {
      inspect: async () => ({}) as Current,
      plan: ofCycle(() => planOf(plannedStage('mysql'))),
      apply: async () => nothing,
      ...withState(() => state),
      remember: async () => {
        state = free;
      },
    };
    const look: Collector['readServices'] = async (base) => ({ ...base, state, observed: {} });
    const { cycle, freshness } = setUp([], { engine }, { readServices: look });
    expect((await cycle.run(signal)).facts.state.pause).toBeUndefined();
    expect(freshness.map(({ rolesMs }) => rolesMs)).toEqual([0, 1_000]);
  });

  it('wakes the peers once', async () => {
    const pauses: ClusterPause[] = [];
    const look: Collector['readServices'] = async (base) => ({
      ...base,
      roles: known({ ...record(), pauses }, base.at),
      observed: {},
    });
    const { cycle, calls } = setUp([], {}, { readServices: look });
    await cycle.run(signal);
    expect(calls).not.toContain('wake');
    pauses.push({ number: 2, by: 'ann', reason: 'agent resume', instance: 'i-2', at: '', until: '' });
    await cycle.run(signal);
    await cycle.run(signal);
    expect(calls.filter((call) => call.includes('wake'))).toEqual(['wake']);
  });
});
