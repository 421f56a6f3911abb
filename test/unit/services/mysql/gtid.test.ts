/** Sets of GTIDs are compared as the servers themselves would. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { withNext } from '../../../../src/backup/mysql/servers/mysql/executed.ts';
import {
  countSet,
  formatSet,
  type GtidSet,
  parseGtidSet,
  subtractSets,
} from '../../../../src/lib/gtid-set.ts';
import {
  beyond,
  countBehind,
  nameBeyond,
  parseBinlogState,
} from '../../../../src/services/mysql/gtid/mariadb-state.ts';

const a = '3e11fa47-71ca-11e1-9e33-c80aa9429562';
const b = '4e11fa47-71ca-11e1-9e33-c80aa9429562';

const parsed = (text: string): GtidSet => {
  const set = parseGtidSet(text);
  if (set === undefined) throw new Error(`not a set: ${text}`);
  return set;
};

/** A set as plain members, `uuid:number`: what the intervals stand for. */
const members = (set: GtidSet): ReadonlySet<string> =>
  new Set(
    [...set].flatMap(([source, intervals]) =>
      intervals.flatMap(([from, to]) =>
        Array.from({ length: to - from + 1 }, (_, i) => `${source}:${from + i}`),
      ),
    ),
  );

const sets = fc
  .array(fc.tuple(fc.constantFrom(a, b, `${a}:tag`), fc.integer({ min: 1, max: 30 }), fc.nat(8)), {
    maxLength: 6,
  })
  .map((parts) => parsed(parts.map(([source, from, more]) => `${source}:${from}-${from + more}`).join(',')));

describe('a GTID set of MySQL', () => {
  it('is read with white space, several intervals, upper case and tags', () => {
    expect(formatSet(parsed(`${b}:7, \n${a.toUpperCase()}:1-3:5`))).toBe(`${a}:1-3:5,${b}:7`);
    expect(formatSet(parsed(`${a}:1-2:3-4:tag:9`))).toBe(`${a}:1-4,${a}:tag:9`);
  });

  it('is empty when nothing was executed, and nothing when it is no set', () => {
    expect(parsed('').size).toBe(0);
    for (const text of ['x', `${a}`, `${a}:0`, `${a}:5-3`, `${a}:1-`, '0-1-5']) {
      expect(parseGtidSet(text), text).toBeUndefined();
    }
  });

  it('has one more number where that belongs, and none twice', async () => {
    const one = fc.property(sets, fc.integer({ min: 1, max: 45 }), (set, number) => {
      const before = { number: countSet(set), set };
      const next = withNext(before, a, number);
      const wanted = parsed([formatSet(set), `${a}:${number}`].filter(Boolean).join(','));
      expect([next.number, formatSet(next.set)]).toEqual([countSet(wanted), formatSet(wanted)]);
    });
    await fc.assert(one);
  });

  it('survives being written and read', async () => {
    await fc.assert(
      fc.property(sets, (set) => {
        expect(parsed(formatSet(set))).toEqual(set);
      }),
    );
  });

  it('is subtracted member by member', async () => {
    await fc.assert(
      fc.property(sets, sets, (own, other) => {
        const rest = [...members(own)].filter((one) => !members(other).has(one));
        const difference = subtractSets(own, other);
        expect([...members(difference)].toSorted()).toEqual(rest.toSorted());
        expect(countSet(difference)).toBe(rest.length);
      }),
    );
  });
});

const state = (text: string) => {
  const found = parseBinlogState(text);
  if (found === undefined) throw new Error(`not a state: ${text}`);
  return found;
};

describe("MariaDB's binary log state", () => {
  it('is beyond another where a server wrote more in a domain', () => {
    expect(beyond(state('0-1-5,0-2-9'), state('0-1-7,0-2-8'))).toEqual(['0-2-9']);
    expect(beyond(state('0-3-1'), state('0-1-7'))).toEqual(['0-3-1']);
    expect(beyond(state(''), state('0-1-7'))).toEqual([]);
  });

  it('is behind by the highest of each domain, whoever wrote it', () => {
    expect(countBehind(state('0-1-5'), state('0-1-5,0-2-9,1-1-2'))).toBe(6);
    expect(countBehind(state('0-2-9'), state('0-1-5'))).toBe(0);
  });

  it('is nothing when it is no list of GTIDs', () => {
    for (const text of ['0-1', 'x', `${a}:1`, '0-1-5,']) expect(parseBinlogState(text), text).toBeUndefined();
  });

  it('is never beyond itself, and beyond nothing exactly when it is contained', async () => {
    const states = fc
      .array(fc.tuple(fc.nat(1), fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 9 })), {
        maxLength: 6,
      })
      .map((parts) => state(parts.map((p) => p.join('-')).join(',')));
    await fc.assert(
      fc.property(states, states, (own, other) => {
        expect(beyond(own, own)).toEqual([]);
        const contained = [...own].every(([key, n]) => n <= (other.get(key) ?? 0));
        expect(beyond(own, other).length === 0).toBe(contained);
      }),
    );
  });
});

describe('what a MariaDB server has beyond another', () => {
  const names = (own: string, other: string): string =>
    beyond(state(own), state(other))
      .map((last) => nameBeyond(last, state(own), state(other)))
      .join('; ');

  it('is counted from the last transaction that both have', () => {
    expect(names('0-1-345', '0-1-295,0-2-400')).toBe('0-1-296 to 0-1-345 (50 transactions)');
    expect(names('0-1-345,0-2-300', '0-1-100,0-2-310')).toBe('0-1-301 to 0-1-345 (45 transactions)');
    expect(names('0-1-600,0-3-601,1-1-9', '0-1-650,1-1-7')).toBe('0-3-601; 1-1-8 to 1-1-9 (2 transactions)');
  });

  it('has only a bound where the two states do not tell how much it is', () => {
    // Where its numbers began, which of the two wrote them, and what was skipped by hand.
    expect(names('1-3-8', '0-1-9')).toBe('1-3-8 and up to 7 before it');
    expect(names('0-1-20,0-3-30', '0-1-10')).toBe(
      '0-1-20 and up to 9 before it; 0-3-30 and up to 19 before it',
    );
    expect(names('0-1-602,0-3-601', '0-1-602')).toBe('0-3-601 and up to 600 before it');
  });

  it('is never counted wrongly, whoever wrote since they diverged', async () => {
    const servers = fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 8 });
    const stateOf = (history: readonly number[]) =>
      new Map(history.map((server, i) => [`0-${server}`, i + 1] as const));
    await fc.assert(
      fc.property(servers, servers, servers, (before, lost, since) => {
        // Who wrote on after they parted wrote on one side only.
        const own = [...before, ...lost];
        const other = [...before, ...since.filter((server) => !lost.includes(server))];
        for (const last of beyond(stateOf(own), stateOf(other))) {
          const count = lost.filter((server) => last.startsWith(`0-${server}-`)).length;
          const name = nameBeyond(last, stateOf(own), stateOf(other));
          const [, exact, more] = /(?:\((\d+) transactions\)|up to (\d+) before it)$/.exec(name) ?? [];
          if (more === undefined) expect(Number(exact ?? 1), name).toBe(count);
          else expect(Number(more) + 1, name).toBeGreaterThanOrEqual(count);
        }
      }),
    );
  });
});
