/** What moving in concludes from a source's zone, accounts and differences. */
import { expect, it } from 'vitest';
import { isAccepted, settingsToAdd, sortDifferences } from '../../../src/moving-in/accept.ts';
import { privilegedWriters } from '../../../src/moving-in/mysql/accounts.ts';
import { wayBackTo } from '../../../src/moving-in/mysql/way-back.ts';

it('accepts one difference by the name that an operator types, and no other', () => {
  const names = ['`shop`.`orders`', '`shop`.`orders_old`', "'app'@'%'", 'default_time_zone'];
  const accepted = names.filter((name) => isAccepted({ name }, ['shop.orders', 'app@%', 'time_zone']));
  expect(accepted).toEqual(names.toSpliced(1, 1));
});

it('prints only the variables that a setting carries over, as YAML', () => {
  const differences = [
    { name: 'sql_mode', setting: '' },
    { name: 'init_connect' },
    { name: 'ft_min_word_len', setting: '2' },
  ];
  expect(settingsToAdd(differences)).toBe('settings: { sql_mode: "", ft_min_word_len: 2 }');
});

it('finds the accounts that write past read_only, also through the role of a role', () => {
  const account = (name: string, grant: string, more = {}) => ({
    name,
    create: [''],
    grants: [grant],
    user: '',
    host: '',
    isRole: false,
    isAuroras: false,
    ...more,
  });
  const accounts = [
    account('`app`@`%`', 'GRANT SELECT ON *.* TO `app`@`%`'),
    account('`admin`@`%`', 'GRANT `outer`@`%` TO `admin`@`%`'),
    account('`outer`@`%`', 'GRANT `rds_superuser_role`@`%` TO `outer`@`%`', { isRole: true }),
    account('`rds_superuser_role`@`%`', 'GRANT CONNECTION_ADMIN ON *.* TO `rds_superuser_role`@`%`', {
      isRole: true,
    }),
    account('`left`@`%`', 'GRANT SUPER ON *.* TO `left`@`%`', {
      create: ['CREATE USER `left`@`%` ACCOUNT LOCK'],
    }),
  ];
  expect(privilegedWriters(accounts)).toEqual(['`admin`@`%`']);
});

it('lets every difference hold up a cutover, but a counter and what is accepted', () => {
  const found = ['rows', 'variable', 'view', 'sequence', 'left-behind'].map((kind) => ({ name: kind, kind }));
  const counter = { name: '`shop`.`t`', kind: 'counter' };
  const variable = { name: 'sql_mode', kind: 'variable' };
  expect(sortDifferences([...found, counter, variable], ['sql_mode'])).toEqual({
    differences: found,
    warnings: [counter],
    accepted: [variable],
  });
});

it.each([
  ['8.0.39', false, ["rds_set_external_master_with_auto_position('h', 3306, 'u', 'PASSWORD', 1, 0)"]],
  ['8.4.3', false, ["rds_set_external_source_with_auto_position('h', 3306, 'u', 'PASSWORD', 1, 0)"]],
  [
    '8.0.39',
    true,
    [
      "rds_set_external_source_with_auto_position('h', 3306, 'u', 'PASSWORD', 1)",
      'rds_set_binlog_source_ssl(1)',
    ],
  ],
])('prints the way back for %s, on Aurora: %s', (version, isAurora, calls) => {
  const primary = { address: 'h', port: 3306, username: 'u', offersTls: true, position: '' };
  expect(wayBackTo({ ...primary, dialect: 'mysql', version, isAurora }).rds).toEqual(
    [...calls, 'rds_start_replication'].map((call) => `CALL mysql.${call}`),
  );
});
