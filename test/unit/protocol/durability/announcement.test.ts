/** Five voters: i-1 is lost, and i-2 has claimed epoch 2. */
import { describe, expect, it } from 'vitest';
import type { Announcement } from '../../../../src/model/election.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import {
  preparingMs,
  trackAnnouncement,
  untilAnnounced,
} from '../../../../src/protocol/durability/announcement.ts';
import { decidePrimary } from '../../../../src/protocol/role/activate.ts';
import { unproved } from '../../../../src/protocol/succession/claim/proved.ts';
import { evidenceOf } from '../../../../src/protocol/succession/handover.ts';
import {
  firstEpoch,
  lossless,
  losslessCase,
  report,
  told,
  witness,
} from '../../../support/builders/lossless.ts';
import * as by from '../../../support/builders/mysql.ts';

const five = by.votersEntry(['i-1', 'i-2', 'i-3', 'i-4', 'i-5']);
const second = by.writerEntry(2, 'i-2', { ...lossless, announces: true });
const claimed = { voters: [five], writers: [firstEpoch, second] };
const opened = { ...claimed, opened: [by.openedEntry(1), { ...by.openedEntry(2), position: 'a,b' }] };
const election = { elects: 'first', hasSeenPrimary: true } as const;

/** `announced`: undefined for an agent that keeps no count. */
const voter = (
  id: string,
  acknowledged: number,
  announced?: number,
  durability = report(),
  executed = 'a,b',
) =>
  told(id, executed, durability, {}, { acknowledged, ballot: announced === undefined ? {} : { announced } });

describe('the announcement', () => {
  const track = (
    self: string,
    before: Announcement | undefined,
    peers: readonly PeerAnswer[],
    out = ['i-1'],
  ) => {
    const [input, record] = losslessCase({ self, peers, record: opened });
    const lists = { muted: out, unconfirmed: [], leaving: [], out };
    const own = { readOnly: true, inSync: { set: { epoch: 2, number: 3, voters: 1, needs: '', ...lists } } };
    return trackAnnouncement(before, { ...input, self, own, askedAt: 0 }, record, second);
  };
  const attached = report({ witness: { epoch: 2, voters: 1 } });
  const witnesses = ['i-3', 'i-4', 'i-5'].map((id) => voter(id, 2, 1, attached));
  const waiting = { heard: 1, due: by.now.mono + preparingMs };

  it('is made once the lost primary is outside the in-sync set, and the others are witnesses', () => {
    expect(track('i-2', { heard: 1 }, witnesses)).toEqual({ heard: 2 });
    expect(track('i-2', { heard: 1 }, witnesses, [])).toEqual(waiting);
    expect(track('i-2', { heard: 1 }, witnesses.with(0, voter('i-3', 2, 1)))).toEqual(waiting);
  });

  it('is made all the same after the wait, and at once if another loss would leave no majority', () => {
    expect(track('i-2', { heard: 1, due: by.now.mono }, witnesses, [])).toEqual({ heard: 2 });
    expect(track('i-2', { heard: 1 }, witnesses.slice(1), [])).toEqual({ heard: 2 });
  });

  it.each([
    ['has not heard it from a holder that waits', { heard: 1 }, voter('i-2', 2, 1), 1],
    ['hears it from the holder', { heard: 1 }, voter('i-2', 2, 2), 2],
    ['assumes it of a holder whose agent keeps no count', { heard: 1 }, voter('i-2', 2), 2],
    ['assumes it after its own restart', undefined, voter('i-2', 2, 1), 2],
  ])('a voter %s', (_, before, holder, heard) => {
    expect(track('i-3', before, [holder])).toEqual({ heard });
  });
});

describe('the holder', () => {
  const waitsFor = (...peers: readonly PeerAnswer[]) => {
    const input = { election: { ...election, announcement: { heard: 2 } } };
    return untilAnnounced(losslessCase({ peers, record: opened, input })[0], five, second)?.until;
  };
  const unheard = 'a majority knows that it is about to take writes';

  it('stays read-only until a majority has heard it, or cannot deny that', () => {
    expect(waitsFor(voter('i-3', 2, 2), voter('i-4', 2, 1), voter('i-5', 2, 1))).toBe(unheard);
    expect(waitsFor(voter('i-3', 2, 2), voter('i-4', 2, 2))).toBeUndefined();
    expect(waitsFor(voter('i-3', 2, 2), voter('i-4', 2))).toBeUndefined();
  });

  it('is made writable only after that', () => {
    const decisionWith = (announced: number) => {
      const peers = ['i-3', 'i-4'].map((id) => voter(id, 2, announced));
      const input = { election: { ...election, announcement: { heard: 2 } } };
      return decidePrimary(...losslessCase({ peers, record: opened, input }), five, {
        ...second,
        elected: 'failover',
      });
    };
    expect(decisionWith(1)).toMatchObject({ kind: 'wait', until: unheard });
    expect(decisionWith(2)).toMatchObject({ kind: 'open', epoch: 2 });
  });

  it('does not count a voter that has acknowledged a later claim', () => {
    expect(waitsFor(voter('i-3', 2, 2), voter('i-4', 3, 3))).toBe(unheard);
  });
});

describe('the successor of a holder that is lost', () => {
  const last = { witness: { epoch: 1, voters: 1 }, gtids: 'a', at: 0, knowsSuccessor: true };
  const caseOf = (record: Partial<RoleRecord>, peers: readonly PeerAnswer[], executed = 'a,b') =>
    losslessCase({
      self: 'i-3',
      local: { executed },
      peers,
      record: { ...record, writers: [...claimed.writers, by.writerEntry(3, 'i-3', lossless)] },
      input: { election: { ...election, announcement: { heard: 1 }, lastReports: { 'i-2': last } } },
    });
  const drained = (id: string, acknowledged: number, announced?: number) =>
    voter(id, acknowledged, announced, witness('a'));

  it.each([
    ['by its last report, before its activation', claimed, 'replicas'],
    ['by its position at the activation', opened, 'primary'],
  ] as const)('is proved %s, only if a majority has not heard it and never will', (_, record, proof) => {
    const proved = (fifth: PeerAnswer) =>
      evidenceOf(...caseOf(record, [drained('i-4', 3, 1), fifth]), 3)?.complete;
    expect(proved(drained('i-5', 3, 1))).toBe(proof);
    expect([drained('i-5', 3, 2), drained('i-5', 3), drained('i-5', 2, 1)].map(proved)).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
  });

  it('fetches the rest of that position', () => {
    const [input, record] = caseOf(opened, [voter('i-4', 3, 1), voter('i-5', 3, 1, report(), 'a')], 'a');
    const alone = { ...input, durability: { option: 'lossless', report: report(), released: [] } } as const;
    expect(unproved(alone, record, '', 3)).toMatchObject({ kind: 'fetch', from: { instance: 'i-4' } });
  });

  it("does not go by the first primary's report while SSM hides an epoch that it has followed", () => {
    const first = (epoch: number) =>
      voter(
        'i-1',
        2,
        2,
        report({ fenced: 1, fencedWith: 'a', received: { epoch, gtids: 'a,b', final: true } }),
      );
    const stepWith = (peer: PeerAnswer) =>
      unproved(...losslessCase({ self: 'i-3', peers: [peer], record: { writers: claimed.writers } }), '');
    expect(stepWith(first(2))).toMatchObject({ kind: 'wait', until: 'opened/2 is read' });
    expect(stepWith(first(1))).toBeUndefined();
  });
});
