/** Whose data a MySQL server takes. */
import { describe, expect, it } from 'vitest';
import { cloneRefusal, openRefusal } from '../../../../../../src/backup/mysql/servers/mysql/versions.ts';

describe('a copy of MySQL', () => {
  it.each([
    ['8.0.33', '8.0.33-0ubuntu0.22.04.2 for Linux on x86_64 ((Ubuntu))'],
    ['8.0.36-28', '8.0.36'],
    ['8.0.37', '8.0.42'],
    ['8.4.2', '8.4.5'],
    ['8.4.5', '8.4.2'],
    ['9.7.4-2', '9.7.1'],
  ])('of %s is taken by %s', (theirs, own) => {
    expect(cloneRefusal(theirs, own)).toBeUndefined();
  });

  it.each([
    [
      '8.0.42',
      '8.4.2',
      'the source server is 8.0.42, and this host has 8.4.2: data can be copied only within one release series',
    ],
    ['9.7.4', '9.6.0', 'data can be copied only within one release series'],
    ['8.0.36', '8.0.37', 'before 8.0.37 both have to be the same'],
    ['8.0.26', '8.0.27', 'before 8.0.37 both have to be the same'],
    ['8.0.42', '8.0.41', '8.0 does not open data of a later release'],
  ])('of %s is refused by %s', (theirs, own, why) => {
    expect(cloneRefusal(theirs, own)?.message).toContain(why);
  });
});

describe('a backup of MySQL', () => {
  it.each([
    ['8.0.26', '8.0.42'],
    ['8.0.42', '8.4.2'],
    ['8.4.5', '8.4.2 for Linux on x86_64'],
    ['9.7.1-1', '9.7.1'],
  ])('of %s is opened by %s', (theirs, own) => {
    expect(openRefusal(theirs, own)).toBeUndefined();
  });

  it.each([
    [
      '8.4.2',
      '8.0.42',
      'the source server was MySQL 8.4.2, and this host has MySQL 8.0.42: only a server of the same',
    ],
    ['8.0.42', '8.0.41', '8.0 does not open data of a later release'],
    ['10.11.2', '10.11.19-MariaDB', 'this host has MariaDB 10.11.19'],
  ])('of %s is refused by %s', (theirs, own, why) => {
    expect(openRefusal(theirs, own)?.message).toContain(why);
  });
});
