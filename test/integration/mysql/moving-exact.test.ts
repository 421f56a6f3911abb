/** A standby gets the values, definitions, grants and variables of its source, or names what it lacks. */
import { execSync } from 'node:child_process';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import { leftBehind } from '../../../src/moving-in/mysql/left-behind.ts';
import type { Ask } from '../../support/data/backed-server.ts';
import { startMoving } from '../../support/data/moving.ts';
import { playMovingIn } from '../../support/histories/moving-in.ts';

const moving = async (dialect: DialectName, settings: readonly string[] = []) => {
  const found = await startMoving(dialect, () => settings);
  onTestFinished(found.stop);
  return found;
};

const contents = [
  ...['CREATE DATABASE shop', 'USE shop', "SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'"],
  `CREATE TABLE votes (id INT AUTO_INCREMENT PRIMARY KEY, r ENUM('👍','👎','ok') NOT NULL DEFAULT '👎', d VARCHAR(8) NOT NULL DEFAULT '🙂',
    born DATE, note TEXT, FULLTEXT (note)) CHARSET utf8mb4 COLLATE utf8mb4_bin`,
  "INSERT INTO votes (id, r, born, note) VALUES (0, '👎', '1980-00-00', 'a tv'), (1, 'none', '0000-00-00', NULL)",
  'CREATE TABLE readings (lat FLOAT, at TIMESTAMP NULL)',
  "INSERT INTO readings VALUES (52.5200066, '2026-07-01 12:00:00')",
  'CREATE TRIGGER counted AFTER INSERT ON readings FOR EACH ROW DELETE FROM votes',
  'CREATE VIEW recent AS SELECT * FROM readings',
  "CREATE VIEW liked AS SELECT id, CONCAT('é', r), NOT (id > 1 OR d IN ('a', 'b')) FROM votes WHERE r = 'ok'",
  'CREATE TABLE tickets (id INT AUTO_INCREMENT PRIMARY KEY) AUTO_INCREMENT = 50',
  "CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM readings",
];

const seen = (ask: Ask) =>
  ask(
    'SET sql_log_bin = 0',
    "INSERT INTO shop.votes (id, r) VALUES (7, '👍')",
    'SELECT * FROM shop.votes ORDER BY id',
    'SELECT lat * 1e0 AS lat, at, UNIX_TIMESTAMP(at) AS since FROM shop.recent',
    "SELECT id FROM shop.votes WHERE MATCH (note) AGAINST ('tv')",
    'SHOW GRANTS FOR reporter',
    'SHOW GRANTS FOR ann',
  );

describe.each(['mariadb', 'mysql'] as const)('%s', { timeout: 600_000 }, (dialect) => {
  it('starts only with the variables of the source, and then answers as the source does', async () => {
    const { source, socket, fill, carryOver, onFilled } = await moving(dialect, [
      ...[
        '--sql-mode=NO_ENGINE_SUBSTITUTION',
        '--transaction-isolation=READ-COMMITTED',
        '--innodb-ft-min-token-size=2',
      ],
      ...['--group-concat-max-len=4000000', '--event-scheduler=ON', '--log-bin-trust-function-creators=ON'],
      ...['--init-connect=DO 1', '--max-allowed-packet=1M', '--loose-partial-revokes=ON'],
    ]);
    execSync(`mariadb-tzinfo-to-sql /usr/share/zoneinfo/Europe/Berlin Europe/Berlin | grep -A9999 '^INSERT INTO time_zone ' |
      sed '/^UNLOCK/,$d' | mariadb --no-defaults --skip-ssl --socket=${socket} mysql`);
    await source("SET GLOBAL time_zone = 'Europe/Berlin'");
    await source(
      ...contents,
      ...[
        'CREATE USER reporter, ann',
        'CREATE TABLE gone (id INT)',
        'GRANT SELECT ON gone TO reporter',
        'DROP TABLE gone',
      ],
      ...[
        'CREATE ROLE reading, AWS_LOAD_S3_ACCESS',
        'GRANT SELECT (r, id) ON votes TO reading',
        'GRANT reading TO ann',
      ],
      'GRANT AWS_LOAD_S3_ACCESS TO ann',
      ...(dialect === 'mysql'
        ? ['GRANT INSERT ON *.* TO ann', 'REVOKE INSERT ON shop.* FROM ann']
        : [
            "INSTALL SONAME 'auth_ed25519'",
            "ALTER USER ann IDENTIFIED VIA ed25519 USING PASSWORD('secret')",
          ]),
    );
    const refusal = await fill();
    expect(refusal).toContain(
      'init_connect is "DO 1" on the source, "" here, and no setting carries it over',
    );
    expect(carryOver(refusal)).toMatchObject({
      default_time_zone: 'Europe/Berlin',
      sql_mode: 'NO_ENGINE_SUBSTITUTION',
      transaction_isolation: 'READ-COMMITTED',
      innodb_ft_min_token_size: 2,
      group_concat_max_len: 4_000_000,
      ...(dialect === 'mysql' ? { partial_revokes: 'ON' } : { event_scheduler: 'ON' }),
    });
    expect(refusal).not.toContain('max_allowed_packet');
    expect(await fill(['init_connect'])).toBe('');
    await onFilled(async (ask, compared) => {
      const found = async () => (await compared()).differences.filter(({ kind }) => kind !== 'variable');
      expect(await found()).toEqual([]);
      expect(await seen(ask)).toEqual(await seen(source));
      await ask(
        ...[
          'REVOKE reading FROM ann',
          "ALTER USER reporter IDENTIFIED BY 'another-secret'",
          'DROP VIEW shop.recent',
          'ALTER VIEW shop.liked AS SELECT id FROM shop.votes',
          'ALTER TABLE shop.tickets AUTO_INCREMENT = 9',
          'ALTER EVENT shop.nightly DO DELETE FROM shop.votes',
        ],
        ...["ALTER TABLE shop.votes ALTER d SET DEFAULT '🙃'", 'UPDATE shop.readings SET at = NULL'],
      );
      const differences = Object.fromEntries((await found()).map(({ name, because }) => [name, because]));
      expect(differences).toEqual({
        '`ann`@`%`': expect.stringMatching(/^only on the source: GRANT .*`reading`/),
        '`reporter`@`%`': 'its login or its limits differ',
        '`shop`.`nightly`': 'this event has other statements',
        '`shop`.`recent`': 'only the source has this view',
        '`shop`.`liked`': 'this view has another query',
        '`shop`.`tickets`': expect.stringContaining('its next id is 50 on the source, and 9 here'),
        '`shop`.`readings`': 'the values of column `at` differ',
        '`shop`.`votes`': 'the definition differs in column `d`',
      });
    });
  });

  it('refuses stale views and accounts that shadow those of the agent, before it reads a row', async () => {
    const { source, fill } = await moving(dialect);
    await source(
      ...contents,
      'ALTER TABLE readings DROP lat',
      "CREATE USER monitor@'10.%', ''@'10.%', replication@localhost",
    );
    const refusal = await fill();
    expect(refusal).toContain('run there DROP VIEW `shop`.`recent`');
    expect(refusal).toContain('its account `monitor`@`10.%` would lock out the agent');
    expect(refusal).toContain('its account ``@`10.%` would lock out the agent: drop it');
    expect(refusal).not.toContain('replication');
  });

  it("names the source's other consumers and its foreign servers, and the GRANT that shows them", async () => {
    const { source, port, fill, carryOver, onFilled } = await moving(dialect);
    await source(
      'CREATE DATABASE shop',
      "CREATE USER stream IDENTIFIED BY 'stream'",
      'GRANT REPLICATION SLAVE ON *.* TO stream',
      "CREATE SERVER archive FOREIGN DATA WRAPPER mysql OPTIONS (HOST '127.0.0.1')",
      'REVOKE PROCESS ON *.* FROM mover',
    );
    carryOver(await fill());
    expect(await fill()).toBe('');
    const follow = {
      mariadb: `CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = ${port}, MASTER_USER = 'stream', MASTER_PASSWORD = 'stream',
        MASTER_USE_GTID = no`,
      mysql: `CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = ${port}, SOURCE_USER = 'stream',
        SOURCE_PASSWORD = 'stream', GET_SOURCE_PUBLIC_KEY = 1`,
    };
    const replica = await moving(dialect);
    await replica.source('SET GLOBAL server_id = 77', follow[dialect], 'START REPLICA IO_THREAD');
    await onFilled(async (_ask, _compared, pair) => {
      const [unseen] = await leftBehind(pair);
      expect(unseen?.name).toBe('consumers');
      await source(unseen?.because.split('run there ')[1] ?? '');
      await expect
        .poll(async () => (await leftBehind(pair)).map(({ name }) => name), { timeout: 30_000 })
        .toEqual(['consumer/stream', 'server/archive']);
    });
  });

  it('copies and compares a table on which some transaction is always open', async () => {
    const { source, fill, carryOver, onFilled } = await moving(dialect);
    await source(
      'CREATE DATABASE shop',
      'CREATE TABLE shop.busy (id INT PRIMARY KEY)',
      'INSERT INTO shop.busy VALUES (1), (2), (3)',
    );
    let isOver = false;
    const write = async (id: number): Promise<void> => {
      while (!isOver)
        await source(
          'BEGIN',
          `UPDATE shop.busy SET id = id WHERE id = ${id}`,
          `DO SLEEP(0.${id + 1})`,
          'ROLLBACK',
        );
    };
    const writing = Promise.all([1, 2, 3].map(write));
    try {
      carryOver(await fill());
      expect(await fill()).toBe('');
      const { differences } = await onFilled((_ask, compared) => compared());
      expect(differences.filter(({ kind }) => kind !== 'variable')).toEqual([]);
    } finally {
      isOver = true;
      await writing;
    }
  });

  it('moves random tables so that a client sees no difference', async () => {
    const { faults, log, compared } = await playMovingIn(dialect, 1);
    expect(faults, log.join('\n')).toEqual([]);
    expect(compared).toBeGreaterThan(200);
  });
});

it("keeps the earlier versions of MariaDB's rows, and the next value of a sequence", async () => {
  const { source, fill, carryOver, onFilled } = await moving('mariadb');
  await source(
    ...['CREATE DATABASE shop', 'USE shop', 'CREATE SEQUENCE numbers START WITH 70 NOCACHE'],
    'CREATE TABLE prices (id INT PRIMARY KEY DEFAULT NEXTVAL(numbers), cents INT) WITH SYSTEM VERSIONING',
    ...[
      'INSERT INTO prices (cents) VALUES (1), (2)',
      'UPDATE prices SET cents = 3',
      'DELETE FROM prices LIMIT 1',
    ],
  );
  carryOver(await fill());
  expect(await fill()).toBe('');
  const questions = [
    'SELECT *, row_start, row_end FROM shop.prices FOR SYSTEM_TIME ALL ORDER BY 1, 3',
    'SELECT NEXTVAL(shop.numbers)',
  ];
  await onFilled(async (ask, compared) => {
    const found = async () => (await compared()).differences.filter(({ kind }) => kind === 'sequence');
    expect(await found()).toEqual([]);
    expect(await ask('SET sql_log_bin = 0', ...questions)).toEqual(
      await source('SET sql_log_bin = 0', ...questions),
    );
    await ask('SET sql_log_bin = 0', 'ALTER SEQUENCE shop.numbers RESTART 71');
    expect(await found()).toMatchObject([{ because: expect.stringContaining('would repeat values') }]);
  });
}, 600_000);
