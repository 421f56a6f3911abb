/** A restored table equals its origin as the server holds it, or the command fails; several come back from one restore. */
import { globSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { orphansAround } from '../../../src/backup/mysql/table/attachments.ts';
import { pinning, type Session } from '../../../src/backup/mysql/table/definition.ts';
import { backed } from '../../support/data/backed.ts';
import { playTables } from '../../support/histories/tables.ts';

describe.each(['mariadb', 'mysql'] as const)('%s', { timeout: 600_000 }, (dialect) => {
  it("runs no function of a view that the owner puts in a table's place", async () => {
    const { askLive } = await backed(() => ['--log-bin-trust-function-creators'], undefined, dialect);
    const name = { schema: 'shop', table: 'child' };
    const view = [
      'DROP TABLE shop.child',
      'CREATE SQL SECURITY INVOKER VIEW shop.child AS SELECT shop.run() AS id',
    ];
    await askLive(
      ...[
        'CREATE DATABASE shop',
        'USE shop',
        'CREATE TABLE parent (id INT KEY)',
        'CREATE TABLE ran (id INT)',
      ],
      'CREATE TABLE child (id INT, FOREIGN KEY (id) REFERENCES parent (id))',
      'CREATE FUNCTION run() RETURNS INT SQL SECURITY INVOKER BEGIN INSERT INTO ran VALUES (1); RETURN 1; END',
    );
    const racing: Session = async (...statements) => {
      if (statements.some((one) => one.includes('COUNT(*)'))) await askLive(...view).catch(() => undefined);
      return (await askLive(...statements)).at(-1) ?? [];
    };
    await expect(orphansAround(racing, name)).rejects.toThrow("doesn't exist in table");
    await expect(pinning(racing, name)('SELECT COUNT(id) FROM shop.child')).rejects.toThrow(
      'more than 1 row',
    );
    expect(await askLive('SELECT id FROM shop.ran')).toEqual([[]]);
  });

  it('replaces tables that refer to each other, with what SHOW CREATE TABLE and a dump would lose', async () => {
    const { agent, askLive, askRestored, at, done, backUp, ask } = await backed(
      () => ['--default-time-zone=+05:30'],
      undefined,
      dialect,
    );
    await askLive(
      ...['CREATE DATABASE shop CHARSET utf8mb4 COLLATE utf8mb4_bin', 'USE shop'],
      'CREATE TABLE people (id BIGINT PRIMARY KEY)',
      // More than one batch, with keys that a double cannot tell apart.
      'INSERT INTO people VALUES (1 << 62)',
      ...Array.from({ length: 17 }, (_, n) => `INSERT INTO people SELECT id + ${2 ** n} FROM people`),
      'INSERT INTO people VALUES (1)',
      `CREATE TABLE votes (id INT PRIMARY KEY, who BIGINT DEFAULT 1, r ENUM('👍','👎','ok') NOT NULL, d VARCHAR(8) DEFAULT '🙂',
        lat FLOAT DEFAULT 52.5200066, since TIMESTAMP NULL DEFAULT '2026-01-01 00:00:00', first TIMESTAMP NULL DEFAULT '1970-01-01 05:30:01', day DATE AS (DATE(since)) STORED,
        FOREIGN KEY (who) REFERENCES people (id), CONSTRAINT sober CHECK (d <> '🎉'))`,
      "INSERT INTO votes (id, r) VALUES (1, '👍'), (2, '👎'), (3, 'ok')",
    );
    const votes = 'SELECT r, d, lat * 1e0 AS lat, UNIX_TIMESTAMP(since) AS since FROM shop.votes ORDER BY id';
    const people = 'SELECT COUNT(*) AS count, SUM(id) AS sum FROM shop.people';
    const before = await askLive(votes, people);
    await backUp();
    await askLive('DELETE FROM shop.votes', 'DELETE FROM shop.people LIMIT 10');
    const replace = ['restore', '--table', 'shop.votes', '--table', 'shop.people', '--replace'];

    const { code, stdout, stderr } = await agent.run(replace);
    expect({ code, stdout }).toEqual({ code: 2, stdout: '' });
    expect(stderr.split('\n').filter((line) => line.includes('shop.'))).toEqual([
      expect.stringMatching(/^plan: replace shop.votes/),
      expect.stringMatching(/^plan: replace shop.people/),
    ]);
    expect(await agent.run([...replace, '--as', 'one'])).toMatchObject({ code: 64 });

    expect((await done(...replace, '--yes')).restoredTables).toMatchObject([
      { name: 'shop.votes', rows: 3, orphans: [] },
      { name: 'shop.people', rows: 2 ** 17 + 1, orphans: [] },
    ]);
    expect(await askLive(votes, people)).toEqual(before);
    await ask("INSERT INTO shop.votes (id, r) VALUES (4, '👎')");
    expect((await ask(votes)).at(-1)).toEqual(before[0]?.[1]);
    await expect(ask("INSERT INTO shop.votes (id, r, d) VALUES (5, 'ok', '🎉')")).rejects.toThrow('sober');
    await expect(ask("INSERT INTO shop.votes (id, r, who) VALUES (5, 'ok', 2)")).rejects.toThrow('people');

    // What the primary has logged is what its replicas get.
    await done('backup', 'logs');
    await done('restore', '--into', at('back'), '--to', 'latest');
    expect(await askRestored('back', people, votes)).toMatchObject([before[1], await ask(votes)]);
  });

  it('names a column whose values would differ, and changes no table', async () => {
    const { agent, askLive, backUp, ask } = await backed(undefined, undefined, dialect);
    await askLive(
      ...['CREATE DATABASE shop', 'USE shop', 'CREATE TABLE good (id INT)', 'INSERT INTO good VALUES (1)'],
      'CREATE TABLE visits (since TIMESTAMP NULL, day DATE AS (DATE(since)) STORED)',
      // The server stores a day that it would not compute again.
      ...["SET time_zone = '+13:00'", "INSERT INTO visits (since) VALUES ('2026-01-01 00:30:00')"],
    );
    await backUp();
    await ask('DELETE FROM shop.good');
    expect(
      await agent.run(['restore', '--table', 'shop.good', '--table', 'shop.visits', '--replace', '--yes']),
    ).toMatchObject({
      code: 1,
      stdout: '',
      stderr: expect.stringContaining('values of column `day` differ'),
    });
    expect(await ask('SHOW TABLES FROM shop')).toHaveLength(2);
    expect(await ask('SELECT * FROM shop.good')).toEqual([]);
  });

  it('restores random tables so that a client sees no difference', async () => {
    const { faults, log, compared } = await playTables(dialect, 1);
    expect(faults, log.join('\n')).toEqual([]);
    expect(compared).toBeGreaterThan(200);
  });
});

it('says that the private server has died, as it does when memory runs out', async () => {
  const { agent, server, askLive, at, backUp, ask } = await backed();
  await askLive('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT)');
  await backUp();
  const sessions = (text: string) =>
    ask(`SELECT id FROM information_schema.processlist WHERE info LIKE '${text}%'`);
  const holding = server.query(['FLUSH TABLES WITH READ LOCK', 'SELECT SLEEP(100)']).catch(() => undefined);
  const restoring = agent.run(['restore', '--table', 'shop.orders']);
  await expect.poll(() => sessions('CREATE DATABASE'), { timeout: 90_000 }).toHaveLength(1);
  for (const file of globSync(at('scratch/*/s.sock.pid')))
    process.kill(Number(readFileSync(file, 'utf8')), 'SIGKILL');
  await ask(`KILL ${(await sessions('SELECT SLEEP'))[0]?.['id']}`);
  await holding;
  expect(await restoring).toMatchObject({
    code: 69,
    stderr: expect.stringContaining('has died, perhaps for lack of memory'),
  });
  expect(await ask('SHOW TABLES FROM shop')).toEqual([{ Tables_in_shop: 'orders' }]);
}, 600_000);
