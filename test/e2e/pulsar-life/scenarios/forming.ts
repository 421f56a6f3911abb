/** The cluster has formed with an older Pulsar, which its hosts downloaded. */
import { describe, expect } from 'vitest';
import { older } from '../../../support/pulsar/distribution.ts';
import { foundBy, untilWell } from '../../../support/pulsar/hosts.ts';
import { form, journey, step } from '../../../support/pulsar/journey.ts';
import { restartsOf } from '../../../support/pulsar/rolls.ts';

describe('forming', () => {
  step('takes the version that the options name, never that of the image, and three zones', async () => {
    await form();
    const { hosts, brokers } = journey;
    await untilWell(hosts);
    for (const host of brokers) {
      expect(await foundBy(host, 'broker', 'versions')).toBe(older);
      expect(await foundBy(host, 'bookkeeper', 'zones')).toBe('3 zones');
    }
    expect(await restartsOf(hosts)).toEqual([]);
  });
});
