/** Declared reports and notes. */
import { expect, it } from 'vitest';
import * as z from 'zod';
import { field } from '../../../src/model/fields.ts';
import { declareNote, withNotes } from '../../../src/model/note.ts';
import { declareReport, staleAfterMs } from '../../../src/model/report.ts';
import { emptyState } from '../../../src/model/state.ts';
import { declarations } from '../../support/reference/reports.ts';

const report = declareReport('A test', {
  lag: field.number('s'),
  down: field.flag('it is down'),
  peers: field.list('who'),
  data: z.string().nullable().describe('null while unknown'),
});
const note = declareNote('<service>.test', 'A test', {
  epoch: field.number('which'),
  start: field.text('when'),
});

it('a field of the wrong type loses only itself, and unknown ones are ignored', () => {
  expect(report.decode({ lag: '3', down: true, peers: [1], data: null, constructor: 1, later: {} })).toEqual({
    lag: undefined,
    down: true,
    peers: [],
    data: null,
  });
  expect(report.hasInvalid({ services: { db: { lag: '3' } } }, 'db')).toBe(true);
  expect(report.hasInvalid({ services: { db: { lag: null, later: 1 } } }, 'db')).toBe(false);
});

it('a stale status has fields only for a reader that takes any age', () => {
  const aged = (ageMs: number) => ({ ageMs, services: { db: { lag: 3 } } });
  expect([staleAfterMs, staleAfterMs + 1].map((ms) => report.fresh(aged(ms), 'db').lag)).toEqual([
    3,
    undefined,
  ]);
  expect(report.anyAge(aged(staleAfterMs + 1), 'db').lag).toBe(3);
  expect(report.fresh(undefined, 'db')).toEqual({ down: false, peers: [] });
});

it('a writer leaves out what is undefined, and keeps null and false', () => {
  expect(report.write({ lag: null, down: false, peers: undefined })).toStrictEqual({
    lag: null,
    down: false,
  });
});

it('a misspelt field does not compile, also in a spread', () => {
  const isDown = Math.random() < 2;
  // @ts-expect-error: `dwon` is not declared
  const written = report.write({ lag: 1, ...(isDown && { dwon: true }) });
  // @ts-expect-error: a reader has only declared fields
  expect(report.decode(written).dwon).toBeUndefined();
  // @ts-expect-error: what was sent cannot be indexed
  expect(written.lag).toBe(1);
});

it('a note is read field by field or whole, and is cleared to an empty one', () => {
  const own = note('db');
  const state = withNotes(emptyState, own.write({ epoch: 2 }));
  expect(state.notes).toEqual({ 'db.test': { epoch: 2 } });
  expect([own.read(state).epoch, own.whole(state)]).toEqual([2, undefined]);
  const cleared = withNotes(state, own.clear());
  expect([own.exists(cleared), own.isEmpty(cleared), own.exists(emptyState)]).toEqual([true, true, false]);
});

it('every declared field has a meaning, and a profile has one note for each key', async () => {
  const all = await declarations();
  const unexplained = all.flatMap(({ about, fields }) =>
    Object.entries(fields).flatMap(([name, { description }]) => (description ? [] : [`${about}: ${name}`])),
  );
  expect(unexplained).toEqual([]);
  const shared = [...Map.groupBy(all, ({ key }) => key)].filter(([key, same]) => key && same.length > 1);
  expect(shared.map(([key, same]) => [key, ...same.map(({ file }) => file)])).toEqual([
    ['<service>.login', 'src/services/mysql/notes.ts', 'src/services/postgresql/notes.ts'],
  ]);
}, 60_000);
