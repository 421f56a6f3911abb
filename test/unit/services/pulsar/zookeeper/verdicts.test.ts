/** What is said of an ensemble that its agents saw at different moments, and of one server. */
import { describe, expect, it } from 'vitest';
import type { BaseFacts } from '../../../../../src/engine/profile/profile.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import { evaluateAll } from '../../../../../src/services/pulsar/zookeeper/check.ts';
import { zookeeperProfile } from '../../../../../src/services/pulsar/zookeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/zookeeper/observed.ts';
import { evaluateDisk } from '../../../../../src/services/pulsar/zookeeper/verdicts.ts';
import type { ZookeeperFields } from '../../../../support/builders/zookeeper.ts';
import * as by from '../../../../support/builders/zookeeper.ts';
import { answer, instant, list, record } from '../../../../support/membership/build.ts';

const at = instant(0);

const verdicts = (facts: BaseFacts, observed: Observed): { readonly [check: string]: string } =>
  Object.fromEntries(
    evaluateAll(by.input(), facts, observed).map((j) => [j.check, `${j.outcome}: ${j.found}`]),
  );

const peers = (
  told: { readonly [number: number]: ZookeeperFields | undefined },
  more: Partial<Observed> = {},
) => verdicts(by.facts(1, {}, told), by.observed(1, more));

const down: ZookeeperFields = { serving: false, mode: null, synced: null };

describe('the ensemble', () => {
  it('is healthy when each serves, one leads, and the epoch is one', () => {
    expect(peers({})).toMatchObject({
      ensemble: 'pass: 3 of 3 serve, epoch 4',
      followers: 'pass: 2 of 2',
      versions: 'pass: 3.9.4',
    });
  });

  it.each([
    ['one does not serve', { 2: down }, 'degraded: 2 of 3 serve'],
    ['one is not heard', { 2: undefined }, 'degraded: 2 of 3 serve'],
    ['two do not serve', { 2: down, 3: down }, 'fail: 1 of 3 serve'],
    ['two are not heard', { 2: undefined, 3: undefined }, 'unknown: 1 of 3 serve'],
    ['one does not serve and one is not heard', { 2: down, 3: undefined }, 'unknown: 1 of 3 serve'],
    ['nobody leads', { 3: { mode: 'follower' } }, 'fail: 3 of 3 serve, no leader'],
    ['who leads is not heard', { 3: undefined }, 'unknown: 2 of 3 serve, no leader'],
    ['two lead in one epoch', { 2: { mode: 'leader' } }, 'fail: 2 leaders'],
    ['two lead, one before the other', { 2: { mode: 'leader', epoch: 3 } }, 'degraded: 2 leaders'],
    ['one has not heard of the last election', { 2: { epoch: 3 } }, 'degraded: epochs 4, 3'],
  ] as const)('when %s', (_, told, verdict) => {
    expect(peers(told)['ensemble']).toBe(verdict);
  });

  it('fails for a server without quorum although the other agents are unreachable', () => {
    const alone = { srvr: { kind: 'not-serving' } } as const;
    expect(peers({ 2: undefined, 3: undefined }, alone)).toMatchObject({
      serving: 'fail: no quorum',
      ensemble: 'unknown: 0 of 3 serve',
    });
  });

  it('counts unclaimed slots', () => {
    const two = by.formed({ slots: [by.slot(1), by.slot(3)] });
    expect(verdicts(by.facts(1, { roles: known(two, at) }), by.observed(1))['ensemble']).toBe(
      'degraded: 2 of 3 serve',
    );
  });

  it('does not count a server that has a slot and never took part', () => {
    const four = known(by.formed({ slots: [1, 2, 3, 4].map((n) => by.slot(n)) }), at);
    const judged = (fourth: ZookeeperFields, told: Parameters<typeof by.facts>[2] = { 2: down }) => {
      const facts = by.facts(1, { roles: four }, told);
      const services = { zookeeper: { ...by.told(4, fourth) } };
      return verdicts(
        { ...facts, peers: [...facts.peers, answer(4, list([]), { services })] },
        by.observed(1),
      );
    };
    const away = { ...down, ensemble: null };
    expect(judged(away)).toMatchObject({
      ensemble: 'degraded: 2 of 3 serve',
      identity: 'pass: server 1',
      followers: 'pass: 2 of 2',
    });
    expect(judged({})['ensemble']).toBe('degraded: 3 of 4 serve');
    const loaded = { ensemble: '1=10.0.0.1 2=10.0.0.2 3=10.0.0.3 4=10.0.0.4' };
    expect(judged(away, { 2: down, 3: loaded })['ensemble']).toBe('fail: 2 of 4 serve');
  });

  it('is none before its first members are agreed', () => {
    const none = by.facts(1, { roles: known(record(), at) });
    expect(verdicts(none, by.observed(1))).toMatchObject({
      ensemble: 'unknown: none yet',
      identity: 'unknown: no slot',
      followers: 'unknown: not told',
    });
  });

  it.each([
    [2, 'pass: 2 of 2'],
    [1, 'degraded: 1 of 2'],
    [0, 'fail: 0 of 2'],
    [null, 'unknown: not told'],
  ])('with %s followers synchronised', (synced, verdict) => {
    expect(peers({ 3: { synced } })['followers']).toBe(verdict);
  });

  it('of two versions is degraded', () => {
    expect(peers({ 2: { version: '3.8.0' } })['versions']).toBe('degraded: 3.8.0, 3.9.4');
  });
});

describe('one server', () => {
  const conf = {
    slot: 1,
    data: '/var/lib/zookeeper',
    peers: { 1: '10.0.0.1', 2: '10.0.0.2', 3: '10.0.0.3' },
  };

  it.each([
    ['itself', conf, 'pass: server 1'],
    ['another number', { ...conf, slot: 2 }, 'fail: another server'],
    ['other data', { ...conf, data: '/data' }, 'fail: another server'],
    [
      'an older ensemble',
      { ...conf, peers: { ...conf.peers, 2: '10.0.0.9' } },
      'degraded: server 1 with an older ensemble',
    ],
    [
      'a smaller ensemble',
      { ...conf, peers: { 1: '10.0.0.1' } },
      'degraded: server 1 with an older ensemble',
    ],
  ])('that is %s', (_, value, verdict) => {
    expect(peers({}, { conf: { kind: 'said', value } })['identity']).toBe(verdict);
  });

  it.each([
    ['refused', { kind: 'refused' }, 'fail: refused', 'fail: no answer'],
    ['half-open', { kind: 'half-open', afterMs: 900 }, 'fail: half-open', 'fail: no answer'],
    ['another service', { kind: 'strange', text: 'SSH' }, 'fail: another service', 'fail: no answer'],
    [
      'not reached',
      { kind: 'unreachable', because: 'no route' },
      'unknown: not reached',
      'unknown: no answer',
    ],
    ['not listed', { kind: 'not-listed' }, 'pass: it answers', 'unknown: not told'],
    ['without quorum', { kind: 'not-serving' }, 'pass: it answers', 'fail: no quorum'],
  ] as const)('that is %s', (_, srvr, listen, serving) => {
    expect(peers({}, { srvr })).toMatchObject({ listen, serving });
  });

  it('that runs standalone fails, and its agent does not report it as serving', () => {
    const srvr = { kind: 'said', value: { version: '3.9.4', zxid: '0x0', mode: 'standalone' } } as const;
    const seen = by.observed(1, { srvr });
    expect(verdicts(by.facts(), seen)).toMatchObject({
      serving: 'fail: standalone',
      ensemble: 'degraded: 2 of 3 serve',
    });
    expect(zookeeperProfile.publish(by.input(), by.observed(3), by.facts(3))).toEqual(by.told(3));
    expect(zookeeperProfile.publish(by.input(), seen, by.facts(1))).toMatchObject({
      mode: 'standalone',
      serving: false,
    });
  });

  it.each([
    [50, 'pass'],
    [9, 'degraded'],
    [1, 'fail'],
  ])('with %i %% of its disk free', (freeBytes, outcome) => {
    expect(evaluateDisk(known({ freeBytes, totalBytes: 100 }, at), '/data').outcome).toBe(outcome);
  });

  it('whose unit and disk cannot be read', () => {
    const seen = by.observed(1, { unit: unknown('no bus'), data: unknown('no such disk') });
    expect(verdicts(by.facts(), seen)).toMatchObject({
      process: 'unknown: not seen',
      disk: 'unknown: not seen',
    });
  });
});

it('each verdict says what it does not prove', () => {
  for (const judged of evaluateAll(by.input(), by.facts(), by.observed(1)))
    expect(judged.doesNotProve).not.toBe('');
});
