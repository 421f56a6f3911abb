/** How a successor proves that it has every acknowledged commit, and what the record then says. */
import { describe, expect, it } from 'vitest';
import type { ClaimEntry } from '../../../../src/model/roles.ts';
import { unproved } from '../../../../src/protocol/succession/claim/proved.ts';
import { evidenceOf, handoverOf } from '../../../../src/protocol/succession/handover.ts';
import {
  drained,
  firstEpoch,
  type LosslessCase,
  losslessCase,
  receiving,
  report,
  told,
  witness,
} from '../../../support/builders/lossless.ts';
import { addressOf, serverOf, writerEntry } from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const named = { arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]) };
const second = writerEntry(2, 'i-2');
const applying = { received: 'pending', replicatesFrom: addressOf('i-1') };
const asynchronous = { writers: [writerEntry(1, 'i-1')] };

const step = (given: LosslessCase, claimed?: number) =>
  unproved(...losslessCase({ input: named, ...given }), 'it is next', claimed);

describe('a successor, before it claims,', () => {
  it('has nothing to do when it has all that the witnesses received', () => {
    expect(step({ peers: [told('i-3', 'a', witness('a'))] })).toBeUndefined();
  });

  it('first leaves the old primary and applies its own relay log', () => {
    const peers = [told('i-3', 'a,b,c', witness('a,b,c'))];
    expect(step({ peers, own: receiving('a,b'), local: { receives: true } })).toMatchObject({
      kind: 'drain',
    });
    expect(step({ peers, own: witness('a,b'), local: { received: 'pending' } })).toMatchObject({
      kind: 'apply',
    });
  });

  it('waits for a replica that may still receive', () => {
    expect(step({ peers: [told('i-3', 'a', receiving('a'))] })).toMatchObject({
      until: 'the other replicas report what they received',
      for: ['i-3 (10.0.0.3)'],
    });
  });

  it('waits until a replica that received more has applied it, and then catches up from there', () => {
    expect(step({ peers: [told('i-3', 'a', witness('a,b'), applying)] })).toMatchObject({
      until: 'a replica has applied what it received',
      because: 'it is next, and it lacks b',
    });
    expect(step({ peers: [told('i-3', 'a,b', witness('a,b'))] })).toMatchObject({
      kind: 'fetch',
      from: { instance: 'i-3' },
    });
  });

  it.each([
    ['restarted', { ...applying, received: 'applied' }],
    ['was repointed', { ...applying, replicatesFrom: addressOf('i-2') }],
  ])(
    'refuses if that replica %s before it had applied it, unless the old primary is back',
    (_, published) => {
      const replica = told('i-3', 'a', witness('a,b'), published);
      expect(step({ peers: [replica] })).toMatchObject({
        kind: 'refuse',
        because: expect.stringContaining('i-3 (10.0.0.3) lost its relay log'),
      });
      expect(step({ peers: [told('i-1', 'a,b', report()), replica] })).toMatchObject({ kind: 'fetch' });
    },
  );

  it('does not stop its receiver while it catches up', () => {
    const local = { source: addressOf('i-3'), receives: true, received: 'pending' } as const;
    expect(step({ local, peers: [told('i-3', 'a,b', witness('a,b'))] })).toMatchObject({ kind: 'fetch' });
  });

  it('counts a transaction that its filter has skipped as applied', () => {
    const given = {
      own: witness('a,b'),
      local: { retrieved: 'a,b' },
      peers: [told('i-3', 'a,b', witness('a,b'))],
    };
    expect(step(given)).toBeUndefined();
  });

  it.each([
    ['is silent', [], 'i-3 (10.0.0.3) does not tell what it received'],
    [
      'has restarted',
      [told('i-3', 'a', drained('a'))],
      'i-3 (10.0.0.3) had not caught up since it restarted',
    ],
  ])('refuses if the other replica %s, and names it', (_, peers, why) => {
    expect(step({ peers })).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining(why),
      remedy: expect.stringContaining('agent promote --writer-gone --dry-run'),
    });
  });

  it('needs no witness when it has all of a read-only old primary, and fetches from there what it lacks', () => {
    expect(step({ peers: [told('i-1', 'a', report())] })).toBeUndefined();
    expect(step({ peers: [told('i-1', 'a,b', report())] })).toMatchObject({
      kind: 'fetch',
      from: { instance: 'i-1' },
    });
  });

  it('does not need what was written on the old primary after its clients were disconnected', () => {
    expect(step({ peers: [told('i-1', 'a,b', report({ fenced: 1, fencedWith: 'a' }))] })).toBeUndefined();
  });

  it("does not take other data on the old primary's instance for the old primary", () => {
    expect(step({ peers: [told('i-1', 'a', report(), { server: serverOf('i-9') })] })).toMatchObject({
      kind: 'refuse',
    });
  });

  it('has nothing to prove after an async epoch', () => {
    expect(step({ record: asynchronous, peers: [told('i-3', 'a,b', drained('a,b'))] })).toBeUndefined();
  });
});

describe('a successor, before it becomes writable,', () => {
  const record = { writers: [firstEpoch, second] };

  it('counts a witness only once its agent has acknowledged the new epoch', () => {
    const peers = (acknowledged: number) => [told('i-3', 'a', witness('a'), {}, { acknowledged })];
    expect(step({ record, peers: peers(1) }, 2)).toMatchObject({ kind: 'wait' });
    expect(step({ record, peers: peers(2) }, 2)).toBeUndefined();
  });

  it('counts the old primary only once that one has released its epoch', () => {
    const peers = (closedEpochs: number[]) => [told('i-1', 'a', report(), {}, { closedEpochs })];
    expect(step({ record, peers: peers([]) }, 2)).toMatchObject({
      until: 'the old primary reports that it has released its epoch',
    });
    expect(step({ record, peers: peers([1]) }, 2)).toBeUndefined();
  });
});

describe('the handover', () => {
  const handover = (given: LosslessCase, claim: Partial<ClaimEntry> = {}) => {
    const [input, record] = losslessCase(given);
    const evidence = evidenceOf(input, record);
    return evidence && handoverOf(input, evidence, { ...second, ...claim });
  };

  it('is complete by the witnesses, or by the old primary', () => {
    expect(handover({ peers: [told('i-3', 'a', witness('a'))] })).toEqual({
      kind: 'complete',
      by: 'replicas',
    });
    expect(handover({ peers: [told('i-1', 'a', report())] })).toEqual({ kind: 'complete', by: 'primary' });
    expect(handover({ self: 'i-1' })).toEqual({ kind: 'complete', by: 'primary' });
  });

  it('is never complete by the replicas of an async epoch', () => {
    const peers = [told('i-3', 'a', witness('a'))];
    expect(handover({ record: asynchronous, peers })).toEqual({ kind: 'unproved', why: 'async' });
  });

  it('says that an operator gave commits up, and what the old primary is known to have more', () => {
    expect(handover({}, { unproved: 'given-up' })).toEqual({ kind: 'unproved', why: 'given-up' });
    expect(handover({ peers: [told('i-1', 'a,b,c', report())] }, { unproved: 'given-up' })).toMatchObject({
      lacks: 'b, c',
    });
  });

  it('is absent for the first primary', () => {
    expect(handover({ record: { opened: [] } })).toBeUndefined();
  });
});
