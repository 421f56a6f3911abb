/** The real guard on a host where anything dies, hangs or comes late: no older writer outlives the arithmetic of the lease rule. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { defaultTerms } from '../../../src/model/lease.ts';
import { fenceEnd } from '../../../src/protocol/lease/terms.ts';
import { GuardedHost, stepMs } from '../../support/failover/guarded-host.ts';

const kinds = ['agent dies', 'agent hangs', 'server starts anew', 'cut off', 'reached again'] as const;
const events = fc.array(
  fc.record({
    after: fc.oneof(fc.nat(1_500), fc.nat(8_000)),
    kind: fc.constantFrom(...kinds),
    backAfter: fc.oneof(fc.nat(1_000), fc.nat(30_000)),
  }),
  { maxLength: 4 },
);
type Events = typeof events extends fc.Arbitrary<infer T> ? T : never;

const befall = (host: GuardedHost, { kind, backAfter }: Events[number]): void => {
  if (kind === 'agent dies' || kind === 'agent hangs') host.loseAgent(kind === 'agent hangs', backAfter);
  else if (kind === 'server starts anew') host.restartServer();
  else host.isCutOff = kind === 'cut off';
};

/** How long after the claim the old writer was open last, ms. */
const lastOpen = async (seed: number, before: Events, later: Events): Promise<number> => {
  const host = new GuardedHost(seed);
  let last = 0;
  const run = async (ms: number): Promise<void> => {
    for (let left = ms; left > 0; left -= stepMs) {
      await host.step();
      if (host.isOpen) last = host.clock.now().mono - host.claimedAt;
    }
  };
  const play = async (history: Events): Promise<void> => {
    for (const event of history) {
      befall(host, event);
      await run(event.after);
    }
  };
  host.isCutOff = true;
  await run(6_000);
  await play(before);
  host.claimedAt = host.clock.now().mono;
  await play(later);
  await run(40_000);
  return last;
};

it('fences an old primary within the time that its successor waits', async () => {
  const latest: number[] = [];
  await fc.assert(
    fc.property(fc.nat(), events, events, async (seed, before, later) => {
      latest.push(await lastOpen(seed, before, later));
      expect(latest.at(-1)).toBeLessThan(fenceEnd(0, defaultTerms));
    }),
    { numRuns: 150, endOnFailure: true },
  );
  // They come near to it.
  expect(Math.max(...latest)).toBeGreaterThan(fenceEnd(0, defaultTerms) - 3_000);
}, 60_000);
