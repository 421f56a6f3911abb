/** A recovery that the hook has aborted never gets an end. Whom that holds up. */
import { expect, it } from 'vitest';
import type { ClaimEntry } from '../../../../src/model/roles.ts';
import { arbiter as rules } from '../../../../src/protocol/arbiter/rules.ts';
import * as by from '../../../support/builders/mysql.ts';
import { arbiter, recovery, roleInput } from '../../../support/builders/role.ts';

const entry = by.votersEntry(['i-1', 'i-2', 'i-3', 'i-4', 'i-5']);

/** i-3 has succeeded i-1, and i-2 now claims with a recovery of `failed` on its list. No other voter answers. */
const waits = (failed: string, second: Partial<ClaimEntry>, third: Partial<ClaimEntry> = {}) => {
  const top = by.writerEntry(3, 'i-2', { elected: 'switchover', recoveries: ['r1'], ...third });
  const writers = [by.writerEntry(1, 'i-1'), by.writerEntry(2, 'i-3', second), top];
  const record = by.record({ voters: [entry], writers, opened: [by.openedEntry(1), by.openedEntry(2)] });
  const input = roleInput({
    self: 'i-2',
    record,
    input: { arbiter: arbiter([recovery('r1', failed)]), peers: [] },
  });
  return {
    rests: rules.beforeOpened(input, record, entry, top, by.now.mono) !== undefined,
    asAfterTakeover: rules.withoutLease(input, record, top, [], by.now.mono).length > 0,
  };
};

it('one of the primary that the last election replaced holds up nobody', () => {
  expect(waits('i-1', { elected: 'failover' })).toEqual({ rests: false, asAfterTakeover: false });
});

it('one that no hook had reason to abort holds the successor up', () => {
  expect(waits('i-1', {})).toEqual({ rests: true, asAfterTakeover: true });
  expect(waits('i-3', { elected: 'failover' })).toEqual({ rests: true, asAfterTakeover: true });
});

it('agents that went first wait only for servers that it may have made writable', () => {
  expect(waits('i-3', {}, { elected: 'failover', skippedArbiter: true })).toEqual({
    rests: false,
    asAfterTakeover: true,
  });
});
