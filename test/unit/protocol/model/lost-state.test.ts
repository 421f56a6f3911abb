/** Root volumes are replaced, with a saved state and without one. No commit is lost, and it takes each part of the lost-state rule. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Member } from '../../../support/failover/model/commits/database.ts';
import {
  befallCommits,
  type CommitEvent,
  type CommitHistory,
  commitsAgain,
  play,
} from '../../../support/failover/model/commits/events.ts';
import { comingsAndGoings, historiesOf, one } from '../../../support/failover/model/commits/histories.ts';
import { calm, recovered } from '../../../support/failover/model/commits/liveness.ts';
import {
  type CommitRules,
  type CommitWorld,
  commitRules,
  type Setting,
} from '../../../support/failover/model/commits/world.ts';
import { inEach, times } from '../../../support/failover/model/runs.ts';

const postgresql = { dialect: 'postgresql', elects: 'first' } as const;
const setting: Setting = {
  count: 3,
  spares: 0,
  seed: 1,
  dialect: 'mariadb',
  durability: 'lossless',
  picks: 'executed',
  roleStore: 'ssm',
  elects: 'first',
};

const happens = (world: CommitWorld, kind: CommitEvent['kind'], who: number, after = 0): void => {
  befallCommits(world, { kind, who, other: 0, after });
  world.run(after);
};

/** A replica is prepared and gets its new root. Any host loses power before, between or after those. */
const rolls = (more: Partial<Setting> & Pick<Setting, 'count'>) => {
  const anyLoss = fc.oneof(fc.constant([]), one(['host reboots'], fc.nat(more.count - 1)));
  const step = (kind: CommitEvent['kind']) => one([kind], fc.constant(1));
  return historiesOf(more, anyLoss, step('host is prepared'), anyLoss, step('root is replaced'), anyLoss);
};

describe('a cluster whose root volumes are replaced', { timeout: 120_000 * times }, () => {
  it.each<[string, fc.Arbitrary<CommitHistory>, number]>([
    ['3 hosts', rolls({ count: 3 }), 25],
    ['5 hosts', rolls({ count: 5, elects: 'first' }), 8],
    ['3 PostgreSQL hosts', rolls({ count: 3, ...postgresql }), 12],
    [
      '3 hosts that lose their state as replicas come and go',
      comingsAndGoings({ count: 3 }, ['root is lost']),
      25,
    ],
    ['the same with 5 hosts', comingsAndGoings({ count: 5, elects: 'first' }, ['root is lost']), 8],
    ['the same with PostgreSQL', comingsAndGoings({ count: 3, ...postgresql }, ['root is lost']), 12],
  ])('loses nothing with %s, and needs no operator once all are back', async (_, histories, runs) => {
    await inEach(histories, runs, (history) => {
      const { world, commitMs } = recovered(history, true, undefined, 30_000);
      expect([world.violations, world.books.lost]).toEqual([[], []]);
      expect(commitMs).toBeDefined();
    });
  });

  it.each([0, 1, 2])('takes host %i back by itself when it returns without a saved state', (who) => {
    const events = [{ kind: 'root is lost', who, other: 0, after: 0 }] as const;
    const { world, followMs } = recovered({ ...setting, events }, false, calm);
    world.run(20_000);
    expect([world.violations, world.books.lost, followMs !== undefined]).toEqual([[], [], true]);
    expect(world.members.map(({ disk, db }) => [disk.lostIn, db.notes.inSync?.muted ?? []])).toEqual(
      world.members.map(() => [undefined, []]),
    );
  });

  it('fails over without a host that is prepared', () => {
    const world = play({ ...setting, count: 5, events: [] }, commitRules, calm);
    happens(world, 'host is prepared', 4, 8_000);
    happens(world, 'host loses power', 4);
    happens(world, 'host loses power', 0);
    expect([commitsAgain(world, 25_000), world.violations]).toEqual([true, []]);
  });

  /** The primary is replaced while it is cut off. The successor's only voter then forgets that, and meets the old primary instead. */
  const forgetsAnEpoch = (rules: CommitRules, kind: 'root is lost' | 'root is replaced') => {
    const world = play({ ...setting, events: [] }, rules, (fresh) => {
      fresh.isCalm = true;
    });
    const before = world.now;
    world.store.still.set(0, before);
    if (kind === 'root is replaced')
      befallCommits(world, { kind: 'host is prepared', who: 2, other: 0, after: 0 });
    happens(world, 'host is cut off', 0);
    expect(commitsAgain(world, 40_000) && commitsAgain(world, 40_000)).toBe(true);
    world.run(15_000);
    expect(world.writer?.index).toBe(1);
    world.store.still.set(2, before);
    happens(world, kind, 2);
    world.cut.delete('0-2');
    world.cut.add('1-2');
    world.run(120_000);
    return { primary: world.writer?.id, violations: world.violations.join() };
  };

  it.each([
    ['a host without its state votes at once', 'root is lost', { asksVoters: false }],
    ['the saved state does not follow the agent', 'root is replaced', { renewsSavedState: false }],
  ] as const)('lets no replaced primary write again, unless %s', (_, kind, broken) => {
    expect(forgetsAnEpoch(commitRules, kind)).toEqual({ primary: undefined, violations: '' });
    expect(forgetsAnEpoch({ ...commitRules, ...broken }, kind).primary).toBe('i-1');
  });

  /** Host 2 is let back into the set while host 1 hears nothing. It alone acknowledges, and then loses its state with the primary. */
  const forgetsASet = (rules: CommitRules) => {
    const world = play({ ...setting, roleStore: 'dynamodb', events: [] }, rules, calm);
    happens(world, 'host is cut off', 2, 12_000);
    expect((world.members[1] as Member).db.notes.inSync?.out).toEqual(['i-3']);
    world.cut.clear();
    happens(world, 'host is cut off', 1, 30_000);
    expect(commitsAgain(world, 30_000)).toBe(true);
    happens(world, 'host is terminated', 0);
    happens(world, 'root is lost', 2);
    // What it had only received is gone with the power.
    (world.members[2] as Member).server.executed = new Set((world.members[1] as Member).server.executed);
    world.cut.clear();
    world.run(60_000);
    return { primary: world.writer?.id, violations: world.violations.join() };
  };

  it('proves no successor by an in-sync set that is older than one that a voter has forgotten', () => {
    expect(forgetsASet(commitRules)).toEqual({ primary: undefined, violations: '' });
    expect(forgetsASet({ ...commitRules, awaitsSets: false }).violations).toContain('lacks the acknowledged');
  });
});
