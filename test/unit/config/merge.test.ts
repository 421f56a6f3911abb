import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseConfigDocument } from '../../../src/config/document.ts';
import { mergeDocuments, placeOf } from '../../../src/config/merge.ts';
import { leavesOf, showPath, valueAt, withValueAt } from '../../../src/config/path.ts';
import { showOrigin } from '../../../src/config/problem.ts';
import type { Json } from '../../../src/model/json.ts';

const merge = (...texts: readonly string[]) =>
  mergeDocuments(texts.map((text, i) => parseConfigDocument({ path: `${i + 1}.yaml`, text })));

const originsOf = (...texts: readonly string[]) => {
  const merged = merge(...texts);
  return Object.fromEntries(
    leavesOf(merged.raw).map(({ path }) => {
      const at = placeOf(merged.places, path, 'value');
      return [showPath(path), at === undefined ? 'nobody' : showOrigin(at)];
    }),
  );
};

describe('files merged in order', () => {
  it('add up key by key, and the later wins', () => {
    expect(merge('a: {b: 1, c: 2}\nd: 3\n', 'a: {c: 4, e: 5}\n').raw).toEqual({
      a: { b: 1, c: 4, e: 5 },
      d: 3,
    });
  });

  it('know who set each leaf', () => {
    expect(originsOf('a: {b: 1, c: 2}\nd: 3\n', 'a: {c: 4, e: 5}\n')).toEqual({
      'a.b': '1.yaml:1:8',
      'a.c': '2.yaml:1:8',
      'a.e': '2.yaml:1:14',
      d: '1.yaml:2:4',
    });
  });

  it('replace a list as a whole, with the places of the later one', () => {
    expect(merge('a: [1, 2, 3]\n', 'a: [4]\n').raw).toEqual({ a: [4] });
    expect(originsOf('a: [1, 2, 3]\n', '\na: [4]\n')).toEqual({ 'a[0]': '2.yaml:2:5' });
    expect(merge('a: [1, 2, 3]\n', 'a: [4]\n').places.has('a[2]')).toBe(false);
  });

  it('let a scalar replace a mapping and a mapping a scalar', () => {
    expect(merge('a: {b: 1}\n', 'a: 2\n').raw).toEqual({ a: 2 });
    expect(merge('a: {b: 1}\n', 'a: 2\n').places.has('a.b')).toBe(false);
    expect(originsOf('a: 2\n', 'a: {b: 1}\n')).toEqual({ 'a.b': '2.yaml:1:8' });
  });

  it('keep a mapping under a key with nothing behind it, at any depth', () => {
    for (const empty of ['a:\n', 'a: {}\n', 'a: null\n', 'a:\n  b:\n']) {
      expect(merge('a: {b: {c: 1}}\n', empty).raw).toEqual({ a: { b: { c: 1 } } });
      expect(originsOf('a: {b: {c: 1}}\n', empty)).toEqual({ 'a.b.c': '1.yaml:1:12' });
    }
    expect(merge('a:\n', 'a: {b: 1}\n').raw).toEqual({ a: { b: 1 } });
    expect(merge('a: {b: 1}\n', 'a: {b: null}\n').raw).toEqual({ a: { b: null } });
  });

  it('keep the order in which keys first stood', () => {
    expect(Object.keys(merge('z: 1\na: 1\n', 'm: 1\nz: 2\n').raw)).toEqual(['z', 'a', 'm']);
  });

  it('leave out a file that is no mapping', () => {
    expect(merge('a: 1\n', '- x\n').raw).toEqual({ a: 1 });
  });
});

describe('the place of a problem', () => {
  it('is that of the nearest part around a key that nobody wrote', () => {
    const { places } = merge('a:\n  b: {c: 1}\n');
    expect(placeOf(places, ['a', 'b', 'x', 'y'], 'value')).toEqual({ file: '1.yaml', line: 2, column: 3 });
    expect(placeOf(places, ['nobody'], 'value')).toBeUndefined();
  });

  it('is the key or the value, as asked', () => {
    const { places } = merge('a: 1\n');
    expect(placeOf(places, ['a'], 'key')?.column).toBe(1);
    expect(placeOf(places, ['a'], 'value')?.column).toBe(4);
  });
});

describe('a path', () => {
  it('is shown as people write it', () => {
    expect(showPath(['services', 'mysql', 'options', 'a.b', 0, 'c-d'])).toBe(
      'services.mysql.options["a.b"][0].c-d',
    );
    expect(showPath([])).toBe('');
  });

  it('reads and replaces what stands there, and own keys only', () => {
    const value = { a: [{ b: 1 }, 2] };
    expect(valueAt(value, ['a', 0, 'b'])).toBe(1);
    expect(valueAt(value, ['a', 'length'])).toBeUndefined();
    expect(valueAt(value, ['constructor'])).toBeUndefined();
    expect(valueAt(value, ['a', 1, 'x'])).toBeUndefined();
    expect(withValueAt(value, ['a', 0, 'b'], 'new')).toEqual({ a: [{ b: 'new' }, 2] });
    expect(value).toEqual({ a: [{ b: 1 }, 2] });
  });

  it('leads back to every leaf that was found', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), (json) => {
        const value = json as Json;
        for (const leaf of leavesOf(value)) expect(valueAt(value, leaf.path)).toEqual(leaf.value);
      }),
    );
  });
});
