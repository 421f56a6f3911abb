/** Agents whose services elect no leader, each with its real cycle and engine, on one store in memory. */

import { Cycle } from '../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../src/engine/cycle/governor.ts';
import type { Collector } from '../../../src/engine/facts/collect.ts';
import { inspect } from '../../../src/engine/facts/inspect.ts';
import type { Engine } from '../../../src/engine/pass-deps.ts';
import { makePlan } from '../../../src/engine/plan/make.ts';
import { known } from '../../../src/model/reading.ts';
import type { UnitWant, Want } from '../../../src/model/want.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { facts } from '../../unit/status/reports/sample.ts';
import { EngineHost } from '../engine/host.ts';
import { service, stage } from '../engine/wants.ts';
import { FakeRoles } from '../fakes/roles.ts';
import { answer, identity, instant, list, members, voters } from '../membership/build.ts';
import { agentConfig, boundService } from './daemon.ts';

const three = list(members(1, 2, 3));
export const unitName = 'db.service';

class Member extends EngineHost {
  override readonly roles: FakeRoles;
  readonly governor: Governor;
  readonly cycle: Cycle;
  /** Fingerprint of the settings that only a restart takes up. */
  cold = 'c1';
  /** Why its unit is to be restarted although it has loaded them. */
  again: UnitWant['again'];
  /** What its stage cannot get beyond. */
  troubles: readonly Want[] = [];

  constructor(number: number, entries: Map<string, string>, peers: () => readonly (Member | undefined)[]) {
    super();
    this.roles = new FakeRoles(entries);
    this.units.put(unitName);
    const bound = boundService('db', {
      desired: () => {
        const again = this.again === undefined ? {} : { again: this.again };
        const whole = service('db', this.cold, 'h1', { restart: 'governed', ...again });
        return [stage('db', [...whole.wants, ...this.troubles])];
      },
    });
    this.governor = new Governor([bound], { intervalMs: 60_000, tickets: true });
    const collector: Partial<Collector> = {
      base: async (_state, _fresh, _wake, ctx) => {
        const { observed: _, ...base } = facts({
          at: this.clock.now(),
          identity: known(identity(number), instant(0)),
          members: known(three, instant(0)),
          roles: known(decodeRecord(await this.roles.list(ctx)), this.clock.now()),
          state: this.state,
          peers: peers().flatMap((peer, i) => {
            const governor = peer?.governor.status;
            return peer === this || governor === undefined ? [] : [answer(i + 1, three, { governor })];
          }),
        });
        return base;
      },
      readServices: async (base) => ({ ...base, observed: {} }),
      conclude: (seen) => seen,
      expireRoles: () => undefined,
      announce: async () => undefined,
      markPublished: () => undefined,
    };
    this.cycle = new Cycle({
      clock: this.clock,
      config: agentConfig(),
      services: [bound],
      collector: collector as Collector,
      governor: this.governor,
      engine: this.#engine(),
      check: async () => [],
      see: () => false,
    });
  }

  #engine(): Engine {
    return {
      inspect: (desired, ctx) => inspect(desired, this, ctx),
      plan: (desired, current, { at, state }, grants) => makePlan({ desired, current, state, at, grants }),
      apply: (plan, _, { elsewhere, consent } = {}) => this.apply(plan, { elsewhere, consent }),
      state: () => this.state,
      saved: () => this.state,
      isUnsaved: () => false,
      remember: async () => undefined,
    };
  }
}

export interface Turns {
  readonly hosts: readonly Member[];
  readonly entries: Map<string, string>;
  /** Numbers of the hosts whose unit was restarted, in order. */
  readonly restarted: readonly number[];
  /** Numbers of the hosts whose cycle ended without convergence. */
  readonly unconverged: readonly number[];
  /** A cycle of each host, so many times, 10 s apart. */
  rounds(count: number): Promise<void>;
}

export const turns = (): Turns => {
  const entries = new Map([['voters/1', JSON.stringify(voters([1, 2, 3]))]]);
  const hosts: Member[] = [];
  for (const number of [1, 2, 3]) hosts.push(new Member(number, entries, () => hosts));
  const restarted: number[] = [];
  const unconverged: number[] = [];
  return {
    hosts,
    entries,
    restarted,
    unconverged,
    async rounds(count) {
      for (let round = 0; round < count; round += 1) {
        for (const [i, host] of hosts.entries()) {
          const before = host.units.calls.length;
          const { converged } = await host.cycle.run(new AbortController().signal);
          if (!converged) unconverged.push(i + 1);
          const calls = host.units.calls.slice(before);
          if (calls.includes(`restart ${unitName}`)) restarted.push(i + 1);
        }
        for (const host of hosts) host.clock.advance(10_000);
      }
    },
  };
};
