/** The model of commits and of liveness, with PostgreSQL's driver. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { type CommitHistory, commitsAgain, play } from '../../../support/failover/model/commits/events.ts';
import {
  amidSwitchovers,
  bystanders,
  deadEnds,
  returns,
  secondLosses,
  singleLosses,
  successions,
  troubles,
  unapplied,
} from '../../../support/failover/model/commits/histories.ts';
import { calm, recovered } from '../../../support/failover/model/commits/liveness.ts';
import { type Flaw, PostgresqlWorld } from '../../../support/failover/model/postgresql/world.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';
import { stepMs } from '../../../support/failover/model/world.ts';

type Histories = fc.Arbitrary<CommitHistory>;

const played = (history: CommitHistory, mends: boolean, flaw: Flaw = {}) =>
  recovered({ ...history, dialect: 'postgresql' }, mends, (world) => Object.assign(world, { flaw }));

/** A standby may have to restart before it acknowledges, ms. */
const restartMs = 5_000;

const expectInTime = ({ commitMs, followMs, longWaitMs }: ReturnType<typeof played>): void => {
  expect(commitMs).toBeLessThanOrEqual(20_000 + restartMs + longWaitMs);
  expect(followMs).toBeLessThanOrEqual(30_000 + longWaitMs);
};

const restarts = secondLosses(['host reboots', 'mysqld dies']);

describe('a PostgreSQL cluster of the model', { timeout: 120_000 * times }, () => {
  it.each<[string, Histories, number]>([
    ['one of 3 hosts', singleLosses({ count: 3 }), 30],
    ['one of 5 hosts', singleLosses({ count: 5 }), 10],
    ['its primary while the only replica with the last commits restarts', restarts, 10],
    ['its primary while only a host without a vote receives', bystanders(), 5],
    ['its primary on a timeline that no replica has', deadEnds(), 20],
    ['its successor before the old primary is rewound', returns(), 15],
    ['one primary after the other', successions({ count: 3 }), 30],
  ])('loses %s, and commits again in time with nothing lost and no operator', async (_, histories, runs) => {
    await inEach(histories, runs, (history) => {
      const result = played(history, false);
      expect([result.world.violations, result.world.books.lost]).toEqual([[], []]);
      expectInTime(result);
    });
  });

  it.each([
    ['an old primary would claim before its rewind', 152],
    ['a replica still fetches from the old primary as the successor is promoted', 100],
  ])('becomes whole again where %s', async (_, at) => {
    const history = (await fc.sample(returns(), { numRuns: at + 1, seed: 1 }))[at] as CommitHistory;
    expectInTime(played(history, false));
  });

  it.each<[string, Histories, number]>([
    ['3 hosts', troubles({ count: 3 }), 60],
    ['5 hosts', troubles({ count: 5 }), 15],
    ['3 hosts that began async', troubles({ count: 3, durability: 'async' }), 15],
  ])(
    'of %s keeps its promise whatever befalls it; then it commits in time, or asks an operator',
    async (_, histories, runs) => {
      let asked = 0;
      await inEach(histories, runs, (history) => {
        const result = played(history, true);
        expect(result.world.violations).toEqual([]);
        if (result.asksPerson) asked += 1;
        else expectInTime(result);
      });
      expect(asked / runs / times).toBeLessThan(0.3);
    },
  );

  it.each([
    ['keeps a killed primary that has little to replay', 3_000, true, 0, [3_000, 5_000]],
    ['replaces one that has much to replay at once', 60_000, false, 1, [0, 3_000]],
    ['waits five seconds for one that has little to replay and is slow', 60_000, true, 1, [5_000, 8_000]],
  ] as const)('%s', async (_, recoveryMs, hasLittleToReplay, failovers, [least, most]) => {
    await inEach(singleLosses({ count: 3 }), 3, ({ events: _events, ...setting }) => {
      const world = new PostgresqlWorld({ ...setting, dialect: 'postgresql' });
      calm(world);
      world.run(15_000);
      const since = world.now;
      for (const { server, pg } of world.nodes.slice(0, 1)) {
        Object.assign(server, { up: false, open: false });
        pg.recovery = { until: since + recoveryMs, hasLittleToReplay };
      }
      const claims = () => world.store.record.writers.length - 1;
      while (claims() === 0 && world.writer === undefined && world.now - since <= most) world.run(stepMs);
      expect(world.now - since).toBeGreaterThanOrEqual(least);
      expect(world.now - since).toBeLessThanOrEqual(most);
      expect(commitsAgain(world, 30_000)).toBe(true);
      expect([world.violations, world.books.lost, claims()]).toEqual([[], [], failovers]);
    });
  });

  it('keeps its promise amid switchovers, whose successors rely on the control file', async () => {
    await inEach(amidSwitchovers(troubles({ count: 3 })), 30, (history) =>
      expect(played(history, true).world.violations).toEqual([]),
    );
  });

  it('is caught if a standby keeps the history file of a timeline that was given up', async () => {
    const flaw: Flaw = { server: (state) => ({ ...state, later: [] }) };
    const history = (await fc.sample(deadEnds(), { numRuns: 100, seed: fixedSeed })).find(
      (one) => played(one, false, flaw).followMs === undefined,
    );
    expect(history && played(history, false).followMs).toBeDefined();
  });

  it.each<[string, Histories, Flaw, string]>([
    [
      'a standby counts as drained before it has replayed its WAL',
      unapplied(),
      { server: (state) => ({ ...state, isDrained: !state.receives }) },
      'lacks the acknowledged',
    ],
    [
      'a restart loses received WAL',
      restarts,
      { start: ({ pg }) => pg.wal.splice(pg.replayed) },
      'lacks the acknowledged',
    ],
    [
      'the control file of a killed primary counts, whose checkpoint is not its last record',
      secondLosses(['host loses power']).map((history) => ({
        ...history,
        events: history.events.toSpliced(
          -1,
          1,
          ...Array(60).fill({ kind: 'mysqld dies', who: 0, other: 0, after: 200 }),
        ),
      })),
      { shutdown: { start: 's1', system: '1', timeline: 2, end: 2n, position: '1:0/1,2.s1:0/2' } },
      'lacks the acknowledged',
    ],
    [
      'a primary starts as a primary',
      successions({ count: 3 }),
      { start: ({ pg, server }) => Object.assign(server, { open: !pg.isUnpromoted }) },
      'are open',
    ],
  ])('is caught if %s', async (_, histories, flaw, violation) => {
    const violations = (history: CommitHistory, flaw: Flaw): string => {
      const world = play({ ...history, dialect: 'postgresql' }, undefined, (one) =>
        Object.assign(one, { flaw }),
      );
      commitsAgain(world, 60_000);
      return world.violations.join();
    };
    const history = (await fc.sample(histories, { numRuns: 200, seed: fixedSeed })).find((one) =>
      violations(one, flaw).includes(violation),
    );
    expect(history && violations(history, {}), 'the same history by the rules').toBe('');
  });
});
