/** What the overview says of a standby's source. */
import { expect, it } from 'vitest';
import { followingText } from '../../../src/status/overview/source.ts';

it.for([
  [{ lagSeconds: 0 }, 'follows db (0 s behind)'],
  [{ copying: true }, 'copies the data of db'],
  [{}, 'receives nothing from db'],
] as const)('a standby with %j %s', ([status, said]) => {
  expect(followingText({ host: 'db', ...status })).toBe(`is read-only and ${said}`);
});
