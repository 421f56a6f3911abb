/** Reads which extensions and libraries a member's data needs, which its host has, and its effective settings. */
import type { ServicePorts } from '../../../engine/profile/ports.ts';
import { messageOf } from '../../../lib/message.ts';
import { literal } from '../../../lib/postgresql-quote.ts';
import { Refreshed } from '../../../lib/refreshed.ts';
import type { Equipment } from '../../common/replication/equipment.ts';
import { librariesIn } from '../library-names.ts';
import type { Input } from '../options.ts';
import { socketOf } from '../places.ts';
import { syncSettings } from '../slots/state.ts';
import { memberPlacesOf } from './places.ts';
import { limitSettings } from './program.ts';
import { draining, roleSettings } from './role-settings.ts';

/** These follow from a member's role, its backups or its free disk. */
const ofRole = [
  'archive_mode',
  'archive_command',
  ...roleSettings,
  ...syncSettings,
  ...limitSettings,
  ...Object.keys(draining),
  'wal_receiver_timeout',
  'max_slot_wal_keep_size',
  'wal_keep_size',
];

/** These follow from the size of its host, unless ALTER SYSTEM has set them. */
const ofSize = ['shared_buffers', 'effective_cache_size', 'maintenance_work_mem', 'work_mem'];

/** The agent's session hides the server's value of some, such as statement_timeout. Those are read from the files. */
const effective = (input: Input): string => `SELECT name, setting FROM pg_settings
    WHERE source IN ('configuration file', 'command line') AND setting IS DISTINCT FROM boot_val
      AND (name NOT IN ('${ofSize.join("', '")}') OR sourcefile LIKE '%.auto.conf')
      AND sourcefile IS DISTINCT FROM ${literal(memberPlacesOf(input).delay)}
      AND (name <> 'max_wal_size' OR sourcefile IS DISTINCT FROM ${literal(memberPlacesOf(input).role)})
  UNION ALL SELECT s.name, f.setting FROM pg_settings s JOIN pg_file_settings f ON applied AND lower(f.name) = lower(s.name)
    WHERE source IN ('client', 'session', 'database', 'user', 'database user', 'global')`;

const serverQuery = (input: Input): string => `SELECT json_build_object(
  'databases', ARRAY(SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2),
  'folder', (SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'),
  'preloaded', concat_ws(',', current_setting('shared_preload_libraries'), current_setting('session_preload_libraries')),
  'zones', (SELECT count(*) FROM pg_timezone_names WHERE name !~ '^(posix|right)/'),
  'settings', (SELECT coalesce(json_object_agg(name, setting), '{}') FROM (${effective(input)}) effective
    WHERE name !~ '^(hostkeel\\.|ssl|recovery_target|restore_command)' AND name NOT IN ('${ofRole.join("', '")}'))) AS found`;

/** Versions are compared by their numbers. An extension's functions may be newer than this host's library. */
const numbersOf = (version: string): string =>
  `ARRAY(SELECT part[1]::numeric FROM regexp_matches(${version}, '[0-9]+', 'g') part)`;

const databaseQuery = `SELECT json_build_object(
  'extensions', ARRAY(SELECT concat_ws(' ', 'extension', extname, CASE WHEN name IS NOT NULL THEN extversion END)
    FROM pg_extension LEFT JOIN pg_available_extensions ON name = extname
    WHERE name IS NULL OR ${numbersOf('default_version')} < ${numbersOf('extversion')}),
  'libraries', ARRAY(SELECT DISTINCT probin FROM pg_proc WHERE probin IS NOT NULL)) AS found`;

interface Server extends Pick<Equipment, 'zones' | 'settings'> {
  readonly databases: readonly string[];
  readonly folder: string;
  readonly preloaded: string;
}

interface Database {
  readonly extensions: readonly string[];
  readonly libraries: readonly string[];
}

const read = async (
  input: Input,
  { sql, files }: ServicePorts,
): Promise<Equipment & { readonly databases: number }> => {
  const ask = async <T>(query: string, database = 'postgres'): Promise<T> => {
    const ctx = { signal: new AbortController().signal, deadlineMs: 10_000 };
    const [[row] = []] = await sql.query({ socket: socketOf(input), database }, [[query]], ctx);
    return JSON.parse(String(row?.['found']));
  };
  const { databases, folder, preloaded, zones, settings } = await ask<Server>(serverQuery(input));
  const named = (library: string): string => `library ${library}`;
  const offers = librariesIn((await files.list(folder)).join()).map(named);
  const missing: string[] = [];
  for (const database of databases)
    await ask<Database>(databaseQuery, database).then(
      ({ extensions, libraries }) => {
        const absent = librariesIn(libraries.join())
          .map(named)
          .filter((one) => !offers.includes(one));
        missing.push(...(extensions.length > 0 ? extensions : absent));
      },
      // A database that refuses for another reason says nothing about this host.
      (error: unknown) =>
        void (/locale is incompatible/.test(messageOf(error)) && missing.push(`the locale of ${database}`)),
    );
  return {
    offers,
    needs: librariesIn(preloaded).map(named),
    missing,
    zones,
    settings,
    databases: databases.length,
  };
};

const memories = new Map<
  string,
  { readonly reading: Refreshed<Awaited<ReturnType<typeof read>>>; everyMs: number }
>();

/** Each database costs a connection, so many are read less often. */
const leastMs = 15_000;
const perDatabaseMs = 2_000;

/** As of the last reading. `now`: ms since boot. */
export const observeEquipment = (input: Input, ports: ServicePorts, now: number): Equipment | undefined => {
  const memory = memories.getOrInsert(socketOf(input), { reading: new Refreshed(), everyMs: leastMs });
  const found = memory.reading.get(now, memory.everyMs, () => read(input, ports));
  memory.everyMs = Math.max(leastMs, (found?.databases ?? 0) * perDatabaseMs);
  return found;
};
