/** An agent follows its peers' news, and completes its record with the entries that come with them. */
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { EpochEntries } from '../../../../src/engine/facts/epoch-entries.ts';
import { PeerReader, peerMs } from '../../../../src/engine/facts/peer-reader.ts';
import type { Clock } from '../../../../src/host/clock/port.ts';
import { holdMs, type PeerStatus } from '../../../../src/model/peer.ts';
import { known } from '../../../../src/model/reading.ts';
import { decodeRecord, encode } from '../../../../src/protocol/record/entries.ts';
import { OwnNews } from '../../../../src/providers/peers/news.ts';
import type { Peers } from '../../../../src/providers/peers/port.ts';
import { openedEntry, writerEntry } from '../../../support/builders/mysql.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';

const clock: Clock = {
  now: () => ({ wall: Date.now(), mono: Date.now() }),
  sleep: (ms, signal) =>
    new Promise((resolve, reject) => {
      setTimeout(resolve, ms);
      signal?.addEventListener('abort', () => reject(signal.reason));
    }),
};
const peer = { instance: 'i-b', address: '10.0.0.2' };
const key = { name: 'orders', version: 'v1', credentials: {} };

describe('following a peer', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  /** `hasNoNews`: its agent answers at once, and has no news. */
  const following = async (hasNoNews = false) => {
    const own = new OwnNews(clock);
    const world = { status: {} as Partial<PeerStatus>, isOff: false, requests: 0, news: 0, slowMs: 0 };
    const client: Peers = {
      async ask(_peers, _key, { after = '' }, { deadlineMs }) {
        world.requests += 1;
        const timeout = clock.sleep(deadlineMs);
        const heldMs = hasNoNews ? 0 : await own.after(after, 'here');
        if (world.isOff) return timeout.then(() => [{ ...peer, because: 'no answer' }]);
        const news = !hasNoNews && { news: { ...own.latest, heldMs } };
        const status = fakeStatus(peer.instance, peer.address, { ...world.status, ...news });
        await clock.sleep(world.slowMs);
        return [{ ...peer, status }];
      },
    };
    const reader = new PeerReader(clock);
    const asking = { client, peers: [peer], key };
    const { signal } = new AbortController();
    const onNews = (): void => {
      world.news += 1;
    };
    reader.follow(asking, { signal, onNews });
    await vi.advanceTimersByTimeAsync(10);
    const status = () => reader.newest([peer]).peers[0]?.status;
    return {
      own,
      world,
      reader,
      status,
      ask: () => reader.ask(asking, { wake: false }, { signal, deadlineMs: peerMs }),
    };
  };

  it('brings a change at once, and costs one request a second at rest', async () => {
    const { own, world, status } = await following();
    await vi.advanceTimersByTimeAsync(10 * holdMs);
    expect(world.requests).toBeLessThanOrEqual(12);
    expect(world.news).toBe(1);
    expect(own.isFollowedFrom('here')).toBe(true);
    world.status = { acknowledged: 2 };
    own.announce();
    await vi.advanceTimersByTimeAsync(2);
    expect([world.news, status()?.acknowledged]).toEqual([2, 2]);
  });

  it('asks an agent that has no news once a second, and at once when it has woken this one', async () => {
    const { world, reader, status } = await following(true);
    await vi.advanceTimersByTimeAsync(10 * holdMs);
    expect(world.requests).toBe(11);
    world.status = { acknowledged: 2 };
    reader.askAgain();
    await vi.advanceTimersByTimeAsync(2);
    expect(status()?.acknowledged).toBe(2);
  });

  it('misses no wake-up of such an agent that comes while it is being asked', async () => {
    const { world, reader, status } = await following(true);
    world.slowMs = 50;
    reader.askAgain();
    await vi.advanceTimersByTimeAsync(10);
    world.status = { acknowledged: 2 };
    reader.askAgain();
    await vi.advanceTimersByTimeAsync(200);
    expect(status()?.acknowledged).toBe(2);
  });

  it('ages a kept answer, and drops it when the host is silent', async () => {
    const { own, world, reader, status } = await following();
    world.status = { ageMs: 5, lastProofMs: 100 };
    own.announce();
    await vi.advanceTimersByTimeAsync(2);
    world.isOff = true;
    await vi.advanceTimersByTimeAsync(500);
    expect(status()?.lastProofMs).toBeGreaterThanOrEqual(600);
    expect(status()?.ageMs).toBeGreaterThanOrEqual(505);
    expect(reader.newest([peer]).peersAsked).toBeLessThanOrEqual(Date.now() - 500);
    await vi.advanceTimersByTimeAsync(peerMs);
    expect(status()).toBeUndefined();
  });

  it('never puts an older status after a newer one', async () => {
    const { own, world, status, ask } = await following();
    world.slowMs = 300;
    const slow = ask();
    await vi.advanceTimersByTimeAsync(1);
    Object.assign(world, { slowMs: 0, status: { acknowledged: 2 } });
    own.announce();
    await vi.advanceTimersByTimeAsync(400);
    expect((await slow)[0]?.status?.acknowledged).toBe(0);
    expect(status()?.acknowledged).toBe(2);
  });
});

describe('entries that come with the news', () => {
  const claim = (epoch: number) => encode.writer(writerEntry(epoch, 'i-2'));
  const activation = (epoch: number) => encode.opened(openedEntry(epoch));
  const readAt = (mono: number) => known(decodeRecord([claim(1), activation(1)]), { wall: 0, mono });
  const epochsAfter = (entries: Parameters<EpochEntries['confirm']>[0], mono = 0, lags = true) => {
    const heard = new EpochEntries();
    heard.confirm(entries, readAt(0).value, decodeRecord, 100);
    const { value, at } = heard.complete(readAt(mono), lags);
    expect(at.mono).toBe(mono);
    return [value.writers, value.opened].map((some) => some.map(({ epoch }) => epoch).join());
  };

  it('complete a reading, which keeps its time', () => {
    expect(epochsAfter([claim(2), activation(2)])).toEqual(['1,2', '1,2']);
  });

  it('are left to the next reading if they would leave a gap, or cannot be read', () => {
    expect(epochsAfter([claim(3), activation(3)])).toEqual(['1', '1']);
    expect(epochsAfter([{ key: 'writer/2', value: '{"v":99}' }])).toEqual(['1', '1']);
  });

  it('add nothing to a later reading of a store that does not lag', () => {
    expect(epochsAfter([claim(2)], 200, false)).toEqual(['1', '1']);
    expect(epochsAfter([claim(2)], 200, true)).toEqual(['1,2', '1']);
  });
});
