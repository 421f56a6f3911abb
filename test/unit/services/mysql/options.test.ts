/** What an operator may set, and what the agent keeps to itself. */
import { describe, expect, it } from 'vitest';
import { mysqlProfile } from '../../../../src/services/mysql/index.ts';
import { optionsSchema, problemsOf } from '../../../../src/services/mysql/options.ts';
import { config } from '../../../support/builders/mysql.ts';

const problems = (settings: Record<string, string | number | boolean>): readonly string[] => {
  const options = optionsSchema.parse({ settings });
  return problemsOf({ service: 'mysql', options, config: config() });
};

describe('the options of a server', () => {
  it('all have defaults', () => {
    expect(optionsSchema.parse({})).toEqual({
      dialect: 'auto',
      socket: '/run/mysqld/mysqld.sock',
      datadir: '/var/lib/mysql',
      port: 3306,
      admin_port: 63_132,
      bind: '0.0.0.0',
      allow_read_only_writers: false,
      adopt: false,
      restart_replicas: true,
      rebuild: 'manual',
      buffer_pool_share: 0.5,
      tags: false,
      actions: [],
      settings: {},
    });
  });

  it('have a write probe only when it is asked for, with any durability', () => {
    const options = optionsSchema.parse({ write_probe: {} });
    expect(options.write_probe).toEqual({ interval_seconds: 5, timeout_seconds: 3, failures: 3 });
    const problemsWith = (durability: string) =>
      problemsOf({
        service: 'mysql',
        options: optionsSchema.parse({ write_probe: {}, durability }),
        config: config(),
      });
    expect(problemsWith('default')).toEqual([]);
    expect(problemsWith('semi-sync')).toEqual([]);
    for (const wrong of [{ timeout_seconds: 1 }, { failures: 1 }, { interval_seconds: 0 }, { every: 1 }])
      expect(optionsSchema.safeParse({ write_probe: wrong }).success, JSON.stringify(wrong)).toBe(false);
  });

  it('refuse an unknown key, a relative path, and a name that is no variable', () => {
    for (const wrong of [
      { data_dir: '/x' },
      { datadir: 'x' },
      { datadir: '/x y' },
      { settings: { 'a b': 1 } },
    ]) {
      expect(optionsSchema.safeParse(wrong).success, JSON.stringify(wrong)).toBe(false);
    }
  });

  it.each([
    ['max_connections', '1,000', 'the server cannot read 1,000 as a number: write 1000'],
    ['table-open-cache', '10 000', 'the server cannot read 10 000 as a number: write 10000'],
    ['wait_timeout', '30s', 'the server cannot read 30s as a number: write a whole number, in digits only'],
    [
      'long_query_time',
      '0,5',
      'the server cannot read 0,5 as a number: write it without a comma; the decimal sign is "."',
    ],
    ['max_connections', '12_000', 'the server cannot read 12_000 and would not start: write 12000'],
    [
      'innodb_log_file_size',
      '1_000_000',
      'the server cannot read 1_000_000 and would not start: write 1000000',
    ],
    [
      'character_set_server',
      'utf-8',
      'the server knows no character set utf-8 and would not start: write utf8mb4',
    ],
    [
      'character-set-server',
      'utf8mb4_bin',
      'the server knows no character set utf8mb4_bin and would not start: write utf8mb4, and collation_server: utf8mb4_bin',
    ],
    ['max_conections', 500, 'the server has no such variable and would not start: write max_connections'],
    [
      'inodb-bufer-pool-size',
      '1G',
      'the server has no such variable and would not start: write innodb_buffer_pool_size',
    ],
  ])('refuse what a server would not take, and say what to write: %s %s', (key, value, problem) => {
    expect(problems({ [key]: value })).toEqual([`settings.${key}: ${problem}`]);
  });

  it.each([
    ['slow_query_log', 'no'],
    ['loose_max_conections', 500],
    ['max_connection', 500],
    ['key_buffer', '64M'],
    ['version_suffix', '-1_a'],
    ['server_audit_logging', 'ON'],
  ])('leave alone what some server takes: %s %s', (key, value) => {
    expect(problems({ [key]: value })).toEqual([]);
  });

  it('pass other variables through', () => {
    expect(problems({ max_connections: 500, innodb_buffer_pool_size: '2G', 'slow-query-log': true })).toEqual(
      [],
    );
  });

  it.each([
    ['server_id', 'it is allocated once and never used twice'],
    ['Read-Only', 'only its own agent makes a server writable, according to the role record'],
    ['super_read_only', 'only its own agent makes a server writable, according to the role record'],
    ['loose-gtid_strict_mode', 'failover compares GTIDs to choose a successor'],
    ['skip-log-bin', 'every member must be able to act as a replication source'],
    ['log_slave_updates', 'every member must be able to act as a replication source'],
    ['skip_networking', 'there is an option of the service for it, or the agent decides it'],
    ['init_file', "it would run statements or change access without the agent's knowledge"],
    ['rpl_semi_sync_master_enabled', 'use the option durability'],
    ['innodb_flush_log_at_trx_commit', 'acknowledged commits must survive a crash'],
  ])('reserve %s for the agent', (key, because) => {
    expect(problems({ [key]: 1 })).toEqual([`settings.${key}: is managed by the agent: ${because}`]);
  });

  it('refuse a value that would begin another line', () => {
    expect(problems({ sql_mode: 'ANSI\nread_only=0' })).toEqual(['settings.sql_mode: must be one line']);
  });

  it.each([
    ['innodb_log_file_size', '4GiB'],
    ['max-binlog-size', '1 G'],
    ['loose_tmp_table_size', 'big'],
    ['key_buffer_size', true],
  ])('refuse %s with a size that the server cannot read', (key, value) => {
    expect(problems({ [key]: value })).toEqual([
      `settings.${key}: expected a number of bytes, or a size as the server writes it (512M, 4G), found ${JSON.stringify(value)}`,
    ]);
  });

  it('take sizes as the server writes them', () => {
    expect(problems({ a_size: 1024, b_size: '512M', c_size: '4g', d_size: -1, sizes: '4GiB' })).toEqual([]);
  });

  it('refuse a pool beyond what the configuration lets the host use', () => {
    const options = optionsSchema.parse({ settings: { innodb_buffer_pool_size: '2G' } });
    const of = (memoryBytes: number) =>
      problemsOf({ service: 'mysql', options, config: { ...config(), host: { memoryBytes } } });
    expect(of(2 * 1024 ** 3)).toEqual([]);
    expect(of(2 * 1024 ** 3 - 1)).toMatchObject([expect.stringContaining('do not fit into host.memory')]);
  });

  it('refuse a number that the server would not read as one', () => {
    expect(problems({ max_connections: 1e21 })).toEqual([
      'settings.max_connections: the server cannot read 1e+21: write it as text, in digits',
    ]);
  });

  it('are those of the profile', () => {
    expect(mysqlProfile.options).toBe(optionsSchema);
    expect(mysqlProfile.name).toBe('mysql');
  });
});
