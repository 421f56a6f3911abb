/** For how long the stop of a server is held up. */
import { expect, it } from 'vitest';
import { beforeStop, leavingMs } from '../../../../src/daemon/operations/planned-stop.ts';
import type { Clock } from '../../../../src/host/clock/port.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { JsonObject } from '../../../../src/model/json.ts';
import { known } from '../../../../src/model/reading.ts';
import { everyVoter } from '../../../../src/protocol/terms/in-sync-set.ts';
import * as by from '../../../support/builders/mysql.ts';
import { cluster, telling } from '../../../support/builders/rebuild.ts';

const left = { ...everyVoter(1, 1, 3), muted: ['i-2'], out: ['i-2'] };

/** i-2 is being stopped, and i-1 is the primary. */
const factsOf = (
  inSync: object = { unfit: 'stopping' },
  other: JsonObject = { inSync: {} },
  isLossless = true,
) => {
  const writers = [by.writerEntry(1, 'i-1', isLossless ? { lossless: { acks: 1 } } : {})];
  const record = by.record({ writers, opened: [by.openedEntry(1)], voters: [by.votersEntry(by.ids)] });
  return cluster({
    roles: known(record, by.now),
    peers: [telling('i-1', { inSync: {} }), telling('i-3', other)],
    peersAsked: 0,
    published: { mysql: { server: by.serverOf('i-2'), inSync } },
  });
};

/** `later`: the facts from the first second on. Returns the time waited, ms. */
const waited = async (first: Facts, later = first): Promise<number> => {
  let mono = 0;
  const sleep = async (ms: number): Promise<void> => {
    mono += ms;
  };
  const clock = { now: () => ({ mono, wall: mono }), sleep } as Clock;
  await beforeStop({
    clock,
    facts: () => (mono < 1_000 ? first : later),
    wakeups: { wake: () => undefined },
  });
  return mono;
};

it('until the server has left the set, or for some seconds at most', async () => {
  expect(await waited(factsOf(), factsOf({ unfit: 'stopping', set: left }))).toBe(1_000);
  expect(await waited(factsOf())).toBe(leavingMs);
});

it('also if it is outside the set, while the primary would take it back', async () => {
  expect(await waited(factsOf({ set: left }), factsOf({ unfit: 'stopping', set: left }))).toBe(1_000);
});

it.each([
  ['commits wait for no replica', factsOf(undefined, undefined, false)],
  ['the other replica is being stopped too', factsOf(undefined, { inSync: { unfit: 'stopping' } })],
  ['the primary does not answer', { ...factsOf(), peers: [telling('i-3', { inSync: {} })] }],
])('not at all where %s', async (_, facts) => {
  expect(await waited(facts)).toBe(0);
});
