/** Agents with the profile, each with its real cycle, engine and turns at restarts, on one store in memory. */

import { Cycle } from '../../../src/engine/cycle/cycle.ts';
import { Governor } from '../../../src/engine/cycle/governor.ts';
import type { Snapshot } from '../../../src/engine/cycle/snapshot.ts';
import type { Collector } from '../../../src/engine/facts/collect.ts';
import { inspect } from '../../../src/engine/facts/inspect.ts';
import type { Engine } from '../../../src/engine/pass-deps.ts';
import { makePlan } from '../../../src/engine/plan/make.ts';
import { type BoundService, binder } from '../../../src/engine/profile/bind.ts';
import type { JsonObject } from '../../../src/model/json.ts';
import type { MemberList } from '../../../src/model/membership.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import { decodeRecord } from '../../../src/protocol/record/entries.ts';
import { zookeeperProfile } from '../../../src/services/pulsar/zookeeper/index.ts';
import { unitName } from '../../../src/services/pulsar/zookeeper/places.ts';
import { facts, input } from '../builders/zookeeper.ts';
import { EngineHost } from '../engine/host.ts';
import { noProcesses } from '../fakes/processes.ts';
import { FakeRoles } from '../fakes/roles.ts';
import { answer, identity, instant, list, member } from '../membership/build.ts';
import { Network } from './network.ts';

const { config } = input();

/** A host whose configuration asks for so many servers. */
const configFor = (expected: number) => ({ ...config, cluster: { ...config.cluster, expected } });

export class Member extends EngineHost {
  readonly number: number;
  override readonly roles: FakeRoles;
  readonly service: BoundService;
  readonly governor: Governor;
  readonly cycle: Cycle;
  published: JsonObject | undefined;
  last: Snapshot | undefined;
  readonly #world: Ensemble;

  constructor(number: number, world: Ensemble, expected: number) {
    super();
    const own = configFor(expected);
    this.service = binder(zookeeperProfile).bind('zookeeper', own);
    this.governor = new Governor([this.service], { intervalMs: 60_000, tickets: true });
    this.number = number;
    this.#world = world;
    this.roles = new FakeRoles(world.entries);
    this.units.put(unitName);
    this.files.put('/usr/bin/java', '').put('/opt/pulsar/lib', '', { type: 'directory' });
    this.cycle = new Cycle({
      clock: this.clock,
      config: own,
      services: [this.service],
      collector: this.#collector() as Collector,
      governor: this.governor,
      engine: this.#engine(),
      check: async () => [],
      see: () => false,
    });
  }

  /** How often its server was started or restarted. */
  get starts(): number {
    return this.units.calls.filter((call) => /^(re)?start /.test(call)).length;
  }

  #collector(): Partial<Collector> {
    const { number, service, files, units, sql, http } = this;
    const ports = { files, units, processes: noProcesses, sql, http, lines: this.#world.network };
    return {
      base: async (_state, _fresh, _wake, ctx) => {
        const { observed: _, ...base } = facts(number, {
          at: this.clock.now(),
          identity: known(identity(number), instant(0)),
          members: known(this.#world.members, this.clock.now()),
          roles: this.#world.silent
            ? unknown('throttled')
            : known(decodeRecord(await this.roles.list(ctx)), this.clock.now()),
          state: this.state,
          peers: this.#world.told(number),
          stability: this.#world.stability,
        });
        return base;
      },
      conclude: (facts) => facts,
      readServices: async (base, _services, ctx) => {
        const observed = { zookeeper: await service.observe(base, ports, ctx) };
        this.published = service.publish({ ...base, observed });
        return { ...base, observed };
      },
      expireRoles: () => undefined,
      announce: async () => undefined,
      markPublished: () => undefined,
    };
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

export class Ensemble {
  readonly entries = new Map<string, string>();
  readonly hosts: Member[] = [];
  /** By address, of those that have power. */
  readonly powered = new Map<string, EngineHost>();
  readonly network = new Network(this.powered);
  silent = false;
  members: MemberList = list([]);
  /** Numbers of the hosts whose server was restarted, in order. */
  readonly restarted: number[] = [];

  constructor() {
    for (const number of [1, 2, 3]) this.add(number);
  }

  get stability() {
    return facts(1, {}).stability;
  }

  add(number: number, expected = 3): Member {
    const host = new Member(number, this, expected);
    this.hosts.push(host);
    this.powered.set(`10.0.0.${number}`, host);
    this.members = list([...this.members.members, member(number)]);
    return host;
  }

  /** Its power is cut, and the cloud says that it is gone. */
  lose(number: number): void {
    this.powered.delete(`10.0.0.${number}`);
    const gone = (m: MemberList['members'][number]) =>
      m.id === `i-${number}` ? { ...m, lifecycle: 'gone' as const } : m;
    this.members = list(this.members.members.map(gone));
  }

  told(self: number) {
    return this.hosts.flatMap((host) => {
      const governor = host.governor.status;
      const isUp = this.powered.has(`10.0.0.${host.number}`);
      if (host.number === self || !isUp || governor === undefined) return [];
      const services = host.published === undefined ? {} : { zookeeper: host.published };
      return [answer(host.number, this.members, { governor, services })];
    });
  }

  /** Until a server restarts; no longer than the turns of a whole cluster take. */
  async untilRestart(): Promise<void> {
    for (let round = 0; round < 100 && this.restarted.length === 0; round += 1) await this.rounds(1);
    if (this.restarted.length > 0) return;
    throw new Error(`no server restarts: ${JSON.stringify(this.hosts.map((h) => h.last?.outcome.stages))}`);
  }

  /** A cycle of each host that has power, so many times, 10 s apart. */
  async rounds(count: number): Promise<void> {
    for (let round = 0; round < count; round += 1) {
      for (const host of this.hosts.filter((h) => this.powered.has(`10.0.0.${h.number}`))) {
        const before = host.units.calls.length;
        host.last = await host.cycle.run(new AbortController().signal);
        const calls = host.units.calls.slice(before);
        if (calls.includes(`restart ${unitName}`)) this.restarted.push(host.number);
      }
      for (const host of this.hosts) host.clock.advance(10_000);
    }
  }
}
