/** Whom each profile takes for a process that hangs: nobody who answers, and nobody whom the others still hear. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import type { DesiredStage, UnitWant } from '../../../../src/model/want.ts';
import { bookkeeperProfile } from '../../../../src/services/pulsar/bookkeeper/index.ts';
import { brokerProfile } from '../../../../src/services/pulsar/broker/index.ts';
import { zookeeperProfile } from '../../../../src/services/pulsar/zookeeper/index.ts';
import * as bookkeeper from '../../../support/builders/bookkeeper.ts';
import * as broker from '../../../support/builders/broker.ts';
import * as zookeeper from '../../../support/builders/zookeeper.ts';
import { instant } from '../../../support/membership/build.ts';

const at = instant(0);
const set = { restart_hung: '5m' };

/** It has been seen to hang for an hour. */
const long = (service: string): Partial<Facts> => ({
  state: {
    ...emptyState,
    notes: {
      [`${service}.hung`]: { since: zookeeper.facts().at.wall - 3_600_000, seen: zookeeper.facts().at.wall },
    },
  },
});

const unitIn = ([stage]: readonly DesiredStage[]): UnitWant | undefined =>
  stage?.wants.find((want) => want.kind === 'unit');
/** `governed` or `held` where it is to be restarted for its silence. */
const rule = (stages: readonly DesiredStage[]) => unitIn(stages)?.again?.restart;

describe('a ZooKeeper server', () => {
  const silent = { kind: 'half-open', afterMs: 900 } as const;
  const still = zookeeper.observed(1, { srvr: silent, mntr: silent, conf: silent });
  const left = { 3: { synced: 1 } };
  const desired = (
    observed = still,
    peers: Parameters<typeof zookeeper.facts>[2] = left,
    options: object = set,
  ) =>
    zookeeperProfile.desired(
      zookeeper.input({ ...options }),
      zookeeper.facts(1, long('zookeeper'), peers),
      observed,
    );

  it('hangs when it answers no four-letter command and its leader has lost it', () => {
    expect(rule(desired())).toBe('governed');
  });

  it('hangs when it led, and another leads by now', () => {
    expect(
      rule(desired(still, { 2: { mode: 'leader', synced: 1 }, 3: { mode: 'follower', synced: null } })),
    ).toBe('governed');
  });

  it.each([
    ['says that it does not serve', { srvr: { kind: 'not-serving' } }],
    ['lets no word in', { srvr: { kind: 'not-listed' } }],
    ['answers one word of three', { conf: zookeeper.observed(1).conf }],
    ['does not listen yet', { srvr: { kind: 'refused' } }],
    ['has another service on its port', { srvr: { kind: 'strange', text: 'SSH' } }],
    ['is stopped by systemd', { unit: known(zookeeper.unit({ active: 'deactivating' }), at) }],
  ] as const)('does not while it %s', (_, more) => {
    expect(rule(desired({ ...still, ...more }))).toBeUndefined();
  });

  it('does not while it still follows, nor where no leader answers', () => {
    expect(rule(desired(still, {}))).toBeUndefined();
    expect(rule(desired(still, { 2: undefined, 3: undefined }))).toBeUndefined();
  });

  it('does not while it still follows, although a further server has a slot and never came', () => {
    const slots = [1, 2, 3, 4].map((n) => zookeeper.slot(n));
    const facts = zookeeper.facts(1, {
      ...long('zookeeper'),
      roles: known(zookeeper.formed({ slots }), at),
    });
    expect(rule(zookeeperProfile.desired(zookeeper.input({ ...set }), facts, still))).toBeUndefined();
  });

  it('is not restarted while its data is refused', () => {
    const data = known(zookeeper.data(1, { myid: '2' }), at);
    expect(unitIn(desired({ ...still, data }))).toBeUndefined();
  });

  it('has unchanged wants without restart_hung', () => {
    const plain = desired(still, left, {});
    expect(plain.map(({ name }) => name)).toEqual(['zookeeper']);
    expect(unitIn(plain)).not.toHaveProperty('again');
  });
});

describe('a bookie', () => {
  const others = bookkeeper.register(bookkeeper.initialised(), 2, 3);
  others.put(`/ledgers/cookies/${bookkeeper.idOf(1)}`, bookkeeper.cookieText(bookkeeper.cookie(1)));
  const still = bookkeeper.observed({
    state: unknown('no answer within 900 ms'),
    silent: true,
    zookeeper: bookkeeper.reached(others),
  });
  const desired = (observed = still, options: object = set, more: Partial<Facts> = {}) =>
    bookkeeperProfile.desired(
      bookkeeper.input({ ...options }),
      zookeeper.facts(1, { ...long('bookkeeper'), ...more }),
      observed,
    );

  it('hangs when it does not answer and its entry in ZooKeeper is gone', () => {
    expect(rule(desired())).toBe('governed');
  });

  it.each([
    ['is refused', { silent: undefined }],
    ['renews its entry', { zookeeper: bookkeeper.observed().zookeeper }],
    ['has no ZooKeeper', { zookeeper: { problems: ['10.0.0.1:2181: nothing listens'] } }],
  ])('does not while it %s', (_, more) => {
    const { silent, ...seen } = { ...still, ...more };
    expect(rule(desired(silent === undefined ? seen : { ...seen, silent }))).toBeUndefined();
  });

  it('restarts although ledgers lack its copies, but not while another takes no writes, or when it leaves', () => {
    const lacking = bookkeeper.reached(
      bookkeeper.register(bookkeeper.initialised(), 2, 3).put('/ledgers/underreplication/ledgers/0000'),
    );
    expect(rule(desired({ ...still, zookeeper: lacking }))).toBe('governed');
    const closed = bookkeeper
      .register(bookkeeper.initialised(), 2)
      .put(`/ledgers/available/readonly/${bookkeeper.idOf(3)}`);
    expect(rule(desired({ ...still, zookeeper: bookkeeper.reached(closed) }))).toBe('held');
    const drain = { reason: 'x', by: 'root', since: 0, until: zookeeper.facts().at.wall + 1_000 };
    const { state } = long('bookkeeper');
    expect(rule(desired(still, set, { state: { ...emptyState, ...state, drain } }))).toBeUndefined();
  });

  it('has unchanged wants without restart_hung', () => {
    const plain = desired(still, {});
    expect(plain.map(({ name }) => name)).toEqual(['bookkeeper', 'bookkeeper/restart']);
    expect(unitIn(plain)).not.toHaveProperty('again');
  });
});

describe('a broker', () => {
  const still = broker.observed({ version: unknown('no answer within 900 ms'), silent: true });
  const desired = (observed = still, options: object = set) =>
    brokerProfile.desired(broker.input({ ...options }), zookeeper.facts(1, long('broker')), observed);
  const listed = (address: string) =>
    broker.seen(broker.tree(1, 2, 3).put(`/loadbalance/brokers/${address}:8080`));

  it('hangs when it does not answer and its entry in ZooKeeper is gone', () => {
    expect(rule(desired())).toBe('governed');
    expect(rule(desired({ ...still, zookeeper: listed('10.0.0.2') }))).toBe('governed');
  });

  it('does not while it answers, though its entry is gone, nor where nothing listens', () => {
    const { silent: _, ...heard } = still;
    expect(rule(desired(heard))).toBeUndefined();
    expect(rule(desired({ ...heard, version: known('4.0.5', at) }))).toBeUndefined();
  });

  it('does not while it renews its entry or has no ZooKeeper', () => {
    expect(rule(desired({ ...still, zookeeper: listed('10.0.0.1') }))).toBeUndefined();
    expect(rule(desired({ ...still, zookeeper: { problems: ['nothing listens'] } }))).toBeUndefined();
  });

  it('is left alone while too few bookies take writes', () => {
    expect(rule(desired({ ...still, zookeeper: broker.seen(broker.tree(1)) }))).toBe('held');
  });

  it('has unchanged wants without restart_hung', () => {
    const plain = desired(still, {});
    expect(plain.map(({ name }) => name)).toEqual(['broker']);
    expect(unitIn(plain)).not.toHaveProperty('again');
  });
});
