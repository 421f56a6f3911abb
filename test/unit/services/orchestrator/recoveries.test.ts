/** What raft's leader is told after a failover: by the record and what it sees, by its own agent alone. */
import { describe, expect, it } from 'vitest';
import type { PeerStatus } from '../../../../src/model/peer.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { TopologyInstance } from '../../../../src/services/orchestrator/api.ts';
import { stuckMs } from '../../../../src/services/orchestrator/desired-recoveries.ts';
import { at, callsOf, epoch, follower, type Given, leaderStage } from '../../../support/builders/leader.ts';
import { lost, recovery, topologyServer as server } from '../../../support/builders/topology.ts';
import { answer, list, members } from '../../../support/membership/build.ts';
import { raftStatus } from '../../../support/membership/orchestrator.ts';

const stageOf = (given: Given = {}) => leaderStage('recoveries', given);
const calls = (given: Given = {}): readonly string[] => callsOf(stageOf(given));

const acknowledged = (given: Given = {}): boolean =>
  calls(given).some((c) => c.startsWith('ack-recovery/uid/u-1?'));

describe('a recovery with a successor', () => {
  it('is acknowledged once its epoch is active, and that is noted for the epoch', () => {
    const [want] = stageOf().wants;
    expect(want).toMatchObject({
      step: {
        id: 'orchestrator/recoveries/api.call/acknowledge/u-1',
        url: 'http://127.0.0.1:3000/api/ack-recovery/uid/u-1?comment=hostkeel%3A%20epoch%202%20is%20open',
        effect: { incarnation: 'inc-1', epoch: 2, name: 'acknowledge u-1' },
      },
    });
    expect(acknowledged({ recoveries: [recovery({ acknowledged: true })] })).toBe(false);
  });

  it('is not acknowledged before: not without an epoch, nor while that may still be activated', () => {
    expect(acknowledged({ writers: [epoch(1, 1)] })).toBe(false);
    expect(acknowledged({ opened: [1] })).toBe(false);
  });

  it('is acknowledged when a higher epoch exists, active or not', () => {
    const third = epoch(3, 3, { recoveryUid: 'u-2' });
    const own = epoch(2, 2, { recoveryUid: 'u-1' });
    expect(acknowledged({ writers: [epoch(1, 1), own, third], opened: [1] })).toBe(true);
    const listed = { ...third, recoveries: ['u-1'] };
    expect(acknowledged({ writers: [epoch(1, 1), listed], opened: [1] })).toBe(true);
  });

  it('is not settled by its own epoch, which lists it as ended', () => {
    const own = epoch(2, 2, { recoveryUid: 'u-1', recoveries: ['u-1'] });
    expect(acknowledged({ writers: [epoch(1, 1), own], opened: [1] })).toBe(false);
  });

  it('that never ended is acknowledged just so', () => {
    const orphan = recovery({ successor: 0, end: '' });
    expect(acknowledged({ recoveries: [orphan] })).toBe(true);
    expect(acknowledged({ recoveries: [orphan], opened: [1] })).toBe(false);
  });

  it('is acknowledged when its successor died before its activation, so that somebody else is chosen', () => {
    const dead = server(2, 1, { IsLastCheckValid: false });
    const begun = (agoMs: number) => [recovery({ start: new Date(at.wall - agoMs).toISOString() })];
    const unopened = { opened: [1], servers: [dead, server(3, 2)], recoveries: begun(stuckMs + 1) };
    expect(acknowledged(unopened)).toBe(true);
    expect(acknowledged({ ...unopened, writers: [epoch(1, 1)] })).toBe(true);
    // A takeover may have opened it, and it claims or closes within that time.
    expect(acknowledged({ ...unopened, recoveries: begun(stuckMs) })).toBe(false);
    expect(acknowledged({ ...unopened, servers: [server(2, 1), server(3, 2)] })).toBe(false);
  });

  it('is left alone while record or leader cannot be asked', () => {
    expect(acknowledged({ facts: { roles: unknown('throttled') } })).toBe(false);
    expect(acknowledged({ seen: { instances: unknown('timed out') } })).toBe(false);
  });
});

describe('a recovery without an epoch', () => {
  const intermediate = recovery({ analysis: 'DeadIntermediateMaster', failed: 3, successor: 1 });
  const given = { writers: [epoch(1, 2)], opened: [1], recoveries: [intermediate] };

  it('is acknowledged when a replica with replicas died beside a primary that lives', () => {
    expect(acknowledged(given)).toBe(true);
  });

  it('is not when it may be about the primary', () => {
    expect(acknowledged({ ...given, opened: [] })).toBe(false);
    expect(acknowledged({ ...given, servers: [server(2, 0), server(3, 2)] })).toBe(false);
    const dead = server(2, 0, { ReadOnly: false, IsLastCheckValid: false });
    expect(acknowledged({ ...given, servers: [dead, server(3, 2)] })).toBe(false);
    expect(acknowledged({ ...given, recoveries: [recovery({ uid: 'u-0' }), intermediate] })).toBe(false);
    const itself = recovery({ analysis: 'DeadIntermediateMaster', failed: 2, successor: 1 });
    expect(acknowledged({ ...given, recoveries: [itself] })).toBe(false);
  });

  it('is not while it runs', () => {
    const running = recovery({ analysis: 'DeadIntermediateMaster', failed: 3, successor: 1, end: '' });
    expect(acknowledged({ ...given, recoveries: [running] })).toBe(false);
  });

  it('is left to its block period when it found no successor', () => {
    expect(acknowledged({ ...given, recoveries: [recovery({ successor: 0 })] })).toBe(false);
  });

  const stuck = (agoMs: number) => ({
    writers: [epoch(1, 1)],
    opened: [1],
    recoveries: [recovery({ successor: 0, end: '', start: new Date(at.wall - agoMs).toISOString() })],
    servers: [server(1), server(2, 1), server(3, 2)],
  });

  it('is acknowledged when it came to nothing, and everybody follows a later primary that is writable', () => {
    const later = (agoMs: number, servers: readonly TopologyInstance[]) =>
      acknowledged({ ...stuck(agoMs), writers: [epoch(1, 1), epoch(2, 2)], opened: [1, 2], servers });
    const primary = server(2, 0, { ReadOnly: false });
    expect(later(stuckMs + 1, [server(1, 2), primary, server(3, 2)])).toBe(true);
    expect(later(stuckMs, [server(1, 2), primary, server(3, 2)])).toBe(false);
    expect(later(stuckMs + 1, [server(1, 2), server(2), server(3, 2)])).toBe(false);
    expect(later(stuckMs + 1, [server(1, 3), primary, server(3)])).toBe(false);
  });

  it('is acknowledged when it came to nothing: the old master lives, and everybody replicates from it', () => {
    expect(acknowledged(stuck(stuckMs + 1))).toBe(true);
    const open = [server(1, 0, { ReadOnly: false }), server(2, 1), server(3, 1)];
    expect(acknowledged({ ...stuck(stuckMs + 1), servers: open })).toBe(true);
    expect([15_000, 15_001].map((ms) => acknowledged({ ...stuck(ms), servers: open }))).toEqual([
      false,
      true,
    ]);
    expect(acknowledged(stuck(stuckMs))).toBe(false);
    expect(acknowledged({ ...stuck(stuckMs + 1), servers: [server(1), server(2), server(3, 2)] })).toBe(
      false,
    );
    expect(acknowledged({ ...stuck(stuckMs + 1), servers: [server(1)] })).toBe(false);
    const circle = [server(1), server(2, 3), server(3, 2)];
    expect(acknowledged({ ...stuck(stuckMs + 1), servers: circle })).toBe(false);
    const dead = server(1, 0, { IsLastCheckValid: false });
    expect(acknowledged({ ...stuck(stuckMs + 1), servers: [dead, server(2, 1), server(3, 1)] })).toBe(false);
  });
});

describe('a second recovery of the same dead primary', () => {
  const again = { recoveries: [recovery({ uid: 'u-2' }), recovery({ acknowledged: true })] };
  const acks = (given: Given) => calls(given).filter((c) => c.startsWith('ack-recovery/uid/u-2?'));

  it('is acknowledged if its successor is already the primary: it would block switchovers otherwise', () => {
    expect(acks(again)).toHaveLength(1);
    const back = [server(1, 2), server(2, 0, { ReadOnly: false }), server(3, 2)];
    expect(acks({ ...again, servers: back })).toHaveLength(1);
  });

  it('is left alone where it may still move them', () => {
    const writing = server(2, 0, { ReadOnly: false });
    const closed = server(2, 0);
    const elsewhere = [recovery({ uid: 'u-2', successor: 3 })];
    const running = [recovery({ uid: 'u-2', end: '' })];
    expect(acks({ ...again, servers: [closed, server(3, 2)] })).toEqual([]);
    expect(acks({ recoveries: elsewhere, servers: [writing, server(3, 2)] })).toEqual([]);
    expect(acks({ recoveries: running })).toEqual([]);
    // The writer itself was lost since, and a check hangs.
    const lostNow = [recovery({ uid: 'u-2', failed: 2, successor: 2 })];
    expect(acks({ recoveries: lostNow })).toEqual([]);
  });
});

describe('a recovery whose leader died', () => {
  const orphaned = (servers: readonly TopologyInstance[], peer: Partial<PeerStatus> = {}): Given => ({
    writers: [epoch(1, 1)],
    opened: [1],
    recoveries: [recovery({ successor: 0, end: '' })],
    servers: [server(1, 0, { IsLastCheckValid: false }), ...servers],
    seen: { token: known('token-9', at) },
    facts: { peers: [answer(2, list(members(1, 2, 3)), peer)] },
  });

  it('is acknowledged if it moved no server, so that the next leader retries', () => {
    expect(acknowledged(orphaned([server(2, 1), server(3, 1)]))).toBe(true);
  });

  it('is not when somebody may claim by it', () => {
    expect(acknowledged(orphaned([server(2, 1), server(3, 2)]))).toBe(false);
    expect(acknowledged(orphaned([server(2, 1)]))).toBe(false);
    expect(acknowledged(orphaned([]))).toBe(false);
  });

  it('is not while its process lives elsewhere, or is the leader itself', () => {
    const alive = { services: { orchestrator: { token: 'token-2' } } };
    const servers = [server(2, 1), server(3, 1)];
    expect(acknowledged(orphaned(servers, alive))).toBe(false);
    expect(acknowledged({ ...orphaned(servers), seen: { token: known('token-2', at) } })).toBe(false);
    expect(acknowledged({ ...orphaned(servers), seen: {} })).toBe(false);
  });
});

describe('a downtime', () => {
  const back = { recoveries: [], servers: [server(1, 2, lost), server(2, 0, { ReadOnly: false })] };

  it('ends when the old master replicates from the primary again', () => {
    expect(calls(back)).toEqual(['end-downtime/10.0.0.1/3306']);
    expect(stageOf(back).wants).toMatchObject([
      { step: { effect: { epoch: 2, name: 'end-downtime 10.0.0.1' } } },
    ]);
  });

  it('does not end by what was seen before the death, while the next check hangs', () => {
    const start = '2026-11-21T03:19:11Z';
    const before = { ...lost, LastSeenTimestamp: start };
    const open = { writers: [epoch(1, 1)], opened: [1] };
    const dead = [server(1, 0, { ...before, ReadOnly: false }), server(2, 1), server(3, 2)];
    const writer = { ...open, recoveries: [recovery({ start })], servers: dead };
    expect(calls(writer)).toEqual([]);
    const seen = { LastSeenTimestamp: '2026-11-21T03:19:12Z' };
    const alive = [server(1, 0, { ...lost, ...seen, ReadOnly: false }), ...dead.slice(1)];
    expect(calls({ ...writer, servers: alive })).toEqual(['end-downtime/10.0.0.1/3306']);
    const replica = recovery({
      start,
      analysis: 'DeadIntermediateMaster',
      failed: 2,
      successor: 3,
      acknowledged: true,
    });
    const servers = [server(1, 0, { ReadOnly: false }), server(2, 1, before), server(3, 1)];
    expect(calls({ ...open, recoveries: [replica], servers })).toEqual([]);
  });

  it('ends for a primary that a recovery had given up', () => {
    expect(calls({ recoveries: [], servers: [server(2, 0, { ...lost, ReadOnly: false })] })).toEqual([
      'end-downtime/10.0.0.2/3306',
    ]);
  });

  it('ends for a replica that was left out of a takeover and is back', () => {
    const replica = server(1, 2, { ...lost, DowntimeReason: 'left-out-of-a-takeover' });
    expect(calls({ ...back, servers: [replica, server(2, 0, { ReadOnly: false })] })).toEqual([
      'end-downtime/10.0.0.1/3306',
    ]);
  });

  it.each<[string, TopologyInstance]>([
    ['it follows nobody', server(1, 0, lost)],
    ['it follows another', server(1, 3, lost)],
    ['it takes writes', server(1, 2, { ...lost, ReadOnly: false })],
    ['its last check failed', server(1, 2, { ...lost, IsLastCheckValid: false })],
    ['a person set it', server(1, 2, { ...lost, DowntimeReason: 'disk swap' })],
    ['it is over', server(1, 2, { ...lost, IsDowntimed: false })],
  ])('stays when %s', (_why, one) => {
    expect(calls({ ...back, servers: [one] })).toEqual([]);
  });

  it('stays while the primary is not writable', () => {
    expect(calls({ ...back, opened: [1] })).toEqual([]);
  });
});

describe('the stage', () => {
  it("is the leader's alone, and nothing waits for it", () => {
    expect(stageOf()).toMatchObject({ required: false, dependsOn: [], shouldRun: { run: true } });
    expect(stageOf({ seen: follower })).toMatchObject({
      shouldRun: { run: false, because: "the agent on the host of raft's leader 10.0.0.2:10008 does this" },
      wants: [],
    });
    expect(stageOf({ seen: { raft: known(raftStatus({ IsPartOfQuorum: false }), at) } }).wants).toEqual([]);
  });
});
