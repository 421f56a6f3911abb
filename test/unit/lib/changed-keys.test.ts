import { expect, it } from 'vitest';
import { changedKeys, isKeyFile } from '../../../src/lib/changed-keys.ts';

it('names what was changed, added and removed, and no comment or value', () => {
  const before = '# a=1\nsame=1\nchanged=1\ngone = 1\ntwice=1\ntwice=2\n';
  expect(changedKeys(before, '# a=2\nsame=1\nchanged=secret\nnew.key=1\ntwice=2\n')).toEqual([
    'changed',
    'new.key',
    'gone',
  ]);
});

it('tells files of keys from files of settings', () => {
  const paths = [
    '/c/key.pem',
    '/c/token-2.key',
    '/c/token',
    '/c/client.token',
    '/c/broker.conf',
    '/c/monkey',
  ];
  expect(paths.filter((path) => !isKeyFile(path))).toEqual(['/c/broker.conf', '/c/monkey']);
});
