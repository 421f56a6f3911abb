/** A host that shuts down moves the writes first, and never holds the shutdown up for long. */

import { expect, it } from 'vitest';
import { Notices } from '../../../../src/daemon/operations/notices.ts';
import { beforeShutdown, patienceMs } from '../../../../src/daemon/operations/shutdown.ts';
import { SwitchoverRequester } from '../../../../src/daemon/operations/switchover-requester.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { Notice } from '../../../../src/model/notice.ts';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import { known } from '../../../../src/model/reading.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { switchoverReport } from '../../../../src/operations/switchover/report.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter } from '../../../support/builders/role.ts';
import { plan } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';

const hastyClock = () => {
  const clock = new FakeClock();
  return { now: () => clock.now(), sleep: async (ms: number) => void clock.advance(ms) };
};

/** As i-1 sees it. `told`: by both others. */
const ledBy = (primary: string, told: Partial<PeerStatus> = {}): Facts =>
  by.facts('i-1', {
    roles: known(by.record({ writers: [by.writerEntry(1, primary)], opened: [by.openedEntry(1)] }), by.now),
    peers: ['i-2', 'i-3'].map((id) => ({
      instance: id,
      address: by.addressOf(id),
      status: by.peerStatus(id, told),
    })),
    arbiter: arbiter([], []),
  });

/** `seen`: the facts at the shutdown, and then for 2 s each; the last stay. */
const shutDown = async (seen: Facts[], answer: 'ends' | 'hangs' | 'refuses' = 'ends') => {
  const clock = hastyClock();
  const start = clock.now().mono;
  const next = () => (seen[Math.ceil((clock.now().mono - start) / 2_000)] ?? seen.at(-1)) as Facts;
  let asked = 0;
  const because = await beforeShutdown({
    clock,
    notices: { shutDown: () => undefined },
    facts: () => ({ peersAsked: clock.now().mono, ...next() }),
    wakeups: { wake: () => undefined },
    switchover: {
      get target() {
        return answer === 'hangs' && asked > 0 ? 'i-2' : undefined;
      },
    },
    requester: new SwitchoverRequester({
      clock,
      log: { warn: () => undefined },
      switchover: {
        start: async () => {
          asked++;
          return answer === 'refuses'
            ? switchoverReport({ kind: 'refuse', reasons: [{ because: 'all lag', remedy: 'wait' }] })
            : switchoverReport(plan, { steps: [], elapsedMs: 0 });
        },
      },
    }),
  });
  return { because, asked, ms: clock.now().mono - start };
};

const primary = ledBy('i-1');

it('a primary shuts down after the switchover', async () => {
  expect(await shutDown([primary, primary, ledBy('i-2')])).toMatchObject({
    because: 'i-2 is the primary',
    asked: 1,
  });
});

it('a replica shuts down at once unless a switchover needs it; as the target it switches over again', async () => {
  expect(await shutDown([ledBy('i-2')])).toMatchObject({ asked: 0, ms: 0 });
  const moving = ledBy('i-2', { inquiry: { id: '1', from: 'i-2', to: 'i-1' } });
  expect(await shutDown([moving, primary, ledBy('i-3')])).toMatchObject({
    because: 'i-3 is the primary',
    asked: 1,
  });
});

const { arbiter: _, ...unmanaged } = primary;

it.each<[string, Facts]>([
  ['the other voters shut down too', ledBy('i-1', { notice: { kind: 'shutdown', time: 0 } })],
  ['no other voter answers', { ...primary, peers: [by.silent('i-2'), by.silent('i-3')] }],
  [
    'during a pause',
    { ...primary, state: { ...emptyState, pause: { by: 'root', reason: 'disks', since: 0 } } },
  ],
  ['neither Orchestrator nor the agents', unmanaged],
])('nothing is asked for: %s', async (words, facts) => {
  expect(await shutDown([primary, facts])).toEqual({
    because: expect.stringContaining(words),
    asked: 0,
    ms: 500,
  });
});

it('a switchover that is refused, or hangs, is given up', async () => {
  expect(await shutDown([primary], 'refuses')).toMatchObject({
    because: 'gave up waiting for a switchover: all lag',
    ms: patienceMs.asking,
  });
  expect(await shutDown([{ ...primary, peersAsked: -1 }])).toMatchObject({ asked: 0, ms: patienceMs.asking });
  expect(await shutDown([primary], 'hangs')).toMatchObject({ asked: 1, ms: patienceMs.begun });
});

it('a notice survives a cloud outage and can be withdrawn; a shutdown cannot', async () => {
  const event: Notice = { kind: 'event', time: 1 };
  const answers = [event, new Error('no metadata'), undefined, event];
  const stop = new AbortController();
  const kinds: unknown[] = [];
  const notices = new Notices({
    clock: hastyClock(),
    log: { warn: () => undefined },
    wakeups: { wake: () => undefined },
    state: { now: () => emptyState },
    notice: async () => {
      const answer = answers.shift();
      if (answer instanceof Error) throw answer;
      return answer;
    },
  });
  await notices.watch(() => {
    kinds.push(notices.current?.kind);
    if (answers.length === 1) notices.shutDown();
    if (answers.length === 0) stop.abort();
  }, stop.signal);
  expect(kinds).toEqual(['event', 'event', undefined, 'shutdown']);
});
