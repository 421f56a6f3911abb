/** Files that close every start of a server: beside its settings, and no part of what it has loaded. */
import { describe, expect, it } from 'vitest';
import type { UnitWant } from '../../../../src/model/want.ts';
import * as by from '../../../support/builders/mysql.ts';
import { stagesOf } from '../../../support/builders/mysql-stages.ts';

const wantsOf = (dialect: 'mariadb' | 'mysql', decided = true, options = {}) => {
  const datadir = by.marked('i-1', { dialect, decided });
  return stagesOf(by.facts(), by.observed('i-1', { dialect, datadir }), options)[0].wants;
};
const unitOf = (...given: Parameters<typeof wantsOf>): UnitWant | undefined =>
  wantsOf(...given).find((want) => want.kind === 'unit');

const more = { durability: 'semi-sync', datadir: '/data/mysql', settings: { max_connections: 500 } };

describe('what a server has loaded', () => {
  // Another value would restart every server at an upgrade of the agent.
  it.each([
    ['mariadb', true, {}, 'fbabda0db83dfb79'],
    ['mariadb', false, {}, '014d929d4128b00c'],
    ['mariadb', true, more, '8e48dbba036be00e'],
    ['mysql', true, {}, '55c4ed77ebd02f0f'],
    ['mysql', false, {}, '82f1b73a7d34fdf4'],
    ['mysql', true, more, '82a3b8266b84ef2c'],
  ] as const)(
    'of %s, decided %s, with %j is what release 0.1.0 makes of it',
    (dialect, decided, options, cold) => {
      expect(unitOf(dialect, decided, options)?.cold).toBe(cold);
    },
  );

  it('does not depend on the boot files', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      const reads = unitOf(dialect)?.reads ?? [];
      expect(reads).toHaveLength(2);
      expect(reads.filter((path) => path.includes('zz-hostkeel.conf') || path.endsWith('my.cnf'))).toEqual(
        [],
      );
    }
  });
});

describe('the boot files', () => {
  it('are there before the package, which may start a server', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      const wants = wantsOf(dialect);
      const last = wants.findLastIndex((want) => want.kind === 'file');
      expect(wants[last]).toMatchObject({
        path: `/etc/systemd/system/${dialect}.service.d/zz-hostkeel.conf`,
      });
      expect(last).toBeLessThan(wants.findIndex((want) => want.kind === 'package'));
    }
  });

  it('stay when a start fails: no rollback makes a server writable', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      const files = wantsOf(dialect).filter((want) => want.kind === 'file');
      expect(files.filter(({ lasting }) => lasting === true).map(({ path }) => path)).toEqual([
        '/etc/mysql/hostkeel/boot.sql',
        '/etc/mysql/hostkeel/my.cnf',
        '/etc/mysql/hostkeel/boot.sh',
        '/etc/mysql/hostkeel/restart.sh',
        '/etc/mysql/hostkeel/watch-start.sh',
        ...(dialect === 'mariadb' ? ['/etc/systemd/system/mariadb.service.d/00-hostkeel.conf'] : []),
        `/etc/systemd/system/${dialect}.service.d/zz-hostkeel.conf`,
      ]);
    }
  });

  it('are the same whatever the role and the options are: no start depends on what systemd has read', () => {
    for (const dialect of ['mariadb', 'mysql'] as const) {
      const boot = (...given: [boolean, object]) =>
        wantsOf(dialect, ...given).filter(
          (want) => want.kind === 'file' && want.because.startsWith('the server must always start read-only'),
        );
      expect(boot(true, {})).toHaveLength(dialect === 'mariadb' ? 7 : 6);
      expect(boot(false, more)).toEqual(boot(true, {}));
    }
  });
});
