/** The cluster has formed with an older Pulsar, which its hosts downloaded. */
import { describe, expect, it } from 'vitest';
import { ailing, foundBy } from '../../../support/pulsar/hosts.ts';
import { journey, older } from '../../../support/pulsar/journey.ts';
import { restartsOf } from '../../../support/pulsar/rolls.ts';

describe('forming', () => {
  it('takes the version that the options name, never that of the image, and three zones', async () => {
    const { hosts, brokers } = journey;
    for (const host of hosts) expect(await ailing(host)).toEqual([]);
    for (const host of brokers) {
      expect(await foundBy(host, 'broker', 'versions')).toBe(older);
      expect(await foundBy(host, 'bookkeeper', 'zones')).toBe('3 zones');
    }
    expect(await restartsOf(hosts)).toEqual([]);
  });
});
