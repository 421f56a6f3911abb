/** A bookie that leaves: closed, copied, taken out of service, stopped; and one whose drain was given up. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known } from '../../../../../src/model/reading.ts';
import { emptyState } from '../../../../../src/model/state.ts';
import { bookkeeperProfile } from '../../../../../src/services/pulsar/bookkeeper/index.ts';
import type { Observed } from '../../../../../src/services/pulsar/bookkeeper/observed.ts';
import * as by from '../../../../support/builders/bookkeeper.ts';
import { wordsOf } from '../../../../support/builders/wants.ts';
import { facts } from '../../../../support/builders/zookeeper.ts';
import { instant, list, member } from '../../../../support/membership/build.ts';
import { FakeTree } from '../../../../support/zookeeper/tree.ts';

const at = instant(0);
const id = by.idOf(1);
const record = { reason: 'new disks', by: 'ada', since: 0 };
const drained = (until: number): Facts =>
  facts(1, { at, state: { ...emptyState, drain: { ...record, until: at.wall + until } } });
const draining = drained(1);

const wantsOf = (observed: Observed, seen: Facts = draining) => {
  const [stage] = bookkeeperProfile.desired(by.input(), seen, observed);
  if (stage === undefined) throw new Error('no stage');
  return stage.wants;
};
/** Without the bookie's own files, and the copier's. */
const words = (...given: Parameters<typeof wantsOf>) =>
  wordsOf(wantsOf(...given)).filter(
    (word) => !/^file .*(conf|hostkeel-bookkeeper|bookkeeper.service|\.java|\.sh)$/.test(word),
  );

const copying = 'file /etc/systemd/system/hostkeel-bookkeeper-copying.service';
const copied = `wait barrier: the other bookies have copies of all that ${id} holds`;
const closed = known({ running: true, readOnly: true }, at);
const withoutCookie = by.reached(by.register(by.initialised(), 2, 3));

describe('a bookie that leaves', () => {
  it('takes no more writes, then its ledgers are copied while it is still read from', () => {
    expect(words(by.observed())).toEqual(['unit held', 'api.call/read-only', copying, 'unit held', copied]);
    const steps = wantsOf(by.observed()).flatMap((w) => (w.kind === 'do' ? [w.step] : []));
    expect(steps).toMatchObject([{ method: 'PUT', body: '{"readOnly":true}' }]);
    expect(words(by.observed({ state: closed }))).not.toContain('api.call/read-only');
  });

  it('says for whom it waits, and why the last try failed', () => {
    const failed = by.observed({ state: closed, copyingEnded: 'BKNotEnoughBookiesException: two' });
    expect(wantsOf(failed).at(-1)).toMatchObject({
      for: [by.idOf(2), by.idOf(3)],
      because: 'ada drains this host: new disks; the last attempt failed: BKNotEnoughBookiesException: two',
    });
  });

  it('stays writable while no other bookie is', () => {
    const alone = by.observed({ zookeeper: by.reached(by.register(by.initialised(), 1)) });
    expect(words(alone)).toEqual(['unit held', copied]);
  });

  it('does not restart meanwhile: what it holds is being read', () => {
    const unit = wantsOf(by.observed({ state: closed })).find((want) => want.kind === 'unit');
    expect(unit).toMatchObject({ restart: 'held', restartBecause: 'ada drains this host: new disks' });
  });

  it('stops once it is decommissioned, and is not refused as an unknown bookie', () => {
    expect(words(by.observed({ zookeeper: withoutCookie }))).toEqual(['unit stopped']);
    const down = known(by.unit({ active: 'inactive' }), at);
    expect(words(by.observed({ zookeeper: withoutCookie, unit: down }))).toEqual(['unit stopped']);
  });

  it('stays stopped when the time of its drain is over, unless its disks are blank', () => {
    const gone = { zookeeper: withoutCookie, unit: known(by.unit({ active: 'inactive' }), at) };
    expect(words(by.observed(gone), drained(0))).toEqual(['unit stopped']);
    const volumes = known([by.fresh(by.ledgers, 1), by.fresh(by.journal, 1)], at);
    expect(words(by.observed({ ...gone, volumes }), drained(0))).toContain('unit free');
  });

  it('does so by itself when the cloud takes its host out of the group', () => {
    const leaves = { ...member(1), lifecycle: 'leaving', because: 'Terminating:Wait' } as const;
    const members = known(list([leaves, member(2), member(3)]), at);
    expect(wantsOf(by.observed(), facts(1, { members })).at(-1)).toMatchObject({
      because: 'this host leaves the group: Terminating:Wait',
    });
  });
});

it('is no longer needed once its cookie is gone from ZooKeeper, and otherwise goes by its last status', () => {
  const drained = (more: Partial<Observed>) =>
    bookkeeperProfile.data?.isDrained?.(by.input(), draining, by.observed(more));
  expect(drained({ zookeeper: withoutCookie })).toBe(true);
  expect(drained({})).toBe(false);
  expect(drained({ zookeeper: { problems: ['10.0.0.1:2181: it has no quorum'] } })).toBe(false);
});

it('is still needed where ZooKeeper is another one, or has lost what it knew', () => {
  const other = by.register(by.initialised(), 2, 3).put('/ledgers/INSTANCEID', 'cluster-2');
  for (const tree of [other, new FakeTree()]) {
    const seen = by.observed({ zookeeper: by.reached(tree) });
    expect(bookkeeperProfile.data?.isDrained?.(by.input(), draining, seen)).toBe(false);
    expect(words(seen)).not.toContain('unit stopped');
  }
});

describe('a bookie whose drain is over', () => {
  it('is no longer copied, and takes writes again', () => {
    const stays = wantsOf(by.observed({ state: closed }), drained(0));
    expect(words(by.observed({ state: closed }), drained(0))).toEqual([
      'unit governed',
      copying,
      'unit stopped',
      'api.call/read-only',
    ]);
    expect(JSON.stringify(stays)).toContain('{\\"readOnly\\":false}');
    expect(words(by.observed(), drained(0))).toEqual(['unit governed', copying, 'unit stopped']);
  });

  it('stays read-only if its disk is full', () => {
    const full = { freeBytes: 1, totalBytes: 100 };
    const volumes = known([by.volume(by.ledgers, 1, full), by.volume(by.journal, 1)], at);
    expect(words(by.observed({ state: closed, volumes }), drained(0))).not.toContain('api.call/read-only');
  });
});
