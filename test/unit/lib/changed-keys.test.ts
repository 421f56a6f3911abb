import { expect, it } from 'vitest';
import { changedKeys } from '../../../src/lib/changed-keys.ts';

it('names what was changed, added and removed, and no comment or value', () => {
  const before = '# a=1\nsame=1\nchanged=1\ngone = 1\ntwice=1\ntwice=2\n';
  expect(changedKeys(before, '# a=2\nsame=1\nchanged=secret\nnew.key=1\ntwice=2\n')).toEqual([
    'changed',
    'new.key',
    'gone',
  ]);
});
