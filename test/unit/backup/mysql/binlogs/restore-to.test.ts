/** Up to where a restore goes, as people write it. */
import { expect, it } from 'vitest';
import { parseTo } from '../../../../../src/backup/mysql/binlogs/to.ts';

const uuid = '68be7e6f-ffb6-11f1-b75b-02fc00000001';

it.each([
  ['latest', 'latest'],
  ['2026-12-24 08:15:00', { moment: Date.parse('2026-12-24T08:15:00Z') }],
  ['2026-12-24T08:15:00Z', { moment: Date.parse('2026-12-24T08:15:00Z') }],
  [' 0-1-4711 ', { gtid: '0-1-4711' }],
  [`${uuid.toUpperCase()}:4711`, { gtid: `${uuid}:4711` }],
  [`${uuid}:tagged:2`, { gtid: `${uuid}:tagged:2` }],
])('%s is read', (text, expected) => {
  expect(parseTo(text)).toEqual(expected);
});

it.each(['', 'newest', '2026-12-24', '0-1', '0-1-4,1-1-5', `${uuid}:1-4711`, `${uuid}:1:3`, '4711'])(
  '"%s" is not a restore target',
  (text) => {
    expect(parseTo(text)).toBeUndefined();
  },
);
