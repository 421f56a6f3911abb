/** A writer whose host leaves asks for a switchover until there is one. */

import { expect, it } from 'vitest';
import { causes } from '../../../../src/daemon/operations/switchover-causes.ts';
import {
  replacementMs,
  TerminationSwitchover,
} from '../../../../src/daemon/operations/switchover-on-termination.ts';
import { SwitchoverRequester } from '../../../../src/daemon/operations/switchover-requester.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import type { Notice } from '../../../../src/model/notice.ts';
import { type SwitchoverReport, switchoverReport } from '../../../../src/operations/switchover/report.ts';
import { clusterConfig } from '../../../support/builders/config.ts';
import { at, type Given, leaves, seenBy } from '../../../support/builders/leaving.ts';
import { peerStatus } from '../../../support/builders/mysql.ts';
import { following } from '../../../support/builders/switchover.ts';
import { FakeClock } from '../../../support/fakes/clock.ts';
import { member } from '../../../support/membership/build.ts';

const retryMs = causes.termination.refusedMs;
const begunRetryMs = causes.termination.started.firstMs;

const setUp = (terminationHook?: string) => {
  const clock = new FakeClock();
  const said: string[] = [];
  const asked: object[] = [];
  const answers: (() => SwitchoverReport)[] = [];
  const requester = new SwitchoverRequester({
    clock,
    log: { warn: (_, words) => void said.push(words) },
    switchover: {
      start: async (to, { force }) => {
        asked.push({ to, force });
        return (answers.shift() ?? refused('it is 40 s behind'))();
      },
    },
  });
  const parting = new TerminationSwitchover({
    clock,
    config: () => ({ cluster: clusterConfig(terminationHook === undefined ? {} : { terminationHook }) }),
    requester,
  });
  /** A cycle ended, and what it began is over. */
  const look = async (given: Given = { members: [leaves(1)] }, more: Partial<Facts> = {}) => {
    parting.check({ ...seenBy(given), ...more } as unknown as Facts);
    await new Promise((over) => setImmediate(over));
  };
  return { clock, said, asked, answers, look };
};

const place = (number: number) => ({ instance: `i-${number}`, address: `10.0.0.${number}`, port: 3306 });
const plan = { kind: 'plan', epoch: 1, from: place(1), to: place(2), sentences: [] } as const;

const refused = (because: string) => () =>
  switchoverReport({ kind: 'refuse', reasons: [{ because, remedy: 'wait' }] });

it('again after a refusal, which it logs once', async () => {
  const { clock, said, asked, answers, look } = setUp('goodbye');
  answers.push(refused('it is 40 s behind'), refused('it is 40 s behind'), () => {
    throw new Error('this agent has not read its identity yet');
  });
  for (let cycle = 0; cycle < 3; cycle++) {
    await look();
    await look();
    clock.advance(retryMs);
  }
  expect(asked).toHaveLength(3);
  const because = 'this host leaves the group (Terminating:Wait, running) and is the primary';
  expect(said).toEqual([
    `${because}, but a switchover is not possible yet: it is 40 s behind`,
    `${because}, and could not ask for a switchover: this agent has not read its identity yet`,
  ]);
});

it('with a growing delay after a started switchover, because each stalls writes', async () => {
  const { clock, said, asked, answers, look } = setUp('goodbye');
  const begins = () => switchoverReport(plan, { steps: [], elapsedMs: 0 });
  answers.push(begins, begins, begins);
  const triedAt: number[] = [];
  for (let ms = 0; ms <= 16 * 60_000; ms += retryMs) {
    const before = asked.length;
    await look();
    if (asked.length > before) triedAt.push(ms);
    clock.advance(retryMs);
  }
  expect(triedAt).toEqual([0, begunRetryMs, 3 * begunRetryMs]);
  expect(said.map((words) => words.replace(/.*, the next/, 'the next'))).toEqual([
    'the next try is in 3m',
    'the next try is in 6m',
    'the next try is in 12m',
  ]);
});

it('not while it stays, nor where no hook is its own to complete', async () => {
  const stays = setUp('goodbye');
  await stays.look({});
  const other = setUp();
  await other.look();
  expect([...stays.asked, ...other.asked]).toEqual([]);
});

const lostIn = (minutes: number, kind: Notice['kind']) => ({
  notice: { kind, time: at.wall + minutes * 60_000 },
});

it('shortly before a scheduled event, without a hook; and at once and by force when a Spot notice follows', async () => {
  const { asked, answers, look } = setUp();
  await look({}, lostIn(16, 'event'));
  await look({ writer: 2 }, lostIn(2, 'spot'));
  expect(asked).toEqual([]);
  answers.push(() => switchoverReport(plan, { steps: [], elapsedMs: 0 }));
  await look({}, lostIn(15, 'event'));
  await look({}, lostIn(2, 'spot'));
  expect(asked).toEqual([{ force: false }, { force: true }]);
});

it('when the group retains it', async () => {
  const { asked, look } = setUp('goodbye');
  await look({ members: [member(1, { lifecycle: 'leaving', retained: true })] });
  expect(asked).toHaveLength(1);
});

it('to its replacement, and to any host if that does not get ready', async () => {
  const { clock, asked, look } = setUp('goodbye');
  const members = [{ ...leaves(1), launched: 1 }, member(4, { launched: 2 })];
  const { id } = member(4);
  const peers = [{ instance: id, address: '10.0.0.4', status: peerStatus(id, {}, following) }];
  await look({ members }, { peers });
  clock.advance(replacementMs);
  await look({ members }, { peers });
  expect(asked).toEqual([{ to: id, force: false }, { force: false }]);
});
