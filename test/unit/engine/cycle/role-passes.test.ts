/** While a reading, a step or a check hangs, the stages that move the roles go on, and nothing else does. */
import { describe, expect, it } from 'vitest';
import type { Executors } from '../../../../src/engine/apply/executor.ts';
import { applyPlan } from '../../../../src/engine/apply/run.ts';
import { Cycle } from '../../../../src/engine/cycle/cycle.ts';
import type { RolePassHooks } from '../../../../src/engine/cycle/cycle-deps.ts';
import { Governor } from '../../../../src/engine/cycle/governor.ts';
import { isConverged } from '../../../../src/engine/cycle/snapshot.ts';
import type { Collector } from '../../../../src/engine/facts/collect.ts';
import { makePlan } from '../../../../src/engine/plan/make.ts';
import { stateHolder } from '../../../../src/host/state/holder.ts';
import type { Current } from '../../../../src/model/current.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { Step, StepKind } from '../../../../src/model/step.ts';
import type { DesiredStage } from '../../../../src/model/want.ts';
import { sideStage } from '../../../../src/services/common/desired-stage.ts';
import { desired } from '../../../../src/services/mysql/desired.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, living, stagesOf, stateWith } from '../../../support/builders/mysql-stages.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

const stage = (name: string, more: Partial<DesiredStage> = {}): DesiredStage => ({
  ...sideStage({ service: name.split('/')[0] ?? name, name, timeoutMs: 60_000 }, []),
  ...more,
});

const stages = [
  stage('mysql'),
  stage('mysql/record', { movesRoles: true }),
  stage('mysql/role', { movesRoles: true, dependsOn: ['mysql'] }),
  stage('mysql/copies', { dependsOn: ['mysql'] }),
  stage('web'),
];

const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A host whose stages have one step while they are `due`. The step of the stage `hung`, or else the check, waits for `release`. */
const setUp = (hung: string, kind: StepKind = 'package.install', more: Partial<Facts> = {}) => {
  const clock = new FakeClock();
  const state = stateHolder({ load: async () => emptyState, save: async () => undefined }, emptyState);
  const { promise: hanging, resolve: release } = Promise.withResolvers<void>();
  const seen = {
    converged: false,
    due: new Set([hung.startsWith('reading of') ? 'web' : hung]),
    did: [] as string[],
    read: [] as string[],
    earlier: [] as unknown[],
    told: [] as number[],
    overtook: 0,
    woke: [] as string[],
    isNews: false,
  };
  const execute = async ({ id }: Step) => {
    seen.did.push(id);
    if (id === hung) await hanging;
    seen.due.delete(id);
    return { changed: true };
  };
  const service = (name: string) =>
    boundService(name, {
      ...(name === 'mysql' ? { guards: true } : {}),
      observe: async ({ earlier }) => {
        if (name === 'mysql') seen.earlier.push(earlier);
        seen.read.push(name);
        if (hung === `reading of ${name}` && seen.did.length > 0) await hanging;
      },
      desired: () =>
        stages
          .filter((one) => one.service === name)
          .map((one) => {
            const step = { id: one.name, kind, because: '' } as Step;
            return { ...one, wants: seen.due.has(one.name) ? [{ kind: 'do', step }] : [] };
          }),
    });
  const collector: Partial<Collector> = {
    base: async (now, { hurried }, wakes) => {
      if (wakes) seen.woke.push(`after ${seen.did.join()}`);
      if (hung === 'reading of the cloud' && seen.did.length > 0 && !hurried) await hanging;
      return { ...living('i-2', more), at: clock.now(), state: now };
    },
    conclude: (facts) => facts,
    readServices: async (base, services, ctx) => {
      for (const one of services) await one.observe(base, undefined as never, ctx);
      return { ...base, observed: { mysql: 'observed' } };
    },
    expireRoles: () => undefined,
    wakePeers: async () => void seen.woke.push(`after ${seen.did.join()}`),
    markPublished: () => undefined,
  };
  const executors = { [kind]: execute } as unknown as Executors;
  const cycle = new Cycle({
    clock,
    config: agentConfig(),
    services: [service('mysql'), service('web')],
    collector: collector as Collector,
    governor: new Governor([], { intervalMs: 60_000, tickets: false }),
    engine: {
      inspect: async () => ({ online: true, units: new Map(), files: new Map() }) as unknown as Current,
      plan: (wanted, current, { at }) => makePlan({ desired: wanted, current, state: state.now(), at }),
      apply: (plan, { signal }, _, onEnded) =>
        applyPlan(plan, executors, { state, clock, signal, random: () => 0, onEnded }),
      state: state.now,
      remember: async () => undefined,
    },
    check: async () => (hung === 'check' ? hanging.then(() => []) : []),
    see: ({ at }) => {
      const { isNews } = seen;
      seen.isNews = false;
      seen.told.push(at.mono);
      return isNews;
    },
  });
  let ring = (): void => undefined;
  const beside: RolePassHooks = {
    woken: (ms, signal) =>
      new Promise((resolve) => {
        ring = () => resolve(false);
        signal.addEventListener('abort', ring);
        if (ms === 0) ring();
      }),
    passed: (outcome) => {
      seen.converged = isConverged(outcome);
    },
    failed: (error) => void seen.did.push(`failed: ${error}`),
    overtook: () => {
      seen.overtook += 1;
    },
  };
  const ended = cycle.run(new AbortController().signal, {
    doing: () => undefined,
    passed: () => undefined,
    beside,
  });
  /** These stages get work, and a peer wakes the agent. */
  const wake = async (...names: readonly string[]): Promise<void> => {
    await settled();
    for (const name of names) seen.due.add(name);
    clock.advance(1);
    ring();
    await settled();
  };
  return { seen, state, clock, wake, release, ended };
};

describe('beside slow work', () => {
  const kinds = [
    'package.install',
    'archive.unpack',
    'command.run',
    'unit.start',
    'sql.run',
    'api.call',
  ] as const;

  it.each(kinds)('the roles move while %s hangs, and the other stages wait for the cycle', async (kind) => {
    const { seen, wake, release, ended } = setUp('mysql/copies', kind);
    await wake('mysql/record', 'mysql/role', 'web');
    expect(seen.did).toEqual(['mysql/copies', 'mysql/record', 'mysql/role']);
    expect(seen.read.filter((name) => name === 'web')).toHaveLength(1);
    // Slow work may take hours, so the database is read whole.
    expect(seen.earlier).not.toContain('observed');
    // Otherwise /ready would fail during all slow work.
    expect(seen.converged).toBe(true);
    release();
    expect((await ended).converged).toBe(true);
    expect(seen.did.slice(3)).toEqual(['web']);
  });

  it.each(['reading of web', 'reading of the cloud'])(
    'they move while a %s hangs, and are read again after it',
    async (hung) => {
      const { seen, wake, release, ended } = setUp(hung);
      await wake('mysql/record', 'mysql/role');
      expect(seen.did).toEqual(['web', 'mysql/record', 'mysql/role']);
      const before = seen.read.length;
      release();
      await ended;
      expect(seen.read.slice(before).at(-1)).toBe('mysql');
      expect(seen.told).toEqual(seen.told.toSorted((a, b) => a - b));
    },
  );

  it('they move while a check hangs, and another cycle follows', async () => {
    const { seen, wake, release, ended } = setUp('check');
    await wake('mysql/role');
    expect([seen.did, seen.overtook]).toEqual([['mysql/role'], 0]);
    release();
    await ended;
    expect(seen.overtook).toBe(1);
  });

  it.each(['mysql', 'mysql/role'])(
    'the role is left alone while the cycle has not ended %s',
    async (hung) => {
      const { seen, wake, release, ended } = setUp(hung);
      await wake('mysql/record', 'mysql/role');
      expect(seen.did).toEqual([hung, 'mysql/record']);
      release();
      await ended;
    },
  );

  it('the role waits for a server that has to be started, which is left to the cycle', async () => {
    const { seen, wake, release, ended } = setUp('web', 'unit.start');
    await wake('mysql', 'mysql/role');
    expect(seen.did).toEqual(['web']);
    release();
    await ended;
    expect(seen.did).toEqual(['web', 'mysql', 'mysql/role']);
  });

  it('older facts are never published after newer ones, and the state keeps all stages', async () => {
    const { seen, state, wake, release, ended } = setUp('web');
    await wake('mysql/role');
    expect(state.now().graph).toHaveLength(stages.length);
    release();
    await ended;
    expect(new Set(seen.told).size).toBeGreaterThan(1);
    expect(seen.told).toEqual(seen.told.toSorted((a, b) => a - b));
  });

  it.each([
    ["before a role's step, if the status has changed", 'sql.run', true, ['after web']],
    ['after an entry in the role store', 'store.create', false, ['after web,mysql/role']],
    ['for nothing else', 'sql.run', false, []],
  ] as const)('the peers are woken %s', async (_, kind, isNews, woke) => {
    const { seen, wake, release, ended } = setUp('web', kind);
    await wake();
    seen.isNews = isNews;
    await wake('mysql/role');
    expect(seen.woke).toEqual(woke);
    release();
    await ended;
  });

  it('nothing runs before the cluster has had a primary', async () => {
    const { seen, wake, release, ended } = setUp('web', 'package.install', {
      roles: known(by.record(), by.now),
    });
    await wake('mysql/role');
    expect(seen.did).toEqual(['web']);
    release();
    await ended;
  });
});

it('while the cluster has no primary, the roles come before all other work, but not for ever', async () => {
  const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0 } as const;
  const election = { elects: 'first', hearsPrimary: true, hasSeenPrimary: true, outage } as const;
  const { seen, wake, clock, ended } = setUp('nothing', 'sql.run', {
    election,
    writability: { mysql: { open: false, since: 0 } },
  });
  await wake('web', 'mysql/role');
  expect(seen.did).toEqual(['mysql/role']);
  expect(seen.earlier.at(-1)).toBe('observed');
  clock.advance(15_000);
  await wake();
  await ended;
  expect(seen.earlier.at(-1)).toBeUndefined();
  expect(seen.did).toEqual(['mysql/role', 'web']);
});

it('the roles do not come first on a host that repairs itself', async () => {
  const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0 } as const;
  const { seen, wake, release, ended } = setUp('web', 'sql.run', {
    election: { elects: 'first', hearsPrimary: true, hasSeenPrimary: true, outage },
    writability: { mysql: { open: false, since: 0 } },
    rebuild: { kind: 'look', repairs: true },
  });
  await wake('mysql/copies');
  release();
  await ended;
  expect(seen.did).toEqual(['web', 'mysql/copies']);
});

it('marks the stages that fence a database server, acknowledge an epoch and set its role', () => {
  const open = by.observed('i-2', { server: by.server('i-2', { readOnly: false }) });
  const marked = desired(inputOf(), living('i-2'), open).filter(({ movesRoles }) => movesRoles);
  expect(marked.map(({ name }) => name)).toEqual(['mysql/close', 'mysql/record', 'mysql/role']);
});

describe('the role of a database server depends on its own stage', () => {
  const following = { state: stateWith({ notes: { 'mysql.following': { epoch: 1 } } }) };
  const running = by.observed('i-2');

  it('no longer once it runs with a role', () => {
    expect(stagesOf(living('i-2', following), running)[1].dependsOn).toEqual([]);
  });

  it.each([
    ['before its first role', {}, running],
    ['while it does not answer', following, { ...running, server: unknown<ServerState>('it is down') }],
    ['while that stage refuses', following, { ...running, portTaken: true as const }],
  ])('%s', (_, more, observed) => {
    expect(stagesOf(living('i-2', more), observed)[1].dependsOn).toEqual(['mysql']);
  });
});
