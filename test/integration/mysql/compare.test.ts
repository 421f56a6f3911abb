/** A real replica is compared with its primary: no false difference under load, no held commit, and every real difference by name. */
import { open as openFile } from 'node:fs/promises';
import { beforeEach, describe, expect, it } from 'vitest';
import { ensureAccess } from '../../../src/compare/mysql/access.ts';
import { compareServers, type Servers } from '../../../src/compare/mysql/servers.ts';
import { withSide } from '../../../src/compare/mysql/side.ts';
import { applierDifferences } from '../../../src/compare/mysql/stopped.ts';
import { withSession } from '../../../src/host/sql/mysql2.ts';
import { comparisonPrivileges, type Findings } from '../../../src/model/comparison.ts';
import { acknowledge, stopWaiting } from '../../../src/services/mysql/dialect/semi-sync.ts';
import { until } from '../../support/mysql/ask.ts';
import { imagePrograms } from '../../support/mysql/image-programs.ts';
import { mariadbPrograms } from '../../support/mysql/programs.ts';
import { attach, usePair } from '../../support/mysql/semi-sync-pair.ts';
import { awaitingAck, type SemiSyncServer } from '../../support/mysql/semi-sync-server.ts';
import { words } from '../../support/mysql/words.ts';

const signal = new AbortController().signal;
const reader = ({ socket }: SemiSyncServer) => ({ socket, user: 'repl' });
const unlogged = 'SET SESSION sql_log_bin = 0';
const grant = `GRANT ${comparisonPrivileges.join(', ')} ON *.* TO repl@'%'`;

/** 1 to `count`, in the column n. */
const numbers = (count: number): string => {
  const digits = `(${Array.from({ length: 10 }, (_, n) => `SELECT ${n} AS d`).join(' UNION ALL ')})`;
  const places = Array.from({ length: String(count - 1).length }, (_, n) => n);
  const sum = places.map((n) => `p${n}.d * ${10 ** n}`).join(' + ');
  return `(SELECT 1 + ${sum} AS n FROM ${places.map((n) => `${digits} p${n}`).join(', ')} HAVING n <= ${count}) numbers`;
};

const found = ({ differences }: Findings) =>
  Object.fromEntries(differences.map(({ name, because }) => [name, because]));

describe.each([
  ['MariaDB', mariadbPrograms],
  ['MySQL', imagePrograms],
])('a replica of %s', { timeout: 180_000 }, (_, programs) => {
  const pair = usePair(programs);
  const compare = (more: Partial<Servers> = {}): Promise<Findings> => {
    const { primary, replica } = pair;
    const servers = { primary: reader(primary), replica: reader(replica) };
    return compareServers({
      dialect: primary.dialect,
      ...servers,
      scope: 'all',
      signal,
      catchUpMs: 60_000,
      ...more,
    });
  };
  const arrived = async (): Promise<void> => {
    const { executed } = words[pair.primary.dialect];
    const position = await pair.primary.value(executed);
    await until('the replica has it', async () => (await pair.replica.value(executed)) === position, 60_000);
  };
  const fill = async (...statements: readonly string[]): Promise<void> => {
    await pair.primary.run('USE shop', ...statements);
    await arrived();
  };

  beforeEach(async () => {
    await attach(pair);
    await pair.primary.run('DROP DATABASE IF EXISTS shop', 'CREATE DATABASE shop CHARACTER SET utf8mb4');
  }, 60_000);

  it('asks for the right to read, without which both catalogs would look empty', async () => {
    let asked = 0;
    const ask = async (): Promise<void> => {
      asked += 1;
      await pair.primary.run(grant);
    };
    await ensureAccess([reader(pair.primary)], ask, signal);
    await arrived();
    await ensureAccess([reader(pair.primary), reader(pair.replica)], ask, signal);
    expect(asked).toBe(1);
  });

  it('is equal while clients change hot rows, tables without a key and definitions, and neither locks nor stops anything', async () => {
    const { primary, replica } = pair;
    await fill(
      'CREATE TABLE wide (id INT PRIMARY KEY, v INT)',
      `INSERT INTO wide SELECT n, 0 FROM ${numbers(10_000)}`,
      'CREATE TABLE hot (id INT PRIMARY KEY, v BIGINT)',
      'INSERT INTO hot VALUES (1, 0), (2, 0), (3, 0)',
      'CREATE TABLE log (v INT)',
      'CREATE TABLE tally (v INT)',
      'INSERT INTO tally VALUES (0)',
      'CREATE TABLE old (id INT AUTO_INCREMENT PRIMARY KEY) ENGINE=MyISAM',
    );
    const writes = [
      ['UPDATE hot SET v = v + 1 WHERE id = 1'],
      ['UPDATE hot SET v = 1 - v WHERE id = 2', 'UPDATE tally SET v = v + 1'],
      ['SET @id = FLOOR(RAND() * 10000)', 'UPDATE wide SET v = v + 1 WHERE id BETWEEN @id AND @id + 5'],
      ['INSERT INTO log VALUES (FLOOR(RAND() * 50))', 'INSERT INTO old VALUES ()'],
      [
        'CREATE TABLE brief (id INT PRIMARY KEY)',
        'ALTER TABLE brief ADD v INT',
        'DO SLEEP(0.5)',
        'DROP TABLE brief',
      ],
    ];
    const stop = new AbortController();
    let rounds = 0;
    const clients = writes.map((statements) =>
      withSession({ socket: primary.socket }, signal, async ({ ask }) => {
        await ask('USE shop');
        for (; !stop.signal.aborted; rounds++) await ask(...statements, 'DO SLEEP(0.002)');
      }),
    );
    const counters = `SHOW GLOBAL STATUS WHERE variable_name REGEXP '^Com_((start|stop)_(slave|replica)|(slave|replica)_st|change_(master|repl)|lock_tables|flush)'`;
    const before = await Promise.all([primary.run(counters), replica.run(counters)]);
    const open = await primary.connect('root');
    await open.run('BEGIN');
    expect(await open.run('UPDATE shop.hot SET v = -1 WHERE id = 3')).toBe('ok');
    try {
      for (let run = 0; run < 4; run++) {
        const earlier = rounds;
        await until('the clients write', async () => rounds > earlier + 20);
        const { differences, uncompared, failure } = await compare();
        // It may be dropped in the middle of each attempt.
        const lasting = uncompared.filter(({ name }) => name !== 'shop.brief');
        expect([differences, lasting, failure]).toEqual([[], [], undefined]);
      }
      expect(await Promise.all([primary.run(counters), replica.run(counters)])).toEqual(before);
      await replica.run(unlogged, 'INSERT INTO shop.wide VALUES (-5, 0)');
      expect(found(await compare())).toEqual({ 'shop.wide': '1 row is only on the replica' });
    } finally {
      stop.abort();
      await open.run('ROLLBACK');
      await Promise.all(clients);
    }
  });

  it('finds one changed row behind every kind of key, and in every kind of column', async () => {
    const { replica } = pair;
    const own =
      replica.dialect === 'mariadb'
        ? [
            'CREATE SEQUENCE ids',
            'DO NEXTVAL(ids)',
            'CREATE TABLE past (id UUID PRIMARY KEY, ip INET6) WITH SYSTEM VERSIONING',
            `INSERT INTO past SELECT UUID(), '::1' FROM ${numbers(300)}`,
          ]
        : [];
    const columns = {
      a_float: ['FLOAT', '1.2345671', '1.2345679'],
      a_text: ['TEXT', "'a'", "'A'"],
      a_null: ['VARCHAR(9)', 'NULL', "''"],
      a_json: ['JSON', `'{"a": 1}'`, `'{"a": 2}'`],
      a_point: ['POINT', 'POINT(1, 2)', 'POINT(1, 3)'],
      a_time: ['TIMESTAMP(6) NULL', "'2020-01-01 00:00:00.000001'", "'2020-01-01 00:00:00.000002'"],
    };
    await fill(
      ...own,
      "CREATE TABLE `it's ``odd` (e ENUM('z', 'a'), s VARCHAR(20) CHARACTER SET latin1, d DATETIME(3), b BINARY(2), n DECIMAL(30, 2), v INT, PRIMARY KEY (e, s, d, b, n))",
      "INSERT INTO `it's ``odd` SELECT 1 + n % 2, CONCAT(IF(n % 3, 'é,', 'B'), n % 7), '2020-01-01' + INTERVAL n % 5 HOUR, CHAR(n % 2), 10000000000000000000000 + n, n" +
        ` FROM ${numbers(900)}`,
      ...Object.entries(columns).flatMap(([name, [type, value]]) => [
        `CREATE TABLE ${name} (id INT NOT NULL UNIQUE, v ${type})`,
        `INSERT INTO ${name} VALUES (1, ${value})`,
      ]),
    );
    expect(await compare()).toMatchObject({ differences: [], uncompared: [] });
    await replica.run(
      unlogged,
      'USE shop',
      "UPDATE `it's ``odd` SET v = 0 WHERE v = 777",
      ...Object.entries(columns).map(([name, [, , other]]) => `UPDATE ${name} SET v = ${other}`),
    );
    const names = ["it's `odd", ...Object.keys(columns)];
    expect(found(await compare())).toEqual(
      Object.fromEntries(names.map((name) => [`shop.${name}`, '1 row is different'])),
    );
  });

  it('reads each row of a key with an ENUM only a few times, and misses none with an invalid value', async () => {
    const { primary, replica } = pair;
    const rows = 20_000;
    await fill(
      "SET SESSION sql_mode = ''",
      "CREATE TABLE first (e ENUM('z', 'a'',''b', 'm'), n INT, v INT, PRIMARY KEY (e, n))",
      `INSERT INTO first SELECT n % 4, n, 0 FROM ${numbers(rows)}`,
      "CREATE TABLE middle (tenant INT, e ENUM('z', 'a', 'm'), n INT, v INT, PRIMARY KEY (tenant, e, n))",
      'INSERT INTO middle SELECT n % 3, e + 0, n, 0 FROM first',
      "CREATE TABLE flags (s SET('z', 'a'), n INT, v INT, PRIMARY KEY (s, n))",
      'INSERT INTO flags SELECT e + 0, n, 0 FROM first',
    );
    const rowsRead = async (): Promise<number> =>
      withSession({ socket: primary.socket }, signal, async ({ ask }) =>
        (await ask("SHOW GLOBAL STATUS LIKE 'Handler_read%next'")).reduce(
          (sum, row) => sum + Number(row['Value']),
          0,
        ),
      );
    const before = await rowsRead();
    const seen = new Set<string>();
    const equal = await compare({ onProgress: ({ table }) => seen.add(table) });
    expect(equal).toMatchObject({ differences: [], uncompared: [] });
    expect((await rowsRead()) - before).toBeLessThan(3 * 5 * rows);
    expect([...seen]).toEqual(expect.arrayContaining(['shop.first', 'shop.flags', 'shop.middle']));
    const tables = ['first', 'flags', 'middle'];
    const changes = tables.map((name) => `UPDATE shop.${name} SET v = 1 WHERE n % 1000 < 4`);
    await replica.run(unlogged, ...changes);
    expect(found(await compare())).toEqual({
      'shop.first': '80 rows are different',
      'shop.middle': '80 rows are different',
      // It is compared like a table without a key.
      'shop.flags': '80 rows are only on the primary, 80 rows are only on the replica',
    });
  });

  it('names what one side lacks, other definitions, and rows without a key or outside InnoDB', async () => {
    const { primary, replica } = pair;
    await fill(
      'CREATE TABLE altered (id INT PRIMARY KEY, v INT)',
      'CREATE TABLE twins (v INT)',
      'INSERT INTO twins VALUES (1), (1), (2)',
      'CREATE TABLE torn (id INT PRIMARY KEY) ENGINE=MyISAM',
      'CREATE VIEW seen AS SELECT 1 AS a',
    );
    await primary.run(unlogged, 'CREATE DATABASE crm', 'CREATE TABLE crm.people (id INT PRIMARY KEY)');
    await replica.run(
      unlogged,
      'USE shop',
      'ALTER TABLE altered MODIFY v BIGINT',
      'INSERT INTO twins VALUES (1), (1)',
      `INSERT INTO torn SELECT n FROM ${numbers(5_000)}`,
      'CREATE TABLE stray (id INT)',
      'ALTER VIEW seen AS SELECT 2 AS a',
    );
    expect(found(await compare())).toEqual({
      crm: 'only the primary has this database',
      'crm.people': 'only the primary has this table',
      'shop.altered': 'the definition differs in column `v`',
      'shop.seen': 'this view is defined differently',
      'shop.stray': 'only the replica has this table',
      'shop.torn': '1000 rows are only on the replica; the rest was not counted',
      'shop.twins': '1 row is different',
    });
    await primary.run('INSERT INTO crm.people VALUES (1)');
    const { status, applier, start, stop } = words[replica.dialect];
    await until('the applier stops', async () => (await replica.run(status))[0]?.[applier] === 'No');
    const stopped = await applierDifferences(
      replica.dialect,
      { primary: reader(primary), socket: replica.socket },
      signal,
    );
    expect(stopped.map(({ name }) => name).join()).toMatch(/^crm(\.people)?$/);
    expect(await compare({ catchUpMs: 500 })).toMatchObject({
      equalTables: 0,
      failure: expect.stringContaining('behind'),
    });
    await replica.run(
      stop,
      unlogged,
      'CREATE DATABASE crm',
      'CREATE TABLE crm.people (id INT PRIMARY KEY)',
      start,
    );
    await fill('DROP DATABASE crm');
  });

  it('finds a difference in a table that is renamed before its turn', async () => {
    const { primary, replica } = pair;
    await fill('CREATE TABLE a (id INT PRIMARY KEY) ENGINE=MyISAM', 'CREATE TABLE b (id INT PRIMARY KEY)');
    await replica.run(unlogged, 'INSERT INTO shop.b VALUES (1)');
    const holder = await primary.connect('root');
    await holder.run('LOCK TABLES shop.a WRITE');
    const comparing = compare();
    await primary.threads(1, "user = 'repl' AND state LIKE 'Waiting for table%' AND info LIKE '%`a`%'");
    await primary.run('RENAME TABLE shop.b TO shop.c');
    await holder.run('UNLOCK TABLES');
    expect(found(await comparing)).toEqual({ 'shop.c': '1 row is only on the replica' });
  });

  it('takes a table that is marked as crashed on the replica for a difference', async () => {
    const { replica } = pair;
    await fill('CREATE TABLE torn (id INT PRIMARY KEY) ENGINE=MyISAM', 'INSERT INTO torn VALUES (1), (2)');
    await replica.run('FLUSH LOCAL TABLES shop.torn');
    const index = await openFile(`${await replica.value('SELECT @@datadir')}/shop/torn.MYI`, 'r+');
    // The flags of the header's state: crashed, and its last repair failed.
    await index.write(Buffer.from([2 | 4]), 0, 1, 26).finally(() => index.close());
    const { differences } = await compare();
    expect(differences).toMatchObject([{ name: 'shop.torn', kind: 'damaged' }]);
  });

  it('takes a commit that the replica has, and that still waits on the primary, for no difference', async () => {
    const { primary, replica } = pair;
    const { dialect } = replica;
    await fill('CREATE TABLE t (id INT PRIMARY KEY)');
    const reconnect = (acknowledges: boolean) =>
      replica.run(words[dialect].stop, ...acknowledge(dialect, acknowledges), words[dialect].start);
    await reconnect(false);
    const commit = (await primary.connect('root')).run('INSERT INTO shop.t VALUES (1)');
    await primary.threads(1, awaitingAck);
    await until(
      'the replica has the row',
      async () => (await replica.value('SELECT COUNT(*) FROM shop.t')) === 1,
    );
    const findings = await compare();
    await primary.run(...stopWaiting(dialect));
    await reconnect(true);
    expect(findings).toMatchObject({ differences: [], uncompared: [{ name: 'shop.t' }] });
    expect(await commit).toBe('ok');
  });

  it('ends a long reading of a MyISAM table as soon as a write waits behind it', async () => {
    const { primary } = pair;
    await fill('CREATE TABLE heap (v INT) ENGINE=MyISAM', 'INSERT INTO heap VALUES (1), (2)');
    const scan = 'SELECT SLEEP(100) FROM shop.heap';
    const reading = withSide('primary', reader(primary), signal, ({ read }) => read(scan)).catch(String);
    for (let attempt = 0; attempt < 3; attempt++) {
      await primary.threads(1, `info = '${scan}' AND state = 'User sleep'`);
      await primary.run('UPDATE shop.heap SET v = v + 1');
    }
    expect(await reading).toContain('reading it would hold up clients');
  });
});
