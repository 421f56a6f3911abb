/** t_claim: from when on a majority is known to have persisted this host's claim, and what does not count. */
import { describe, expect, it } from 'vitest';
import { type ClaimedInput, trackClaimed } from '../../../../src/protocol/lease/claimed.ts';
import { peer, record, silent, votersEntry, writerEntry } from '../../../support/builders/mysql.ts';
import { instant } from '../../../support/membership/build.ts';

const claim = record({ writers: [writerEntry(3, 'i-2'), writerEntry(4, 'i-1')] });
const acknowledged = { epoch: 4, voters: 1 };
/** How a peer tells the same. */
const told = { acknowledged: 4, voters: 1 };

const look = (more: Partial<ClaimedInput> = {}): ClaimedInput => ({
  record: claim,
  own: { instance: 'i-1', acknowledged },
  peers: [peer('i-2', told), silent('i-3')],
  cluster: 'orders',
  incarnation: 'inc-1',
  now: instant(9_000),
  listedSince: 0,
  ...more,
});

const first = (more: Partial<ClaimedInput> = {}) => trackClaimed(undefined, look(more));

describe('a claim', () => {
  it('counts from the poll that shows a majority, this host included', () => {
    expect(first()).toEqual({ epoch: 4, mono: 9_000 });
  });

  it('keeps its instant while it is the highest, even if voters stop answering', () => {
    const since = { epoch: 4, mono: 5_000 };
    expect(trackClaimed(since, look())).toBe(since);
    expect(trackClaimed(since, look({ peers: [silent('i-2'), silent('i-3')] }))).toBe(since);
  });

  it('takes nothing over from an earlier claim', () => {
    expect(trackClaimed({ epoch: 2, mono: 5_000 }, look())).toEqual({ epoch: 4, mono: 9_000 });
    expect(trackClaimed({ epoch: 2, mono: 5_000 }, look({ peers: [] }))).toBeUndefined();
  });

  it('needs this host itself on disk, or two others', () => {
    const own = { instance: 'i-1', acknowledged: { epoch: 3, voters: 1 } };
    expect(first({ own })).toBeUndefined();
    expect(first({ own: { instance: 'i-1' } })).toBeUndefined();
    const both = [peer('i-2', told), peer('i-3', told)];
    expect(first({ own, peers: both })).toEqual({ epoch: 4, mono: 9_000 });
  });

  it.each<[string, Parameters<typeof peer>[1]]>([
    ['has acknowledged less', { acknowledged: 3, voters: 1 }],
    ['acknowledged for another list', { acknowledged: 4, voters: 2 }],
    ['has not read the store since its state was lost', { acknowledged: 4, voters: 1, record: 'new' }],
    ['is of another incarnation', { acknowledged: 4, voters: 1, incarnation: 'inc-0' }],
    ['is of another cluster', { acknowledged: 4, voters: 1, cluster: 'users' }],
  ])('does not count a voter that %s', (_why, more) => {
    expect(first({ peers: [peer('i-2', more)] })).toBeUndefined();
  });

  it('does not count who is not a voter, and wants a majority of the whole list', () => {
    const five = record({ ...claim, voters: [votersEntry(['i-1', 'i-3', 'i-4', 'i-5', 'i-6'])] });
    expect(first({ record: five, peers: [peer('i-2', told), peer('i-3', told)] })).toBeUndefined();
    const three = ['i-3', 'i-4'].map((id) => peer(id, told));
    expect(first({ record: five, peers: three })).toEqual({ epoch: 4, mono: 9_000 });
  });

  it('counts by the newest list only', () => {
    const moved = record({ ...claim, voters: [votersEntry(), { ...votersEntry(), number: 2 }] });
    expect(first({ record: moved })).toBeUndefined();
  });
});

describe('the last renewal of an older lease', () => {
  const own = { instance: 'i-1', acknowledged, lastProof: 2_000 };
  const told = (lastProofMs?: number) => ({
    acknowledged: 4,
    voters: 1,
    ...(lastProofMs === undefined ? {} : { lastProofMs }),
  });

  it('is the latest within the majority that was asked least recently, allowing for clock drift', () => {
    expect(first({ own, peers: [peer('i-2', told(6_000)), silent('i-3')] })?.lastProof).toBe(3_006);
    expect(first({ own, peers: [peer('i-2', told(6_000)), peer('i-3', told(0))] })?.lastProof).toBe(3_006);
    expect(first({ own, peers: [peer('i-2', told(0)), silent('i-3')] })?.lastProof).toBe(9_000);
  });

  it('is not earlier than the newest list, which alone bounds renewals under much older lists', () => {
    const peers = [peer('i-2', told(6_000)), silent('i-3')];
    expect(first({ own, peers, listedSince: 8_000 })?.lastProof).toBe(8_000);
  });

  it('is not known where an agent of the majority does not tell it', () => {
    expect(first({ own, peers: [peer('i-2', told()), silent('i-3')] })).toEqual({ epoch: 4, mono: 9_000 });
  });
});

describe('there is not granted', () => {
  const since = { epoch: 4, mono: 5_000 };

  it('once a higher epoch is read, or anybody has acknowledged one', () => {
    const higher = record({ writers: [...claim.writers, writerEntry(5, 'i-3')] });
    expect(trackClaimed(since, look({ record: higher }))).toBeUndefined();
    expect(
      trackClaimed(since, look({ peers: [peer('i-3', { acknowledged: 5, voters: 1 })] })),
    ).toBeUndefined();
    const own = { instance: 'i-1', acknowledged: { epoch: 5, voters: 1 } };
    expect(trackClaimed(since, look({ own }))).toBeUndefined();
  });

  it('for an epoch of another instance', () => {
    const both = [peer('i-1', told), peer('i-3', told)];
    expect(first({ own: { instance: 'i-2', acknowledged }, peers: both })).toBeUndefined();
    expect(first({ peers: both })).toEqual({ epoch: 4, mono: 9_000 });
  });

  it('without a record, a claim or a list', () => {
    expect(first({ record: undefined })).toBeUndefined();
    expect(first({ record: record() })).toBeUndefined();
    expect(first({ record: record({ ...claim, voters: [] }) })).toBeUndefined();
  });
});
