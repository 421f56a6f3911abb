import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { validateTyped } from '../../../src/config/typed.ts';
import { duration } from '../../../src/config/values.ts';
import type { Json } from '../../../src/model/json.ts';

const schema = z.strictObject({
  count: z.int().min(1).optional(),
  on: z.boolean().optional(),
  name: z.string().optional(),
  mode: z.enum(['a', 'b']).optional(),
  wait: duration().optional(),
  list: z.array(z.number()).optional(),
});

const validate = (value: Json, whole: readonly string[], offline: boolean) =>
  validateTyped(schema, value, { base: ['x'], whole: new Set(whole), offline });

describe('a value with resolved references', () => {
  it.each<readonly [Json, string, Json]>([
    [{ count: '3' }, 'x.count', { count: 3 }],
    [{ on: 'true' }, 'x.on', { on: true }],
    [{ on: ' false ' }, 'x.on', { on: false }],
    [{ name: 5 }, 'x.name', { name: '5' }],
    [{ list: ['1', 2] }, 'x.list[0]', { list: [1, 2] }],
  ])('%j gets the type that its key wants', (value, path, typed) => {
    const result = validate(value, [path], false);
    expect(result.problems).toEqual([]);
    expect(result.value).toEqual(typed);
  });

  it.each<readonly [Json, string]>([
    [{ count: '0x3' }, 'expected a number, found the text "0x3"'],
    [{ on: '1' }, 'expected true or false, found the text "1"'],
    [{ name: 5 }, 'expected text, found the number 5: put it in quotes'],
  ])('%j that a person wrote stays a mistake', (value, message) => {
    expect(validate(value, [], false).problems.map((p) => p.message)).toEqual([message]);
    expect(validate(value, [], true).problems.map((p) => p.message)).toEqual([message]);
  });

  it.each<readonly [Json, string]>([
    [{ count: 'many' }, 'x.count'],
    [{ count: '' }, 'x.count'],
    [{ on: 'yes' }, 'x.on'],
    [{ mode: 'c' }, 'x.mode'],
    [{ wait: '30' }, 'x.wait'],
    [{ count: '0' }, 'x.count'],
  ])('%j is refused when the fact does not fit', (value, path) => {
    const { output, problems } = validate(value, [path], false);
    expect(output).toBeUndefined();
    expect(problems).toHaveLength(1);
    expect(problems[0]).toMatchObject({ part: 'value', path: ['x', ...Object.keys(value as object)] });
  });

  it('gets something that fits where only a placeholder is known', () => {
    const value = { count: 'placeholder', on: 'placeholder', mode: 'placeholder', wait: 'placeholder' };
    const whole = Object.keys(value).map((k) => `x.${k}`);
    expect(validate(value, whole, true)).toMatchObject({
      problems: [],
      output: { count: 1, on: false, mode: 'a', wait: 3_600_000 },
    });
  });

  it('keeps unknown keys a mistake, with what is known here', () => {
    const { problems } = validate({ cuont: 1, zzz: 2 }, [], true);
    expect(problems).toEqual([
      { path: ['x', 'cuont'], part: 'key', message: 'unknown key, did you mean "count"?' },
      {
        path: ['x', 'zzz'],
        part: 'key',
        message: 'unknown key: known here are count, on, name, mode, wait, list',
      },
    ]);
  });

  it('is never changed where it is right already', async () => {
    const right = fc.record(
      {
        count: fc.integer({ min: 1 }),
        on: fc.boolean(),
        name: fc.string(),
        mode: fc.constantFrom('a', 'b'),
        wait: fc.constantFrom('1s', '5m'),
      },
      { requiredKeys: [] },
    );
    await fc.assert(
      fc.property(right, fc.boolean(), (value, offline) => {
        const result = validate(
          value,
          Object.keys(value).map((k) => `x.${k}`),
          offline,
        );
        expect(result.problems).toEqual([]);
        expect(result.value).toEqual(value);
      }),
    );
  });
});
