/** What may befall the world of the model, and how a history is played. */
import * as fc from 'fast-check';
import { orderSwitchover } from './election.ts';
import { befallGate, type GateKind, isGateKind } from './gate.ts';
import { killAgent } from './host.ts';
import { befallByPerson, type PersonKind } from './promotions.ts';
import { isSurrounding, type SurroundingKind, surround } from './surroundings.ts';
import { type Rules, World } from './world.ts';

export const kinds = [
  'mysqld dies',
  'agent dies',
  'listener is deaf',
  'host reboots',
  'host loses power',
  'host is terminated',
  'host is detached',
  'host is cut off',
  'host loses the store',
  'link breaks',
  'store is away',
  'store is back',
  'links are back',
  'false death',
  'takeover',
  'leader dies',
  'recoveries are acknowledged',
] as const;

export interface Event {
  readonly kind: (typeof kinds)[number] | PersonKind | SurroundingKind | GateKind;
  readonly after: number;
  readonly who: number;
  readonly other: number;
}

export interface History {
  readonly count: 3 | 5 | 7;
  /** Hosts that are no voters at first. Default none. */
  readonly spares?: number;
  readonly seed: number;
  readonly events: readonly Event[];
}

/** Events that move the primary, or seem to: which faults hit which hosts at once. */
const situations: readonly (readonly (readonly [kind: Event['kind'], who: number, other?: number])[])[] = [
  [['mysqld dies', 0]],
  [['host loses power', 0]],
  [['host is terminated', 0]],
  [['host is cut off', 0]],
  [
    ['host is cut off', 0],
    ['host loses the store', 0],
  ],
  [
    ['host is cut off', 0],
    ['host loses the store', 0],
    ['agent dies', 0],
  ],
  [
    ['host is detached', 0],
    ['host is cut off', 0],
    ['host loses the store', 0],
  ],
  [['false death', 0]],
  [
    ['false death', 0],
    ['listener is deaf', 0],
    ['host loses the store', 0],
    ['link breaks', 0, 2],
  ],
  [['takeover', 0]],
  [
    ['takeover', 0],
    ['mysqld dies', 0],
  ],
];

export const histories = (count: History['count']): fc.Arbitrary<History> => {
  const after = fc.oneof(fc.nat(1_500), fc.nat(12_000));
  const who = fc.nat(count - 1);
  const any = fc.record({ kind: fc.constantFrom(...kinds), after, who, other: who });
  const situation = fc.record({ parts: fc.constantFrom(...situations), after }).map((s) =>
    s.parts.map(([kind, host, other = 0], i) => ({
      kind,
      who: host,
      other,
      // EC2 is asked each 12 s: who is detached is known to be so before more befalls it.
      after: i === s.parts.length - 1 ? s.after : kind === 'host is detached' ? 12_500 : 0,
    })),
  );
  return fc
    .tuple(fc.nat(), fc.array(any, { maxLength: 2 }), situation, fc.array(any, { maxLength: 5 }))
    .map(([seed, before, events, rest]) => ({ count, seed, events: [...before, ...events, ...rest] }));
};

const cutOff = (world: World, who: number): void => {
  for (const other of world.hosts) {
    if (other.index !== who) world.cut.add(`${Math.min(who, other.index)}-${Math.max(who, other.index)}`);
  }
};

/** Its agent is gone with it, and its server boots read-only. */
export const powerOff = (world: World, who: number, backAfter: number): void => {
  const host = world.hosts[who];
  if (host === undefined) return;
  killAgent(host, 0, world.now + backAfter);
  Object.assign(host.server, { up: false, open: false });
  host.lease = undefined;
  host.closesAt = undefined;
  Object.assign(host, { initStalled: undefined, resumesInit: undefined, paused: undefined });
};

export const befall = (world: World, { kind, who, other }: Event): void => {
  const host = world.hosts[who];
  if (host === undefined || host.terminated) return;
  switch (kind) {
    case 'mysqld dies':
      Object.assign(host.server, { up: false, open: false });
      break;
    case 'agent dies': {
      const noticed = world.now + world.chance.number(2_000);
      killAgent(host, noticed, noticed + world.chance.number(20_000));
      break;
    }
    case 'listener is deaf':
      host.deaf = true;
      break;
    case 'host reboots':
      powerOff(world, who, 2_000);
      break;
    case 'host loses power':
      powerOff(world, who, 0);
      host.powered = false;
      break;
    case 'host is terminated':
      // One more than there are spares would leave no majority.
      if (world.hosts.filter((h) => h.terminated).length > world.hosts.length - world.count) break;
      powerOff(world, who, 0);
      host.powered = false;
      host.terminated = true;
      break;
    case 'host is detached':
      host.detached = true;
      break;
    case 'host is cut off':
      cutOff(world, who);
      break;
    case 'host loses the store':
      world.store.cut.add(who);
      break;
    case 'link breaks':
      if (who !== other) world.cut.add(`${Math.min(who, other)}-${Math.max(who, other)}`);
      break;
    case 'store is away':
      world.store.away = true;
      break;
    case 'store is back':
      world.store.away = false;
      world.store.cut.clear();
      break;
    case 'links are back':
      world.cut.clear();
      for (const other of world.hosts) other.deaf = false;
      break;
    case 'false death':
      if (world.rules.elects !== 'first') world.arbiter.begin(world.arbiter.master, 'master');
      break;
    case 'takeover':
      if (world.rules.elects === 'first') orderSwitchover(world, host);
      else if (world.writer?.index === world.arbiter.master)
        world.arbiter.begin(world.arbiter.master, 'takeover');
      break;
    case 'leader dies':
      world.arbiter.elect();
      break;
    case 'recoveries are acknowledged':
      world.arbiter.acknowledgeEnded();
      break;
    default:
      if (isSurrounding(kind)) surround(world, host, kind);
      else if (isGateKind(kind)) befallGate(world, host, kind);
      else befallByPerson(world, host, kind, other);
  }
};

/** Ends at the first violation. `before` is called before each event. */
export const play = (
  { count, seed, events, spares }: History,
  rules?: Rules,
  before: (world: World, event: number) => void = () => undefined,
): World => {
  const world = new World(count, seed, rules, spares);
  world.run(3_000);
  for (const [index, event] of events.entries()) {
    before(world, index);
    befall(world, event);
    world.run(event.after);
  }
  world.run(25_000);
  return world;
};
