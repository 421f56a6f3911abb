/** A whole host in memory with the engine on it: read, plan, act, read again, as the conductor does. */

import { makeExecutors } from '../../../src/engine/apply/executors/index.ts';
import { applyPlan } from '../../../src/engine/apply/run.ts';
import type { ApplyDeps, StepEvent } from '../../../src/engine/apply/stage.ts';
import { inspect } from '../../../src/engine/facts/inspect.ts';
import { makePlan } from '../../../src/engine/plan/make.ts';
import { serverKiller } from '../../../src/guard/fence/kill.ts';
import { sqlFence } from '../../../src/guard/fence/sql.ts';
import type { Downloads } from '../../../src/host/http/port.ts';
import { type StateHolder, stateHolder } from '../../../src/host/state/holder.ts';
import type { Outcome, Plan } from '../../../src/model/plan.ts';
import type { Secret } from '../../../src/model/secret.ts';
import type { AgentState } from '../../../src/model/state.ts';
import type { DesiredStage } from '../../../src/model/want.ts';
import { FakeClock } from '../fakes/clock.ts';
import { FakeCloud, fakeIdentity, fakeMember } from '../fakes/cloud.ts';
import { FakeDns } from '../fakes/dns.ts';
import { FakeFiles } from '../fakes/files.ts';
import { FakeHttp } from '../fakes/http.ts';
import { FakePackages, FakeProcesses, FakeSql, FakeStateStore, FakeUsers } from '../fakes/machine.ts';
import { FakeRoles } from '../fakes/roles.ts';
import { FakeUnits } from '../fakes/units.ts';

/** What kill -9 is to a test: nothing after it happens. */
export class Killed extends Error {}

export class EngineHost {
  readonly clock = new FakeClock();
  readonly files = new FakeFiles(this.clock);
  readonly units = new FakeUnits(this.clock);
  readonly packages = new FakePackages();
  readonly users = new FakeUsers();
  readonly processes = new FakeProcesses();
  readonly sql = new FakeSql();
  readonly http = new FakeHttp();
  readonly downloaded: string[] = [];
  readonly download: Downloads = async ({ url, to }) => {
    this.downloaded.push(`${url} ${to}`);
  };
  readonly cloud = new FakeCloud({
    identity: fakeIdentity('i-1', '10.0.0.1', 'orders'),
    list: {
      group: 'orders',
      incarnation: 'inc-1',
      desired: 1,
      members: [fakeMember('i-1', '10.0.0.1')],
    },
  });
  readonly roles = new FakeRoles();
  readonly store = new FakeStateStore();
  readonly grants = new Set<string>();
  readonly events: StepEvent[] = [];
  online = true;
  /** Of a daemon: when it began, ms since boot. */
  watchedSince = 0;
  #holder: StateHolder | undefined;

  /** The agent's memory: gone with the process, back from the store. */
  get holder(): StateHolder {
    this.#holder ??= stateHolder(this.store, this.store.saved);
    return this.#holder;
  }

  get state(): AgentState {
    return this.holder.now();
  }

  /** A new process. */
  reborn(): void {
    this.#holder = undefined;
  }

  readonly zone = new FakeDns();
  readonly dns = async () => this.zone;

  secrets: readonly Secret[] = [];

  readonly executors = makeExecutors({
    secrets: () => this.secrets,
    fence: sqlFence(this.sql),
    kill: serverKiller(this.units, this.processes),
    closeSessions: () => Promise.reject(new Error('this host has no database server')),
    clock: this.clock,
    files: this.files,
    units: this.units,
    packages: this.packages,
    users: this.users,
    processes: this.processes,
    sql: this.sql,
    http: this.http,
    download: this.download,
    cloud: this.cloud,
    dns: this.dns,
    store: () => this.roles,
    times: { startTimeoutMs: 1000, stopTimeoutMs: 1000, reloadTimeoutMs: 1000 },
  });

  async plan(desired: readonly DesiredStage[]): Promise<Plan> {
    const ctx = { signal: new AbortController().signal, deadlineMs: 1000 };
    const current = await inspect(desired, this, ctx);
    const { state, grants, watchedSince } = this;
    return makePlan({ desired, current, state, at: this.clock.now(), grants, watchedSince });
  }

  async apply(plan: Plan, deps: Partial<ApplyDeps> = {}): Promise<Outcome> {
    return applyPlan(plan, this.executors, {
      state: this.holder,
      clock: this.clock,
      signal: new AbortController().signal,
      random: () => 0,
      onStep: (event) => this.events.push(event),
      ...deps,
    });
  }

  /** One pass; time goes on a little, as it does. */
  async pass(desired: readonly DesiredStage[], deps: Partial<ApplyDeps> = {}): Promise<Outcome> {
    const plan = await this.plan(desired);
    const outcome = await this.apply(plan, deps);
    this.clock.advance(10);
    return outcome;
  }

  /** Passes until one changes nothing; more than 20 is an oscillation. */
  async converge(desired: readonly DesiredStage[]): Promise<Outcome> {
    for (let pass = 0; pass < 20; pass += 1) {
      const outcome = await this.pass(desired);
      if (!outcome.changed) return outcome;
    }
    throw new Error('the host does not come to rest');
  }
}

/** The ids of a plan's steps, stage after stage. */
export const stepIds = (plan: Plan): readonly string[] =>
  plan.stages.flatMap((stage) => stage.steps.map((step) => step.id));
