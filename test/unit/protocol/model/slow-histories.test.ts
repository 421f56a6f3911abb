/** Fixed histories in which a rule of docs/internals/protocol.md is all that brings a primary and following replicas within the bound. */
import { describe, expect, it } from 'vitest';
import type { CommitEvent } from '../../../support/failover/model/commits/events.ts';
import { recovered } from '../../../support/failover/model/commits/liveness.ts';
import type { Setting } from '../../../support/failover/model/commits/world.ts';

type Step = readonly [CommitEvent['kind'], who: CommitEvent['who'], after: number];

const usual: Setting = {
  count: 3,
  spares: 0,
  seed: 1,
  durability: 'lossless',
  elects: 'backstop',
  dialect: 'mariadb',
  picks: 'any',
  roleStore: 'dynamodb',
};

it.each<[string, Partial<Setting>, readonly Step[]]>([
  [
    'the primary is back before a promotion by hand has claimed',
    { seed: 1310368038, elects: 'first' },
    [
      ['host reboots', 'primary', 1_198],
      ['a person promotes and gives up', 2, 9_446],
    ],
  ],
  [
    'Orchestrator puts a replica below a successor that has less',
    { seed: 1749605045 },
    [
      ['durability is changed', 0, 11_919],
      ['host is cut off', 'primary', 6_929],
      ['a person promotes', 2, 633],
      ['host loses power', 0, 2_066],
      ['mysqld dies', 1, 6],
      ['host is cut off', 2, 896],
      ['store is back', 2, 1_143],
    ],
  ],
  [
    'the primary lives, and the successor that Orchestrator has named is terminated',
    { seed: 1958423242, dialect: 'mysql', picks: 'executed', roleStore: 'ssm' },
    [
      ['links are back', 2, 200],
      ['host is cut off', 0, 935],
      ['applier is locked', 2, 1_448],
      ['false death', 'primary', 2],
      ['host is terminated', 2, 1_150],
      ['links are back', 1, 648],
      ['receiver is starved', 1, 5_890],
      ['a person promotes and gives up', 2, 606],
      ['replication is restarted', 1, 3_370],
    ],
  ],
  [
    'both agents restart during a failover, and Orchestrator is silent',
    { seed: 1865178232 },
    [
      ['Orchestrator is silent', 0, 0],
      ['mysqld dies', 'primary', 4],
      ['store is back', 0, 441],
      ['host is terminated', 0, 6_464],
      ['agent dies', 0, 113],
      ['agent dies', 1, 2_480],
      ['host loses power', 2, 8_548],
    ],
  ],
  [
    'the first candidate has a replica below it, and must fetch before it claims',
    { seed: 1018891629, picks: 'executed', roleStore: 'ssm' },
    [
      ['receiver is starved', 0, 4_389],
      ['false death', 2, 11_790],
      ['mysqld dies', 'primary', 3_305],
      ['Orchestrator is silent', 0, 0],
      ['durability is changed', 1, 868],
    ],
  ],
  [
    "raft's leader is lost after its recovery has stopped the receivers",
    { seed: 632350636, dialect: 'mysql', picks: 'executed', roleStore: 'ssm' },
    [
      ['host reboots', 'primary', 3_748],
      ['host loses power', 0, 607],
      ['host is detached', 1, 138],
      ['mysqld dies', 0, 174],
    ],
  ],
  [
    "the primary's agent is dead for longer than its lease",
    { seed: 1903410809, elects: 'first', picks: 'executed' },
    [
      ['a person promotes', 1, 2_280],
      ['false death', 'primary', 10_150],
      ['agent dies', 0, 11_785],
      ['host is cut off', 0, 768],
    ],
  ],
])('commits again and replicates within the bound when %s', (_, setting, steps) => {
  const events = steps.map(([kind, who, after]) => ({ kind, who, other: 0, after }));
  const { world, commitMs, followMs } = recovered({ ...usual, ...setting, events }, true);
  expect(world.violations).toEqual([]);
  expect(commitMs).toBeLessThanOrEqual(20_000);
  expect(followMs).toBeLessThanOrEqual(30_000);
});

describe.each(['first', 'backstop'] as const)('a second loss, where the agents elect as %s,', (elects) => {
  const lostAgain = (afterMs: number, seed: number) => {
    const steps: readonly Step[] = [
      ['host is cut off', 'primary', 60_000],
      ['links are back', 0, afterMs],
      ['host is cut off', 'primary', 0],
    ];
    const events = steps.map(([kind, who, after]) => ({ kind, who, other: 0, after }));
    return recovered({ ...usual, elects, seed, events }, false);
  };

  it('is survived if the old primary has not rejoined yet', () => {
    const { world, commitMs, longWaitMs } = lostAgain(0, 1);
    expect(world.violations).toEqual([]);
    expect(commitMs).toBeLessThanOrEqual(20_000 + longWaitMs);
  });

  it('loses nothing at any moment of its return', () => {
    const all = Array.from({ length: 6 }, (_, i) => lostAgain(i * 500, i));
    expect(all.flatMap(({ world }) => world.violations)).toEqual([]);
    expect(all.filter(({ commitMs, asksPerson }) => commitMs === undefined && !asksPerson).length).toBe(0);
  });
});
