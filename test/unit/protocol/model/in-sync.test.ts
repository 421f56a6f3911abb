/** The in-sync set over random histories, with each database. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decideInSync } from '../../../../src/protocol/durability/in-sync/decide.ts';
import { type CommitHistory, commitsAgain, play } from '../../../support/failover/model/commits/events.ts';
import {
  comingsAndGoings,
  lateReturns,
  lostSuccessors,
  neededReturns,
  twoLosses,
} from '../../../support/failover/model/commits/histories.ts';
import { calm, recovered } from '../../../support/failover/model/commits/liveness.ts';
import { type CommitRules, commitRules } from '../../../support/failover/model/commits/world.ts';
import { befall } from '../../../support/failover/model/events.ts';
import { inEach, times } from '../../../support/failover/model/runs.ts';

type Histories = fc.Arbitrary<CommitHistory>;

const postgresql = { dialect: 'postgresql', elects: 'first' } as const;

describe('a cluster with the in-sync set', { timeout: 120_000 * times }, () => {
  it.each<[string, Histories]>([
    ['a replica of three that is back too late to be a witness, and the primary', lateReturns()],
    ['the same without Orchestrator', lateReturns({ elects: 'first' })],
    ['both replicas of three, of which the first returns', neededReturns()],
    [
      'a replica of five MariaDB hosts, and any host ten seconds later',
      twoLosses({ dialect: 'mariadb' }, fc.constant(10_000), fc.integer({ min: 1, max: 4 })),
    ],
    [
      'the primary of five MariaDB hosts, and any host ten seconds later',
      twoLosses({ dialect: 'mariadb' }, fc.constant(10_000), fc.constant(0)),
    ],
    [
      'the primary of five hosts, and its successor in its first seconds',
      twoLosses(
        { elects: 'first', roleStore: 'ssm' },
        fc.integer({ min: 9_000, max: 16_000 }),
        fc.constant(0),
      ),
    ],
    ['the same with Orchestrator', twoLosses({}, fc.integer({ min: 13_000, max: 25_000 }), fc.constant(0))],
    ['two of five MySQL hosts at once', twoLosses({ dialect: 'mysql', elects: 'first' }, fc.nat(1_000))],
    ['two of five PostgreSQL hosts at once', twoLosses(postgresql, fc.nat(1_000))],
  ])('loses %s, and commits again with nothing lost and no operator', async (_, histories) => {
    await inEach(histories, 8, (history) => {
      const { world, commitMs } = recovered(history, false, calm);
      expect([world.violations, world.books.lost]).toEqual([[], []]);
      expect(commitMs).toBeLessThanOrEqual(25_000);
    });
  });

  it.each<[string, Histories, number]>([
    ['3 hosts', comingsAndGoings({ count: 3 }), 30],
    ['5 hosts', comingsAndGoings({ count: 5 }), 15],
    ['5 hosts, two of which are lost in one failover', twoLosses({}, fc.nat(16_000), fc.constant(0)), 15],
    ['5 hosts whose successor is lost around its first write', lostSuccessors({ elects: 'first' }), 15],
    [
      'the same with PostgreSQL',
      twoLosses(postgresql, fc.integer({ min: 5_000, max: 10_000 }), fc.constant(0)),
      6,
    ],
    ['7 hosts', comingsAndGoings({ count: 7, elects: 'first' }), 6],
    ['3 PostgreSQL hosts', comingsAndGoings({ count: 3, ...postgresql }), 15],
    ['5 PostgreSQL hosts', comingsAndGoings({ count: 5, ...postgresql }), 8],
  ])(
    'of %s loses nothing as replicas come and go, and needs no operator once all are back',
    async (_, histories, runs) => {
      await inEach(histories, runs, (history) => {
        const { world, commitMs } = recovered(history, true, undefined, 30_000);
        expect([world.violations, world.books.lost]).toEqual([[], []]);
        expect(commitMs).toBeDefined();
      });
    },
  );

  it.each([
    ['MariaDB', { dialect: 'mariadb', elects: 'backstop' }, [400, 1_000]],
    ['PostgreSQL', postgresql, [1_600, 2_400]],
  ] as const)(
    'of five %s hosts goes on when a successor is lost just after its claim',
    (_, server, delays) => {
      const setting = {
        count: 5,
        spares: 0,
        seed: 1,
        durability: 'lossless',
        picks: 'executed',
        roleStore: 'ssm',
      } as const;
      const loss = { kind: 'host loses power', who: 0, other: 0, after: 0 } as const;
      for (const delay of delays) {
        const events = [{ ...loss, kind: 'Orchestrator does nothing' }, loss] as const;
        const world = play({ ...setting, ...server, events }, undefined, calm);
        const holder = () =>
          world.members.findIndex(({ id }) => id === world.store.record.writers.at(-1)?.holder.instance);
        while (holder() === 0 && world.now < 60_000) world.run(200);
        world.run(delay);
        befall(world, { ...loss, who: holder() });
        expect([commitsAgain(world, 25_000), world.violations, world.books.lost]).toEqual([true, [], []]);
      }
    },
  );

  /** The replica 4 has left the set. It returns just as the primary is parted from the others, which the table lets it outlast. */
  const returnToMinority = (rules: CommitRules) => {
    const setting = {
      count: 5,
      spares: 0,
      seed: 1,
      dialect: 'mariadb',
      durability: 'lossless',
      picks: 'executed',
      roleStore: 'dynamodb',
      elects: 'first',
    } as const;
    const world = play(
      { ...setting, events: [{ kind: 'host is cut off', who: 4, other: 0, after: 12_000 }] },
      rules,
      calm,
    );
    world.cut.delete('0-4');
    for (const link of ['0-1', '0-2', '0-3']) world.cut.add(link);
    world.run(20_000);
    return { commits: commitsAgain(world, 60_000), violations: world.violations };
  };

  it('lets a replica acknowledge again only once a majority has the set', () => {
    expect(returnToMinority(commitRules)).toEqual({ commits: true, violations: [] });
    const inSync: CommitRules['inSync'] = (...given) => {
      const decision = decideInSync(...given);
      const wasOut = given[0].durability?.inSync?.set?.out ?? [];
      const next = decision?.next;
      const muted = next?.muted.filter((one) => !wasOut.includes(one) || next.out.includes(one)) ?? [];
      return decision && next ? { ...decision, next: { ...next, muted } } : decision;
    };
    expect(returnToMinority({ ...commitRules, inSync }).violations.join()).toContain(
      'lacks the acknowledged',
    );
  });
});
