/** A setting with which a broker starts, and takes no messages. */
import { describe, expect } from 'vitest';
import { agent } from '../../../../lab/cluster/look.ts';
import { change, journey, step } from '../../../support/pulsar/journey.ts';
import { restartsOf, untilAtRest, untilRejected } from '../../../support/pulsar/rolls.ts';

const file = '/opt/pulsar/conf/broker.conf';

describe('setting', () => {
  step('a bad setting stops at one broker, which gets its files back and names the key', async () => {
    const { hosts, brokers } = journey;
    const began = Date.now();
    const before = await Promise.all(brokers.map((host) => host.readFile(file)));
    await change({ brokerSettings: { enablePersistentTopics: false } });
    const tried = await untilRejected(hosts, 'broker');
    expect((await agent(tried, 'status', '--verbose')).stdout).toMatch(
      /did not come up with the new \S+broker\.conf, .*changed: enablePersistentTopics; not ready: /,
    );
    expect(await tried.readFile(file)).toBe(before[brokers.indexOf(tried)]);
    const thereAndBack = [0, 1].map(() => ({ host: tried.name, service: 'broker' }));
    expect(await restartsOf(hosts, began)).toMatchObject(thereAndBack);
    await change({ brokerSettings: undefined }, tried);
    await untilAtRest(hosts);
    expect(await Promise.all(brokers.map((host) => host.readFile(file)))).toEqual(before);
    expect(await restartsOf(hosts, began)).toMatchObject(thereAndBack);
  });
});
