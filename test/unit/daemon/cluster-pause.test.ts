/** What is said of the whole cluster stands in the role store before anything else happens, and once. */
import { describe, expect, it } from 'vitest';
import { ClusterPauses } from '../../../src/daemon/cluster-pause.ts';
import { decodeRecord } from '../../../src/failover/record/entries.ts';
import type { ArbiterView } from '../../../src/model/arbiter.ts';
import type { Facts } from '../../../src/model/facts.ts';
import { known, type Reading, unknown } from '../../../src/model/reading.ts';
import type { BoundService } from '../../../src/services/bind.ts';
import { snapshotOf } from '../../support/builders/daemon.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { FakeRoles } from '../../support/fakes/roles.ts';
import { at, facts } from '../report/sample.ts';

const view = (enabled: boolean): Reading<ArbiterView> =>
  known({ asked: at, leader: '10.77.0.12', recoveries: [], servers: [], enabled }, at);

const setUp = (
  over: Partial<Facts> | 'no arbiter' = {},
  services: readonly Pick<BoundService, 'recovers'>[] = [],
) => {
  const roles = new FakeRoles();
  const clock = new FakeClock();
  const done: string[] = [];
  // What every agent does in its cycle: the newest word is carried out.
  const cycle = async () => {
    done.push('cycle');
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
  return { clock, done, pauses, record, roles, stored };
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

  it('takes the number after whatever stands there, also after what it cannot read', async () => {
    const { pauses, record, roles, stored } = setUp();
    roles.entries.set('pause/7', 'half of {');
    await pauses.pause(record);
    expect(stored(8)).toMatchObject({ number: 8, by: 'ada' });
  });

  it('that another host has written a moment before is another number', async () => {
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

  it('ends by a newer word, once: asked again, or of no pause, nothing is written', async () => {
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

  it('holds whatever makes up for a lost host, also where nobody has a writer', async () => {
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

  it('is refused while the role store is silent: nothing is held, and nothing ended', async () => {
    const { pauses, record, roles, done } = setUp();
    roles.reading = { list: 'unavailable' };
    await expect(pauses.pause(record)).rejects.toMatchObject({ exit: 'unavailable' });
    await expect(pauses.resume('bob')).rejects.toMatchObject({ exit: 'unavailable' });
    expect(done).toEqual(['cycle', 'cycle']);
  });
});
