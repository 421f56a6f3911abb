/** When a successor may rely on the last report of a witness that it no longer reaches. */
import { describe, expect, it } from 'vitest';
import type { LastReport } from '../../../../src/model/election.ts';
import { defaultTerms } from '../../../../src/model/lease.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { keepReports } from '../../../../src/protocol/durability/last-reports.ts';
import { evidenceOf } from '../../../../src/protocol/succession/handover.ts';
import { firstEpoch, losslessCase, receiving, told, witness } from '../../../support/builders/lossless.ts';
import { writerEntry } from '../../../support/builders/mysql.ts';

const first = { ...firstEpoch, terms: { ...defaultTerms, named: true as const } };
const last: LastReport = { witness: { epoch: 1, voters: 1 }, gtids: 'a', at: 7_500, knowsSuccessor: false };

describe('an agent without a primary since its last renewal at 0 ms', () => {
  const kept = (peer: PeerAnswer, peersAsked: number, before = {}) => {
    const [input, record] = losslessCase({ peers: [peer] });
    return keepReports(before, { ...input, self: 'i-2', own: {}, askedAt: 0, peersAsked }, record, first);
  };

  it("keeps a witness's final report from after the fence wait, and no earlier one", () => {
    expect(kept(told('i-3', 'a', witness('a')), 7_500)).toEqual({ 'i-3': last });
    expect(kept(told('i-3', 'a', witness('a')), 4_500)).toEqual({});
  });

  it('keeps it while that witness is silent, and not once it receives again', () => {
    const silent = { instance: 'i-3', address: '10.0.0.3', because: 'no answer' };
    expect(kept(silent, 9_000, { 'i-3': last })).toEqual({ 'i-3': last });
    expect(kept(told('i-3', 'a', receiving('a')), 9_000, { 'i-3': last })).toEqual({});
  });
});

describe('the last report of a lost witness', () => {
  const own = [writerEntry(2, 'i-2')];
  const ofOther = [writerEntry(2, 'i-3'), writerEntry(3, 'i-2')];
  const bound = { ...last, at: 0, knowsSuccessor: true };

  it.each([
    ['counts after the last lease', 'ssm', own, last, 0, 'replicas'],
    ['does not count if a voter renewed the lease later', 'ssm', own, last, 4_000, undefined],
    ['does not count by its time where the store renews leases', 'dynamodb', own, last, 0, undefined],
    ['counts if its agent had acknowledged a successor', 'dynamodb', ofOther, bound, 2_000, 'replicas'],
    ['does not count if SSM may hide the activation of that successor', 'ssm', ofOther, bound, 0, undefined],
    [
      'proves nothing for a server that lacks its commits',
      'ssm',
      own,
      { ...last, gtids: 'a,b' },
      0,
      undefined,
    ],
  ] as const)('%s', (_, roleStore, claims, report, lastProof, complete) => {
    const epoch = claims.length + 1;
    const election = {
      elects: 'first',
      hasSeenPrimary: true,
      lastReports: { 'i-3': report },
    } as const;
    const [input, record] = losslessCase({
      peers: [],
      record: { writers: [first, ...claims] },
      input: { roleStore, election, claimed: { epoch, mono: 9_000, lastProof } },
    });
    expect(evidenceOf(input, record, epoch)?.complete).toBe(complete);
  });
});
