/** What a client can see of a server: definitions, rows and accounts, as lines that can be compared. */
import type { DialectName } from '../../../src/backup/mysql/full/manifest.ts';
import type { Ask } from '../data/backed-server.ts';

const own = (column: string): string =>
  `${column} NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')`;

// An event's status is left out: a replay marks it as a replica does, and the agent enables it on the primary.
const definitions = [
  'SELECT * FROM mysql.func',
  'SELECT * FROM mysql.servers',
  `SELECT schema_name, default_collation_name FROM information_schema.schemata WHERE ${own('schema_name')}`,
  `SELECT table_name, view_definition, definer FROM information_schema.views WHERE ${own('table_schema')}`,
  `SELECT trigger_name, event_object_table, event_manipulation, action_order, action_statement, sql_mode, definer FROM information_schema.triggers WHERE ${own('trigger_schema')}`,
  `SELECT routine_name, routine_type, dtd_identifier, routine_definition, routine_comment, sql_mode, definer FROM information_schema.routines WHERE ${own('routine_schema')}`,
  'SELECT event_name, event_definition, event_comment, CONCAT(starts) AS starts, time_zone, sql_mode, definer FROM information_schema.events',
];

const grants = [
  'SELECT * FROM mysql.db',
  'SELECT host, db, user, table_name, table_priv, column_priv FROM mysql.tables_priv',
  'SELECT host, db, user, table_name, column_name, column_priv FROM mysql.columns_priv',
];

const ofDialect: { readonly [dialect in DialectName]: readonly string[] } = {
  mariadb: ['SELECT * FROM mysql.global_priv', 'SELECT * FROM mysql.roles_mapping'],
  mysql: [
    'SELECT * FROM mysql.user',
    'SELECT resource_group_name, resource_group_enabled FROM information_schema.resource_groups',
    'SELECT library_name, library_definition, library_comment FROM information_schema.libraries',
    'SELECT * FROM information_schema.st_spatial_reference_systems WHERE srs_id >= 1000000000',
    ...['role_edges', 'default_roles', 'global_grants'].map((name) => `SELECT * FROM mysql.${name}`),
  ],
};

const tablesQuestion = `SELECT table_name AS name FROM information_schema.tables WHERE table_schema = 'shop' AND table_type <> 'VIEW'`;
const searchedQuestion = `SELECT DISTINCT table_name AS name FROM information_schema.statistics WHERE table_schema = 'shop' AND index_type = 'FULLTEXT'`;

export const contentsOf = async (ask: Ask, dialect: DialectName): Promise<readonly string[]> => {
  const [tables = [], searched = []] = await ask(tablesQuestion, searchedQuestion);
  const questions = [
    ...[...definitions, ...grants, ...ofDialect[dialect]],
    ...tables.flatMap(({ name }) => [`SHOW CREATE TABLE shop.\`${name}\``, `SELECT * FROM shop.\`${name}\``]),
    ...searched.map(
      ({ name }) => `SELECT id FROM shop.\`${name}\` WHERE MATCH (t) AGAINST ('ox the' IN BOOLEAN MODE)`,
    ),
  ];
  const [, ...answers] = await ask(
    "SET time_zone = '+00:00', sql_mode = '', explicit_defaults_for_timestamp = ON",
    ...questions,
  );
  // Numbers that a failed statement has used up are in no log.
  const lineOf = (row: object): string => JSON.stringify(row).replace(/ AUTO_INCREMENT=\d+/, '');
  return answers
    .flatMap((rows, n) => rows.map((row) => `${questions[n]?.slice(0, 50)}: ${lineOf(row)}`))
    .toSorted();
};

/** The lines that only one side has, or has more often. */
export const differences = (live: readonly string[], restored: readonly string[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const line of live) counts.set(line, (counts.get(line) ?? 0) + 1);
  for (const line of restored) counts.set(line, (counts.get(line) ?? 0) - 1);
  return [...counts].flatMap(([line, more]) =>
    more === 0 ? [] : [`only ${more > 0 ? 'live' : 'restored'}: ${line}`],
  );
};
