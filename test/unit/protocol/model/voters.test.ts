/** Voters change while writers die, hosts are cut off and stores are behind: who may write stays decided once. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideMembers } from '../../../../src/operations/members/decide.ts';
import { quorumOf } from '../../../../src/protocol/record/digest.ts';
import { type History, play } from '../../../support/failover/model/events.ts';
import type { Host } from '../../../support/failover/model/host.ts';
import { leftBehind, replacements, type VotersRules } from '../../../support/failover/model/voters.ts';
import { houseRules, type Rules } from '../../../support/failover/model/world.ts';
import { outcomeOf } from '../../../support/outcome.ts';

const timeout = 60_000;
const seed = 3;

const broken = (voters: Partial<VotersRules>): Rules => ({
  ...houseRules,
  voters: { ...houseRules.voters, ...voters },
});

/** Who is gone and who comes are exchanged in one list. */
const twoAtOnce = broken({
  judged: false,
  next: (list, change, at, world) => {
    const next = houseRules.voters.next(list, change, at, world);
    const spare = world.hosts.find(
      (h) => h.index >= world.count && !list.members.some(({ instance }) => instance === h.id),
    );
    if (change.kind === 'add' || spare === undefined) return next;
    const voter = { instance: spare.id, address: `10.0.0.${spare.index + 1}` };
    return { ...next, members: [...next.members, voter] };
  },
});

/** Everybody is taken to have acknowledged the newest list. */
const nobodyAsked = broken({
  judged: false,
  decide: (input) => {
    const voters = input.record.voters.at(-1)?.number ?? 0;
    const epoch = input.record.writers.at(-1)?.epoch ?? 0;
    const peers = input.peers.map((peer) =>
      peer.status === undefined ? peer : { ...peer, status: { ...peer.status, voters, acknowledged: epoch } },
    );
    return decideMembers({ ...input, peers, acknowledged: { epoch, voters } });
  },
});

const judgedAtOnce = broken({ decide: nobodyAsked.voters.decide });

describe('voters that change', () => {
  it(
    'never leave two servers writable, and each list waits until the previous one is in effect',
    async () => {
      const lists: number[] = [];
      const successors: string[] = [];
      await fc.assert(
        fc.property(replacements(), (history) => {
          const world = play(history);
          expect(world.violations).toEqual([]);
          lists.push(world.store.record.voters.length);
          successors.push(...world.openings.map(({ id }) => id));
        }),
        { numRuns: 200 },
      );
      expect(lists.filter((n) => n >= 3).length).toBeGreaterThan(50);
      expect(successors.filter((id) => id === 'i-4' || id === 'i-5').length).toBeGreaterThan(5);
    },
    timeout,
  );

  it(
    'all live once faults stop, and are as many as can be, unless a majority was lost at once',
    async () => {
      let full = 0;
      await fc.assert(
        fc.property(replacements(), (history) => {
          const world = play(history);
          world.heal();
          world.run(200_000);
          expect(world.violations).toEqual([]);
          const { writer, hosts, arbiter } = world;
          const newest = world.store.record.voters.at(-1)?.members.map(({ instance }) => instance) ?? [];
          const isLost = (voters: readonly Host[]): boolean =>
            voters.filter((h) => !h.terminated).length < quorumOf(voters.length);
          const voters = hosts.filter((h) => newest.includes(h.id));
          if (
            writer === undefined ||
            isLost(voters) ||
            isLost(hosts.filter((h) => arbiter.peers.has(h.index)))
          )
            return;
          expect(voters.filter((h) => h.terminated)).toEqual([]);
          expect([...arbiter.peers].toSorted()).toEqual(voters.map(({ index }) => index));
          // One with rows that the writer lacks is refused (the rejoin rule).
          const fit = hosts
            .filter((h) => !h.terminated && !voters.includes(h))
            .filter((h) => [...h.server.executed].every((row) => writer.server.executed.has(row)));
          expect(voters.length === 3 || fit.length === 0).toBe(true);
          full += 1;
        }),
        { numRuns: 40 },
      );
      expect(full).toBeGreaterThan(15);
    },
    timeout,
  );

  it.each<[string, Rules, fc.Arbitrary<History>, RegExp]>([
    ['two members are changed at once', twoAtOnce, leftBehind(), /are open$/],
    ['the next list waits for nobody', nobodyAsked, leftBehind(), /are open$/],
    [
      'the next list is made before the one before it counts',
      judgedAtOnce,
      replacements(),
      /was made before voters\/\d+ counted$/,
    ],
  ])(
    'are caught when %s',
    async (_, rules, histories, violation) => {
      const isHeld = (history: History): boolean =>
        !play(history, rules).violations.some((text) => violation.test(text));
      const found = await outcomeOf(fc.property(histories, isHeld), {
        numRuns: 1_000,
        seed,
        endOnFailure: true,
      });
      expect(found.failed, `no violation in 1000 histories of seed ${seed}`).toBe(true);
      const [history] = found.counterexample ?? [];
      expect(history && play(history).violations, 'the same history by the rules').toEqual([]);
    },
    timeout,
  );
});
