/** What a member publishes about its comparisons, and when it runs one by itself. */
import { describe, expect, it } from 'vitest';
import type { ComparisonStatus } from '../../../../src/model/comparison.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { withNotes } from '../../../../src/model/note.ts';
import { known } from '../../../../src/model/reading.ts';
import { comparisonReport } from '../../../../src/protocol/terms/comparison-report.ts';
import { dueOf } from '../../../../src/services/mysql/comparison/desired.ts';
import {
  publishComparison,
  type Seen,
  standingOf,
} from '../../../../src/services/mysql/comparison/standing.ts';
import * as by from '../../../support/builders/mysql.ts';
import { inputOf, living, replicating, stateWith } from '../../../support/builders/mysql-stages.ts';

const hour = 3_600_000;
const stamp = (agoMs: number, epoch = 1) => ({
  epoch,
  at: by.now.wall - agoMs,
  primaryAt: by.now.wall - agoMs,
});
const differences = [{ name: 'shop.t', kind: 'rows', because: '', fingerprint: 'f' }] as const;

const seenOn = (id: string, status?: Partial<ComparisonStatus>, more: by.Seen = {}): Seen => {
  const last = { startedAt: 0, endedAt: 0 };
  return {
    ...by.observed(id, { server: by.server(id, { replication: replicating() }), ...more }),
    comparison: {
      isGrantRequested: false,
      ...(status && { status: { v: 1, server: by.serverOf(id), differences: [], last, ...status } }),
    },
  };
};

const judge = (facts: Facts, seen: Seen, options: JsonObject = {}) => {
  const standing = standingOf('mysql', facts, seen);
  if (standing === undefined) throw new Error('it has no data');
  return {
    ...comparisonReport.decode(publishComparison(facts, standing)),
    due: dueOf(inputOf(options), facts, seen, standing)?.scope,
    /** The facts of the next pass. */
    next: { ...facts, state: withNotes(facts.state, standing.notes) },
  };
};

/** i-2 has succeeded i-1. */
const roles = known(
  by.record({
    writers: [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')],
    opened: [by.openedEntry(1), by.openedEntry(2)],
  }),
  by.now,
);

describe('a difference', () => {
  const status = { differences, differed: stamp(hour) };

  it('is published while the primary is silent and the server is down', () => {
    const facts = living('i-2', { peers: [by.silent('i-1')] });
    expect(judge(facts, seenOn('i-2', status, { server: 'down' })).differingTables).toEqual(['shop.t']);
  });

  it('ends with a copy, and not with a rollback', () => {
    const markers = [{ server: 'new' }, { server: 'new', former: by.serverOf('i-2') }];
    const seen = markers.map((marker) => seenOn('i-2', status, { datadir: by.marked('i-2', marker) }));
    expect(seen.map((one) => judge(living('i-2'), one).differingTables)).toEqual([[], ['shop.t']]);
  });

  it('of a promoted replica ends once every other voter has compared itself with it', () => {
    const { doubtedSince = 0 } = judge(living('i-2', { roles }), seenOn('i-2', status));
    const primary = by.peer('i-2', {}, { doubtedSince, differingTables: ['shop.t'] });
    const asked = living('i-3', { roles, peers: [primary] });
    expect(judge(asked, seenOn('i-3')).due).toBe('all');
    const { due, comparedSince } = judge(
      asked,
      seenOn('i-3', { all: stamp(5, 2), outsideInnodb: stamp(5, 2) }),
    );
    expect(due).toBeUndefined();
    const answering = (id: string) => by.peer(id, {}, JSON.parse(JSON.stringify({ comparedSince })));
    const reportWith = (peers: Facts['peers']) =>
      judge(judge(living('i-2', { roles, peers }), seenOn('i-2', status)).next, seenOn('i-2', status));
    expect(reportWith([by.silent('i-1'), answering('i-3')]).differingTables).toEqual(['shop.t']);
    expect(reportWith([answering('i-1'), answering('i-3')]).differingTables).toEqual([]);
  });
});

it('holds an equality after a change of primary only if the new one was equal too', () => {
  const equalAtWith = (published: JsonObject) =>
    judge(
      living('i-3', { roles, peers: [by.peer('i-2', {}, published)] }),
      seenOn('i-3', { equal: stamp(hour) }),
    ).equalAt;
  expect(equalAtWith({})).toBeUndefined();
  expect(equalAtWith({ equalAt: 1, comparedWith: by.serverOf('i-1') })).toBe(stamp(hour).at);
});

describe('a primary that has ended', () => {
  const notes = {
    'mysql.opening': { epoch: 1, start: 'start-0', phase: 'open' },
    'mysql.unattached': { epoch: 1, incarnation: 'inc-1' },
  };
  const back = living('i-1', { roles, state: stateWith({ notes }) });
  const having = (count: number, status?: Partial<ComparisonStatus>): Seen => ({
    ...seenOn('i-1', status),
    contents: { tables: { nonTransactional: { count, first: [] }, keyless: { count: 0, first: [] } } },
  });

  it('is fit at once with InnoDB alone, and while it is the same start', () => {
    expect(judge(back, having(0))).toMatchObject({ awaitsComparison: false, due: undefined });
    expect(
      judge(back, { ...having(1), unit: known(by.unit({ invocation: 'start-0' }), by.now) }).awaitsComparison,
    ).toBe(false);
  });

  it('awaits a comparison of its other tables, also after it has begun to replicate', () => {
    const first = judge(back, having(1));
    expect(first.awaitsComparison).toBe(true);
    const attached = { ...first.next, state: withNotes(first.next.state, { 'mysql.unattached': {} }) };
    const earlier = { equal: stamp(hour), outsideInnodb: stamp(hour) };
    const { awaitsComparison, equalAt, due } = judge(attached, seenOn('i-1', earlier));
    expect([awaitsComparison, equalAt, due]).toEqual([true, undefined, 'outside-innodb']);
    expect(judge(attached, having(1, { outsideInnodb: stamp(-5, 2) }))).toMatchObject({
      awaitsComparison: false,
      due: undefined,
    });
  });

  it('has the replicas compare themselves if it stays the primary', () => {
    const { doubtedSince = 0 } = judge(living('i-1', { state: back.state }), having(1));
    const facts = living('i-2', { peers: [by.peer('i-1', {}, { doubtedSince })] });
    const dueAfter = (agoMs: number) => judge(facts, seenOn('i-2', { outsideInnodb: stamp(agoMs) })).due;
    expect([dueAfter(5), dueAfter(-5)]).toEqual(['outside-innodb', undefined]);
  });
});

describe('the option compare', () => {
  const dueWith = (status: Partial<ComparisonStatus>, more: by.Seen = {}) =>
    judge(living('i-2'), seenOn('i-2', status, more), { compare: { every: '2h' } }).due;

  it('counts from the last run that reached its end', () => {
    expect([1, 3].map((hours) => dueWith({ ranThroughAt: stamp(hours * hour).at }))).toEqual([
      undefined,
      'all',
    ]);
  });

  it('rests after a run that failed, and leaves a stopped or delayed replica alone', () => {
    const failed = (agoMs: number) => ({
      last: { startedAt: stamp(agoMs).at, endedAt: stamp(agoMs).at, leftOut: 'lost' },
    });
    expect([dueWith(failed(1_000)), dueWith(failed(hour))]).toEqual([undefined, 'all']);
    for (const state of [{ sql: 'stopped' }, { delaySeconds: 3_600 }] as const)
      expect(dueWith({}, { server: by.server('i-2', { replication: replicating(state) }) })).toBeUndefined();
  });

  it('refuses an interval under an hour', () => {
    expect(() => inputOf({ compare: { every: '5m' } })).toThrow('at least 1h');
  });
});
