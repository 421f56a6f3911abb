/** What the agent tells of the record's epochs: with addresses, and with what this host did about each. */

import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../src/model/facts.ts';
import { known, unknown } from '../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../src/model/roles.ts';
import { emptyState } from '../../../../src/model/state.ts';
import { epochsReport } from '../../../../src/operations/history/epochs.ts';
import { holderTerms } from '../../../../src/protocol/lease/terms.ts';
import { fakeStatus } from '../../../support/fakes/peers.ts';
import { at, facts, outcomeOf, result } from '../../status/reports/sample.ts';

const record: RoleRecord = {
  writers: [
    {
      v: 1,
      epoch: 2,
      holder: { instance: 'i-0a', server: 'uuid-a' },
      recoveryUid: 'u1',
      recoveries: [],
      reason: 'master',
      terms: holderTerms(),
      baseGtid: '',
      voters: 1,
      at: '2026-01-02T03:00:00.000Z',
    },
  ],
  opened: [{ v: 1, epoch: 2, previousClosed: 'ack', at: '2026-01-02T03:00:01.000Z' }],
  voters: [],
  serverIds: [],
  foreign: [],
};
const effects = (incarnation: string): Facts['state'] => ({
  ...emptyState,
  acknowledged: { incarnation: 'abc', epoch: 2, voters: 1 },
  effects: { incarnation, epochs: { 2: { 'tag i-0a': { at: 5, result: 'done' } } } },
});

describe('epochs', () => {
  it('are reported with their holder, their effects on this host, and the acknowledgements', () => {
    const report = epochsReport(facts({ roles: known(record, at), state: effects('abc') }));
    expect(report).toMatchObject({
      schema: 'hostkeel/epochs/1',
      epochs: [
        {
          epoch: 2,
          holder: 'i-0a',
          address: expect.stringMatching(/^10\.77\.0\./),
          opened: { previousClosed: 'ack', at: '2026-01-02T03:00:01.000Z' },
          effects: [{ name: 'tag i-0a', at: 5, result: 'done' }],
        },
      ],
      acknowledged: expect.arrayContaining([{ instance: expect.any(String), epoch: 2 }]),
    });
    expect(report).not.toHaveProperty('unread');
    expect(report).not.toHaveProperty('waiting');
  });

  it('include the effects that other agents reported, with the host', () => {
    const done = { at: 7, result: 'done' } as const;
    const told = (incarnation: string) => {
      const status = fakeStatus('i-0b', '10.77.0.12', { incarnation, effects: { 2: { open: done } } });
      const peers = [{ instance: 'i-0b', address: '10.77.0.12', status }];
      const all = epochsReport(facts({ roles: known(record, at), state: effects('abc'), peers }));
      return all.epochs[0]?.effects;
    };
    const own = { name: 'tag i-0a', at: 5, result: 'done' };
    expect(told('abc')).toEqual([own, { name: 'open', by: 'i-0b', ...done }]);
    expect(told('older')).toEqual([own]);
  });

  it('have none of the effects of another incarnation', () => {
    const report = epochsReport(facts({ roles: known(record, at), state: effects('older') }));
    expect(report.epochs[0]?.effects).toEqual([]);
  });

  it('come from the last good reading, with the reason why it is old', () => {
    const report = epochsReport(facts({ roles: unknown('throttled', known(record, at)) }));
    expect([report.unread, report.epochs.length]).toEqual(['throttled', 1]);
    expect(epochsReport(facts({ roles: unknown('throttled') })).epochs).toEqual([]);
  });

  it('come with what the role waits for', () => {
    const role = result('mysql/role', { result: 'waiting', reason: 'waits until writer/2 is read: x' });
    expect(epochsReport(facts(), outcomeOf(role)).waiting).toBe('waits until writer/2 is read: x');
    expect(
      epochsReport(facts(), outcomeOf(result('orchestrator', { result: 'waiting' }), result('mysql/role')))
        .waiting,
    ).toBeUndefined();
  });

  it("come with why this host's server has no role, and what to do", () => {
    const refused = { result: 'failed', reason: 'it has transactions', remedy: 'look at them' } as const;
    const told = (role: Parameters<typeof result>[1]) =>
      epochsReport(facts(), outcomeOf(result('mysql/role', role)));
    expect(told(refused).trouble).toEqual({ because: 'it has transactions', remedy: 'look at them' });
    expect(told({ ...refused, result: 'waiting' })).not.toHaveProperty('trouble');
    expect(told({ result: 'completed' })).not.toHaveProperty('trouble');
  });
});
