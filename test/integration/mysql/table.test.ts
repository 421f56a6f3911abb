/** `agent restore --table` as built, into a live server. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { backed, nextSecond } from '../../support/data/backed.ts';

const dialects = ['mariadb', 'mysql'] as const;

it.each(dialects)(
  'brings a table of %s back beside the live one, and in its place, with large rows, triggers and foreign keys',
  async (dialect) => {
    const { agent, server, at, done, backUp, ask } = await backed(undefined, undefined, dialect);
    await server.query([
      ...[
        'CREATE DATABASE shop',
        'USE shop',
        'CREATE TABLE people (id INT PRIMARY KEY)',
        'CREATE TABLE audit (id INT)',
      ],
      `CREATE TABLE \`my orders\` (id INT PRIMARY KEY, who INT, price FLOAT, at TIMESTAMP(6) NULL, note TEXT CHARSET utf8mb4, scan LONGBLOB,
      twice INT AS (id * 2) STORED, FOREIGN KEY (who) REFERENCES people (id))`,
      'CREATE TABLE items (id INT PRIMARY KEY, of_order INT, CONSTRAINT of_order FOREIGN KEY (of_order) REFERENCES `my orders` (id))',
      'CREATE TRIGGER audited AFTER INSERT ON `my orders` FOR EACH ROW BEGIN INSERT INTO audit VALUES (NEW.id); END',
      'INSERT INTO people VALUES (1)',
      'SET GLOBAL max_allowed_packet = 32 * 1024 * 1024',
    ]);
    await backUp();
    const insert = 'INSERT INTO shop.`my orders` (id, who, price, at, note, scan) VALUES';
    await server.query([
      `${insert} (1, 1, 1234567.9, NOW(6), '🙂 \\\\! x', REPEAT(RANDOM_BYTES(1024), 20 * 1024))`,
    ]);
    const contentOf = (table: string) =>
      ask(
        `SELECT id, who, price * 1e0 AS price, CONCAT(at) AS at, note, SHA2(scan, 256) AS scan, twice FROM shop.\`${table}\``,
      );
    const rows = await contentOf('my orders');
    const definition = await ask('SHOW CREATE TABLE shop.`my orders`');
    const moment = await nextSecond();
    await server.query([
      "UPDATE shop.`my orders` SET note = 'wrong', scan = NULL",
      `${insert} (2, 1, 0, NULL, '', '')`,
      'INSERT INTO shop.items VALUES (1, 2)',
    ]);
    const restore = ['restore', '--table', 'shop.my orders', '--to', `${moment.replace(' ', 'T')}.250+00:00`];

    const aside = await agent.run([...restore, '--as', 'before']);
    expect(aside).toMatchObject({ code: 0, stderr: expect.stringContaining(`is ${moment} UTC`) });
    expect(aside.stdout).toMatch(
      /^shop.before is in the cluster, with 1 row\n.*it is without trigger `audited`, foreign key/s,
    );
    expect(await contentOf('before')).toEqual(rows);
    expect(await ask('SELECT @@global.max_allowed_packet AS n')).toEqual([{ n: 32 * 1024 ** 2 }]);
    expect(await agent.run([...restore, '--as', 'before'])).toMatchObject({ code: 4 });
    expect(await agent.run([...restore, '--replace'])).toMatchObject({ code: 2 });
    expect(await contentOf('my orders')).toHaveLength(2);

    const { table } = await done(...restore, '--replace', '--yes', '--as', 'wrong');
    expect(table).toMatchObject({
      former: 'shop.wrong',
      leftOut: [],
      orphans: ['rows of shop.items without their row in shop.my orders: 1'],
    });
    expect([await contentOf('my orders'), await ask('SHOW CREATE TABLE shop.`my orders`')]).toEqual([
      rows,
      definition,
    ]);
    expect(await contentOf('wrong')).toHaveLength(2);
    await server.query([`${insert} (3, 1, 0, NULL, '', '')`, 'INSERT INTO shop.items VALUES (2, 3)']);
    expect(await ask('SELECT id FROM shop.audit')).toEqual([{ id: 1 }, { id: 2 }, { id: 3 }]);
    expect(existsSync(at('root/var/lib/hostkeel/replace-table.sql'))).toBe(false);

    const dropped = await nextSecond();
    await server.query(['DROP DATABASE shop']);
    await done('restore', '--table', 'shop.people', '--to', dropped, '--replace', '--yes');
    expect(await ask('SELECT id FROM shop.people')).toEqual([{ id: 1 }]);
  },
  600_000,
);

it.each(dialects)(
  'lets no write of %s into a restored table that lacks its triggers or foreign keys',
  async (dialect) => {
    const { server, done, backUp, ask } = await backed(undefined, undefined, dialect);
    await server.query([
      ...[
        'CREATE DATABASE shop',
        'USE shop',
        'CREATE TABLE people (id INT PRIMARY KEY)',
        'INSERT INTO people VALUES (1)',
      ],
      `CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY, who INT CHECK (who > 0), follows INT, marked INT,
        FOREIGN KEY (who) REFERENCES people (id), FOREIGN KEY (follows) REFERENCES orders (id))`,
      'CREATE TABLE items (of_order INT, FOREIGN KEY (of_order) REFERENCES orders (id))',
      'CREATE TRIGGER shop.marking BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.marked = 1',
    ]);
    await backUp();
    const definitions = async () => [
      await ask('SHOW CREATE TABLE shop.orders'),
      await ask('SHOW CREATE TABLE shop.items'),
    ];
    const shape = async () => JSON.stringify(await definitions()).replace(/ AUTO_INCREMENT=\d+/, '');
    const before = await shape();
    let isOver = false;
    // The second person does not exist.
    const writers = [1, 1, 2, 2].map(async (who) => {
      const inserts = Array.from(
        { length: who === 1 ? 20 : 1 },
        () => `INSERT INTO shop.orders (who) VALUES (${who})`,
      );
      while (!isOver) await server.query(inserts).catch(() => undefined);
    });
    await done('restore', '--table', 'shop.orders', '--table', 'shop.items', '--replace', '--yes');
    isOver = true;
    await Promise.all(writers);
    expect(await ask('SELECT DISTINCT who, marked FROM shop.orders')).toEqual([{ who: 1, marked: 1 }]);
    expect(await shape()).toBe(before);
  },
  600_000,
);

it('refuses a replacement that would lose a key or a trigger, keeps the counter, and lets readers pass while it waits', async () => {
  const { agent, server, askLive, backUp, ask } = await backed();
  await askLive(
    ...[
      'CREATE DATABASE shop',
      'USE shop',
      'CREATE TABLE orders (id INT AUTO_INCREMENT PRIMARY KEY)',
      'INSERT INTO orders VALUES (1)',
    ],
    ...[
      'CREATE TABLE moved (id INT)',
      'CREATE TRIGGER noted BEFORE INSERT ON moved FOR EACH ROW SET NEW.id = 1',
    ],
  );
  await backUp();
  await askLive(
    ...[
      'USE shop',
      'RENAME TABLE moved TO moved_old',
      'INSERT INTO orders VALUES (7)',
      'ALTER TABLE orders ADD code INT UNIQUE',
    ],
    'CREATE TABLE items (code INT, CONSTRAINT by_code FOREIGN KEY (code) REFERENCES orders (code))',
  );
  const replace = (table: string) => agent.run(['restore', '--table', `shop.${table}`, '--replace', '--yes']);
  const before = await ask('SHOW TABLES FROM shop');
  expect(await replace('moved')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('`noted`, which belongs to shop.moved_old'),
  });
  expect(await replace('orders')).toMatchObject({
    code: 4,
    stderr: expect.stringContaining('`by_code` of shop.items'),
  });
  expect(await ask('SHOW TABLES FROM shop')).toEqual(before);

  await ask('DROP TABLE shop.items');
  const holding = server
    .query(['BEGIN', 'SELECT * FROM shop.orders', 'SELECT SLEEP(100)'])
    .catch(() => undefined);
  const replacing = replace('orders');
  const sessions = (text: string) =>
    ask(`SELECT id FROM information_schema.processlist WHERE info LIKE '${text}%'`);
  await expect.poll(() => sessions('LOCK TABLES'), { timeout: 90_000 }).toHaveLength(1);
  expect(await askLive('SET lock_wait_timeout = 10', 'SELECT COUNT(*) AS n FROM shop.orders')).toEqual([
    [],
    [{ n: 2 }],
  ]);
  await ask(`KILL ${(await sessions('SELECT SLEEP'))[0]?.['id']}`);
  await holding;
  expect(await replacing).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('waiting: a transaction holds shop.orders'),
  });
  expect((await askLive('INSERT INTO shop.orders VALUES ()', 'SELECT id FROM shop.orders'))[1]).toEqual([
    { id: 1 },
    { id: 8 },
  ]);
}, 600_000);

it('leaves nothing of a replacement that fails early, and prints how to finish one that fails halfway', async () => {
  const { agent, server, askLive, backUp, ask } = await backed();
  await askLive(
    ...['CREATE DATABASE shop', 'USE shop', 'CREATE TABLE orders (id INT)', 'INSERT INTO orders VALUES (1)'],
    'CREATE TRIGGER doubled BEFORE INSERT ON orders FOR EACH ROW SET NEW.id = NEW.id * 2',
  );
  await backUp();
  await ask('DELETE FROM shop.orders');
  const sessions = (text: string) =>
    ask(`SELECT id FROM information_schema.processlist WHERE info LIKE '${text}%'`);
  const kill = async (text: string) => ask(`KILL ${(await sessions(text))[0]?.['id']}`);
  const holding = server
    .query(['BEGIN', 'SELECT * FROM shop.orders', 'SELECT SLEEP(200)'])
    .catch(() => undefined);
  const replace = () =>
    agent.run(['restore', '--table', 'shop.orders', '--replace', '--yes', '--as', 'former']);
  const waits = () => expect.poll(() => sessions('LOCK TABLES'), { timeout: 90_000 }).toHaveLength(1);

  const early = replace();
  await waits();
  await kill('LOCK TABLES');
  expect((await early).code).not.toBe(0);
  expect(await ask('SHOW TABLES FROM shop')).toEqual([{ Tables_in_shop: 'orders' }]);

  const halfway = replace();
  await waits();
  await ask('CREATE TABLE shop.former (id INT)');
  await kill('SELECT SLEEP');
  await holding;
  const { stderr } = await halfway;
  expect(stderr).toContain('shop.orders is only partly replaced');
  await ask('DROP TABLE shop.former');
  const [remedy = 'false'] = /(?<=already ran: )[^;]+/.exec(stderr) ?? [];
  spawnSync('sh', ['-c', remedy]);
  await ask('INSERT INTO shop.orders VALUES (2)');
  expect(await ask('SELECT id FROM shop.orders ORDER BY id')).toEqual([{ id: 1 }, { id: 4 }]);
}, 600_000);
