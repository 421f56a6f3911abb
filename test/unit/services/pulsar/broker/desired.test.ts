/** What a broker's stage wants: what others have to bring is waited for, and no reason to restart. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { brokerProfile } from '../../../../../src/services/pulsar/broker/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/broker/observed.ts';
import { initialised, register } from '../../../../support/builders/bookkeeper.ts';
import * as by from '../../../../support/builders/broker.ts';
import { wordsOf } from '../../../../support/builders/wants.ts';
import { facts, formed } from '../../../../support/builders/zookeeper.ts';
import { instant, record } from '../../../../support/membership/build.ts';
import { FakeTree } from '../../../../support/zookeeper/tree.ts';

const at = instant(0);
const wantsOf = (observed: Observed, options = {}, seen: Facts = facts()) => {
  const [stage] = brokerProfile.desired(by.input(options), seen, observed);
  if (stage === undefined) throw new Error('no stage');
  return stage.wants;
};
const words = (...given: Parameters<typeof wantsOf>) => wordsOf(wantsOf(...given));

const files = [
  'file /opt/pulsar/conf/broker.conf',
  'file /etc/default/hostkeel-broker',
  'file /etc/systemd/system/hostkeel-broker.service',
];
const down = { unit: known(by.unit({ active: 'inactive' }), at), version: unknown<never>('refused') };
const first = (tree: FakeTree) => by.observed({ ...down, zookeeper: by.seen(tree) });
const enough = 'wait barrier: 2 bookies take writes';

describe('before its first start a broker waits', () => {
  it('for the ensemble beside it, then for a server that serves', () => {
    const none = facts(1, { roles: known(record(), at) });
    expect(words(first(by.tree(1, 2)), {}, none)).toEqual([
      'wait barrier: the ensemble of this cluster is complete',
    ]);
    const away = by.observed({
      ...down,
      zookeeper: { problems: ['10.0.0.1:2181: nothing listens'], lost: true },
    });
    expect(words(away)).toEqual([...files, 'wait barrier: a ZooKeeper server serves']);
  });

  it('for the metadata of the bookies, which they make', () => {
    expect(words(first(new FakeTree()))).toEqual([...files, 'wait barrier: BookKeeper has its metadata']);
  });

  it('for its own, which one broker makes and leaves the bookies alone', () => {
    const bare = first(register(initialised(), 1, 2, 3));
    expect(words(bare)).toContain('store.create/once/broker/1');
    const entry = { v: 1, service: 'broker', epoch: 1, instance: 'i-1', at: '' } as const;
    const roles = known(formed({ once: [entry] }), at);
    const mine = wantsOf(bare, { public_host: 'pulsar.example' }, facts(1, { roles }));
    const command = mine.find((want) => want.kind === 'do');
    const argv = command?.step.kind === 'command.run' ? command.step.argv.join(' ') : '';
    expect(argv).toContain('--cluster orders --metadata-store zk:10.0.0.1:2181,10.0.0.2:2181,10.0.0.3:2181 ');
    expect(argv).toContain(
      '--existing-bk-metadata-service-uri zk+hierarchical://10.0.0.1:2181;10.0.0.2:2181;',
    );
    expect(argv).toContain('--web-service-url http://pulsar.example:8080 ');
    expect(wantsOf(bare, {}, facts(2, { roles })).at(-1)).toMatchObject({ kind: 'wait', for: ['i-1'] });
  });

  it('for as many bookies as a topic needs, and names those that are away', () => {
    expect(words(first(by.tree(1)))).toEqual([...files, enough]);
    expect(wantsOf(first(by.tree(1))).at(-1)).toMatchObject({ for: ['1 more bookies'] });
    const lost = by
      .tree(1)
      .put('/ledgers/cookies/bookie-lost')
      .put('/ledgers/available/readonly/bookie-lost');
    expect(wantsOf(first(lost)).at(-1)).toMatchObject({
      for: ['bookie-lost'],
      because: '1 do, 1 are read-only, and a topic is spread over 2',
    });
    expect(words(first(by.tree(1)), { ensemble: 1, write_quorum: 1, ack_quorum: 1 })).toContain(
      'unit governed',
    );
  });

  it('not for an unreachable role store: its last settings name the ensemble', () => {
    const silent = facts(1, { roles: unknown('throttled') });
    const written = [{ host: '10.0.0.1', port: 2181 }];
    const rebooted = { ...first(by.tree(1, 2)), written };
    expect(words(rebooted, {}, silent)).toContain('unit governed');
    expect(words({ ...rebooted, zookeeper: by.seen(by.tree(1)) }, {}, silent).at(-1)).toBe(enough);
  });

  it('for its own port once it is started', () => {
    expect(words(first(by.tree(1, 2)))).toEqual([
      ...files,
      'unit governed',
      'wait local: the broker answers on port 8080',
    ]);
  });
});

it.each([
  ['a new cluster', true, {}, ['15000']],
  ['a cluster before its change-over', false, {}, []],
  ["an operator's value", true, { metadataStoreSessionTimeoutMillis: 40_000 }, ['40000']],
])('sets the timeouts for a dead host and the connections per bookie: %s', (_, isNew, settings, values) => {
  const input = by.input({ settings });
  const options = { ...input.options, origin: { defaults: Number(isNew) } };
  const stages = JSON.stringify(brokerProfile.desired({ ...input, options }, facts(), by.observed()));
  expect(stages.match(/(?<=SessionTimeoutMillis=)\d+/g) ?? []).toEqual(values);
  for (const name of ['clientTcpUserTimeoutMillis', 'clientConnectTimeoutMillis'])
    expect(stages.includes(`bookkeeper_${name}=4000`), name).toBe(isNew);
  expect(stages.includes('bookkeeperNumberOfChannelsPerBookie=4')).toBe(isNew);
});

describe('a running broker', () => {
  it('wants nothing more', () => {
    expect(words(by.observed())).toEqual([...files, 'unit governed']);
  });

  it.each([
    [
      'ZooKeeper is gone',
      { problems: ['10.0.0.1:2181: nothing listens'], lost: true as const },
      'wait barrier: a ZooKeeper server serves',
    ],
    ['too few bookies take writes', by.seen(by.tree(1)), enough],
  ])('is left alone while %s, whatever its settings are', (_, zookeeper, wait) => {
    expect(words(by.observed({ zookeeper }))).toEqual([...files, 'unit held', wait]);
  });

  it("delays no bookie's restart while it waits for bookies: full ones need it to load new settings", () => {
    const last = (zookeeper: Observed['zookeeper']) => wantsOf(by.observed({ zookeeper })).at(-1);
    expect(last(by.seen(by.tree(1)))).toMatchObject({ kind: 'wait', idle: true });
    expect(last({ problems: ['10.0.0.1:2181: nothing listens'], lost: true })).not.toHaveProperty('idle');
  });
});
