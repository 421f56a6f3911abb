/** When a primary says that its commits hang, and when it gives way to another host, second by second. */

import { describe, expect, it } from 'vitest';
import { DiskWatch, type DiskWatchDeps } from '../../../../src/daemon/disk/watch.ts';
import { SwitchoverRequester } from '../../../../src/daemon/operations/switchover-requester.ts';
import type { RunResult } from '../../../../src/host/processes/port.ts';
import { ProviderError } from '../../../../src/model/errors.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { ServerDisk, WaitingCommit } from '../../../../src/model/server-disk.ts';
import type { SwitchoverReport } from '../../../../src/operations/switchover/report.ts';
import { diskReport } from '../../../../src/protocol/terms/disk-report.ts';
import { serverReport } from '../../../../src/protocol/terms/server-report.ts';
import { agentConfig, boundService } from '../../../support/builders/daemon.ts';
import * as by from '../../../support/builders/mysql.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { guardedServer } from '../../../support/fakes/guard.ts';
import { type Forced, statusIn } from '../../../support/overview/states.ts';

const gb = 1e9;
const healthy = { diskFreeBytes: 50 * gb, diskBytes: 100 * gb, diskTested: true };

/** Functions get the second. */
interface World {
  readonly failover?: boolean;
  readonly freeBytes?: (second: number) => number;
  readonly sectors?: (second: number) => number | undefined;
  readonly blocked?: (second: number) => readonly string[];
  readonly testHangs?: true;
  readonly waiting?: (second: number) => readonly WaitingCommit[];
  readonly replicas?: readonly [Forced, Forced];
  readonly facts?: (second: number) => Partial<Facts>;
}

const recordOf = () =>
  by.record({
    writers: [by.writerEntry(1, 'i-1', { lossless: { acks: 1 } })],
    opened: [by.openedEntry(1)],
  });

const play = async (world: World, seconds = 20) => {
  const { replicas = [{}, {}] } = world;
  const clock = new FakeClock();
  const seen = { tests: 0, switchovers: [] as string[], hangs: [] as unknown[], resigned: [] as number[] };
  const woken: number[] = [];
  let second = 0;
  const disk: ServerDisk = {
    unit: 'db.service',
    user: 'db',
    paths: ['/data'],
    failover: world.failover ?? true,
    waiting: { target: { socket: '/s' }, query: 'q', read: (row) => row as unknown as WaitingCommit },
  };
  const service = boundService('mysql', {
    guards: true,
    serverDisk: () => disk,
    serverToGuard: () => guardedServer({ epoch: 1 }),
  });
  const factsNow = () =>
    by.facts('i-1', {
      at: clock.now(),
      roles: known(recordOf(), by.now),
      observed: { mysql: {} },
      election: { elects: 'first', hasSeenPrimary: true },
      ...world.facts?.(second),
    });
  const agent = {
    config: agentConfig(),
    facts: factsNow(),
    status: statusIn('i-1'),
    assembled: { services: [service] },
  };
  const answers = replicas.map((forced, i) => {
    const status = statusIn(`i-${i + 2}`, { ...forced, server: { ...healthy, ...forced.server } });
    return { instance: status.instance, address: status.address, status };
  });
  const ports = {
    files: {
      space: async () => ({
        freeBytes: world.freeBytes?.(second) ?? 50 * gb,
        totalBytes: 100 * gb,
        device: 1,
      }),
    },
    sql: { query: async () => [world.waiting?.(second) ?? []] },
    processes: {
      runTransient: () => {
        seen.tests += 1;
        return new Promise((resolve) => world.testHangs || resolve({ code: 0 } as RunResult));
      },
    },
  };
  const say = (): void => undefined;
  const watch = new DiskWatch({
    clock,
    log: { debug: say, info: say, warn: say, error: say },
    agent: agent as unknown as DiskWatchDeps['agent'],
    service: ports as unknown as DiskWatchDeps['service'],
    activity: {
      sectorsWritten: () => (world.sectors ? world.sectors(second) : 0),
      bytesMoved: () => second * 1e6,
      blockedThreads: async () => world.blocked?.(second) ?? [],
    },
    peers: () => ({ ask: async () => answers }),
    wakeups: { wake: () => void woken.push(second) },
    requester: new SwitchoverRequester({
      clock,
      log: { warn: say },
      switchover: {
        start: async (to) => {
          seen.switchovers.push(`${to} at ${second}`);
          return { begun: {}, reasons: [] } as unknown as SwitchoverReport;
        },
      },
    }),
  });
  for (; second <= seconds; second += 1, clock.advance(1_000)) {
    agent.facts = factsNow();
    await watch.look(new AbortController().signal);
    await new Promise((resolve) => setImmediate(resolve));
    seen.hangs.push(watch.hang);
    if (watch.objection(1) !== undefined) seen.resigned.push(second);
  }
  return { ...seen, woken, published: watch.amend(agent.status.services)['mysql'] };
};

const stalled: World = { blocked: () => ['17 4'], testHangs: true };

it('publishes how much the disk reads and writes', async () => {
  expect((await play({})).published).toMatchObject({ diskBytesPerSecond: 1e6 });
});

it('wakes the agent when the disk becomes full and when it has room again, although no commit hangs', async () => {
  const freeBytes = (second: number) => (second >= 3 && second < 6 ? 0 : 50 * gb);
  expect((await play({ freeBytes, failover: false })).woken).toEqual([3, 6]);
});

describe('a stalled disk', () => {
  it('makes the primary resign five seconds after a thread was seen blocked', async () => {
    const { resigned, tests, published } = await play(stalled);
    expect([resigned[0], tests]).toEqual([6, 1]);
    expect(diskReport.decode(published)).toMatchObject({
      resigned: 1,
      commitsHang: 'stalled',
      asksDiskTests: false,
    });
    const { server, readOnly, durability } = serverReport.decode(published);
    expect([server, readOnly, durability]).toEqual([by.serverOf('i-1'), undefined, undefined]);
  });

  it('is given longer where its writes cannot be counted', async () => {
    expect((await play({ ...stalled, sectors: () => undefined })).resigned[0]).toBe(8);
  });

  it.each<[string, World]>([
    [
      'the device completes a write now and then',
      { ...stalled, sectors: (second) => Math.floor(second / 5) },
    ],
    ['the thread runs now and then', { ...stalled, blocked: (second) => [`17 ${Math.floor(second / 5)}`] }],
    ['the test write ends, because the thread waits for another file system', { blocked: () => ['17 4'] }],
  ])('is none if %s', async (_, world) => {
    const { resigned, hangs, tests } = await play(world);
    expect([resigned, hangs.filter(Boolean), tests]).toEqual([[], [], 1]);
  });

  const forbidden = {
    elects: 'backstop',
    hasSeenPrimary: true,
    forbidden: 'x',
  } as const;
  const untested = { server: { diskTested: false } };
  it.each<[string, World]>([
    ['with disk_failover: false', { failover: false }],
    ["if a replica's disk has completed no test write", { replicas: [{}, untested] }],
    ["if a replica's disk is full", { replicas: [{}, { server: { diskFreeBytes: 0 } }] }],
    [
      'if all replicas are paused',
      { replicas: [{ status: { paused: true } }, { status: { paused: true } }] },
    ],
    ['if a witness is missing', { replicas: [{}, { durability: { witness: undefined } }] }],
    ['if recoveries are disabled', { facts: () => ({ election: forbidden }) }],
    ['without the role store', { facts: () => ({ roles: unknown('down', known(recordOf(), by.now)) }) }],
  ])('is only reported %s', async (_, world) => {
    const { resigned, hangs } = await play({ ...stalled, ...world });
    expect([resigned, hangs[9]]).toEqual([[], 'stalled']);
  });

  it('keeps the primary away for 30 s, and only once, if no successor comes', async () => {
    const { resigned } = await play(stalled, 300);
    expect([resigned[0], resigned.at(-1)]).toEqual([6, 35]);
  });

  it('keeps it away for as long as its passes hang', async () => {
    const at = new FakeClock().now();
    expect((await play({ ...stalled, facts: () => ({ at }) }, 300)).resigned.at(-1)).toBe(300);
  });
});

describe('commits', () => {
  const since = (began: number, waitsFor: WaitingCommit['waitsFor']) => (second: number) =>
    second < began ? [] : [{ waitsFor, seconds: second - began }];

  it.each([
    [2, 'replicas'],
    [3, 'lock'],
    [4, 'log'],
  ] as const)(
    'that hang from second %i for the %s are reported within ten, and move nothing',
    async (began, cause) => {
      const { hangs, resigned } = await play({ waiting: since(began, cause) }, 60);
      expect([hangs[began + 5], hangs[began + 9], resigned]).toEqual([undefined, cause, []]);
    },
  );

  it('still hang when they have used up the connections, and no longer once they are answered', async () => {
    const waiting = (second: number) => {
      if (second > 4 && second < 15) throw new ProviderError('throttled', 'too many connections', '');
      return second < 15 ? since(0, 'log')(second) : [];
    };
    const { hangs } = await play({ waiting });
    expect([hangs[14], hangs[15]]).toEqual(['log', undefined]);
  });

  it.each<[string, NonNullable<World['waiting']>]>([
    [
      'a long statement commits for two seconds',
      (s) => (s === 4 || s === 5 ? [{ waitsFor: 'log', seconds: 600 }] : []),
    ],
    ['a bulk load advances', (s) => [{ waitsFor: 'log', seconds: 600 + s, progress: String(s) }]],
    ['each takes three seconds', () => [{ waitsFor: 'log', seconds: 3 }]],
  ])('do not hang if %s', async (_, waiting) => {
    expect((await play({ waiting })).hangs.filter(Boolean)).toEqual([]);
  });
});

describe('a disk that fills', () => {
  const withFree = (...free: readonly [number, number]) =>
    free.map((one) => ({ server: { diskFreeBytes: one * gb } })) as unknown as readonly [Forced, Forced];

  it('leads to a switchover to the host with the most room, and to the next if that fails', async () => {
    const { switchovers, resigned } = await play(
      { freeBytes: () => 4 * gb, replicas: withFree(20, 30) },
      100,
    );
    expect([switchovers, resigned]).toEqual([['i-3 at 6', 'i-2 at 36', 'i-3 at 96'], []]);
  });

  it.each<[string, World]>([
    ['with 6 % free', { freeBytes: () => 6 * gb }],
    ['if all are alike', { freeBytes: () => 4 * gb, replicas: withFree(4.5, 7) }],
    ['if all are alike and at their end', { freeBytes: () => 0, replicas: withFree(0.1, 1) }],
    ['if it was full for a moment', { freeBytes: (second) => (second > 3 && second < 7 ? 0 : 50 * gb) }],
    [
      'while a large transaction commits',
      { freeBytes: () => gb, waiting: (s) => [{ waitsFor: 'log', seconds: s + 9 }] },
    ],
  ])('moves nothing %s', async (_, world) => {
    expect(await play(world)).toMatchObject({ switchovers: [], resigned: [] });
  });

  it.each<[string, World]>([
    ['it is full', { freeBytes: () => 0 }],
    [
      'commits hang after it was full',
      { freeBytes: (s) => (s < 2 ? 0 : gb), waiting: (s) => [{ waitsFor: 'log', seconds: s }] },
    ],
    [
      'the server sleeps after it was full',
      { freeBytes: () => gb, waiting: (s) => [{ waitsFor: 'space', seconds: s }] },
    ],
  ])('makes the primary resign if %s, because a switchover would hang', async (_, world) => {
    const { switchovers, resigned, hangs } = await play(world);
    expect([switchovers, hangs[9]]).toEqual([[], 'full']);
    expect(resigned).toContain(9);
  });
});
