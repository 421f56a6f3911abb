/** A long record is read once, and then only what is new in it. */

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ProviderError, type ProviderFault } from '../../../../src/model/errors.ts';
import { type RecordCopy, recordCopy } from '../../../../src/providers/role-store/copy.ts';
import { IncrementalReader, pageSize } from '../../../../src/providers/role-store/incremental.ts';
import { within } from '../../../support/contract/limits.ts';

const epochs = (count: number): string[] =>
  Array.from({ length: count }, (_, n) => [`writer/${n + 1}`, `opened/${n + 1}`]).flat();

const storeOf = (keys: string[], copy?: RecordCopy, value = 'x') => {
  const seen = {
    calls: 0,
    mono: 0,
    callsLeft: Number.POSITIVE_INFINITY,
    fault: 'throttled' as ProviderFault,
    deniesNames: false,
  };
  const entries = (found: readonly string[]) => {
    seen.calls += 1;
    if (seen.callsLeft-- <= 0) throw new ProviderError(seen.fault, 'Rate exceeded', '');
    return found.map((key) => ({ key, value }));
  };
  const reader = new IncrementalReader(
    () => ({
      where: 'the store',
      page: async (token = '0') => {
        const next = Number(token) + pageSize;
        return {
          items: entries(keys.slice(Number(token), next)),
          next: next < keys.length ? String(next) : undefined,
        };
      },
      named: async (names) => {
        expect(names.length).toBeLessThanOrEqual(pageSize);
        if (seen.deniesNames) throw new ProviderError('denied', 'not authorized', '');
        return entries(names.filter((name) => keys.includes(name)));
      },
    }),
    () => seen.mono,
    copy,
  );
  const list = async () => (await reader.list(within(60_000))).map(({ key }) => key);
  return { seen, reader, list };
};

it('makes as many calls for a failover with 5,000 entries as with 20', async () => {
  const callsWith = async (count: number): Promise<number> => {
    const keys = epochs(count);
    const { seen, list } = storeOf(keys);
    await list();
    seen.calls = 0;
    for (const added of [[], [`writer/${count + 1}`], [], [`opened/${count + 1}`], []]) {
      keys.push(...added);
      expect(await list()).toEqual(keys.toSorted());
    }
    return seen.calls;
  };
  expect([await callsWith(10), await callsWith(2_500)]).toEqual([7, 7]);
});

it('goes on with a first reading that was throttled, answers nothing before it is whole, and has what came meanwhile', async () => {
  const keys = epochs(50);
  const { seen, list } = storeOf(keys);
  seen.callsLeft = 6;
  await expect(list()).rejects.toThrow('Rate exceeded');
  keys.unshift('voters/1');
  seen.callsLeft = 7;
  expect(await list()).toEqual(keys.toSorted());
});

it('finds unpredictable keys by reading a page a minute, and then reads the record in full', async () => {
  const keys = epochs(10);
  const { seen, list } = storeOf(keys);
  await list();
  keys.push('of-a-later-release/1');
  for (let minute = 0; minute < 3; minute += 1) {
    expect(await list()).toHaveLength(20);
    seen.mono += 60_000;
  }
  expect(await list()).toHaveLength(21);
  keys.push('of-a-later-release/2');
  expect(await list()).toHaveLength(22);
});

it('answers what it has read by name when only the page of that minute fails', async () => {
  const keys = epochs(50);
  const { seen, list } = storeOf(keys);
  await list();
  Object.assign(seen, { calls: 0, callsLeft: 1, mono: 60_000 });
  expect([await list(), seen.calls]).toEqual([keys.toSorted(), 2]);
});

it('asks by name again as soon as credentials work that had failed', async () => {
  const { seen, list } = storeOf(epochs(50));
  await list();
  Object.assign(seen, { callsLeft: 0, fault: 'denied' });
  await expect(list()).rejects.toMatchObject({ fault: 'denied' });
  seen.callsLeft = 1;
  expect(await list()).toHaveLength(100);
});

it('asks at once for an entry that a create has met', async () => {
  const keys = epochs(10);
  const { reader, list } = storeOf(keys);
  await list();
  keys.push('server-id/40');
  reader.expect('server-id/40');
  expect(await list()).toContain('server-id/40');
});

it("finds an old primary's report within a few reads, and keeps reading by name", async () => {
  const keys = epochs(30);
  const { seen, list } = storeOf(keys);
  await list();
  keys.push('returned/30');
  for (let n = 0; n < 2; n += 1) await list();
  seen.calls = 0;
  expect([await list(), seen.calls]).toEqual([keys.toSorted(), 1]);
});

it('has each entry of any history at the next reading, and one that comes out of order a few later', async () => {
  const ends = { writer: 'opened', ticket: 'ticket-done', pause: 'pause-lifted' } as const;
  const event = fc.tuple(fc.constantFrom('writer', 'ticket', 'pause', 'voters', 'server-id'), fc.nat(6));
  await fc.assert(
    fc.property(fc.array(event, { maxLength: 25 }), async (events) => {
      const keys = epochs(10);
      const top: Record<string, number> = { writer: 10 };
      const { list } = storeOf(keys);
      await list();
      for (const [kind, gap] of events) {
        const skipped = kind === 'server-id' ? gap : 0;
        top[kind] = (top[kind] ?? 0) + 1 + skipped;
        keys.push(`${kind}/${top[kind]}`);
        if (kind !== 'voters' && kind !== 'server-id') keys.push(`${ends[kind]}/${top[kind]}`);
        if (skipped > 0) for (let n = 0; n < 3; n += 1) await list();
        expect(await list()).toEqual(keys.toSorted());
      }
    }),
  );
});

const pulsar = (tickets: number): string[] => [
  'voters/1',
  'once/bookkeeper/1',
  ...[1, 2, 3].map((slot) => `slots/zookeeper/${slot}/1`),
  ...Array.from({ length: tickets }, (_, n) => [`ticket/${n + 1}`, `ticket-done/${n + 1}`]).flat(),
];

describe('the record of a Pulsar cluster', () => {
  it.each([10, 2_500])('is read by two calls after %i restarts', async (tickets) => {
    const { seen, list } = storeOf(pulsar(tickets));
    await list();
    seen.calls = 0;
    await list();
    expect(seen.calls).toBe(2);
  });

  it('has each new holder, further server and ticket at the next reading', async () => {
    const series = fc.oneof(
      fc.integer({ min: 1, max: 7 }).map((slot) => `slots/zookeeper/${slot}`),
      fc.constantFrom('once/bookkeeper', 'ticket'),
    );
    await fc.assert(
      fc.property(fc.array(fc.array(series, { maxLength: 4 }), { maxLength: 12 }), async (passes) => {
        const keys = pulsar(10);
        const count = (kind: string) => keys.filter((key) => key.startsWith(`${kind}/`)).length;
        const { list } = storeOf(keys);
        await list();
        for (const added of passes) {
          for (const kind of added) {
            // An ensemble grows by one server at a time.
            const before = kind.replace(/[2-7]$/, (slot) => String(Number(slot) - 1));
            if (count(before) > 0) keys.push(`${kind}/${count(kind) + 1}`);
          }
          expect(await list()).toEqual(keys.toSorted());
        }
      }),
    );
  });

  it('has a slot that was taken out of its order at the next reading', async () => {
    const keys = pulsar(10);
    const { list } = storeOf(keys);
    await list();
    keys.push('slots/zookeeper/7/1');
    expect(await list()).toEqual(keys.toSorted());
  });
});

describe('an agent that restarts', () => {
  let folder: string;
  const copyOf = (prefix: string, writes = true): RecordCopy =>
    recordCopy({ path: join(folder, 'record.json'), writes }, { prefix, provider: 'ssm', boot: 'b1' });
  const callsFor = async (keys: string[], copy: RecordCopy, value?: string): Promise<number> => {
    const { seen, list } = storeOf(keys, copy, value);
    expect(await list()).toEqual(keys.toSorted());
    await copy.save(keys.map((key) => ({ key, value: value ?? 'x' })));
    return seen.calls;
  };
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'hostkeel-record-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('reads only what came since its copy', async () => {
    expect(await callsFor(epochs(500), copyOf('/a'))).toBe(100);
    expect(await callsFor(epochs(501), copyOf('/a'))).toBe(4);
  });

  it('does so in a cluster without a primary, too', async () => {
    expect(await callsFor(pulsar(500), copyOf('/a'))).toBe(101);
    expect(await callsFor(pulsar(500), copyOf('/a'))).toBe(3);
  });

  it('takes no copy that is damaged, of another record, or of one that was deleted', async () => {
    await callsFor(epochs(60), copyOf('/a'));
    expect(await callsFor(epochs(60), copyOf('/b', false))).toBe(12);
    expect(await callsFor(epochs(2), copyOf('/a', false))).toBe(2);
    expect(await callsFor(epochs(60), copyOf('/a', false), 'begun anew')).toBe(13);
    writeFileSync(join(folder, 'record.json'), '{"v":1,"prefix":"/a","entries":[null]}');
    expect(await callsFor(epochs(60), copyOf('/a', false))).toBe(12);
  });

  it('reads all pages if its policy does not let it confirm its copy by name', async () => {
    const keys = epochs(60);
    await callsFor(keys, copyOf('/a'));
    const { seen, list } = storeOf(keys, copyOf('/a', false), 'begun anew');
    seen.deniesNames = true;
    expect([await list(), seen.calls]).toEqual([keys.toSorted(), 12]);
  });

  it('keeps no copy after a read-only command', async () => {
    await callsFor(epochs(60), copyOf('/a', false));
    expect(readdirSync(folder)).toEqual([]);
  });
});
