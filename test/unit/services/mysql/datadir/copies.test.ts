/** What a host sees of the copies that its server can give, and of the one that is taken for it. */
import { describe, expect, it } from 'vitest';
import type { Facts } from '../../../../../src/model/facts.ts';
import { known, unknown } from '../../../../../src/model/reading.ts';
import type { RoleRecord } from '../../../../../src/model/roles.ts';
import { describeText } from '../../../../../src/model/secret.ts';
import { observeLeftOut } from '../../../../../src/services/mysql/datadir/clones.ts';
import { donorCommand, observeSource } from '../../../../../src/services/mysql/datadir/copies.ts';
import { encodeMarker } from '../../../../../src/services/mysql/datadir/marker.ts';
import { mariadb } from '../../../../../src/services/mysql/dialect/mariadb.ts';
import { mysql } from '../../../../../src/services/mysql/dialect/mysql.ts';
import { publish } from '../../../../../src/services/mysql/index.ts';
import type { Observed, ServerState } from '../../../../../src/services/mysql/observed.ts';
import { identityStatements } from '../../../../../src/services/mysql/replication/desired/accounts.ts';
import * as by from '../../../../support/builders/mysql.ts';
import { now, openedEntry, record, writerEntry } from '../../../../support/builders/mysql.ts';
import { ctx, host } from '../../../../support/builders/mysql-host.ts';
import { inputOf } from '../../../../support/builders/mysql-stages.ts';
import { AnsweringSql } from '../../../../support/fakes/answering-sql.ts';

describe('a server in use', () => {
  it('provides copies if the copy tool is installed', async () => {
    const { files, look } = host();
    expect(publish(await look())).toMatchObject({ givesCopies: false });
    files.put('/usr/bin/mariadb-backup', '');
    const seen = await look();
    expect(publish(seen)).toMatchObject({ givesCopies: true });
    expect(donorCommand(inputOf({}).options, seen)).toEqual([
      '/usr/bin/agent',
      'give-copy',
      '/run/mysqld/mysqld.sock',
      '0',
    ]);
  });

  it('provides them no faster than the configured rate', async () => {
    const seen = { ...(await host().look()), hasCopyTool: true };
    expect(donorCommand(inputOf({ copy: { rate: '100MiB' } }).options, seen)?.at(-1)).toBe('104857600');
    expect(() => inputOf({ copy: { rate: '100M' } })).toThrow('a size such as 100MiB');
  });

  it('has no copy to give while it is blank', () => {
    expect(donorCommand(inputOf({}).options, { ...by.observed('i-1'), hasCopyTool: true })).toBeUndefined();
  });
});

describe('a MySQL in use', () => {
  /** The rows that the writer's agent leaves, once for each account. */
  const accounts = identityStatements(mysql, by.server(), by.bundle(), 'orders', 'inc-1').flatMap((text) => {
    const [, purpose = '', username = '', tag = '', grants = ''] =
      /^REPLACE .*'(.*)', '(.*)', '(.*)', '(.*)'\)$/.exec(describeText(text)) ?? [];
    return purpose === '' ? [] : [{ purpose, username, tag, grants }];
  });
  const seen = (more: Partial<ServerState> = {}, leftOut: string | undefined = ''): Observed => ({
    ...by.observed('i-1', {
      dialect: 'mysql',
      server: by.server('i-1', { blank: false, clones: true, accounts, ...more }),
    }),
    ...(leftOut === 'unknown' ? {} : { leftOut }),
  });

  it('is cloned by the recipient directly, without a donor process', () => {
    expect(publish(seen())).toMatchObject({ givesCopies: true });
    expect(publish(seen())).not.toHaveProperty('noCopies');
    expect(donorCommand(inputOf({}).options, seen())).toBeUndefined();
  });

  it.each<[string, Observed, string]>([
    ['has not loaded the plugin', seen({ clones: false }), 'which it loads at its start'],
    ['is blank', seen({ blank: true }), 'no data yet'],
    ['listens to nobody', seen({ networking: false }), 'no data yet'],
    [
      'has a login that may not copy',
      seen({ accounts: accounts.map((row) => ({ ...row, grants: 'older' })) }),
      'no privilege to clone yet',
    ],
    ['was not asked for its tables', seen({}, 'unknown'), 'not been checked'],
    ['has a table that CLONE leaves out', seen({}, 'shop.old (MyISAM)'), 'would lack shop.old (MyISAM)'],
    ['is silent', by.observed('i-1', { dialect: 'mysql', server: 'no socket' }), 'does not answer'],
  ])('that %s gives no copies, and says why', (_, observed, why) => {
    expect(publish(observed)).toMatchObject({ givesCopies: false, noCopies: expect.stringContaining(why) });
  });

  it('is asked for tables of other engines now and then, and the last answer holds while it is unreachable', async () => {
    const sql = new AnsweringSql().on('information_schema.tables', [{ name: 'shop.old (MyISAM)' }]);
    const at = (minutes: number) => ({ wall: 0, mono: minutes * 60_000 });
    const ask = (minutes: number) => observeLeftOut(sql, '/s', at(minutes), ctx);
    expect([await ask(0), await ask(4)]).toEqual(['shop.old (MyISAM)', 'shop.old (MyISAM)']);
    expect(sql.calls).toHaveLength(1);
    sql.on('information_schema.tables', new Error('busy'));
    expect(await ask(6)).toBe('shop.old (MyISAM)');
    sql.on('information_schema.tables', []);
    expect(await ask(7)).toBe('');
  });
});

describe('the primary’s binary logs', () => {
  const events = (list: string) => [
    { Event_type: 'Format_desc', Info: 'Server ver: 10.11.19-MariaDB' },
    { Event_type: 'Gtid_list', Info: list },
  ];
  const wrote = (instance: string, more: Partial<RoleRecord> = {}) =>
    known(record({ writers: [writerEntry(1, instance)], opened: [openedEntry(1)], ...more }), now);
  const roles = wrote('i-2');
  const having = (executed: string) => new AnsweringSql().on('AS executed', [{ executed }]);
  const ask = (sql: AnsweringSql, more: Partial<Facts> = {}, dialect = mariadb) =>
    observeSource({ sql }, by.facts('i-1', { roles, ...more }), dialect, 3306, ctx);

  it.each([
    ['[]', 'whole'],
    ['[0-1-7]', 'cut'],
  ])('that begin after %s are %s, according to its server', async (list, logs) => {
    const sql = having('').on('SHOW BINLOG EVENTS', events(list)).on('SHOW BINARY LOGS', []);
    expect(await ask(sql)).toBe(logs);
    // On a full disk the first one waits, and the second, which would keep the oldest log, is never sent.
    expect(sql.calls[0]?.statements.slice(0, 2)).toEqual(['SHOW BINARY LOGS', 'SHOW BINLOG EVENTS LIMIT 4']);
    expect(sql.calls[0]?.endpoint).toMatchObject({
      host: '10.0.0.2',
      port: 3306,
      credential: { username: 'monitor' },
    });
  });

  it.each([
    ['', 'whole'],
    ['3e11fa47-71ca-11e1-9e33-c80aa9429562:1-7', 'cut'],
  ])('of MySQL that lack "%s" are %s', async (purged, logs) => {
    const sql = having('').on('SHOW BINARY LOGS', []).on('@@global.gtid_purged', [{ purged }]);
    expect(await ask(sql, {}, mysql)).toBe(logs);
  });

  it('are not replayed from their start once the servers were upgraded', async () => {
    const sql = having('').on('SHOW BINLOG EVENTS', events('[]')).on('SHOW BINARY LOGS', []);
    const writers = [writerEntry(1, 'i-3'), writerEntry(2, 'i-2', { version: '11.8.9' })];
    expect(await ask(sql, { roles: wrote('i-2', { writers }) })).toBe('cut');
  });

  const complete = (...sizes: readonly number[]) =>
    having('')
      .on('SHOW BINLOG EVENTS', events('[]'))
      .on(
        'SHOW BINARY LOGS',
        sizes.map((size) => ({ File_size: size })),
      );

  it('are long beyond 16 MiB in all', async () => {
    expect([await ask(complete(2 ** 24)), await ask(complete(2 ** 24, 1))]).toEqual(['whole', 'long']);
  });

  it.each([
    ['0-1-4000,0-2-10000', 'whole', mariadb],
    ['0-1-4000,0-2-10001', 'long', mariadb],
    ['3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10001', 'long', mysql],
  ])('are long beyond 10,000 transactions: %s is %s', async (executed, logs, dialect) => {
    const sql = complete()
      .on('AS executed', [{ executed }])
      .on('@@global.gtid_purged', [{ purged: '' }]);
    expect(await ask(sql, {}, dialect)).toBe(logs);
  });

  it('never hold all of adopted data, also under a later primary', async () => {
    const writers = [writerEntry(1, 'i-3', { adopted: true }), writerEntry(2, 'i-2')];
    expect(await ask(complete(), { roles: wrote('i-2', { writers }) })).toBe('cut');
  });

  it('of MySQL are not known by an answer without the variable', async () => {
    const sql = having('').on('SHOW BINARY LOGS', []).on('@@global.gtid_purged', []);
    await expect(ask(sql, {}, mysql)).rejects.toThrow('the binary log of i-2 does not list the GTIDs');
  });

  it('are asked for nowhere before an epoch was active, or on the primary itself', async () => {
    const sql = new AnsweringSql();
    expect(await ask(sql, { roles: known(record(), now) })).toBeUndefined();
    expect(await ask(sql, { roles: wrote('i-2', { opened: [] }) })).toBeUndefined();
    expect(await ask(sql, { roles: wrote('i-1') })).toBeUndefined();
    expect(sql.calls).toEqual([]);
  });

  it('are not known while the record was never read: a server that begins without them never gets them', async () => {
    const silent = unknown<RoleRecord>('the store is silent');
    await expect(ask(new AnsweringSql(), { roles: silent })).rejects.toThrow('read yet: the store is silent');
  });
});

describe('a copy that was begun', () => {
  const begun = async () => {
    const made = host();
    await made.files.remove('/var/lib/mysql/.hostkeel.json');
    made.files.put('/var/lib/mysql/.hostkeel-init', '', { type: 'directory' });
    made.sql.trouble.socket = new Error('no socket');
    const init = encodeMarker({ v: 1, phase: 'copying', server: by.serverOf('i-1') });
    made.files.put('/var/lib/mysql/.hostkeel-init.json', init);
    return made;
  };
  const said = { v: 1, phase: 'receiving', from: 'i-2', bytes: 1, total: 2, bytesPerSecond: 3 };

  it('is seen with its unit and its progress', async () => {
    const { files, units, look } = await begun();
    units.put('hostkeel-take-mysql.service', { active: 'active' });
    files.put('/var/lib/mysql/.hostkeel-init/copy.json', JSON.stringify(said));
    expect((await look()).copy).toMatchObject({ kind: 'known', value: { runs: true, progress: said } });
  });

  it.each(['', '{', '{"v":1,"phase":"done"}'])(
    'has no progress from a file that holds "%s"',
    async (text) => {
      const { files, look } = await begun();
      files.put('/var/lib/mysql/.hostkeel-init/copy.json', text);
      expect((await look()).copy).toMatchObject({ kind: 'known', value: { runs: false } });
      expect((await look()).copy).not.toHaveProperty('value.progress');
    },
  );
});
