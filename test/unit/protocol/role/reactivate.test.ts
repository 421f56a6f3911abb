/**
 * A read_only that appeared on the open writer stays, and for how long; a failed switchover's is undone (the reactivation rule
 * in docs/internals/protocol.md).
 */
import { describe, expect, it } from 'vitest';
import type { SeenRecovery } from '../../../../src/model/arbiter.ts';
import { unknown } from '../../../../src/model/reading.ts';
import { staysReadOnly } from '../../../../src/protocol/role/reactivate.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput, seen } from '../../../support/builders/role.ts';

interface Given {
  readonly closedMs: number;
  /** That this host's agent, or another's, tells as failed. */
  readonly own?: number;
  readonly told?: number;
  readonly incarnation?: string;
  readonly recoveries?: readonly SeenRecovery[];
  readonly astray?: true;
  /** The arbiter does not answer: whether each of the other voters says that it is closed. */
  readonly silent?: readonly boolean[];
}

const keeps = ({ closedMs, own, told, incarnation = 'inc-1', recoveries = [], astray, silent }: Given) => {
  const word = told === undefined ? {} : { failedSwitchover: told };
  const servers = [seen('i-1'), seen('i-2', 'i-1'), seen('i-3', astray ? undefined : 'i-2')];
  const top = by.writerEntry(1, 'i-1');
  const record = by.record({ writers: [top], opened: [by.openedEntry(1)] });
  const input = roleInput({
    record,
    local: { closedSince: by.now.mono - closedMs },
    facts: {
      peers: silent?.map((readOnly, i) =>
        by.peer(`i-${i + 2}`, { acknowledged: 1, voters: 1 }, { readOnly }),
      ) ?? [by.peer('i-2', { incarnation, ...word }), by.silent('i-3')],
    },
    input: {
      arbiter: silent === undefined ? arbiter(recoveries, servers) : unknown('no leader'),
      ...(own === undefined ? {} : { failedSwitchover: own }),
    },
  });
  return staysReadOnly(input, record, by.votersEntry(), top);
};

describe('a read_only on the primary', () => {
  it('is undone when it is 60 s old', () => {
    expect(keeps({ closedMs: 59_999 })).toBe('59 s ago, and it is undone after 60 s at the earliest');
    expect(keeps({ closedMs: 60_000 })).toBeUndefined();
  });

  it('of a failed switchover is undone when a new takeover would be listed', () => {
    for (const word of [{ own: 1 }, { told: 1 }]) {
      expect(keeps({ closedMs: 4_999, ...word })).toBe('4 s ago, and it is undone after 5 s at the earliest');
      expect(keeps({ closedMs: 5_000, ...word })).toBeUndefined();
    }
  });

  it('waits like any other for a failure of another epoch or incarnation', () => {
    for (const word of [{ own: 2 }, { told: 2 }, { told: 1, incarnation: 'inc-0' }])
      expect(keeps({ closedMs: 5_000, ...word })).toContain('after 60 s');
  });

  it('stays, even after a failed switchover, while a recovery runs or names another host, or a replica has no source', () => {
    const running = recovery('r1', 'i-1', undefined, { kind: 'takeover' });
    expect(keeps({ closedMs: 5_000, own: 1, recoveries: [running] })).toContain('has not ended');
    expect(
      keeps({ closedMs: 5_000, own: 1, recoveries: [{ ...running, acknowledged: true }] }),
    ).toBeUndefined();
    const names = recovery('r1', 'i-1', 'i-2', { kind: 'takeover' });
    expect(keeps({ closedMs: 5_000, own: 1, recoveries: [names] })).toContain('names that host');
    expect(keeps({ closedMs: 5_000, own: 1, astray: true })).toBe(
      'not every other live server replicates from this one',
    );
  });

  it('is undone without the arbiter, which may wait for this server, when every other voter says that it is read-only', () => {
    expect(keeps({ closedMs: 60_000, silent: [true, true] })).toBeUndefined();
    for (const silent of [[true, false], [true]])
      expect(keeps({ closedMs: 60_000, silent })).toContain('Orchestrator does not answer');
    expect(keeps({ closedMs: 59_999, silent: [true, true] })).toContain('after 60 s');
  });
});
