/** The files of one server, byte by byte: a change of them restarts every database server there is. */
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../src/model/json.ts';
import { describeText } from '../../src/model/secret.ts';
import type { DialectName } from '../../src/services/mysql/observed.ts';
import * as by from '../support/builders/mysql.ts';
import { stagesOf } from '../support/builders/mysql-stages.ts';

const textOf = (
  dialect: DialectName,
  version: string,
  path: RegExp,
  options: JsonObject,
  decided = true,
): string => {
  const observed = by.observed('i-1', {
    dialect,
    server: by.server('i-1', { version }),
    datadir: by.marked('i-1', { dialect, decided }),
  });
  const file = stagesOf(by.facts(), observed, options)[0].wants.find(
    (want) => want.kind === 'file' && path.test(want.path),
  );
  if (file?.kind !== 'file') throw new Error(`no file ${path}`);
  expect([file.mode, file.owner, file.group]).toEqual([0o644, 'root', 'root']);
  return describeText(file.content);
};

const semi = { durability: 'semi-sync' };
const moved = { datadir: '/data/mysql', socket: '/run/db/db.sock', port: 3307, bind: '10.0.0.1' };

describe('the settings of a server', () => {
  it.each([
    ['mariadb', '10.11.14-MariaDB', {}, true, 'mysql/mariadb-10.11-member.golden.cnf'],
    ['mariadb', '10.11.14-MariaDB', {}, false, 'mysql/mariadb-10.11-undecided.golden.cnf'],
    ['mariadb', '10.11.14-MariaDB', semi, true, 'mysql/mariadb-10.11-semi-sync.golden.cnf'],
    ['mysql', '8.0.43', {}, true, 'mysql/mysql-8.0-member.golden.cnf'],
    ['mysql', '8.4.6', {}, true, 'mysql/mysql-8.4-member.golden.cnf'],
    ['mysql', '9.4.0', {}, true, 'mysql/mysql-9-member.golden.cnf'],
    ['mysql', '8.4.6', {}, false, 'mysql/mysql-8.4-undecided.golden.cnf'],
    ['mysql', '8.4.6', semi, true, 'mysql/mysql-8.4-semi-sync.golden.cnf'],
    ['mysql', '8.4.6', moved, true, 'mysql/mysql-8.4-moved.golden.cnf'],
  ] as const)(
    'of %s %s with %j, decided %s, are as in the golden files',
    async (dialect, version, options, decided, golden) => {
      await expect(textOf(dialect, version, /\.cnf$/, options, decided)).toMatchFileSnapshot(golden);
    },
  );

  it('differ while the role is undecided only in networking and the server id', () => {
    for (const [dialect, version] of [
      ['mariadb', '10.11.14'],
      ['mysql', '8.4.6'],
    ] as const) {
      const member = textOf(dialect, version, /\.cnf$/, {}).split('\n');
      const undecided = textOf(dialect, version, /\.cnf$/, {}, false).split('\n');
      expect(undecided.filter((line) => !member.includes(line))).toEqual(['skip_networking = ON']);
      const added = member.filter(
        (line) => !undecided.includes(line) && !/^(extra|(create_)?admin)_/.test(line),
      );
      expect(added).toEqual(['server_id = 1']);
    }
  });

  it('set each variable once, whatever an operator adds', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      const settings = { 'max-connections': 500, innodb_buffer_pool_size: '1G' };
      const text = textOf(dialect, '', /\.cnf$/, { ...semi, settings });
      const names = text.split('\n').flatMap((line) => /^(\w+) = /.exec(line)?.[1] ?? []);
      expect(names.filter((name, i) => names.indexOf(name) !== i)).toEqual([]);
      expect(names).toContain('max_connections');
    }
  });

  it('leave the age of binary logs to the agent, also one that an operator names', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      for (const settings of [{}, { 'binlog-expire-logs-seconds': 600 }])
        expect(textOf(dialect, '', /\.cnf$/, { settings })).toContain('\nbinlog_expire_logs_seconds = 0\n');
    }
  });

  it('start every server read-only and make each commit durable, in both dialects', () => {
    for (const dialect of ['mariadb', 'mysql'] as const)
      for (const decided of [true, false]) {
        const lines = textOf(dialect, '', /\.cnf$/, {}, decided).split('\n');
        expect(lines).toEqual(
          expect.arrayContaining([
            'read_only = ON',
            'sync_binlog = 1',
            'innodb_flush_log_at_trx_commit = 1',
            `relay_log_recovery = ${dialect === 'mysql' ? 'OFF' : 'ON'}`,
          ]),
        );
      }
  });
});

describe('the unit of a server', () => {
  it.each([
    ['mariadb', {}, 'mysql/mariadb-drop-in.golden.conf'],
    ['mysql', {}, 'mysql/mysql-unit.golden.service'],
    ['mysql', moved, 'mysql/mysql-unit-moved.golden.service'],
  ] as const)('of %s with %j is as in the golden files', async (dialect, options, golden) => {
    await expect(textOf(dialect, '', /\.(conf|service)$/, options)).toMatchFileSnapshot(golden);
  });

  it.each([
    ['mariadb', /my\.cnf$/, 'mysql/mariadb-last.golden.cnf'],
    ['mysql', /my\.cnf$/, 'mysql/mysql-last.golden.cnf'],
    ['mariadb', /\.sql$/, 'mysql/mariadb-boot.golden.sql'],
    ['mysql', /\.sql$/, 'mysql/mysql-boot.golden.sql'],
    ['mariadb', /zz-hostkeel\.conf$/, 'mysql/mariadb-start.golden.conf'],
    ['mysql', /zz-hostkeel\.conf$/, 'mysql/mysql-start.golden.conf'],
  ] as const)(
    'of %s is made read-only at each start by %s as in the golden files',
    async (dialect, path, golden) => {
      await expect(textOf(dialect, '', path, {})).toMatchFileSnapshot(golden);
    },
  );

  it('starts on marked data alone', () => {
    for (const dialect of ['mariadb', 'mysql'] as const)
      expect(textOf(dialect, '', /\.(conf|service)$/, moved)).toContain(
        '\nConditionPathExists=/data/mysql/.hostkeel.json\nRequiresMountsFor=/data/mysql\n',
      );
  });

  it('makes no directory for a socket that is not below one of its own', () => {
    expect(textOf('mysql', '', /\.service$/, { socket: '/data/mysql/s.sock' })).not.toContain(
      'RuntimeDirectory',
    );
  });
});
