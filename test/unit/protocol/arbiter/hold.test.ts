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
    expect(word({ peers: [told('i-3', 'a,b', witness('a,b'))] })).toBe('go');
  });

  it('does not wait for a transaction that a filter has skipped', () => {
    expect(word({ peers: [told('i-3', 'a', witness('a,b'), { received: 'applied' })] })).toBe('go');
  });

  it('waits only briefly for a replica whose agent is unreachable', () => {
    expect(word({})).toBe('brief');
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

describe('a recovery of a primary that is back read-only', () => {
  const below = told('i-3', 'a', witness('a'));
  const fenced = told('i-1', 'a', report({ fenced: 1 }));

  it('goes on once the primary has lost its clients, and the replicas are drained', () => {
    expect(word({ peers: [fenced, below] })).toBe('go');
    expect(word({ peers: [told('i-1', 'a', report()), below] })).toBe('brief');
    expect(word({ peers: [fenced, told('i-3', 'a', receiving('a'))] })).toBe('brief');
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

  it('a recovery during the outage of a later claim is held as usual', () => {
    expect(wordFor(recovery('r1', 'i-1'), 2)).toBe('hold');
  });
});
