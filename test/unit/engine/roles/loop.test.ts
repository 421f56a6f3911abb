/** The roles have a loop of their own: it alone runs their stages, waits for no other work, and must consent to a stop of the server. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Executors } from '../../../../src/engine/apply/executor.ts';
import { applyPlan } from '../../../../src/engine/apply/run.ts';
import { Cycle } from '../../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../../src/engine/cycle/governor.ts';
import type { Collector } from '../../../../src/engine/facts/collect.ts';
import { makePlan } from '../../../../src/engine/plan/make.ts';
import { RoleLoop } from '../../../../src/engine/roles/loop.ts';
import { stateHolder } from '../../../../src/host/state/holder.ts';
import type { Current } from '../../../../src/model/current.ts';
import type { Outage } from '../../../../src/model/election.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { unknown } from '../../../../src/model/reading.ts';
import type { Selection } from '../../../../src/model/selection.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { Step, StepKind } from '../../../../src/model/step.ts';
import type { DesiredStage } from '../../../../src/model/want.ts';
import { sideStage } from '../../../../src/services/common/desired-stage.ts';
import { desired } from '../../../../src/services/mysql/desired.ts';
import type { ServerState } from '../../../../src/services/mysql/observed.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, living, stagesOf, stateWith } from '../../../support/builders/mysql-stages.ts';
import { SteppedClock } from '../../../support/fakes/stepped-clock.ts';

const stage = (name: string, more: Partial<DesiredStage> = {}): DesiredStage => ({
  ...sideStage({ service: name.split('/')[0] ?? name, name, timeoutMs: 60_000 }, []),
  required: true,
  ...more,
});

const stagesWith = (dependsOn: readonly string[]) => [
  stage('mysql'),
  stage('mysql/record', { movesRoles: true }),
  stage('mysql/role', { movesRoles: true, dependsOn }),
  stage('mysql/copies', { dependsOn: ['mysql'] }),
  stage('mysql/effects', { dependsOn: ['mysql/role'] }),
  stage('web'),
];

const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0, votedAt: 0 } as const;
const moving: Partial<Facts> = { election: { elects: 'first', hasSeenPrimary: true, outage } };

/** A host whose stages have one step while they are `due`. Whatever is named in `hung` waits for `release`. */
const setUp = ({
  kind = 'sql.run' as StepKind,
  dependsOn = [] as readonly string[],
  hasDaemon = true,
} = {}) => {
  const clock = new SteppedClock();
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const seen = {
    due: new Set<string>(),
    hung: '',
    more: {} as Partial<Facts>,
    did: [] as string[],
    read: [] as string[],
    told: [] as number[],
    announced: [] as string[],
    outdated: 0,
    saves: 0,
    isFull: false,
  };
  const save = async (): Promise<void> => {
    if (seen.isFull) throw new Error('the disk is full');
    seen.saves += 1;
  };
  const state = stateHolder({ load: async () => emptyState, save }, emptyState);
  const { promise: hanging, resolve: release } = Promise.withResolvers<void>();
  const unlessHung = async (what: string): Promise<void> => (seen.hung === what ? hanging : undefined);
  const execute = async ({ id }: Step) => {
    seen.did.push(id);
    await unlessHung(id);
    seen.due.delete(id);
    return { changed: true };
  };
  const wantsOf = ({ name }: DesiredStage): DesiredStage['wants'] => {
    const step = {
      id: name,
      kind,
      unit: `${name}.service`,
      because: '',
      ...(name === 'mysql/record' && { evenPaused: true }),
    };
    return seen.due.has(name) ? [{ kind: 'do', step: step as Step }] : [];
  };
  const service = (name: string) =>
    boundService(name, {
      ...(name === 'mysql' && { guards: true, mainUnit: () => 'mysql.service' }),
      observe: async ({ earlier }) => {
        seen.read.push(earlier === undefined ? name : `role of ${name}`);
        await unlessHung(`reading of ${name}`);
      },
      desired: () =>
        stagesWith(dependsOn)
          .filter((one) => one.service === name)
          .map((one) => ({ ...one, wants: wantsOf(one) })),
    });
  const now = (of: Facts['state']) => ({ ...living('i-2', seen.more), at: clock.now(), state: of });
  const collector: Partial<Collector> = {
    base: async (of) => {
      await unlessHung('reading of the cloud');
      return now(of);
    },
    current: async (_, of) => now(of),
    conclude: (facts) => facts,
    readServices: async (base, services, ctx) => {
      for (const one of services) await one.observe(base, undefined as never, ctx);
      return { ...base, observed: { mysql: 'observed' } };
    },
    expireRoles: () => undefined,
    announce: async () => void seen.announced.push(`after ${seen.did.join()}`),
    follow: () => undefined,
    markPublished: () => undefined,
  };
  const executors = { [kind]: execute } as unknown as Executors;
  const roles = new RoleLoop(clock);
  const cycle = new Cycle(
    {
      clock,
      config: agentConfig(),
      services: [service('mysql'), service('web')],
      collector: collector as Collector,
      governor: new Governor([], { intervalMs: 60_000, tickets: false }),
      engine: {
        inspect: async (wanted) => {
          if (wanted.some(({ name }) => name === 'web')) await unlessHung('inspection');
          return { online: true, units: new Map(), files: new Map() } as unknown as Current;
        },
        plan: (wanted, current, { at }) => makePlan({ desired: wanted, current, state: state.now(), at }),
        apply: (plan, { signal }, options) =>
          applyPlan(plan, executors, { state, clock, signal, random: () => 0, ...options }),
        state: state.now,
        saved: state.saved,
        isUnsaved: state.hasFailed,
        remember: () => state.update((same) => same),
      },
      check: () => unlessHung('check').then(() => []),
      see: ({ at }) => {
        seen.told.push(at.mono);
        return false;
      },
    },
    roles,
  );
  const outdated = (): void => {
    seen.outdated += 1;
  };
  if (hasDaemon)
    void roles.run(
      { passed: () => undefined, failed: (error) => void seen.did.push(`${error}`), outdated },
      stop.signal,
    );
  const pass = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= 25) await clock.step(25);
  };
  /** These stages get work, and something wakes the agent. */
  const wake = async (...names: readonly string[]): Promise<void> => {
    for (const name of names) seen.due.add(name);
    roles.wake();
    await pass(25);
  };
  /** Starts a cycle in which these stages have work. */
  const begin = async (hung: string, names: readonly string[] = [], selection?: Selection) => {
    seen.hung = hung;
    for (const name of names) seen.due.add(name);
    const running = cycle.run(stop.signal, undefined, selection);
    await pass(100);
    const end = async () => {
      release();
      await pass(3_000);
      return running;
    };
    return { end };
  };
  return { seen, state, roles, clock, pass, wake, begin };
};

/** After a first cycle. */
const atRest = async (options?: Parameters<typeof setUp>[0]) => {
  const host = setUp(options);
  await host.begin('');
  Object.assign(host.seen, { read: [], announced: [], outdated: 0, saves: 0 });
  return host;
};

describe('beside slow work', () => {
  it.each(['mysql/copies', 'mysql', 'reading of web', 'reading of the cloud', 'inspection', 'check'])(
    'the roles move while %s hangs, and the other stages wait for the cycle',
    async (hung) => {
      const { seen, wake, begin } = await atRest();
      const { end } = await begin(hung, hung.startsWith('mysql') ? [hung] : []);
      seen.did.length = 0;
      await wake('mysql/record', 'mysql/role', 'mysql/effects');
      expect(seen.did).toEqual(['mysql/record', 'mysql/role']);
      expect(seen.outdated).toBeGreaterThan(0);
      await end();
      // Older facts are never published after newer ones.
      expect(seen.told).toEqual(seen.told.toSorted((a, b) => a - b));
    },
  );

  it("a pass of the loop's own reads only the role, until the last whole reading is older than a cycle", async () => {
    const { seen, wake, begin, pass } = await atRest();
    await begin('web', ['web']);
    seen.read.length = 0;
    await wake();
    expect(seen.read).toEqual(['role of mysql']);
    await pass(46_000);
    await wake();
    expect(seen.read.at(-1)).toBe('mysql');
  });

  it('a reading that a pass has overtaken gets the role read again', async () => {
    const { seen, wake, begin } = await atRest();
    const { end } = await begin('reading of web');
    await wake('mysql/role');
    seen.read.length = 0;
    await end();
    expect(seen.read).toEqual(['role of mysql']);
  });

  it('the state keeps the stages of both loops', async () => {
    const { state, wake } = await atRest();
    await wake('mysql/role');
    expect(state.now().graph?.map(({ name }) => name)).toEqual(stagesWith([]).map(({ name }) => name));
  });
});

describe('in a cycle', () => {
  it.each([true, false])(
    'each stage runs once, after those that it depends on; with a daemon: %s',
    async (hasDaemon) => {
      const { seen, begin } = setUp({ dependsOn: ['mysql'], hasDaemon });
      const { converged, outcome } = await (await begin('', ['mysql/effects', 'mysql/role', 'mysql'])).end();
      expect(seen.did).toEqual(['mysql', 'mysql/role', 'mysql/effects']);
      expect([converged, outcome.changed, outcome.stages.length]).toEqual([true, true, 6]);
    },
  );

  it("the role waits while the server's own stage has work, although that has completed before", async () => {
    const { seen, wake, state } = await atRest({ dependsOn: ['mysql'] });
    await wake('mysql', 'mysql/role');
    expect([seen.did, state.now().stages['mysql/role']?.reason]).toEqual([[], 'waits for stage mysql']);
  });

  it('without a daemon, a role stage that is not chosen does nothing', async () => {
    const { seen, begin } = setUp({ hasDaemon: false });
    const { outcome } = await (await begin('', ['mysql/role', 'web'], { only: ['web'], from: [] })).end();
    expect(seen.did).toEqual(['web']);
    expect(outcome.stages.find(({ name }) => name === 'mysql/role')).toMatchObject({ leftOut: true });
  });
});

describe('while the primary moves', () => {
  it('the cycle gives way for as long as there is news, but not for ever', async () => {
    const { seen, wake, begin, pass } = await atRest();
    seen.more = moving;
    await wake();
    await begin('', ['web']);
    for (let ms = 0; ms < 1_500; ms += 250) await wake().then(() => pass(225));
    expect(seen.did).toEqual([]);
    for (let ms = 0; ms < 750; ms += 250) await wake().then(() => pass(225));
    expect(seen.did).toEqual(['web']);
  });

  const beforeVote = (
    voteDue: number,
    more: Partial<Outage> = {},
    hasSeenPrimary = true,
  ): Partial<Facts> => ({
    election: {
      elects: 'first',
      hasSeenPrimary,
      outage: { epoch: 1, since: 0, cause: 'down', causeSince: 0, voteDue, ...more },
    },
  });

  it('the cycle gives way while a crashed primary may still return, and no longer', async () => {
    const { seen, wake, begin, pass, clock } = await atRest();
    seen.more = beforeVote(clock.now().mono + 5_000);
    await wake();
    await begin('', ['web']);
    await pass(3_000);
    expect(seen.did).toEqual([]);
    seen.more = {};
    await wake().then(() => pass(600));
    expect(seen.did).toEqual(['web']);
  });

  it.each([
    ['is only read-only', { cause: 'closed' }, true, 1_000],
    ['has not served since this agent started', {}, false, 1_000],
    ['is waited for longer than five seconds', {}, true, 5_100],
  ] as const)('the cycle goes on beside a primary that %s', async (_, more, hasSeenPrimary, ms) => {
    const { seen, wake, begin, pass, clock } = await atRest();
    seen.more = beforeVote(clock.now().mono + 10_000, more, hasSeenPrimary);
    await wake();
    await begin('', ['web']);
    await pass(ms);
    expect(seen.did).toEqual(['web']);
  });

  it('a pass comes when the vote is due, and few before', async () => {
    const { seen, wake, pass, clock } = await atRest();
    const voteDue = clock.now().mono + 1_075;
    seen.more = beforeVote(voteDue);
    seen.told.length = 0;
    await wake();
    await pass(1_050);
    expect(seen.told).toContain(voteDue);
    expect(seen.told.filter((at) => at < voteDue)).toHaveLength(4);
  });

  it("no pass waits for the disk to save a stage's result", async () => {
    const { seen, wake } = await atRest();
    seen.more = moving;
    await wake('mysql/role');
    expect([seen.did, seen.saves]).toEqual([['mysql/role'], 0]);
  });

  it('an agent that cannot save its state starts only what no pause holds, and does not count as at rest', async () => {
    const { seen, wake, state, roles } = await atRest();
    Object.assign(seen, { more: moving, isFull: true });
    await state.update((before) => ({ ...before, notes: { unsaved: {} } })).catch(() => undefined);
    await wake('mysql/record', 'mysql/role');
    expect(seen.did).toEqual(['mysql/record', 'Error: the disk is full']);
    expect(roles.busySince).toBe(0);
  });

  it('an entry in the role store is announced at once', async () => {
    const { seen, wake } = await atRest({ kind: 'store.create' });
    await wake('mysql/role');
    expect(seen.announced).toEqual(['after mysql/role']);
  });
});

describe('a restart of the server', () => {
  it('is refused if the roles have changed since it was planned', async () => {
    const { seen, begin, state } = await atRest({ kind: 'unit.restart' });
    const { end } = await begin('inspection', ['mysql']);
    // No wake-up tells of it.
    seen.more = { writability: { mysql: { open: true, since: 0 } } };
    seen.due.delete('mysql');
    await end();
    expect(seen.did).toEqual([]);
    expect(state.now().stages['mysql']?.result).toBe('completed');
  });

  it('holds the role until it has ended, and no acknowledgement', async () => {
    const { seen, begin, wake } = await atRest({ kind: 'unit.restart' });
    const { end } = await begin('mysql', ['mysql']);
    await wake('mysql/record', 'mysql/role');
    expect(seen.did).toEqual(['mysql', 'mysql/record']);
    await end();
    expect(seen.did.at(-1)).toBe('mysql/role');
  });

  it("needs no consent if it is another service's", async () => {
    const { seen, begin, wake } = await atRest({ kind: 'unit.restart' });
    await begin('web', ['web']);
    await wake('mysql/role');
    expect(seen.did).toEqual(['web', 'mysql/role']);
  });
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
