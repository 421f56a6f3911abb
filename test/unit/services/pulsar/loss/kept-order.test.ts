/** Which kept volumes a bookie may run from. */
import { expect, it } from 'vitest';
import type { Cookie } from '../../../../../src/services/pulsar/bookkeeper/cookie.ts';
import { parseOrder } from '../../../../../src/services/pulsar/bookkeeper/kept/order.ts';
import { registryOf, registryPaths } from '../../../../../src/services/pulsar/bookkeeper/registry.ts';
import { type KeptDirectory, orderOf } from '../../../../../src/services/pulsar/loss/kept-order.ts';
import { cookie, initialised, register } from '../../../../support/builders/bookkeeper.ts';
import { readerOf } from '../../../../support/builders/ledgers.ts';

const registry = registryOf(await readerOf(register(initialised(), 2, 3))(registryPaths()));
const kept = (of: Cookie, ...sources: readonly string[]): readonly KeptDirectory[] =>
  sources.map((given) => {
    const [source = '', path] = given.split('=').toReversed();
    return { source, path, cookie: of, isJournal: source === '/mnt/j' };
  });
const wide = cookie(3, { directories: ['/a', '/b', '/j'] });

it('puts each directory at its former place, in the order of the cookie', () => {
  const order = orderOf(kept(wide, '/b=/mnt/1', '/mnt/j', '/a=/mnt/2', '/mnt/j'), registry, 3182);
  expect(parseOrder(JSON.stringify(order))).toMatchObject({
    journal: [{ path: '/j', source: '/mnt/j' }],
    ledgers: [
      { path: '/a', source: '/mnt/2' },
      { path: '/b', source: '/mnt/1' },
    ],
  });
});

it.each([
  ['which these volumes lack', kept(cookie(3), '/mnt/1')],
  ['not clear which directory was /a', kept(wide, '/mnt/1', '/mnt/2', '/mnt/j')],
  ['another cluster', kept(cookie(3, { cluster: 'other' }), '/mnt/1', '/mnt/j')],
  ['is decommissioned', kept(cookie(9), '/mnt/1', '/mnt/j')],
  ['333 and bookie-222', [...kept(cookie(3), '/mnt/1'), ...kept(cookie(2), '/mnt/j')]],
  ['has characters', kept(cookie(3), '/mnt/old disk', '/mnt/j')],
])('refuses with "%s"', (message, found) => {
  expect(() => orderOf(found, registry, 3182)).toThrow(message);
});
