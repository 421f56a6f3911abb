/**
 * Random steps of an application and its administrator. A step is some statements on one connection. Its names come from small
 * sets, so many steps fail, which is part of a history too.
 */
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import type { Dice } from './dice.ts';

export interface World {
  readonly dice: Dice;
  readonly dialect: DialectName;
  /** From the server's own lists. */
  readonly engines: readonly string[];
  readonly authentications: readonly string[];
  readonly tables: readonly string[];
  /** A directory where the server may write files. */
  readonly files: string;
}

type Step = (world: World) => string | readonly string[];

const tableNames = ['orders', 'Items', 'my table', 'größe', 'select', 'a-b.c'].map((name) => `\`${name}\``);
const fresh = ({ dice }: World): string => dice.pick(tableNames);
const table = (world: World): string =>
  world.tables.length === 0 ? fresh(world) : `\`${world.dice.pick(world.tables)}\``;
const named = ({ dice }: World, kind: string): string => `${kind}${dice.whole(2)}`;
const user = (world: World): string => `${named(world, 'user')}@'%'`;

const extraColumns = [
  ...[
    'DECIMAL(20,6) DEFAULT 1.5',
    'DOUBLE DEFAULT 0.1',
    'DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6)',
    'TIME(3)',
    'YEAR',
  ],
  ...[
    'TIMESTAMP DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP',
    "ENUM('a','é') DEFAULT 'é'",
    "SET('x','y') DEFAULT 'x,y'",
  ],
  ...[
    "BIT(9) DEFAULT b'101'",
    'JSON',
    'POINT',
    'BLOB',
    "VARBINARY(9) DEFAULT X'00ff'",
    "CHAR(5) CHARSET latin1 DEFAULT 'ä'",
  ],
  ...[
    'INT AS (n * 2) STORED',
    'DECIMAL(30,12) AS (n / 7) VIRTUAL',
    'INT DEFAULT 4 INVISIBLE',
    'UUID',
    'INET6',
  ],
];

const tableOptions = [
  ...[
    'ROW_FORMAT=COMPRESSED',
    'ROW_FORMAT=DYNAMIC',
    "COMMENT='it''s \\\\ 🙂'",
    'CHARSET=utf8mb4 COLLATE=utf8mb4_bin',
  ],
  ...[
    'PARTITION BY HASH (id) PARTITIONS 3',
    'WITH SYSTEM VERSIONING',
    'PAGE_COMPRESSED=1',
    'AUTO_INCREMENT=1000',
  ],
];

const createTable = (world: World, name = fresh(world)): string => {
  const { dice, engines } = world;
  if (dice.happens(0.4)) {
    // Some engines have no keys, and some no NULL.
    const engine = dice.pick(engines);
    const key = /CSV|ARCHIVE|MRG/i.test(engine) ? 'DEFAULT 0' : 'AUTO_INCREMENT PRIMARY KEY';
    return `CREATE TABLE ${name} (id INT NOT NULL ${key}, n INT NOT NULL, t VARCHAR(99) CHARSET utf8mb4 NOT NULL) ENGINE=${engine}`;
  }
  const extra = [0, 1, 2].map((n) => `c${n} ${dice.pick(extraColumns)}`).filter(() => dice.happens(0.6));
  const key = dice.happens(0.2) ? ['FULLTEXT (t)'] : [];
  const columns = [
    'id INT AUTO_INCREMENT PRIMARY KEY',
    'n INT',
    't VARCHAR(99) CHARSET utf8mb4',
    ...extra,
    ...key,
  ];
  return `CREATE TABLE ${name} (${columns.join(', ')}) ${dice.happens(0.4) ? dice.pick(tableOptions) : ''}`;
};

const texts = [
  "'an ox'",
  "'the 🙂'",
  "''",
  "'it''s \\\\'",
  'UUID()',
  'NOW(6)',
  'HEX(RANDOM_BYTES(9))',
  '1 / 3',
  'CURRENT_USER()',
];
const row = ({ dice }: World): string => `(${dice.whole(100)}, ${dice.pick(texts)})`;
const insert = (world: World, into = table(world)): string =>
  `INSERT INTO ${into} (n, t) VALUES ${row(world)}, ${row(world)}`;
const some = ({ dice }: World): string => `WHERE n % 3 = ${dice.whole(3)}`;

const alterations = [
  ...[
    'ADD COLUMN later INT DEFAULT 7',
    'ADD COLUMN later INT DEFAULT 7 FIRST',
    'DROP COLUMN later',
    'DROP COLUMN c0',
  ],
  ...[
    'MODIFY n BIGINT NOT NULL',
    'ADD INDEX (t(9))',
    'ADD FULLTEXT (t)',
    'ADD CONSTRAINT few CHECK (n < 999)',
    'FORCE',
  ],
  ...[
    'ENGINE=InnoDB',
    'CONVERT TO CHARACTER SET utf8mb4',
    'PARTITION BY KEY (id) PARTITIONS 2',
    'REMOVE PARTITIONING',
  ],
];

const writes: readonly Step[] = [
  insert,
  (w) => `UPDATE ${table(w)} SET n = n + 1, t = ${w.dice.pick(texts)} ${some(w)}`,
  (w) => `DELETE FROM ${table(w)} ${some(w)}`,
  (w) => `REPLACE INTO ${table(w)} (id, n, t) VALUES (1, 5, 'replaced')`,
  (w) => `INSERT INTO ${table(w)} (id, n, t) VALUES (2, 5, '') ON DUPLICATE KEY UPDATE n = n + 10`,
  (w) => `INSERT INTO ${table(w)} (n, t) SELECT n, t FROM ${table(w)} ORDER BY id, n, t LIMIT 50`,
  (w) => `REPLACE INTO ${table(w)} (id, n, t) SELECT id, n, t FROM ${table(w)} ORDER BY id, n, t`,
  (w) => `UPDATE ${table(w)} a JOIN ${table(w)} b USING (id) SET a.t = 'joined'`,
  (w) => `DELETE a FROM ${table(w)} a JOIN ${table(w)} b ON a.n = b.id`,
  (w) => ['BEGIN', insert(w), 'SAVEPOINT s', insert(w), 'ROLLBACK TO s', w.dice.pick(['COMMIT', 'ROLLBACK'])],
  (w) => [
    "XA START 'x'",
    insert(w, 'ledger'),
    "XA END 'x'",
    "XA PREPARE 'x'",
    w.dice.pick(["XA COMMIT 'x'", "XA ROLLBACK 'x'"]),
  ],
  (w) => [
    'CREATE TEMPORARY TABLE passing (n INT, t TEXT CHARSET utf8mb4)',
    insert(w, 'passing'),
    `INSERT INTO ${table(w)} (n, t) SELECT * FROM passing`,
    'DROP TEMPORARY TABLE passing',
  ],
  (w) => {
    const file = `'${w.files}/rows-${w.dice.whole(1e9)}'`;
    return [
      `SELECT n, t INTO OUTFILE ${file} FROM ${table(w)}`,
      `LOAD DATA INFILE ${file} INTO TABLE ${table(w)} CHARACTER SET utf8mb4 (n, t)`,
    ];
  },
  (w) => `CALL ${named(w, 'procedure')}()`,
];

const schema: readonly Step[] = [
  (w) => `ALTER TABLE ${table(w)} ${w.dice.pick(alterations)}`,
  (w) => `ALTER TABLE ${table(w)} ADD FOREIGN KEY (n) REFERENCES ledger (id) ON DELETE CASCADE`,
  (w) => `CREATE TABLE ${fresh(w)} LIKE ${table(w)}`,
  (w) => `CREATE TABLE ${fresh(w)} AS SELECT id, n, t, n / 7 AS part FROM ${table(w)}`,
  (w) => `RENAME TABLE ${table(w)} TO ${fresh(w)}`,
  (w) => `${w.dice.pick(['DROP', 'TRUNCATE', 'OPTIMIZE', 'ANALYZE', 'REPAIR'])} TABLE ${table(w)}`,
  (w) => ['CREATE INDEX by_n ON ledger (n)', ...(w.dice.happens(0.5) ? ['DROP INDEX by_n ON ledger'] : [])],
  (w) => w.dice.pick(['FLUSH PRIVILEGES', 'FLUSH TABLES', 'FLUSH BINARY LOGS']),
];

/** Creates an object, and may alter and drop it at once. Otherwise a later step may. */
const life =
  (kind: string, create: (w: World) => string, alter?: (w: World) => string): Step =>
  (w) => {
    const name = kind === 'USER' ? user(w) : named(w, kind.toLowerCase());
    const later = [
      ...(alter === undefined ? [] : [`ALTER ${kind} ${name} ${alter(w)}`]),
      `DROP ${kind} ${name}`,
    ];
    if (w.dice.happens(0.25)) return w.dice.pick([...later, `DROP ${kind} IF EXISTS ${name}`]);
    return [`CREATE ${kind} ${name} ${create(w)}`, ...later.filter(() => w.dice.happens(0.3))];
  };

const identified = ({ dice, dialect, authentications }: World): string => {
  const plugin = dice.pick(authentications);
  if (/socket|no_login|pam/.test(plugin)) return `IDENTIFIED WITH ${plugin}`;
  return dialect === 'mysql'
    ? `IDENTIFIED WITH ${plugin} BY 'a-Secret-1'`
    : `IDENTIFIED VIA ${plugin} USING PASSWORD('a-Secret-1')`;
};

const objects: readonly Step[] = [
  life(
    'DATABASE',
    () => '',
    () => 'CHARACTER SET utf8mb4',
  ),
  life(
    'VIEW',
    (w) => `AS SELECT n / 3 AS third, t FROM ${table(w)}`,
    () => 'AS SELECT 1 AS one',
  ),
  life(
    'TRIGGER',
    (w) =>
      `BEFORE ${w.dice.pick(['INSERT', 'UPDATE'])} ON ${table(w)} FOR EACH ROW BEGIN SET NEW.n = NEW.n + 1; END`,
  ),
  life(
    'PROCEDURE',
    (w) => `() BEGIN ${insert(w, 'ledger')}; END`,
    () => "COMMENT 'altered'",
  ),
  life(
    'FUNCTION',
    () => "(a INT) RETURNS TEXT DETERMINISTIC RETURN CONCAT(a, 'é')",
    () => "COMMENT 'altered'",
  ),
  life(
    'EVENT',
    () => "ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM ledger",
    () => "COMMENT 'altered'",
  ),
  life('USER', identified, (w) =>
    w.dice.pick(['ACCOUNT LOCK', 'WITH MAX_USER_CONNECTIONS 5', identified(w)]),
  ),
  life('ROLE', () => ''),
  (w) => [
    `CREATE USER IF NOT EXISTS ${user(w)}`,
    `GRANT ${w.dice.pick(['SELECT ON shop.*', 'UPDATE (n) ON ledger', 'PROCESS ON *.*'])} TO ${user(w)}`,
  ],
  (w) => [
    `CREATE ROLE IF NOT EXISTS role0`,
    `GRANT role0 TO ${user(w)}`,
    ...(w.dice.happens(0.5) ? [`REVOKE role0 FROM ${user(w)}`] : []),
  ],
  (w) =>
    w.dice.pick([
      `REVOKE SELECT ON shop.* FROM ${user(w)}`,
      `REVOKE ALL PRIVILEGES, GRANT OPTION FROM ${user(w)}`,
      `RENAME USER ${user(w)} TO ${user(w)}`,
    ]),
];

const loadable =
  (name: string, returns: string): Step =>
  ({ dice }) =>
    dice.happens(0.7) ? `CREATE FUNCTION ${name} RETURNS ${returns}` : `DROP FUNCTION ${name}`;

const sphere =
  'GEOGCS["a",DATUM["b",SPHEROID["c",6378137,298]],PRIMEM["d",0],UNIT["degree",0.017453292519943278],AXIS["Lat",NORTH],AXIS["Lon",EAST]]';

const own: { readonly [dialect in DialectName]: readonly Step[] } = {
  mariadb: [
    life(
      'SEQUENCE',
      () => 'NOCACHE',
      () => 'RESTART 50',
    ),
    (w) => `INSERT INTO ledger (n, t) VALUES (NEXTVAL(${named(w, 'sequence')}), '')`,
    (w) => `CREATE OR REPLACE TABLE ${fresh(w)} (id SERIAL, n INT, t TEXT CHARSET utf8mb4 COMPRESSED)`,
    (w) => [
      'SET sql_mode = ORACLE',
      'CREATE PACKAGE pack AS FUNCTION f RETURN INT; END',
      'CREATE PACKAGE BODY pack AS FUNCTION f RETURN INT AS BEGIN RETURN 1; END; END',
      ...(w.dice.happens(0.4) ? ['DROP PACKAGE BODY pack', 'DROP PACKAGE pack'] : []),
    ],
    loadable('sphinx_snippets', "STRING SONAME 'ha_sphinx.so'"),
    (w) => `SET PASSWORD FOR ${user(w)} = PASSWORD('another')`,
  ],
  mysql: [
    (w) => ["CREATE TABLESPACE space ADD DATAFILE 'space.ibd'", `ALTER TABLE ${table(w)} TABLESPACE space`],
    (w) => `ANALYZE TABLE ${table(w)} UPDATE HISTOGRAM ON n`,
    (w) => [
      'CREATE ROLE IF NOT EXISTS role0',
      'CREATE USER IF NOT EXISTS user0',
      'GRANT role0 TO user0',
      `SET DEFAULT ROLE ${w.dice.pick(['ALL', 'NONE'])} TO user0`,
    ],
    loadable('service_release_locks', "INTEGER SONAME 'locking_service.so'"),
    life(
      'LIBRARY',
      () => 'LANGUAGE JAVASCRIPT AS $$ export const one = 1 $$',
      () => "COMMENT 'altered'",
    ),
    (w) =>
      w.dice.pick([
        `CREATE SPATIAL REFERENCE SYSTEM 1000000000 NAME 'own' DEFINITION '${sphere}'`,
        'DROP SPATIAL REFERENCE SYSTEM IF EXISTS 1000000000',
      ]),
    (w) => `GRANT BACKUP_ADMIN ON *.* TO ${user(w)}`,
    // For an account of auth_socket, MySQL logs this in a form that its own applier refuses.
    (w) => {
      const name = named(w, 'retaining');
      return [
        `CREATE USER IF NOT EXISTS ${name} IDENTIFIED BY 'a-Secret-1'`,
        `ALTER USER ${name} IDENTIFIED BY 'another-Secret-2' RETAIN CURRENT PASSWORD`,
      ];
    },
  ],
};

/** What every history begins with. */
export const firstStep = [
  'CREATE DATABASE shop',
  'CREATE TABLE shop.ledger (id INT AUTO_INCREMENT PRIMARY KEY, n INT, t VARCHAR(99) CHARSET utf8mb4) ENGINE=InnoDB',
];

/** No binary log has these, so they come before the backup. */
export const unloggedSteps = (world: World): readonly (readonly string[])[] => [
  [
    life(
      'SERVER',
      () => "FOREIGN DATA WRAPPER mysql OPTIONS (USER 'a')",
      () => "OPTIONS (USER 'b')",
    )(world),
  ].flat(),
  [
    'CREATE RESOURCE GROUP batch TYPE = USER',
    'ALTER RESOURCE GROUP batch DISABLE',
    'DROP RESOURCE GROUP batch',
  ].slice(0, 1 + world.dice.whole(3)),
];

export const nextStep = (world: World): readonly string[] => {
  const { dice, dialect, tables } = world;
  const creates: readonly Step[] = [(w) => [createTable(w), insert(w)]];
  const kind = dice.pick(
    tables.length < 2
      ? [creates, objects]
      : [creates, writes, writes, writes, schema, objects, objects, own[dialect]],
  );
  return [dice.pick(kind)(world)].flat();
};
