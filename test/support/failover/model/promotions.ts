/** The last resort in the model: instances are stopped and started, Orchestrator forgets, and persons promote hosts. */
import * as fc from 'fast-check';
import { decidePromotion } from '../../../../src/protocol/succession/promotion/decide.ts';
import type { Event, History } from './events.ts';
import { powerOff } from './events.ts';
import type { Host } from './host.ts';
import { lookOf } from './look.ts';
import type { World } from './world.ts';

export type PersonKind =
  | 'Orchestrator forgets'
  | 'host is stopped'
  | 'host is started'
  /** `other` is odd: by the person's word alone, as with static members. */
  | 'host is promoted';

/** From EC2's "running" to an agent that asks for renewals: longer than the store is behind, ms. */
const bootMs = 2_400;

const promote = (world: World, host: Host, unproved: boolean): void => {
  if (!host.powered || !host.agent.alive || !host.server.up) return;
  const decision = decidePromotion({ ...lookOf(world, host), unproved }, { givesUp: [] });
  if (decision.kind === 'plan')
    host.agent.ordered = { promotion: { epoch: decision.epoch - 1, givesUp: [] }, unproved };
};

export const befallByPerson = (world: World, host: Host, kind: PersonKind, other: number): void => {
  switch (kind) {
    case 'Orchestrator forgets':
      world.arbiter.forget();
      break;
    case 'host is stopped':
      powerOff(world, host.index, 0);
      Object.assign(host, { powered: false, stopped: true });
      break;
    case 'host is started':
      if (!host.stopped) break;
      Object.assign(host, { powered: true, stopped: false });
      host.agent.startsAt = world.now + bootMs;
      break;
    case 'host is promoted':
      promote(world, host, other % 2 === 1);
  }
};

type Part = readonly [kind: Event['kind'], who: number, other?: number];

/** How the primary, host 0, is lost; or seems to be. */
const losses: readonly (readonly Part[])[] = [
  [['host is terminated', 0]],
  [['host is stopped', 0]],
  [
    ['host is stopped', 0],
    ['host is started', 0],
    ['listener is deaf', 0],
  ],
  [['host loses power', 0]],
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
];

const later: readonly Event['kind'][] = [
  'host is promoted',
  'host is started',
  'agent dies',
  'links are back',
  'store is away',
  'store is back',
  'link breaks',
  'mysqld dies',
  'host reboots',
];

/** Orchestrator knows no server, the primary is lost, and an operator promotes. More faults then hit the three hosts. */
export const promotions = (): fc.Arbitrary<History> => {
  const after = fc.oneof(fc.nat(600), fc.nat(8_000));
  const who = fc.nat(2);
  const loss = fc
    .constantFrom(...losses)
    .chain((parts) =>
      fc.tuple(
        ...parts.map(([kind, host, other = 0]) => after.map((ms) => ({ kind, who: host, other, after: ms }))),
      ),
    );
  const promotion = fc.record({
    kind: fc.constant('host is promoted' as const),
    who: fc.constantFrom(1, 2),
    other: who,
    after,
  });
  const more = fc.record({ kind: fc.constantFrom(...later), who, other: who, after });
  return fc
    .tuple(
      fc.nat(),
      loss,
      fc.array(promotion, { minLength: 1, maxLength: 3 }),
      fc.array(more, { maxLength: 4 }),
    )
    .map(([seed, lost, promoted, rest]) => ({
      count: 3,
      seed,
      events: [{ kind: 'Orchestrator forgets', who: 0, other: 0, after: 0 }, ...lost, ...promoted, ...rest],
    }));
};

/** The primary is stopped and comes back unreachable, just when an operator promotes. */
export const restarts = (): fc.Arbitrary<History> =>
  fc
    .tuple(fc.nat(), fc.integer({ min: 6_000, max: 14_000 }), fc.integer({ min: 2_500, max: 6_000 }))
    .map(([seed, down, up]) => {
      const first = { who: 0, other: 0, after: 0 };
      return {
        count: 3,
        seed,
        events: [
          { ...first, kind: 'Orchestrator forgets' },
          { ...first, kind: 'listener is deaf' },
          { ...first, kind: 'host is stopped', after: down },
          { ...first, kind: 'host is started', after: up },
          { kind: 'host is promoted', who: 1, other: 0, after: 4_000 },
        ],
      };
    });
