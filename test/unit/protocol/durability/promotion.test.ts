/** What a person is told that a promotion would give up of a lossless epoch. */
import { describe, expect, it } from 'vitest';
import { inRelayLogs, unprovable } from '../../../../src/protocol/succession/promotion/acknowledged.ts';
import {
  drained,
  losslessCase,
  receiving,
  report,
  told,
  witness,
} from '../../../support/builders/lossless.ts';
import { writerEntry } from '../../../support/builders/mysql.ts';

describe('a promotion', () => {
  it('leaves no doubt when all replicas are witnesses, even before they have stopped receiving', () => {
    expect(
      unprovable(...losslessCase({ own: receiving('a'), peers: [told('i-3', 'a', receiving('a'))] })),
    ).toEqual([]);
  });

  it('names a replica that is unreachable as the one that may have had a commit', () => {
    expect(unprovable(...losslessCase({}))).toEqual([
      {
        gtids: 'any commit that i-1 acknowledged and only i-3 received',
        whose: 'cannot be ruled out: i-3 (10.0.0.3) does not tell what it received',
        set: 'unknown of i-3',
        unknown: true,
      },
    ]);
  });

  it('names this server too, if it has restarted', () => {
    const given = { own: drained('a'), peers: [told('i-3', 'a', receiving('a'))] };
    expect(unprovable(...losslessCase(given))).toMatchObject([{ set: 'unknown of i-2' }]);
  });

  it('names what a witness received and then lost with its relay log', () => {
    const peers = [told('i-3', 'a', witness('a,b'), { received: 'applied' })];
    expect(unprovable(...losslessCase({ peers }))).toMatchObject([
      { gtids: 'b', whose: 'i-3 (10.0.0.3) received, and lost with its relay log', set: 'a,b' },
    ]);
  });

  it('needs no witness after an async epoch, or with all that a read-only old primary has', () => {
    expect(unprovable(...losslessCase({ record: { writers: [writerEntry(1, 'i-1')] } }))).toEqual([]);
    expect(unprovable(...losslessCase({ peers: [told('i-1', 'a', report())] }))).toEqual([]);
  });

  it("lists what stands only in another replica's relay log", () => {
    const peers = [told('i-3', 'a,b', receiving('a,b,c,d'))];
    expect(inRelayLogs(...losslessCase({ peers }))).toEqual([
      { gtids: 'c, d', whose: 'i-3 (10.0.0.3) has received', set: 'a,b,c,d' },
    ]);
    expect(inRelayLogs(...losslessCase({ peers, local: { retrieved: 'c,d' } }))).toEqual([]);
  });
});
