/**
 * A cluster of 0.6.0 that is upgraded host by host while people start takeovers, which no hook vetoes (the takeover rule in
 * docs/internals/protocol.md). An agent of 0.6.0 grants Orchestrator's right as the primary, publishes nothing of it, and neither reads nor
 * writes it in the record.
 */

import * as fc from 'fast-check';
import { known } from '../../../../src/model/reading.ts';
import type { ServiceReports } from '../../../../src/model/report.ts';
import { decideRole } from '../../../../src/protocol/role/decide.ts';
import type { RoleDecision, RoleInput } from '../../../../src/protocol/terms/types.ts';
import { Arbiter, type Recovery } from './arbiter.ts';
import { orderSwitchover } from './election.ts';
import { befall, type Event, kinds } from './events.ts';
import { type Host, isServing, monoOf } from './host.ts';
import { houseRules, World } from './world.ts';

/** Orchestrator's right on one host. */
interface Right {
  isUpgraded: boolean;
  isGranted: boolean;
  /** One of its sessions has logged in with the right. */
  inSession: boolean;
  published: 'gone' | 'held' | undefined;
}

/** When a host counts as one on which the right is gone; a test breaks each. */
export interface RightRules {
  readonly endsSessions: boolean;
  readonly waitsForUpgrades: boolean;
}

export const rightRules: RightRules = { endsSessions: true, waitsForUpgrades: true };

class Orchestrator extends Arbiter {
  readonly #world: UpgradedWorld;

  constructor(world: UpgradedWorld) {
    super(world, 0);
    this.#world = world;
  }

  override begin(failed: number, kind: Recovery['kind']): void {
    if (kind !== 'takeover' || this.#world.rights[failed]?.inSession) super.begin(failed, kind);
  }

  /** Without the right, a takeover ends like a recovery: its successor stays read-only. */
  protected override end(recovery: Recovery): void {
    const isRefused = recovery.kind === 'takeover' && !this.#world.rights[recovery.chosen]?.inSession;
    super.end(isRefused ? Object.assign(recovery, { kind: 'master' }) : recovery);
  }
}

const withoutRight = (input: RoleInput): RoleInput => {
  if (input.roles.kind !== 'known') return input;
  const { value, at } = input.roles;
  const writers = value.writers.map(({ noTakeovers: _, ...claim }) => claim);
  return { ...input, roles: known({ ...value, writers }, at) };
};

export class UpgradedWorld extends World {
  override readonly arbiter: Orchestrator = new Orchestrator(this);
  readonly rights: readonly Right[] = this.hosts.map(() => ({
    isUpgraded: false,
    isGranted: true,
    inSession: true,
    published: undefined,
  }));
  readonly #rules: RightRules;

  constructor(seed: number, rules: RightRules) {
    super(3, seed, { ...houseRules, decide: (input) => this.#decide(input) });
    this.#rules = rules;
  }

  #rightOf(instance: string): Right | undefined {
    return this.rights[this.hosts.findIndex(({ id }) => id === instance)];
  }

  #decide(input: RoleInput): RoleDecision {
    if (!this.#rightOf(input.self.instance)?.isUpgraded) return decideRole(withoutRight(input));
    const reports = (instance: string, { mysql, ...others }: ServiceReports = {}): ServiceReports => {
      const arbiterRight = this.#rightOf(instance)?.published;
      return { ...others, mysql: { ...mysql, ...(arbiterRight && { arbiterRight }) } };
    };
    const peers = input.peers.map(({ status, ...peer }) => ({
      ...peer,
      ...(status && { status: { ...status, services: reports(peer.instance, status.services) } }),
    }));
    return decideRole({
      ...input,
      peers,
      local: { ...input.local, published: reports(input.self.instance) },
    });
  }

  /** As src/services/mysql/contents/desired/arbiter-right.ts. */
  #cycle(host: Host, right: Right): void {
    const { endsSessions, waitsForUpgrades } = this.#rules;
    if (isServing(host) && host.lease !== undefined) right.isGranted = !right.isUpgraded;
    if (!right.isUpgraded) {
      right.published = waitsForUpgrades ? undefined : 'gone';
      return;
    }
    right.published = right.isGranted || (endsSessions && right.inSession) ? 'held' : 'gone';
    if (endsSessions && !right.isGranted) right.inSession = false;
  }

  protected override work(host: Host): void {
    super.work(host);
    const { server, agent, index } = host;
    const right = this.rights[index];
    if (right === undefined) return;
    const source = this.hosts[server.master ?? -1];
    const follows = server.replicates && source?.server.up === true && this.linked(host, source);
    if (follows && this.delays.happens(host.applies))
      right.isGranted = this.rights[source.index]?.isGranted === true;
    right.inSession = server.up && (right.inSession || right.isGranted);
    if (server.up && agent.alive && this.delays.happens(0.2)) this.#cycle(host, right);
  }

  /** Only the exemption's end is sure to fence a server that a takeover has made writable: its agent's pass may hang until then. */
  protected override turn(host: Host): void {
    const isUnclaimed = isServing(host) && host.lease === undefined;
    const hangs = isUnclaimed && monoOf(host, this.now) - host.server.since < 25_000 && host.offset % 2 === 0;
    if (!hangs) super.turn(host);
  }
}

type Step = Omit<Event, 'kind'> & {
  readonly kind:
    | Event['kind']
    | 'agent is upgraded'
    | 'the agents switch over'
    | 'the writable server is cut off';
};

export interface Upgrade {
  readonly seed: number;
  readonly steps: readonly Step[];
}

const host = fc.nat(2);
const step = (among: readonly Step['kind'][], after: fc.Arbitrary<number>): fc.Arbitrary<Step> =>
  fc.record({ kind: fc.constantFrom(...among), who: host, other: host, after });

/** Some or all agents are upgraded, and a switchover begins a new epoch. Then somebody starts a takeover, while more goes wrong. */
export const upgrades: fc.Arbitrary<Upgrade> = fc
  .tuple(
    fc.nat(),
    fc.oneof(fc.shuffledSubarray([0, 1, 2]), fc.constant([0, 1, 2])),
    fc.array(step(kinds, fc.nat(3_000)), { maxLength: 1 }),
    step(['the agents switch over'], fc.integer({ min: 15_000, max: 25_000 })),
    step(['takeover'], fc.nat(5_000)),
    step(['the writable server is cut off', 'links are back'], fc.nat(6_000)),
    fc.array(step([...kinds, 'agent is upgraded'], fc.nat(6_000)), { maxLength: 3 }),
  )
  .map(([seed, upgraded, before, switchover, takeover, cut, rest]) => ({
    seed,
    steps: [
      ...upgraded.map((who): Step => ({ kind: 'agent is upgraded', who, other: 0, after: 4_000 })),
      ...before,
      switchover,
      takeover,
      cut,
      ...rest,
    ],
  }));

/** Ends at the first violation. */
export const playUpgrade = ({ seed, steps }: Upgrade, rules = rightRules): UpgradedWorld => {
  const world = new UpgradedWorld(seed, rules);
  world.run(3_000);
  for (const { kind, ...event } of steps) {
    if (kind === 'agent is upgraded') Object.assign(world.rights[event.who] ?? {}, { isUpgraded: true });
    else if (kind === 'the agents switch over') orderSwitchover(world, world.hosts[event.who] as Host);
    else if (kind === 'the writable server is cut off')
      befall(world, { ...event, kind: 'host is cut off', who: world.writer?.index ?? 0 });
    else befall(world, { ...event, kind });
    world.run(event.after);
  }
  world.run(35_000);
  return world;
};
