/** What a bookie's agent makes of the ledgers' copies. Host 3 is terminated, and host 4 has taken its place. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ledgersReport } from '../../../../../src/cluster/reports/ledgers.ts';
import { known } from '../../../../../src/model/reading.ts';
import { Counter } from '../../../../../src/services/pulsar/bookkeeper/copies/counter.ts';
import { drainObstacle } from '../../../../../src/services/pulsar/bookkeeper/copies/spare.ts';
import { evaluateCopies } from '../../../../../src/services/pulsar/bookkeeper/copies/verdict.ts';
import { ledgerViewOf } from '../../../../../src/services/pulsar/bookkeeper/copies/view.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import { registryOf, registryPaths } from '../../../../../src/services/pulsar/bookkeeper/registry.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { type GivenLedger, readerOf, withLedgers } from '../../../../support/builders/ledgers.ts';
import { facts, formed } from '../../../../support/builders/zookeeper.ts';
import { instant, list, member, members, status } from '../../../../support/membership/build.ts';

const at = instant(0);
const group = list([
  ...members(1, 2, 4),
  member(3, { lifecycle: 'gone', machine: 'terminated', because: 'terminated' }),
]);
const on = (...bookies: readonly number[]): GivenLedger => ({ on: [bookies] });

interface Given {
  readonly writable?: readonly number[];
  readonly readOnly?: readonly number[];
  readonly doubted?: number;
  readonly listed?: true;
}

const treeOf = (
  ledgers: readonly GivenLedger[],
  { writable = [1, 2, 4], readOnly = [], listed }: Given = {},
) => {
  const tree = withLedgers(by.register(by.initialised(), ...writable), ledgers);
  for (const n of [1, 2, 3, 4]) tree.put(`/ledgers/cookies/${by.idOf(n)}`, by.cookieText(by.cookie(n)));
  for (const n of readOnly) tree.put(`/ledgers/available/readonly/${by.idOf(n)}`);
  return listed ? tree.put('/ledgers/underreplication/ledgers/0000') : tree;
};

/** As host 1 sees it. */
const seen = async (ledgers: readonly GivenLedger[], given: Given = {}, counter = new Counter()) => {
  const tree = treeOf(ledgers, given);
  const registry = registryOf(await readerOf(tree)(registryPaths()));
  await counter.refresh(registry, readerOf(tree));
  const count = counter.count(registry);
  const peers = [2, 4].map((n) => {
    const services = { bookkeeper: { bookie: by.idOf(n), doubt: n === given.doubted } };
    return { instance: `i-${n}`, address: `10.0.0.${n}`, status: status(n, group, { services }) };
  });
  const all = { ...facts(1, { members: known(group, at), roles: known(formed(), at) }), peers };
  const input = by.input();
  const observed = by.observed({ zookeeper: by.reached(tree), ...(count && { count }) });
  const stages = bookkeeperProfile.desired(input, all, observed);
  const view = ledgerViewOf(input, all, observed);
  return {
    copies: ledgersReport.decode(bookkeeperProfile.publish(input, observed, all)).copies,
    verdict: evaluateCopies(input, all, observed),
    unit: stages[0]?.wants.find((want) => want.kind === 'unit'),
    drain: view && drainObstacle(view, by.idOf(1)),
    launch: bookkeeperProfile.data?.launchCondition?.(input, all, observed),
    recover: /recover -force (.*?) bookie-/.exec(
      JSON.stringify(stages.filter(({ name }) => name === 'bookkeeper/lost')),
    )?.[1],
  };
};

describe('the count', () => {
  it.each<[string, GivenLedger, object]>([
    ['nothing of a usual open ledger', { on: [[1, 2]], isOpen: true }, {}],
    ['nothing of a closed ledger', { on: [[1, 2, 4]], quorums: [2, 1] }, {}],
    ['an ack quorum of 1', { on: [[1, 2]], quorums: [2, 1], isOpen: true }, { weak: 1 }],
    ['an ensemble of all bookies', { on: [[1, 2, 4]], isOpen: true }, { wide: 1 }],
  ])("says %s, whatever the topic's namespace has", async (_, ledger, expected) => {
    const { copies } = await seen([ledger]);
    expect({ weak: copies?.weak?.ledgers, wide: copies?.wide?.ledgers }).toEqual(expected);
  });

  it('agrees with where each single entry was written', () => {
    const ledger = fc.integer({ min: 1, max: 4 }).chain((size) =>
      fc.record({
        on: fc.array(fc.shuffledSubarray([1, 2, 3, 4], { minLength: size, maxLength: size }), {
          minLength: 1,
          maxLength: 3,
        }),
        entries: fc.nat(5),
        write: fc.integer({ min: 1, max: size }),
      }),
    );
    const agrees = fc.property(ledger, async ({ write, ...rest }) => {
      const holders = Array.from({ length: rest.on.length * rest.entries }, (_, entry) => {
        const ensemble = rest.on[Math.floor(entry / rest.entries)] ?? [];
        return Array.from({ length: write }, (_, copy) => ensemble[(entry + copy) % ensemble.length]);
      });
      const fewest = Math.min(...holders.map((all) => all.filter((n) => n === 1 || n === 4).length));
      const { copies } = await seen([{ ...rest, quorums: [write, write] }], { writable: [1, 4] });
      expect([copies?.short, Number(copies?.lost) + Number(copies?.unreachable)]).toEqual([
        Number(fewest > 0 && fewest < write),
        Number(fewest === 0),
      ]);
    });
    return fc.assert(agrees, { seed: 1, numRuns: 100 });
  });

  it("leaves out a terminated host's bookie while ZooKeeper still lists it", async () => {
    expect((await seen([on(1, 3)], { writable: [1, 2, 3, 4] })).copies?.short).toBe(1);
    expect((await seen([on(1, 2)], { writable: [1, 2, 3, 4] })).copies).toBeNull();
  });

  it('says how much is left, and how long it takes once the copying has begun', async () => {
    let now = 0;
    const counter = new Counter(() => now);
    const left = async (short: number, length = 600) => {
      now += 10_000;
      return (
        await seen(
          Array.from({ length }, (_, n) => on(1, n < short ? 3 : 4)),
          {},
          counter,
        )
      ).verdict.because;
    };
    await left(700, 700);
    // The topics were trimmed.
    expect(await left(600)).toMatch(/600 ledgers \(600 MiB\) left to copy$/);
    expect(await left(599)).toMatch(/left to copy$/);
    expect(await left(400)).toMatch(/400 ledgers \(400 MiB\) left to copy, about 40 ?s$/);
  });

  it('estimates no time from small ledgers while a large one is under way', async () => {
    let now = 0;
    const counter = new Counter(() => now);
    const large = { ...on(1, 3), bytes: 2 ** 30 };
    await seen([on(1, 3), large], {}, counter);
    now += 90_000;
    expect((await seen([on(1, 4), large], {}, counter)).verdict.because).toMatch(/\(1 GiB\) left to copy$/);
  });

  it('says that autorecovery is off only for a restart', () => {
    const hold = JSON.stringify({ bookie: by.idOf(2), invocation: '', until: 0 });
    const zookeeper = by.reached(treeOf([]).put('/ledgers/underreplication/disable', hold));
    expect(evaluateCopies(by.input(), facts(), by.observed({ zookeeper }))).toMatchObject({
      because: expect.stringMatching(`${by.idOf(2)}.* has restarted`),
      remedy: 'agent status --watch',
    });
  });

  it('names lost ledgers by their topics, and tells them from unreachable ones', async () => {
    expect((await seen([on(3, 9), on(1, 3)], { listed: true })).verdict).toMatchObject({
      outcome: 'fail',
      found: '1 ledger lost',
      because: expect.stringContaining('persistent://shop/orders/new ä'),
      measure: { value: 1 },
    });
    expect((await seen([on(2, 3)], { writable: [1, 4] })).verdict).toMatchObject({
      found: '1 ledger unreachable',
      measure: { value: 0 },
    });
  });
});

it.each<readonly [string, string, readonly GivenLedger[], Given]>([
  ['held', 'it has a last copy', [on(1, 3)], {}],
  ['held', 'the other copy is in doubt', [on(1, 2)], { doubted: 2 }],
  ['held', 'the third bookie need not have acknowledged', [{ ...on(1, 2, 3), quorums: [3, 2] }], {}],
  ['held', 'the auditor misses entries on running bookies', [on(1, 2)], { listed: true }],
  ['held', 'topics need it to write', [on(1, 4)], { writable: [1, 4] }],
  ['governed', 'another bookie has the last copies', [on(2, 3), on(1, 2)], { listed: true }],
  ['governed', 'ledgers are lost already', [on(3, 9)], { listed: true }],
  ['governed', 'ledgers are written with one copy', [{ ...on(1), quorums: [1, 1] }], {}],
  [
    'governed',
    'it is read-only, and copies can go nowhere else',
    [on(1, 3), on(2, 3)],
    { writable: [2], readOnly: [1] },
  ],
])('a restart is %s when %s', async (restart, _, ledgers, given) => {
  expect((await seen(ledgers, given)).unit).toMatchObject({ restart });
});

it('a drain moves last copies, but waits while they could go nowhere safe', async () => {
  expect((await seen([on(1, 3)])).drain).toBeUndefined();
  expect((await seen([on(1, 2)], { writable: [1, 2] })).drain).toContain('need 2 bookies');
  expect((await seen([on(1, 2)], { doubted: 4 })).drain).toContain('in doubt');
});

it('the launch hook waits for missing copies, and not for lost ledgers', async () => {
  expect((await seen([on(1, 3)])).launch?.because).toContain('1 ledger');
  expect((await seen([on(3, 9)])).launch).toBeUndefined();
});

it('a lost bookie keeps its cookie while a ledger needs it, and not because of unreadable ledgers elsewhere', async () => {
  expect((await seen([on(1, 3)])).recover).toBe('-deleteCookie');
  expect((await seen([on(1, 3), on(3, 9)])).recover).toBe('-skipUnrecoverableLedgers');
  expect((await seen([on(3, 9)])).recover).toBeUndefined();
  expect((await seen([on(8, 9)], { listed: true })).recover).toBe('-skipUnrecoverableLedgers -deleteCookie');
});

it('does not pass open ledgers off as empty', async () => {
  const { verdict } = await seen([on(1, 3), { ...on(1, 3), isOpen: true }]);
  expect(verdict.because).toContain('2 ledgers (1 MiB, and open ones of unknown size)');
});

it('names the topic that holds up a drain, once the other ledgers are copied', async () => {
  const draining = { writable: [2, 4], readOnly: [1] };
  expect((await seen([on(1, 2, 4), on(1, 2)], draining)).drain).toBeUndefined();
  expect((await seen([on(1, 2, 4)], draining)).drain).toMatch(
    /need 3 bookies.*add a host.*shop\/orders\/new/,
  );
});
