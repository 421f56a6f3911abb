/** What compaction removes and keeps: case by case, and in random histories. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { known } from '../../../../src/model/reading.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { decidePause } from '../../../../src/protocol/record/pause.ts';
import { compact, planCompaction, type Users } from '../../../../src/providers/role-store/compaction.ts';
import type { StoreEntry } from '../../../../src/providers/role-store/port.ts';
import { sealAt } from '../../../../src/providers/role-store/removable.ts';
import { CompactionModel, type Flaw } from '../../../support/roles/compaction-model.ts';
import { epochEntries, longAgo, pauseEntries, votersEntry } from '../../../support/roles/entries.ts';

const now = Date.parse('2026-06-01T00:00:00Z');
const lists = [votersEntry(1, ['i-1', 'i-2', 'i-3']), votersEntry(2, ['i-1', 'i-2'])];
const mysql = [...lists, ...epochEntries(2, 'i-1')];

const planOf = async (entries: readonly StoreEntry[], users: Partial<Users> = {}) => {
  const [plan] = await planCompaction(
    { read: async () => new Map([['first', entries]]) },
    { userOf: async () => undefined, fateOf: async () => 'terminated', ...users },
    now,
  );
  if (plan === undefined) throw new Error('no plan');
  return plan;
};

describe('a record whose voters are all terminated', () => {
  const ticket = { key: 'ticket/1', value: '{"v":1,"number":1,"instance":"i-1","unit":"a"}' };

  it('is sealed, and keeps its first list and its tickets', async () => {
    expect(await planOf([...mysql, ticket])).toMatchObject({
      state: 'retired',
      seal: { key: 'voters/3' },
      remove: ['voters/2', 'writer/1', 'opened/1', 'writer/2', 'opened/2'],
    });
  });

  it('has a seal that an agent takes for an entry which it must not act on', () => {
    expect(decodeRecord([sealAt(3, longAgo)]).foreign).toEqual(['voters/3']);
  });

  it('loses nothing when the number of the seal is taken', async () => {
    const records = {
      read: async () => new Map(),
      create: async () => 'exists' as const,
      remove: () => Promise.reject(new Error('it removes')),
    };
    expect(await compact(records, await planOf(mysql))).toMatchObject({ state: 'kept', remove: [] });
  });
});

const fate = (word: Awaited<ReturnType<Users['fateOf']>>): Partial<Users> => ({
  fateOf: async (id) => (id === 'i-3' ? word : 'terminated'),
});
const once = encode.once({ v: 1, service: 'bookkeeper', epoch: 1, instance: 'i-1', at: longAgo });
const recent = votersEntry(3, ['i-1', 'i-2', 'i-3'], new Date(now - 3_600_000).toISOString());

it.each<[string, readonly StoreEntry[], Partial<Users>]>([
  ['the group orders uses it', mysql, { userOf: async () => 'the group orders' }],
  ['its voter i-3 is not terminated', mysql, fate('exists')],
  ['nothing proves that its voter i-3 is gone', mysql, fate('unproved')],
  ['EC2 does not know its voter i-3, which may be new', [...mysql, recent], fate('unknown')],
  ['a list of voters is missing from what was read', mysql.slice(1), {}],
  ['it shows no primary', lists, {}],
  ['can bring a Pulsar cluster back', [...mysql, once], {}],
  ['cannot read writer/3', [...mysql, ...pauseEntries(2), { key: 'writer/3', value: '{"v":2}' }], {}],
  ['entries such as other/writer/1', [...mysql, { key: 'other/writer/1', value: '{"v":1}' }], {}],
])('keeps a record whole where %s', async (because, entries, users) => {
  const plan = await planOf(entries, users);
  expect(plan).toMatchObject({ state: 'kept', remove: [], because: expect.stringContaining(because) });
  expect(plan.seal).toBeUndefined();
});

it('takes from a record in use only what changes no decision, however old its reading is', async () => {
  const all = [...mysql, ...pauseEntries(4), { key: 'doctor/1', value: '{"v":1}' }];
  const inUse = { userOf: async () => 'the group orders' };
  const at = { wall: now, mono: 0 };
  const seenIn = (entries: readonly StoreEntry[]) => {
    const { pauses: _, ...record } = decodeRecord(entries);
    return [record, decidePause(known(decodeRecord(entries), at), false, at)];
  };
  const spare = ['doctor/1', 'pause-lifted/1', 'pause-lifted/2', 'pause-lifted/3'];
  expect((await planOf(all, inUse)).remove).toEqual(spare);
  await fc.assert(
    fc.property(fc.subarray(all), async (reading) => {
      const { remove } = await planOf(reading, inUse);
      expect(spare).toEqual(expect.arrayContaining([...remove]));
      expect(seenIn(all.filter(({ key }) => !remove.includes(key)))).toEqual(seenIn(all));
    }),
  );
});

describe('random histories with old readings, late creates and killed compactors', async () => {
  const seeds = await fc.sample(fc.noBias(fc.nat()), { numRuns: 150 });
  const play = async (seed: number, flaw?: Flaw): Promise<CompactionModel> => {
    const model = new CompactionModel(seed, flaw);
    for (let step = 0; step < 400; step += 1) await model.step();
    return model;
  };

  it('never have two primaries, touch no record that can be used, and leave nothing but the first list and seals', async () => {
    let clearedMeanwhile = 0;
    for (const seed of seeds) {
      const model = await play(seed);
      clearedMeanwhile += Number(model.removed > 0);
      await model.end();
      expect([...model.faults], `seed ${seed}`).toEqual([]);
      const left = [...model.store].filter(([key, value]) => key !== 'voters/1' && !value.includes('sealed'));
      if (model.removed > 0) expect(left, `seed ${seed}`).toEqual([]);
    }
    expect(clearedMeanwhile).toBeGreaterThan(seeds.length / 10);
  });

  it.each<[Flaw, string]>([
    ['no seal', 'a record was sealed or cleared that a majority can use'],
    ['the first list goes', 'two primaries in one epoch'],
    ['new instances count as gone', 'two primaries in one epoch'],
    ['only one voter is asked for', 'a record was sealed or cleared that a majority can use'],
  ])('show the flaw "%s"', async (flaw, fault) => {
    // Seeds of their own: the soak test changes the others.
    let seed = 1;
    while (seed < 150 && !(await play(seed * 7_919, flaw)).faults.has(fault)) seed += 1;
    expect(seed).toBeLessThan(150);
  });
});
