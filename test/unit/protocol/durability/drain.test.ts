/** What the old primary and its replicas do while the primary moves. */
import { describe, expect, it } from 'vitest';
import { unknown } from '../../../../src/model/reading.ts';
import { decideDisconnect, drainOf } from '../../../../src/protocol/succession/drain.ts';
import {
  firstEpoch,
  type LosslessCase,
  losslessCase,
  receiving,
  report,
  told,
  witness,
} from '../../../support/builders/lossless.ts';
import { addressOf, writerEntry } from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const recovering = { arbiter: arbiter([recovery('r1', 'i-1')]) };
const claimedBy = (id: string) => ({ writers: [firstEpoch, writerEntry(2, id)] });

describe('a read-only primary', () => {
  const decided = (given: LosslessCase) =>
    decideDisconnect(...losslessCase({ self: 'i-1', own: report(), ...given }));

  it('disconnects its clients when a recovery moves it, or another server has claimed', () => {
    expect(decided({ input: recovering })).toMatchObject({ kind: 'disconnect', epoch: 1 });
    expect(decided({ record: claimedBy('i-2') })).toMatchObject({ kind: 'disconnect', epoch: 1 });
  });

  it('leaves them connected while nothing moves it', () => {
    expect(decided({})).toBeUndefined();
  });

  it('does so once, and not after its epoch is over', () => {
    expect(decided({ input: recovering, own: report({ fenced: 1 }) })).toBeUndefined();
    expect(decided({ record: claimedBy('i-2'), released: [1] })).toBeUndefined();
  });

  it('is the only server that does', () => {
    expect(decided({ self: 'i-3', input: recovering })).toBeUndefined();
  });
});

describe('a replica', () => {
  const drain = ({ local, ...given }: LosslessCase) =>
    drainOf(...losslessCase({ own: receiving('a'), local: { receives: true, ...local }, ...given }));

  it('stays with a primary that nothing moves', () => {
    expect(drain({})).toBeUndefined();
  });

  it('stops its receiver during a recovery, then notes what it has, and is then done', () => {
    expect(drain({ input: recovering })?.next).toMatchObject({ kind: 'drain', step: 'stop', epoch: 1 });
    expect(drain({ input: recovering, local: { receives: false } })?.next).toMatchObject({ step: 'note' });
    expect(drain({ input: recovering, own: witness('a') })).toEqual({
      because: 'recovery r1 moves the primary',
      next: undefined,
    });
  });

  it('leaves its receiver running if that was repointed', () => {
    expect(drain({ input: recovering, local: { source: addressOf('i-3') } })?.next).toMatchObject({
      step: 'note',
    });
  });

  it("stays while the primary's agent says that it is writable, unless another server has claimed", () => {
    const peers = [told('i-1', 'a', report(), { readOnly: false })];
    expect(drain({ input: recovering, peers })).toBeUndefined();
    expect(drain({ record: claimedBy('i-3'), peers })?.next).toMatchObject({ step: 'stop' });
  });

  it('stays with a primary that has claimed the next epoch itself, as long as that one answers', () => {
    expect(drain({ record: claimedBy('i-1'), peers: [told('i-1', 'a', report())] })).toBeUndefined();
    expect(drain({ record: claimedBy('i-1') })?.next).toMatchObject({ step: 'stop' });
  });

  it('leaves that primary all the same if a recovery moves it', () => {
    const given = { record: claimedBy('i-1'), input: recovering, peers: [told('i-1', 'a', report())] };
    expect(drain(given)?.next).toMatchObject({ step: 'stop' });
  });

  it('does as another replica has done if it cannot ask Orchestrator', () => {
    const peers = [told('i-3', 'a', witness('a'))];
    expect(drain({ input: { arbiter: unknown('no leader') }, peers })?.because).toBe(
      'i-3 has stopped replicating from the primary',
    );
    expect(drain({ peers })).toBeUndefined();
  });

  it('is left alone in an async epoch, unless a replica is configured for semi-sync', () => {
    const given = { input: recovering, record: { writers: [writerEntry(1, 'i-1')] } };
    expect(drain(given)).toBeUndefined();
    expect(drain({ ...given, peers: [told('i-3', 'a', report({ wanted: 'semi-sync' }))] })).toBeDefined();
  });

  it('goes on receiving from a read-only primary until that one is fenced and has sent all', () => {
    const next = (executed: string, fenced: object) =>
      drain({ input: recovering, local: { streams: true }, peers: [told('i-1', executed, report(fenced))] })
        ?.next;
    expect(next('a', {})).toMatchObject({ kind: 'wait' });
    expect(next('a,b', { fenced: 1 })).toMatchObject({ kind: 'wait' });
    expect(next('a', { fenced: 1 })).toMatchObject({ step: 'stop' });
  });

  it('does not wait for a primary that has released its epoch to say that it is fenced', () => {
    const peers = [told('i-1', 'a', report(), {}, { acknowledged: 2, closedEpochs: [1] })];
    expect(drain({ record: claimedBy('i-3'), local: { streams: true }, peers })?.next).toMatchObject({
      step: 'stop',
    });
  });
});
