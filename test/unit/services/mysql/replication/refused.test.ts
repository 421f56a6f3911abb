/** A replica whose server keeps refusing the same statement: five attempts, five resets, and then a remedy. */
import { expect, it } from 'vitest';
import { nextRecord, type StageEnd, withoutBackoff } from '../../../../../src/engine/apply/record.ts';
import { type ApplyDeps, failedBy } from '../../../../../src/engine/apply/stage.ts';
import { ProviderError, type ProviderFault } from '../../../../../src/model/errors.ts';
import type { AgentState } from '../../../../../src/model/state.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { replica } from '../../../../support/builders/mysql-follow.ts';
import {
  living,
  roleWants,
  statementsOf,
  stateWith,
  told,
} from '../../../../support/builders/mysql-stages.ts';

const stage = 'mysql/role';
const wants = (state: AgentState, readOnly = false, at = by.now) => {
  const peers = [by.peer('i-1', { acknowledged: 1, voters: 1 }, { executed: '0-1-9', readOnly })];
  return roleWants(living('i-2', { state, peers, at }), replica({ host: '10.0.0.9' }));
};
const next = (...args: Parameters<typeof wants>) => told(wants(...args))[0] ?? '';

const after = (state: AgentState, end: StageEnd): AgentState => ({
  ...state,
  stages: { [stage]: nextRecord(end, state.stages[stage], by.now, 0) },
});

const failing = (
  times: number,
  words = (_: number) => '1201',
  fault: ProviderFault = 'invalid',
): AgentState =>
  Array.from({ length: times }).reduce<AgentState>(
    (state, _, n) =>
      after(state, failedBy(new ProviderError(fault, words(n), ''), next(state), {} as ApplyDeps)),
    stateWith(),
  );

it('is reset after five refusals, but only beside a writable primary', () => {
  expect(next(failing(4))).toBe('mysql/role/sql.run/follow');
  expect(statementsOf(wants(failing(5)), 'reset-1')).toContain('RESET SLAVE ALL');
  expect(next(failing(5), true)).toBe('mysql/role/sql.run/follow');
});

it('is not after timeouts, nor after refusals that differ', () => {
  expect(next(failing(12, () => 'slow', 'timeout'))).toBe('mysql/role/sql.run/follow');
  expect(next(failing(12, String))).toBe('mysql/role/sql.run/follow');
});

it('stops after five resets, until an operator asks or ten minutes have passed', () => {
  expect(next(failing(9))).toBe('mysql/role/sql.run/reset-1');
  const stopped = after(failing(10), {
    kind: 'failed',
    reason: '',
    remedy: '',
    exit: 'refused',
    attempt: false,
  });
  expect(wants(stopped)[0]).toMatchObject({
    because: expect.stringContaining('1201'),
    remedy: expect.stringMatching(/agent rebuild --yes.*agent resume --retry mysql\/role/),
  });
  expect(next(withoutBackoff(stopped, stage))).toBe('mysql/role/sql.run/follow');
  expect(next(stopped, false, { ...by.now, wall: by.now.wall + 600_000 })).toBe('mysql/role/sql.run/reset-1');
});

it('is reset once if that works', () => {
  expect(next(after(failing(5), { kind: 'waiting', reason: '', for: [] }))).toBe('mysql/role/sql.run/follow');
});
