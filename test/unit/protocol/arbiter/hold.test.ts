/** What the hook before a failover is told. */
import { describe, expect, it } from 'vitest';
import type { SeenRecovery } from '../../../../src/model/arbiter.ts';
import { type HoldInput, holdLines } from '../../../../src/protocol/arbiter/hold.ts';
import { voterReportsIn } from '../../../../src/protocol/durability/voter-reports.ts';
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
import { recovery, words } from '../../../support/builders/role.ts';

const address = addressOf('i-1');
const asynchronous = { writers: [writerEntry(1, 'i-1')] };

const lines = (
  given: LosslessCase,
  recoveries: readonly SeenRecovery[],
  settled = '',
  more: Partial<HoldInput> = {},
) => {
  const [input, record] = losslessCase(given);
  const [opened = firstEpoch] = record.writers;
  const standings = voterReportsIn(input, record, opened);
  return holdLines(
    { opened, address, standings, gtid: words, ...more },
    recoveries,
    ({ uid }) => uid === settled,
  );
};

const word = (given: LosslessCase) => lines(given, [recovery('r1', 'i-1')])[0]?.[1];

describe('a recovery of an unreachable primary', () => {
  it('is held while a replica may still receive', () => {
    expect(word({ peers: [told('i-3', 'a', receiving('a'))] })).toBe('hold');
  });

  it('is held until one replica has applied all that any received', () => {
    expect(word({ peers: [told('i-3', 'a', witness('a,b'))] })).toBe('hold');
    expect(word({ peers: [told('i-3', 'a,b', witness('a,b'))] })).toBe('behind');
  });

  it('does not wait for a transaction that a filter has skipped', () => {
    expect(word({ peers: [told('i-3', 'a', witness('a,b'), { received: 'applied' })] })).toBe('behind');
  });

  it('waits only briefly for a replica whose agent is unreachable', () => {
    expect(word({})).toBe('firm');
  });

  it('is not held in an async epoch', () => {
    expect(word({ record: asynchronous, peers: [told('i-3', 'a', receiving('a,b'))] })).toBe('go');
  });
});

describe('a recovery where the agents elect', () => {
  const running = [recovery('r1', 'i-1')];
  const primary = (readOnly: boolean) => ({ peers: [told('i-1', 'a', report(), { readOnly })] });

  it('is aborted if the primary stays writable', () => {
    for (const record of [{}, asynchronous])
      expect(lines({ ...primary(false), record }, running, '', { elects: true })[0]).toEqual(['r1', 'alive']);
  });

  it('is aborted while the primary is read-only for their switchover, but not once it is lost', () => {
    const ordered = { elects: true, isOrdered: true };
    expect(lines(primary(true), running, '', ordered)).toEqual([
      ['r1', 'abort'],
      [address, 'abort'],
    ]);
    expect(lines({}, running, '', ordered).flat()).not.toContain('abort');
  });
});

describe('a takeover', () => {
  const below = told('i-3', 'a', report(), { replicatesFrom: addressOf('i-2') });
  const own = { ...witness('a'), commits: 'lossless' } as const;
  const fenced = report({ fenced: 1 });

  it('goes on when the old primary is fenced, and the successor has all of it and waits for replicas', () => {
    expect(word({ own, peers: [told('i-1', 'a', fenced), below] })).toBe('go');
  });

  it.each([
    ['the old primary still has its clients', own, told('i-1', 'a', report())],
    ['the old primary is writable again', own, told('i-1', 'a', report(), { readOnly: false })],
    ['the successor lacks a transaction', own, told('i-1', 'a,b', fenced)],
    ["the successor's commits would not wait", witness('a'), told('i-1', 'a', fenced)],
  ])('is aborted rather than finished while %s', (_, successor, primary) => {
    expect(word({ own: successor, peers: [primary, below] })).toBe('firm');
  });

  it('is aborted if the replicas are side by side again, and one lacks a transaction', () => {
    const beside = told('i-3', 'a,b', witness('a,b'), { replicatesFrom: address });
    const peers = [told('i-1', 'a,b', fenced), beside];
    expect(word({ own, peers })).toBe('behind');
  });

  it("is aborted if the replicas are side by side, or the primary is silent, and a replica's commits would not wait", () => {
    const beside = told('i-3', 'a', witness('a'), { replicatesFrom: address });
    expect(word({ own, peers: [told('i-1', 'a', fenced), beside] })).toBe('behind');
    expect(word({ own: witness('a'), peers: [below] })).toBe('behind');
  });

  it('in an async epoch waits only briefly for the clients to go, and not for a primary that has shut down', () => {
    expect(word({ record: asynchronous, peers: [told('i-1', 'a', report()), below] })).toBe('brief');
    expect(word({ record: asynchronous, peers: [told('i-1', 'a', undefined), below] })).toBe('go');
  });
});

describe("the hook's file", () => {
  it('ends with a line for the primary’s recoveries that the agent has not seen yet', () => {
    expect(lines({}, [])).toEqual([[address, 'hold']]);
    expect(lines({ record: asynchronous }, [])).toEqual([[address, 'brief']]);
  });

  it('aborts a recovery that was acknowledged, or that an epoch has settled', () => {
    expect(lines({}, [recovery('r1', 'i-1', undefined, { acknowledged: true })])[0]).toEqual(['r1', 'abort']);
    expect(lines({}, [recovery('r1', 'i-1')], 'r1')[0]).toEqual(['r1', 'abort']);
  });

  it('aborts the recovery of a former raft leader only while the primary answers', () => {
    const orphan = [recovery('r1', 'i-1', undefined, { orphaned: true })];
    expect(lines({ peers: [told('i-1', 'a', report())] }, orphan)[0]).toEqual(['r1', 'abort']);
    expect(lines({}, orphan)[0]).not.toEqual(['r1', 'abort']);
  });

  it('has no line for a recovery that has ended, or for that of another server', () => {
    expect(lines({}, [recovery('r2', 'i-3'), recovery('r1', 'i-1', 'i-2')])).toEqual([[address, 'hold']]);
  });
});

describe('while the agents go first', () => {
  const outage = { epoch: 1, since: 0, cause: 'silent', causeSince: 0, skipsArbiter: true } as const;
  const given = { peers: [told('i-3', 'a', receiving('a'))] };
  const wordFor = (seen: SeenRecovery, epoch = 1) =>
    lines(given, [seen], '', { outage: { ...outage, epoch } })[0]?.[1];

  it('a recovery of the primary is aborted', () => {
    expect(wordFor(recovery('r1', 'i-1'))).toBe('abort');
  });

  it('a takeover is held as usual, and so is a recovery during the outage of a later claim', () => {
    expect(wordFor({ ...recovery('r1', 'i-1'), kind: 'takeover' })).toBe('hold');
    expect(wordFor(recovery('r1', 'i-1'), 2)).toBe('hold');
  });
});
