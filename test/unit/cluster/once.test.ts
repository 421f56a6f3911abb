/** What is done once for a whole cluster: who does it, who waits, and who takes it over. */
import { describe, expect, it } from 'vitest';
import { decideOnce, type OnceView } from '../../../src/cluster/once.ts';
import { known, unknown } from '../../../src/model/reading.ts';
import type { OnceEntry } from '../../../src/model/roles.ts';
import { decodeRecord, encode } from '../../../src/protocol/record/entries.ts';
import { within } from '../../support/contract/limits.ts';
import { FakeRoles } from '../../support/fakes/roles.ts';
import { identity, instant, list, member, members, record } from '../../support/membership/build.ts';

const at = instant(0);
const entry = (number: number, epoch = 1, service = 'bk'): OnceEntry => ({
  v: 1,
  service,
  epoch,
  instance: `i-${number}`,
  at: '2026-11-21T00:00:00.000Z',
});
const view = (number: number, entries: readonly OnceEntry[], more: Partial<OnceView> = {}): OnceView => ({
  service: 'bk',
  at,
  self: identity(number),
  roles: known({ ...record(), once: entries }, at),
  members: known(list(members(1, 2, 3)), at),
  ...more,
});

describe('a task that runs once per cluster', () => {
  it('belongs to the first host that claims it, and the others wait', () => {
    expect(decideOnce(view(1, []))).toMatchObject({ kind: 'claim', entry: { epoch: 1, instance: 'i-1' } });
    expect(decideOnce(view(1, [entry(1)])).kind).toBe('mine');
    expect(decideOnce(view(2, [entry(1)]))).toMatchObject({ kind: 'wait', for: ['i-1'] });
  });

  it('is separate for each service', () => {
    expect(decideOnce(view(2, [entry(1, 1, 'zk')])).kind).toBe('claim');
  });

  it('is taken over once its holder is proved gone, and not before', () => {
    const without = (lifecycle: 'gone' | 'unknown') =>
      known(list([member(1, { lifecycle }), ...members(2, 3)]), at);
    const gone = decideOnce(view(2, [entry(1)], { members: without('gone') }));
    expect(gone).toMatchObject({ kind: 'claim', entry: { epoch: 2, instance: 'i-2' } });
    expect(decideOnce(view(2, [entry(1)], { members: without('unknown') })).kind).toBe('wait');
    const another = known(list([...members(1, 2), member(3, { lifecycle: 'gone' })]), at);
    expect(decideOnce(view(2, [entry(1)], { members: another })).kind).toBe('wait');
    const unread = unknown('503', known(list([member(1, { lifecycle: 'gone' })]), at));
    expect(decideOnce(view(2, [entry(1)], { members: unread })).kind).toBe('wait');
    expect(decideOnce(view(1, [entry(1), entry(2, 2)])).kind).toBe('wait');
  });

  it('is not claimed while the store is unreachable, or has an entry of a newer version', () => {
    const silent = unknown('throttled', known({ ...record(), once: [entry(1)] }, at));
    expect(decideOnce(view(1, [], { roles: silent }))).toMatchObject({ kind: 'wait', because: 'throttled' });
    const newer = decodeRecord([{ key: 'once/bk/1', value: '{"v":2}' }]);
    expect(decideOnce(view(1, [], { roles: known(newer, at) }))).toMatchObject({ for: ['once/bk/1'] });
  });

  it('has one holder of two who claim it at the same moment, 100 times', async () => {
    const winners = new Set<number>();
    for (let round = 0; round < 100; round += 1) {
      const store = new FakeRoles();
      const read = async () => known(decodeRecord(await store.list(within(1_000))), at);
      const before = await read();
      const order = round % 2 === 0 ? [1, 2] : [2, 1];
      await Promise.all(
        order.map(async (number) => {
          const decision = decideOnce(view(number, [], { roles: before }));
          if (decision.kind !== 'claim') throw new Error(decision.kind);
          const { key, value } = encode.once(decision.entry);
          await store.create(key, value, within(1_000));
        }),
      );
      const after = await read();
      const mine = [1, 2].filter((n) => decideOnce(view(n, [], { roles: after })).kind === 'mine');
      expect(mine).toHaveLength(1);
      winners.add(mine[0] ?? 0);
    }
    expect(winners.size).toBe(2);
  });
});
