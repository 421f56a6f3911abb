/** The newest binary log stays short, and a switchover's target begins a new one. */
import { expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { mysqlProfile } from '../../../../../src/services/mysql/index.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { inputOf, living } from '../../../../support/builders/mysql-stages.ts';

const statementsFor = (maxLogBytes: number, options = {}, facts: Partial<Facts> = {}): readonly string[] =>
  mysqlProfile
    .desired(
      inputOf(options),
      living('i-2', facts),
      by.observed('i-2', { server: by.server('i-2', { maxLogBytes }) }),
    )
    .flatMap(({ name, wants }) => (name === 'mysql/log-size' ? wants : []))
    .flatMap((want) =>
      want.kind === 'do' && want.step.kind === 'sql.run' ? want.step.statements.map(String) : [],
    );

it("lowers the server's default, and no size that an operator has chosen", () => {
  expect(statementsFor(2 ** 30)).toEqual(['SET GLOBAL max_binlog_size = 67108864']);
  expect(statementsFor(2 ** 29)).toEqual([]);
  expect(statementsFor(2 ** 30, { settings: { max_binlog_size: '1G' } })).toEqual([]);
});

it('begins a new log once, on the target of a switchover that is no dry run', () => {
  const asked = { id: '7', from: 'i-1', to: 'i-2' };
  const inquiry = { ...asked, imminent: true } as const;
  const state = { ...living('i-2').state, notes: { 'mysql.rotated': { id: '7' } } };
  const cases = [{ inquiry }, { inquiry, state }, { inquiry: asked }, { inquiry: { ...inquiry, to: 'i-3' } }];
  expect(cases.map((facts) => statementsFor(2 ** 26, {}, facts))).toEqual([
    ['FLUSH LOCAL BINARY LOGS'],
    [],
    [],
    [],
  ]);
});
