/** An image that could not open the hosts' data is refused before the first host. */
import { expect, it } from 'vitest';
import { imageObjections, rootObjections, tagObjections } from '../../../src/fleet/image/objections.ts';

const own = {
  'hostkeel:server': 'postgresql-17',
  'hostkeel:collation': 'glibc-2.41 icu-76',
  'hostkeel:release': '0.5.0',
};
const root = { architecture: 'x86_64', gib: 16 };
const fitting = {
  ...root,
  id: 'ami-1',
  name: 'postgresql',
  created: '2027-01-01T00:00:00Z',
  state: 'available',
  owner: '123456789012',
  region: 'eu-west-1',
  tags: { ...own, 'hostkeel:release': '0.5.1' } as { [name: string]: string },
};

const reasonsAgainst = (image: typeof fitting): readonly string[] =>
  [
    ...imageObjections(image.id, image, image.region),
    ...tagObjections(image, own),
    ...rootObjections(image, root),
  ].map(({ because }) => because);

it('takes an image with the same server and a newer agent', () => {
  expect(reasonsAgainst(fitting)).toEqual([]);
});

it.each<[Partial<typeof fitting>, string]>([
  [{ tags: {} }, 'has no tag hostkeel:server'],
  [{ tags: { ...own, 'hostkeel:server': 'postgresql-18' } }, 'has postgresql-18'],
  [{ tags: { ...own, 'hostkeel:collation': 'glibc-2.42 icu-76' } }, 'has glibc-2.42'],
  [{ state: 'pending' }, 'is pending'],
  [{ architecture: 'arm64' }, 'is for arm64'],
  [{ gib: 15 }, 'has 15 GiB'],
])('refuses one with %j', (difference, reason) => {
  expect(reasonsAgainst({ ...fitting, ...difference })).toContainEqual(expect.stringContaining(reason));
});
