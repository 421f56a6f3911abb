/** What is said of the whole cluster stands in the role store before anything else happens, and once. */
import { describe, expect, it } from 'vitest';
import { ClusterPauses } from '../../../../src/daemon/operations/cluster-pause.ts';
import type { Snapshot } from '../../../../src/engine/cycle/snapshot.ts';
import type { BoundService } from '../../../../src/engine/profile/bind.ts';
import type { ArbiterView } from '../../../../src/model/arbiter.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, type Reading, unknown } from '../../../../src/model/reading.ts';
import { decodeRecord } from '../../../../src/protocol/record/entries.ts';
import { decidePause } from '../../../../src/protocol/record/pause.ts';
import { plannedStage, planOf, snapshotOf } from '../../../support/builders/daemon.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { FakeRoles } from '../../../support/fakes/roles.ts';
import { at, facts, outcomeOf, result } from '../../status/reports/sample.ts';

const view = (enabled: boolean): Reading<ArbiterView> =>
  known({ asked: at, leader: '10.77.0.12', recoveries: [], servers: [], enabled }, at);

const setUp = (
  over: Partial<Facts> | 'no arbiter' = {},
  services: readonly Pick<BoundService, 'recovers'>[] = [],
) => {
  const roles = new FakeRoles();
  const clock = new FakeClock();
  const done: string[] = [];
  /** What goes wrong in the next cycles, one each. */
  const mishaps: ((well: Snapshot) => Snapshot)[] = [];
  // What every agent does in its cycle: the newest word is carried out.
  const well = () => {
    const record = decodeRecord([...roles.entries].map(([key, value]) => ({ key, value })));
    const until = record.pauses?.at(-1)?.until ?? '';
    const now = clock.now();
    const enabled = until <= new Date(now.wall).toISOString();
    return snapshotOf(undefined, {
      facts: facts({
        at: now,
        roles: known(record, now),
        ...(over === 'no arbiter' ? {} : { arbiter: view(enabled), ...over }),
      }),
    });
  };
  const cycle = async () => {
    done.push('cycle');
    return mishaps.shift()?.(well()) ?? well();
  };
  const pauses = new ClusterPauses({
    clock,
    log: { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined },
    roles: () => ({ store: () => roles, expire: () => void done.push('expire') }),
    services: () => (over === 'no arbiter' ? services : []),
    control: {
      pause: async ({ reason, word }) => void done.push(`pause ${reason} by word ${word}`),
      resume: async () => void done.push('resume'),
    },
    cycle,
  });
  const since = clock.now().wall;
  const record = { reason: 'new disks', by: 'ada', since, until: since + 600_000 };
  const stored = (number: number): unknown => JSON.parse(roles.entries.get(`pause/${number}`) ?? 'null');
  return { clock, done, mishaps, pauses, record, roles, stored };
};

describe('a pause of the cluster', () => {
  it('is written with its owner and its end, holds this agent too, and is seen carried out', async () => {
    const { pauses, record, stored, done } = setUp();
    expect(await pauses.pause(record)).toMatchObject({
      recoveries: 'disabled',
      pause: { by: 'ada', reason: 'new disks', instance: 'i-0a' },
    });
    expect(stored(1)).toEqual({
      v: 1,
      number: 1,
      by: 'ada',
      reason: 'new disks',
      instance: 'i-0a',
      at: new Date(record.since).toISOString(),
      until: new Date(record.until).toISOString(),
    });
    expect(done).toEqual(['cycle', 'pause new disks by word 1', 'expire', 'cycle']);
  });

  it('takes the next number, even after an unreadable entry', async () => {
    const { pauses, record, roles, stored } = setUp();
    roles.entries.set('pause/7', 'half of {');
    await pauses.pause(record);
    expect(stored(8)).toMatchObject({ number: 8, by: 'ada' });
  });

  it('takes another number if another host has just written one', async () => {
    const { pauses, record, roles, stored } = setUp();
    const list = roles.list.bind(roles);
    roles.list = async (ctx) => {
      const before = await list(ctx);
      if (before.length === 0) roles.entries.set('pause/1', '{"v":1,"number":1,"by":"bob"}');
      return before;
    };
    await pauses.pause(record);
    expect([stored(1), stored(2)]).toMatchObject([{ by: 'bob' }, { by: 'ada' }]);
  });

  it('is ended by a newer entry; a resume without a pause writes nothing', async () => {
    const { pauses, record, roles, stored, clock, done } = setUp();
    expect(await pauses.resume('bob')).toMatchObject({ recoveries: 'enabled' });
    expect(roles.entries.size).toBe(0);
    await pauses.pause(record);
    clock.advance(1_000);
    expect(await pauses.resume('bob')).toEqual({
      schema: 'hostkeel/cluster-pause/1',
      recoveries: 'enabled',
    });
    const now = new Date(clock.now().wall).toISOString();
    expect(stored(2)).toMatchObject({ by: 'bob', at: now, until: now });
    await pauses.resume('bob');
    expect(roles.entries.size).toBe(2);
    expect(done.filter((d) => d === 'resume')).toHaveLength(3);
  });

  it.each([
    [
      'without a quorum',
      { arbiter: unknown<ArbiterView>('raft has no leader with a quorum here') },
      'unavailable',
    ],
    ['before this host knows itself', { identity: unknown<never>('no metadata') }, 'tempfail'],
  ] as const)('is refused %s, and nothing is held', async (_name, over, exit) => {
    const { pauses, record, roles, done } = setUp(over);
    await expect(pauses.pause(record)).rejects.toMatchObject({ exit });
    expect(roles.entries.size).toBe(0);
    expect(done).toEqual(['cycle']);
  });

  it('suspends any automatic recovery, even in a cluster without a primary', async () => {
    const copies = { recovers: ({ at: now }: Facts) => known(false, now) };
    const { pauses, record, stored } = setUp('no arbiter', [{ recovers: () => undefined }, copies]);
    expect(await pauses.pause(record)).toMatchObject({ recoveries: 'disabled' });
    expect(stored(1)).toMatchObject({ by: 'ada' });
  });

  it('is refused where nothing recovers the cluster', async () => {
    const { pauses, record, roles } = setUp('no arbiter');
    await expect(pauses.pause(record)).rejects.toMatchObject({ exit: 'refused' });
    expect(roles.entries.size).toBe(0);
  });

  it('is refused while the role store is unreachable: nothing is paused or resumed', async () => {
    const { pauses, record, roles, done } = setUp();
    roles.reading = { list: 'unavailable' };
    await expect(pauses.pause(record)).rejects.toMatchObject({ exit: 'unavailable' });
    await expect(pauses.resume('bob')).rejects.toMatchObject({ exit: 'unavailable' });
    expect(done).toEqual(['cycle', 'cycle']);
  });
});

describe('a cycle that fails to apply a pause entry', () => {
  const same = (well: Snapshot): Snapshot => well;
  const seeing =
    (over: Partial<Facts>) =>
    (well: Snapshot): Snapshot => ({ ...well, facts: { ...well.facts, ...over } });
  const reason = 'PUT autorecovery/status answered 500';
  /** A bookie answers so to the second of two agents that switch at the same moment. */
  const refused = (well: Snapshot): Snapshot => {
    const { facts: before } = seeing({ arbiter: view(true) })(well);
    const because = decidePause(before.roles, true, before.at)?.because ?? '';
    const call = { method: 'PUT', url: 'http://bookie', timeoutMs: 1, accept: [] } as const;
    const steps = [{ id: 'disable', kind: 'api.call', ...call, because }] as const;
    const outcome = outcomeOf(
      result('broker', { result: 'failed', reason: 'something else' }),
      result('bookkeeper/recovery', { result: 'failed', reason }),
    );
    const plan = planOf(plannedStage('broker'), plannedStage('bookkeeper/recovery', { steps }));
    return { ...well, facts: before, plan, outcome };
  };
  const unread = seeing({ arbiter: view(true), roles: unknown('SSM is throttled') });

  it.each([
    ['its call was refused', refused],
    ['it could not read the role store', unread],
    ['what recovers did not answer', seeing({ arbiter: unknown('no answer within 600 ms') })],
  ])('is followed by another one where %s', async (_name, mishap) => {
    const { pauses, record, mishaps, roles } = setUp();
    mishaps.push(same, mishap, mishap);
    expect(await pauses.pause(record)).toMatchObject({ recoveries: 'disabled' });
    expect(roles.entries.size).toBe(1);
  });

  it('is followed by another one at the end of a pause, too', async () => {
    const { pauses, record, mishaps } = setUp();
    await pauses.pause(record);
    mishaps.push(same, seeing({ arbiter: view(false) }));
    expect(await pauses.resume('bob')).toMatchObject({ recoveries: 'enabled' });
  });

  it.each([
    [reason, refused],
    ['the role store cannot be read: SSM is throttled', unread],
  ])('is the answer after 20 s, with its cause: %s', async (because, mishap) => {
    const { pauses, record, mishaps, clock } = setUp();
    mishaps.push(same, ...Array.from({ length: 1_000 }, () => mishap));
    expect(await pauses.pause(record)).toMatchObject({ recoveries: 'enabled', because });
    expect(clock.now().wall - record.since).toBe(20_000);
  });

  it('is not retried if no entry was written: an operator has disabled recoveries', async () => {
    const { pauses, clock } = setUp({ arbiter: view(false) });
    expect(await pauses.resume('bob')).toMatchObject({ recoveries: 'disabled' });
    expect(clock.sleeps).toEqual([]);
  });
});
