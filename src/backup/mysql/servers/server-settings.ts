/**
 * The settings and plugins that a server's data and binary logs depend on. Backups and archived logs record them, and every private
 * server on restored data runs with them. Only the keys listed here pass, whatever a manifest or an archive says.
 */
import { basename, join } from 'node:path';
import * as z from 'zod';
import { readFile } from '../../../host/files/guarded.ts';
import type { Sql } from '../../../host/sql/port.ts';
import type { CallContext } from '../../../model/call.ts';
import { writeForServer } from './own-server.ts';

export const serverSettingsSchema = z.object({
  variables: z.record(z.string(), z.string()),
  /** The names of libraries in the server's plugin directory, without `.so`. */
  plugins: z.array(z.string()),
  /** Of those, the plugins that INSTALL has put into mysql.plugin, with their files. No binary log has that. */
  installed: z.record(z.string(), z.string()).optional(),
});

export type ServerSettings = z.output<typeof serverSettingsSchema>;

/** The option file of every private server on restored data, in the data's directory. */
export const settingsFile = 'backup-my.cnf';

/** Fixed when the data directory is made. A server with other values cannot open it. */
const layout = [
  ...['innodb_page_size', 'innodb_data_file_path', 'innodb_undo_tablespaces', 'innodb_checksum_algorithm'],
  ...['innodb_log_file_size', 'aria_block_size', 'lower_case_table_names'],
];

/** What is encrypted at rest, and where the keys come from. */
const encryption = [
  ...['filename', 'filekey', 'encryption_algorithm', 'digest', 'use_pbkdf2'].map(
    (name) => `file_key_management_${name}`,
  ),
  ...[
    'innodb_encrypt_log',
    'innodb_encrypt_tables',
    'innodb_default_encryption_key_id',
    'aria_encrypt_tables',
  ],
];

/** These change what a statement does, and a binary log does not carry them. */
const meaning = `default_storage_engine default_tmp_storage_engine innodb_default_row_format
  innodb_file_per_table innodb_compression_default innodb_compression_algorithm
  innodb_compression_level aria_page_checksum innodb_ft_min_token_size
  innodb_ft_max_token_size innodb_ft_enable_stopword ngram_token_size
  innodb_ft_server_stopword_table innodb_ft_user_stopword_table ft_min_word_len
  ft_max_word_len ft_stopword_file character_set_server collation_server
  character_set_collations explicit_defaults_for_timestamp mysql56_temporal_format old_mode
  old_passwords default_authentication_plugin authentication_policy partial_revokes
  div_precision_increment group_concat_max_len block_encryption_mode default_week_format
  max_heap_table_size max_sp_recursion_depth myisam_data_pointer_size
  system_versioning_alter_history`.split(/\s+/);

const allowed: ReadonlySet<string> = new Set([...layout, ...encryption, ...meaning]);

/** MySQL's archives have these keys. They keep these values. */
const pinned: { readonly [name: string]: string } = {
  gtid_mode: 'ON',
  enforce_gtid_consistency: 'ON',
  // The package's default directory need not exist.
  secure_file_priv: 'NULL',
  mysqlx: 'OFF',
};

/** The kinds of plugin that data or statements name. The others watch, listen or replicate. */
const pluginTypes = ['STORAGE ENGINE', 'AUTHENTICATION', 'ENCRYPTION', 'FTPARSER', 'DATA TYPE', 'FUNCTION'];

export const pluginsQuestion = `SELECT plugin_name AS plugin, plugin_library AS so_file, name AS installed FROM information_schema.plugins
  LEFT JOIN mysql.plugin ON LOWER(CONVERT(name USING ascii)) = LOWER(CONVERT(plugin_name USING ascii))
  WHERE plugin_status = 'ACTIVE' AND plugin_library IS NOT NULL
  AND (plugin_type IN ('${pluginTypes.join("', '")}') OR plugin_name LIKE 'provider%') ORDER BY 2, 3`;

const libraryOf = (text: string): string => (text.split('=').at(-1) ?? '').trim().replace(/\.so$/, '');

/** A manifest is not encrypted, so the password of a key file stays out of it. mariadb-backup puts that into the archive. */
const isRecorded = (name: string, value: string): boolean =>
  name === 'file_key_management_filekey'
    ? value.startsWith('FILE:')
    : name === 'old_mode' || !['', '(built-in)'].includes(value);

export const readServerSettings = async (
  sql: Sql,
  socket: string,
  ctx: CallContext,
): Promise<ServerSettings> => {
  const question = `SHOW GLOBAL VARIABLES WHERE variable_name IN ('${[...allowed].join("', '")}')`;
  const [rows = [], plugins = []] = await sql.query({ socket }, [[question], [pluginsQuestion]], ctx);
  const pairs = rows.map((row) => [String(row['Variable_name']), String(row['Value'] ?? '')] as const);
  return {
    variables: Object.fromEntries(pairs.filter(([name, value]) => isRecorded(name, value))),
    plugins: [...new Set(plugins.map(({ so_file }) => libraryOf(String(so_file))))],
    installed: Object.fromEntries(
      plugins.flatMap(({ so_file, installed }) => (installed ? [[installed, String(so_file)]] : [])),
    ),
  };
};

/** Lets any server on the restored data load those plugins, as the server that wrote it did. */
export const installStatements = ({
  installed = {},
}: Pick<ServerSettings, 'installed'> = {}): readonly string[] =>
  Object.entries(installed)
    .filter(([name, file]) => /^[\w-]+$/.test(name) && /^[\w-]+\.so$/.test(file))
    .map(([name, file]) => `INSERT IGNORE INTO mysql.plugin (name, dl) VALUES ('${name}', '${file}')`);

const unquoted = (value: string): string =>
  /^".*"$/.test(value) ? value.slice(1, -1).replaceAll(/\\(.)/g, '$1') : value;

/** Reads what mariadb-backup, or this module, has written. */
export const parseSettings = (text: string): ServerSettings => {
  const pairs = text.split('\n').flatMap((line) => {
    const [, key, value = ''] = /^(?:loose[-_])?([\w-]+)=(.*)$/.exec(line) ?? [];
    return key === undefined ? [] : [[key.replaceAll('-', '_'), unquoted(value)] as const];
  });
  const loads = pairs.filter(([name]) => name.startsWith('plugin_load'));
  return {
    variables: Object.fromEntries(pairs),
    plugins: loads.flatMap(([, value]) => value.split(';')).map(libraryOf),
  };
};

/** mariadb-backup needs these to read pages, and loads only what `plugin_load` names. */
const readsPages = (plugin: string): boolean => /^(file_key_management|provider_\w+)$/.test(plugin);

const lineOf = (name: string, value: string): string => {
  // The archive has the system tablespace at its top, wherever it was.
  const own =
    name === 'innodb_data_file_path'
      ? value
          .split(';')
          .map((file) => basename(file))
          .join(';')
      : value;
  // Another release of the server may not know a variable.
  return `loose_${name}="${(pinned[name] ?? own).replaceAll(/["\\]/g, '\\$&')}"`;
};

export const settingsText = ({ variables, plugins }: ServerSettings): string => {
  const passes = ([name, value]: readonly [string, string]): boolean =>
    (allowed.has(name) || Object.hasOwn(pinned, name)) && !/\p{Cc}/u.test(value);
  const libraries = [...new Set(plugins)].filter((name) => /^[\w-]+$/.test(name));
  const first = libraries.filter(readsPages);
  return [
    '# Written by hostkeel: the settings of the server that wrote this data.',
    '[mysqld]',
    ...(first.length === 0 ? [] : [`plugin_load=${first.join(';')}`]),
    ...libraries.filter((name) => !readsPages(name)).map((name) => `plugin_load_add=${name}.so`),
    ...Object.entries(variables)
      .filter(passes)
      .map(([name, value]) => lineOf(name, value)),
    'max_allowed_packet=1G',
    '',
  ].join('\n');
};

const mergeInto = async (
  directory: string,
  more: ServerSettings | undefined,
  stays: (name: string) => boolean,
): Promise<void> => {
  const path = join(directory, settingsFile);
  const own = parseSettings(await readFile(path, 'utf8').catch(() => ''));
  const kept = Object.entries(own.variables).filter(([name]) => stays(name));
  const fixed = kept.filter(([name]) => layout.includes(name));
  const variables = Object.fromEntries([...kept, ...Object.entries(more?.variables ?? {}), ...fixed]);
  await writeForServer(
    path,
    settingsText({ variables, plugins: [...own.plugins, ...(more?.plugins ?? [])] }),
  );
};

/** Replaces the option file that an archive has brought. `recorded`: absent for copies. */
export const adoptSettings = (directory: string, recorded?: ServerSettings): Promise<void> =>
  mergeInto(directory, recorded, () => true);

/** For binary logs that a server with other settings has written. The data keeps its layout, its keys and its plugins. */
export const changeSettings = async (
  directory: string,
  { variables, plugins }: ServerSettings,
): Promise<void> => {
  const changed = Object.entries(variables).filter(([name]) => !layout.includes(name));
  await mergeInto(
    directory,
    { variables: Object.fromEntries(changed), plugins },
    (name) => !meaning.includes(name),
  );
};

/** The files outside the backup that its data cannot be read without. */
export const keyFilesOf = ({ variables }: ServerSettings): readonly string[] => {
  const { file_key_management_filename: keys, file_key_management_filekey: password } = variables;
  return [keys, password?.replace(/^FILE:/, '')].filter((path) => path !== undefined);
};
