/** A former primary that has not replicated since need not be a witness. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../../../src/model/json.ts';
import type { PeerAnswer } from '../../../../src/model/peer.ts';
import { unproved } from '../../../../src/protocol/succession/claim/proved.ts';
import { moveOf } from '../../../../src/protocol/succession/election/move.ts';
import {
  drained,
  firstEpoch,
  type LosslessCase,
  losslessCase,
  report,
  told,
  witness,
} from '../../../support/builders/lossless.ts';
import { writerEntry } from '../../../support/builders/mysql.ts';
import { arbiter, recovery } from '../../../support/builders/role.ts';

const named = { arbiter: arbiter([recovery('r1', 'i-1', 'i-2')]) };
const abstains = report({ abstains: 1 });

const step = (given: LosslessCase, claimed?: number) =>
  unproved(...losslessCase({ input: named, ...given }), 'it is next', claimed);

describe('beside a former primary that abstains, a successor', () => {
  it('is proved by its own report', () => {
    expect(step({ peers: [told('i-3', 'a', abstains)] })).toBeUndefined();
  });

  it.each([
    ['it abstains in another epoch', { peers: [told('i-3', 'a', report({ abstains: 2 }))] }],
    ['the successor is no witness itself', { own: drained('a'), peers: [told('i-3', 'a', abstains)] }],
  ])('is refused if %s', (_, given) => {
    expect(step(given)).toMatchObject({ kind: 'refuse' });
  });

  it('waits for its repair, because it could not acknowledge', () => {
    expect(step({ peers: [told('i-3', 'a,x', abstains, { rejoins: true })] })).toMatchObject({
      kind: 'refuse',
      because: expect.stringContaining('the failover goes on once it has its copy'),
    });
  });

  it('is activated only once that agent knows the new epoch, and so will not return to the old primary', () => {
    const record = { writers: [firstEpoch, writerEntry(2, 'i-2')] };
    const knowing = (acknowledged: number) => [told('i-3', 'a', abstains, {}, { acknowledged })];
    expect(step({ record, peers: knowing(1) }, 2)).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
    expect(step({ record, peers: knowing(2) }, 2)).toBeUndefined();
  });
});

describe('beside a former primary that is outside the in-sync set, a successor', () => {
  const out = ['i-3'];
  const inSync = {
    set: {
      epoch: 1,
      number: 3,
      voters: 1,
      needs: '',
      muted: out,
      unconfirmed: [],
      leaving: [],
      standIns: [],
      out,
    },
  };
  const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0, votedAt: 0 } as const;
  const beside = (published: JsonObject, claimed?: number) =>
    step(
      {
        peers: [told('i-3', 'a,x', abstains, { inSync, ...published }, { acknowledged: claimed ?? 1 })],
        record: { writers: claimed ? [firstEpoch, writerEntry(claimed, 'i-2')] : [firstEpoch] },
        input: {
          ...named,
          election: { elects: 'first', hasSeenPrimary: true, outage },
          durability: { option: 'lossless', report: witness('a'), released: [], inSync },
        },
      },
      claimed,
    );

  it('is proved by its own report', () => {
    expect(beside({})).toBeUndefined();
  });

  it('claims only once that server needs no copy, which a primary without a replica could not give', () => {
    expect(beside({ mayNeedCopy: true })).toMatchObject({ kind: 'wait', for: ['i-3 (10.0.0.3)'] });
  });

  it('goes on if it has claimed already', () => {
    expect(beside({ mayNeedCopy: true }, 2)).toBeUndefined();
  });
});

describe('the agents', () => {
  const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0, votedAt: 0 } as const;
  const election = { elects: 'first', hasSeenPrimary: true, outage } as const;
  const former = (executed: string) => told('i-3', executed, abstains, {}, { ballot: { lost: 1 } });
  const candidates = (peer: PeerAnswer) =>
    moveOf(...losslessCase({ peers: [peer], input: { election } }))?.candidates.map(
      ({ instance }) => instance,
    );

  it('elect the witness, and never the server that abstains', () => {
    expect(candidates(former('a'))).toEqual(['i-2']);
  });

  it('leave the witness attached while that server has errant transactions', () => {
    expect(candidates(former('a,x'))).toBeUndefined();
  });
});
