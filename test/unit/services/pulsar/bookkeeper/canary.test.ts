/** The entry that a bookie has to store, and the older ones that it is asked for. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Canary } from '../../../../../src/services/common/canary.ts';
import { storeCanary } from '../../../../../src/services/pulsar/bookkeeper/canary.ts';
import { shareOf } from '../../../../../src/services/pulsar/bookkeeper/ledger.ts';
import { Sampler } from '../../../../../src/services/pulsar/bookkeeper/sample.ts';
import {
  evaluateLedgers,
  evaluateStores,
} from '../../../../../src/services/pulsar/bookkeeper/verdicts-data.ts';
import { encodeMessage, sizedHead } from '../../../../../src/services/pulsar/protobuf.ts';
import { within } from '../../../../support/contract/limits.ts';
import { FakeLines } from '../../../../support/fakes/lines.ts';
import { type BookieWays, fakeBookie } from '../../../../support/pulsar/talkers.ts';
import { FakeTree } from '../../../../support/zookeeper/tree.ts';

const bookie = { id: 'a', host: '10.0.0.1', port: 3181 };

it.each<readonly [string, BookieWays['statuses'] & object, Canary]>([
  ['stores', [], { kind: 'done' }],
  ['collects garbage between the write and the read', [0, 402], { kind: 'done' }],
  ['refuses the ledger that it has collected', [504], { kind: 'done' }],
  [
    'refuses a new ledger too',
    [504, 504],
    { kind: 'refused', because: 'it answers a write with a fenced ledger' },
  ],
  [
    'never has what it acknowledged',
    [0, 403, 0, 403],
    { kind: 'refused', because: 'it answers a read with no such entry' },
  ],
  ['cannot write', [501], { kind: 'refused', because: 'it answers a write with an I/O error' }],
  ['is read-only', [505], { kind: 'read-only' }],
  ['wants a login', [502], { kind: 'barred' }],
  [
    'has a journal that stands still',
    ['silent'],
    { kind: 'hangs', because: 'no acknowledgement of a write within 0.02 s' },
  ],
])('a bookie that %s', async (_, statuses, canary) => {
  const lines = new FakeLines().on('10.0.0.1:3181', fakeBookie({ statuses }));
  expect(await storeCanary(lines, bookie, 1e12, within(20))).toEqual(canary);
});

it('writes to another ledger after one was refused', async () => {
  const ledgerAfter = async (statuses: readonly number[]) => {
    const entries = new Map<string, Buffer>();
    const lines = new FakeLines().on('10.0.0.1:3181', fakeBookie({ statuses, entries }));
    expect(await storeCanary(lines, bookie, 1e12, within(1_000))).toEqual({ kind: 'done' });
    return [...entries.keys()].map((key) => key.split('/')[0]);
  };
  expect(await ledgerAfter([504])).not.toEqual(await ledgerAfter([]));
});

it.each<readonly [readonly Canary['kind'][], string]>([
  [['done', 'done'], 'pass'],
  [['done', 'hangs'], 'degraded'],
  [['hangs', 'refused'], 'fail'],
  [['done', 'none'], 'unknown'],
  [[], 'fail'],
])('bookies that answer %j: %s', (kinds, outcome) => {
  expect(evaluateStores(new Map(kinds.map((kind, at) => [`b${at}`, { kind, because: '' }]))).outcome).toBe(
    outcome,
  );
});

const metadataOf = (
  copies: number,
  last: number | undefined,
  ...segments: readonly (readonly [string, number])[]
): Buffer => {
  const body = encodeMessage(
    [1, copies],
    [4, last ?? -1],
    [5, last === undefined ? 1 : 3],
    ...segments.map(
      ([members, first]) =>
        [6, encodeMessage(...[...members].map((one) => [1, one] as const), [2, first])] as const,
    ),
  );
  return Buffer.concat([
    Buffer.from('BookieMetadataFormatVersion\t3\n'),
    sizedHead(1, body.length).subarray(1),
    body,
  ]);
};

describe("a bookie's share of a ledger", () => {
  it('is the first entry that the striping gives it', async () => {
    const members = fc
      .shuffledSubarray([...'abcde'], { minLength: 3, maxLength: 3 })
      .map((all) => all.join(''));
    const count = fc.nat(8);
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 3 }),
        members,
        members,
        count,
        count,
        (copies, one, two, second, more) => {
          const holds = (entry: number): boolean =>
            Array.from({ length: copies }, (_, n) => (entry < second ? one : two)[(entry + n) % 3]).includes(
              'a',
            );
          const first = Array.from({ length: second + more }, (_, entry) => entry).find(holds);
          const share = shareOf(
            metadataOf(copies, second + more - 1, [one, 0], [two, second]).toString('latin1'),
            'a',
          );
          expect(share).toEqual(first === undefined ? undefined : { entry: BigInt(first), isWritten: true });
        },
      ),
    );
  });

  it('is none for noise', async () => {
    await fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(
          shareOf(`BookieMetadataFormatVersion\t3\n${Buffer.from(bytes).toString('latin1')}`, 'bookie-1'),
        ).toBeUndefined();
      }),
    );
  });
});

describe('a sample of 500 ledgers', () => {
  const world = () => {
    const tree = new FakeTree();
    const entries = new Map<string, Buffer>();
    for (let ledger = 9_800; ledger < 10_300; ledger += 1) {
      const digits = String(ledger).padStart(10, '0');
      tree.put(
        `/ledgers/00/${digits.slice(2, 6)}/L${digits.slice(6)}`,
        metadataOf(2, ledger % 7 === 0 ? undefined : 5, ['ab', 0]),
      );
      if (ledger % 7 !== 0) entries.set(`${ledger}/0`, Buffer.from('a message'));
    }
    const from = { host: '10.0.0.1', port: 2181 };
    const lines = new FakeLines().on('10.0.0.1:2181', tree).on('10.0.0.1:3181', fakeBookie({ entries }));
    const sampler = new Sampler();
    const take = (mono: number) => {
      return sampler.take(
        'start-1',
        mono,
        { lines, from, bookie, names: ['00', 'LAYOUT'], seed: mono },
        within(1_000),
      );
    };
    return { entries, lines, take };
  };

  it('takes a few requests, once in five minutes, and does not miss what an open ledger has not written', async () => {
    const { lines, take } = world();
    expect(evaluateLedgers(await take(0), false)).toMatchObject({
      outcome: 'pass',
      because: expect.stringContaining('of 6 ledgers'),
    });
    await take(299_999);
    expect(lines.calls).toHaveLength(1 + 6);
  });

  it('finds lost copies, and goes on asking for those until they are back', async () => {
    const { entries, take } = world();
    const all = new Map(entries);
    entries.clear();
    const [lost] = (await take(0))?.lost ?? [];
    for (const [key, body] of all) if (key !== `${lost?.ledger}/0`) entries.set(key, body);
    for (const mono of [1, 2, 3]) expect((await take(mono))?.lost).toEqual([lost]);
    entries.set(`${lost?.ledger}/0`, Buffer.from('again'));
    expect((await take(4))?.lost).toEqual([]);
  });
});
