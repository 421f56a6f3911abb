/** What `agent status` says first while the primary is lost, and what it calls that host. */
import { expect, it } from 'vitest';
import { plain } from '../../../../src/lib/style.ts';
import { known } from '../../../../src/model/reading.ts';
import { groupsOf } from '../../../../src/status/overview/groups.ts';
import { overviewOf } from '../../../../src/status/overview/index.ts';
import { overviewLines } from '../../../../src/status/overview/text.ts';
import * as by from '../../../support/builders/mysql.ts';
import { type Forced, inputIn, overviewIn, paused, serverDown } from '../../../support/overview/states.ts';

const voted: Forced = { status: { ballot: { lost: 1 } } };

/** As orders-2 sees it, when the host of orders-1 has been off for so long. */
const afterPowerLoss = (ms: number, third: Forced) => {
  const since = by.now.mono - ms;
  const outage = { epoch: 1, cause: 'silent', since, causeSince: since, votedAt: since } as const;
  const election = { elects: 'first', hasSeenPrimary: true, outage } as const;
  const input = inputIn({
    self: 'i-2',
    hosts: { 'i-1': 'silent', 'i-2': voted, 'i-3': third },
    facts: { election },
  });
  const peers = input.facts.peers.map((peer) =>
    peer.status ? peer : { ...peer, unreachable: true as const, unreachableMs: ms },
  );
  return overviewOf({ ...input, facts: { ...input.facts, peers } });
};

it('the end of a pause comes before the advice to watch', () => {
  const overview = afterPowerLoss(70_000, paused);
  expect(groupsOf(overview).map(({ remedy }) => remedy)).toEqual([
    'on orders-3: agent resume',
    expect.stringMatching(/^agent status --watch/),
  ]);
});

it('a host that has been off for long is not about to go read-only', () => {
  expect(afterPowerLoss(70_000, paused).sentence).toBe(
    'No server is known to take writes: the host of the primary orders-1 has not answered for 1m.',
  );
});

it('says that the agents are choosing a successor, unless one of them is held up', () => {
  expect(afterPowerLoss(5_000, voted).sentence).toContain('The agents are choosing its successor.');
  expect(afterPowerLoss(5_000, { status: { ...voted.status, paused: true } }).sentence).not.toContain(
    'choosing',
  );
  expect(afterPowerLoss(70_000, voted).sentence).not.toContain('choosing');
});

it('a primary that is cut off says that the others may have gone on', () => {
  const { sentence } = overviewIn({
    self: 'i-1',
    hosts: { 'i-1': serverDown, 'i-2': 'silent', 'i-3': 'silent' },
  });
  expect(sentence).toMatch(
    /^No server is known to take writes: .* reaches only 1 of 3 .* ask one of them\.$/,
  );
});

it('asks nothing while an agent starts its server, and the end of its pause otherwise', () => {
  const remedies = (host: Forced) =>
    groupsOf(overviewIn({ hosts: { 'i-3': host } })).map(({ remedy }) => remedy);
  expect(remedies(serverDown)).toEqual([expect.stringContaining('# no action is needed')]);
  expect(remedies({ ...serverDown, status: { ...serverDown.status, paused: true } })).toEqual([
    'on orders-3: agent resume',
  ]);
});

it('a primary that was lost is no replica until it has been one', () => {
  const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-2')];
  const roles = known(by.record({ writers, opened: [1, 2].map(by.openedEntry) }), by.now);
  const input = inputIn({ self: 'i-2', hosts: { 'i-1': 'silent', 'i-3': 'silent' }, facts: { roles } });
  const [, former, , replica] = overviewLines(overviewOf(input), plain);
  expect(former).toMatch(/^orders-1 .* former primary +no answer/);
  expect(replica).toMatch(/^orders-3 .* replica/);
  const remembered = new Map([...input.remembered].map(([id]) => [id, input.own]));
  expect(overviewOf({ ...input, remembered }).members.filter(({ formerPrimary }) => formerPrimary)).toEqual(
    [],
  );
});
