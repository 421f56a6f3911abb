/** The successor has every commit that was acknowledged, over random histories. A failing run prints its history. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { broken, withoutTheHook, withoutTheRule } from '../../../support/failover/model/commits/broken.ts';
import {
  type CommitHistory,
  commitsAgain,
  heal,
  lastResort,
  needsPerson,
  play,
  refusals,
} from '../../../support/failover/model/commits/events.ts';
import {
  lostAfterDraining,
  lostLeaders,
  replacements,
  singleLosses,
  troubles,
  unapplied,
  unawareVoters,
} from '../../../support/failover/model/commits/histories.ts';
import type { CommitRules, CommitWorld } from '../../../support/failover/model/commits/world.ts';
import { fixedSeed, inEach, times } from '../../../support/failover/model/runs.ts';

const timeout = 120_000;

type Histories = fc.Arbitrary<CommitHistory>;

/** Less than `block_seconds`, after which Orchestrator would begin anew. */
const failoverMs = 200_000;

const played = (history: CommitHistory, rules?: CommitRules): CommitWorld & { readonly commits: boolean } => {
  const world = play(history, rules);
  return Object.assign(world, { commits: commitsAgain(world, failoverMs) });
};

const survives = (history: CommitHistory): void => {
  const { violations, books, commits } = played(history);
  expect({ violations, lost: books.lost, commits }).toEqual({ violations: [], lost: [], commits: true });
};

/** The first history that goes wrong under these rules. */
const found = async (
  histories: Histories,
  rules: CommitRules | undefined,
  isWrong: (world: ReturnType<typeof played>) => boolean,
) => {
  const history = (await fc.sample(histories, { numRuns: 300, seed: fixedSeed })).find((one) =>
    isWrong(played(one, rules)),
  );
  if (history === undefined) throw new Error(`nothing went wrong in 300 histories of seed ${fixedSeed}`);
  return history;
};

describe('a lossless cluster of the model', { timeout: timeout * times }, () => {
  it.each([
    [3, 60],
    [5, 20],
    [7, 12],
  ] as const)(
    'of %i hosts loses any one of them, and commits again with nothing lost and no operator',
    async (count, runs) => {
      await inEach(singleLosses({ count }), runs, survives);
    },
  );

  it("does so too when raft's leader changes while the hook holds", async () => {
    await inEach(lostLeaders(), 8, survives);
  });

  it('refuses when the only copy of a commit is lost after the drain, and goes on once an operator gives it up', async () => {
    const world = played(await found(lostAfterDraining(), undefined, ({ commits }) => !commits));
    expect(new Set(refusals(world).map((text) => text.includes('lost its relay log')))).toEqual(
      new Set([true]),
    );
    lastResort(world);
    expect(commitsAgain(world, failoverMs)).toBe(true);
    expect(world.violations).toEqual([]);
    expect(world.store.record.opened.at(-1)?.handover).toEqual({ kind: 'unproved', why: 'given-up' });
  });

  it.each<[string, Histories, number]>([
    ['3 hosts', troubles({ count: 3 }), 100],
    ['5 hosts', troubles({ count: 5 }), 25],
    ['7 hosts', troubles({ count: 7 }), 10],
    ['3 hosts that began async', troubles({ count: 3, durability: 'async' }), 30],
    ['3 voters that are replaced', replacements({ count: 3 }), 20],
  ])(
    'of %s loses nothing whatever befalls it; then it commits again, or an operator is asked',
    async (_, histories, runs) => {
      let all = 0;
      let alone = 0;
      await inEach(histories, runs, (history) => {
        const world = play(history);
        world.run(15_000);
        heal(world);
        const commits = commitsAgain(world, 400_000);
        expect(world.violations).toEqual([]);
        expect(commits || needsPerson(world), 'it commits again, or a person is asked').toBe(true);
        all += 1;
        alone += Number(commits);
      });
      expect(alone / all).toBeGreaterThan(0.6);
    },
  );
});

describe('the model of commits', { timeout }, () => {
  it('finds that async loses what a lost primary acknowledged', async () => {
    const history = await found(
      singleLosses({ count: 3, durability: 'async' }),
      withoutTheRule,
      ({ books }) => books.lost.length > 0,
    );
    survives({ ...history, durability: 'lossless' });
  });

  it.each(['mariadb', 'mysql'] as const)(
    'finds that semi-sync on %s loses a relay log unless the replicas drain',
    async (dialect) => {
      const histories = unapplied({ durability: 'semi-sync', dialect, picks: 'executed' });
      survives(
        await found(histories, withoutTheRule, ({ books }) =>
          books.lost.some(({ assurance }) => assurance === 'replicated'),
        ),
      );
    },
  );

  it('finds that without the hook Orchestrator drops the only copy, and nobody can be promoted', async () => {
    survives(await found(unapplied(), withoutTheHook, ({ commits }) => !commits));
  });

  it('finds what is not covered: a detached host whose agent cannot act goes on acknowledging without a vote', async () => {
    const history = await found(unawareVoters(), undefined, ({ violations }) => violations.length > 0);
    expect(played(history).violations).toEqual([expect.stringContaining('is called complete, and lacks')]);
  });

  it.each(Object.entries(broken))('finds a loss if %s', async (_, [rules, histories]) => {
    const history = await found(histories, rules, ({ violations }) =>
      violations.some((text) => text.includes('lacks the acknowledged')),
    );
    expect(played(history).violations, 'the same history by the rules').toEqual([]);
  });
});
