/** An instance for tests of the operator's side. */
import type { Host } from '../../../src/fleet/hosts.ts';

export const instance = (n: number, tags: Readonly<Record<string, string>> = {}, zone = 'a'): Host => ({
  id: `i-${String(n).padStart(17, '0')}`,
  label: `host-${n}`,
  state: 'running',
  address: undefined,
  image: undefined,
  zone,
  tags: new Map(Object.entries(tags)),
});
