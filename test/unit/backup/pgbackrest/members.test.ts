import { describe, expect, it } from 'vitest';
import { carriedOver, primaryPart, replicaPart } from '../../../../src/backup/pgbackrest/members.ts';
import { turnAmong } from '../../../../src/operations/members/backup-turn.ts';

const fit = { streams: true, backsUp: true, replicatesFrom: '10.0.0.1' };
const failed = { at: 6, because: 'no room' };
const among = (peers: object) => ({ self: 'a', peers: new Map(Object.entries(peers)) });
const byTimer = { wanted: 'due', here: false } as const;
const byHand = { wanted: 'full', here: false } as const;
const status = { v: 1, since: 0, at: 10, newest: { id: 'aF', at: 5 } } as const;

describe("who makes a cluster's backup", () => {
  it.for([
    [{ streams: false }, 'does not replicate'],
    [{ halted: 'stopped' }, 'does not replicate'],
    [{ lagSeconds: 3_601 }, 'is 3601 s behind the primary'],
    [{ backsUp: false }, 'is not set up for backups'],
    [{ failedBackup: failed }, 'has failed: no room'],
  ] as const)('after a replica with %j comes the next, and then the primary', ([flaw, words]) => {
    const b = { ...fit, ...flaw };
    expect(primaryPart(among({ b, c: fit }), byTimer, status)).toEqual({ idle: 'it is the turn of c' });
    expect(primaryPart(among({ b }), byTimer, status)).toEqual({ instead: `b ${words}` });
  });

  it.for([{ at: 4 }, { source: '10.0.0.2' }])(
    'a newer backup or another primary ends a failure: %j',
    (then) => {
      const b = { ...fit, failedBackup: { ...failed, ...then } };
      expect(turnAmong(among({ c: fit, b }).peers, 5)).toEqual({ replica: 'b' });
    },
  );

  it('the primary waits three runs for a replica that does nothing', () => {
    const cause = (minutes: number, id = 'aF') => {
      const fresh = { ...status, at: minutes * 60_000, newest: { id, at: 5 } };
      return primaryPart(
        among({ b: fit }),
        byTimer,
        carriedOver(carriedOver(status, status, true), fresh, true),
      ).instead;
    };
    expect([cause(30), cause(45), cause(45, 'bF')]).toEqual([
      undefined,
      'b has not begun it in time',
      undefined,
    ]);
  });

  it('by hand, the primary needs --here while a replica is fit', () => {
    expect(() => primaryPart(among({ b: fit }), byHand, status)).toThrow('a replica could be backed up');
    expect(primaryPart(among({ b: fit }), { ...byHand, here: true }, status)).toEqual({});
    expect(primaryPart(among({}), byHand, status)).toEqual({ instead: 'there is no replica' });
  });

  it("a replica's timer needs the primary's word, and a person only replication", () => {
    expect(replicaPart(among({ p: { backupBy: 'a' } }), byTimer, true, '/new')).toEqual({});
    expect(replicaPart(among({ p: { backupBy: 'b' } }), byTimer, true, '/new')).toEqual({
      idle: 'it is the turn of b',
    });
    expect(replicaPart(among({}), byHand, true, '/new')).toEqual({});
    expect(() => replicaPart(among({}), byHand, false, '/new')).toThrow('replication does not run');
  });

  it("a replica's timer waits until the primary archives to the same repository", () => {
    const part = (backupRepository: string) =>
      replicaPart(among({ p: { backupBy: 'a', backupRepository } }), byTimer, true, '/new');
    expect([part('/old'), part('/new')]).toEqual([{ idle: 'the primary archives to /old, not to /new' }, {}]);
  });

  it('a run that was killed counts as failed until there is a newer backup', () => {
    const cause = (making: number) => carriedOver({ ...status, making }, status, false).failed?.because;
    expect([cause(6), cause(4)]).toEqual(['it was interrupted', undefined]);
  });
});
