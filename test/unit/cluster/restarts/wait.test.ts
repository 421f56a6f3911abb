/** A restart that waits says for whom, and about how long. */
import { expect, it } from 'vitest';
import { describeTurn } from '../../../../src/cluster/restarts/wait.ts';
import type { GovernorStatus, PeerAnswer } from '../../../../src/model/peer.ts';
import { known } from '../../../../src/model/reading.ts';
import type { Ticket } from '../../../../src/model/roles.ts';
import { answer, instant, list, members, record, silent, voters } from '../../../support/membership/build.ts';

const unit = 'db.service';
const peer = (number: number, governor: Partial<GovernorStatus> = {}, raft?: string): PeerAnswer =>
  answer(number, list(members(1, 2, 3)), {
    governor: { well: true, wants: [], ...governor },
    services:
      raft === undefined ? {} : { orchestrator: { raft: { known: true, state: raft, quorum: true } } },
  });

const told = (self: string, peers: readonly PeerAnswer[], tickets: readonly Ticket[] = []): string =>
  describeTurn({ roles: known({ ...record(voters([1, 2, 3])), tickets }, instant(0)), peers }, self, 60_000);

it('names the pause if nobody is ahead', () => {
  expect(told('i-1', [peer(2, { wants: [unit] }), peer(3)])).toBe(
    'this host is next, within about 1m; restarts are 1m apart (timing.restart_interval)',
  );
});

it('names the holder of the turn, and those that come before this host', () => {
  const peers = [peer(1, { well: false }), peer(2, { wants: [unit] })];
  expect(told('i-3', peers, [{ number: 1, instance: 'i-1', unit }])).toContain(
    'i-1 has it for db.service, and it is not healthy yet; this host comes after i-2, within about 3m',
  );
});

it("knows a coordinator's ticket, and that the coordinator goes last", () => {
  const leader = peer(1, { wants: [unit], ticket: { instance: 'i-2', unit } }, 'Leader');
  expect(told('i-3', [leader, peer(2, {}, 'Follower')])).toContain(
    'i-2 has it for db.service; this host is next',
  );
  expect(told('i-1', [peer(2, { wants: [unit] }, 'Follower'), peer(3, {}, 'Follower')])).toContain(
    'this host comes after i-2',
  );
});

it('gives no time while another host is not healthy', () => {
  expect(told('i-1', [peer(2), silent(3)])).toBe('i-3 must be healthy first');
});
