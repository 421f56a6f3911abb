/** The lines that the options ask for in postgresql.conf, pg_hba.conf and pg_ident.conf. Pure. */

import { ledgerUser } from '../../model/drill-ledger.ts';
import type { HostFacts } from '../../model/host.ts';
import { shareOf } from '../common/desired-files.ts';
import { exporterUser } from '../common/exporter/exporter.ts';
import { mib } from '../common/options.ts';
import { tlsSettingsOf } from '../common/tls-option.ts';
import { backedOf } from './backup/backed.ts';
import { archiveSettings } from './backup/desired-settings.ts';
import { replicator } from './cluster/places.ts';
import { userRules } from './declared/rules.ts';
import { type Input, type PostgresqlOptions, superuser } from './options.ts';
import { type Binaries, placesOf } from './places.ts';
import { statisticsSettings, wantsStatistics } from './statistics.ts';
import { type Creation, creationOn, reservedSettings, tunedSettings } from './tuning.ts';

type Values = PostgresqlOptions['settings'];

export interface Lines {
  /** The line of each setting, by its name in lower case. */
  readonly settings: { readonly [name: string]: string };
  readonly hba: readonly string[];
  readonly ident: readonly string[];
}

/** What the agent chooses by itself. The server shares its host with an application, so it takes less than it could. */
const presets = ({ options }: Input, host: HostFacts): Values => {
  const share = (part: number, least: number, most: number): string =>
    `${shareOf(options.memory ?? host.memoryBytes, part, least * mib, most * mib) / mib}MB`;
  return {
    shared_buffers: share(4, 32, 16_384),
    effective_cache_size: share(2, 64, 1_048_576),
    maintenance_work_mem: share(16, 16, 2_048),
    work_mem: share(512, 4, 64),
    timezone: 'UTC',
    log_timezone: 'UTC',
    lc_messages: 'C',
    log_line_prefix: '[%p] %q%u@%d ',
    default_text_search_config: 'pg_catalog.english',
    // After a crash, the server would otherwise sync each of its files in turn before it replays anything.
    ...(options.replication && { recovery_init_sync_method: 'syncfs' }),
  };
};

/** A second socket on an address that a wildcard covers could not be bound. */
const addresses = (listen: readonly string[]): string =>
  listen.includes('*')
    ? '*'
    : [...new Set([...(listen.includes('0.0.0.0') ? [] : ['127.0.0.1']), ...listen])].join();

/** What the options ask for. A change of one of these replaces a person's edit of the same setting. */
export const asked = (input: Input): Values => ({
  listen_addresses: addresses(input.options.listen),
  ...archiveSettings(backedOf(input)),
  ...Object.fromEntries(
    Object.entries(input.options.settings).map(([name, value]) => [name.toLowerCase(), value]),
  ),
});

export const line = (name: string, value: Values[string]): string =>
  `${name} = '${String(value).replaceAll(/['\\]/g, '$&$&')}'`;

/** pg_stat_statements would keep the whole text of a utility statement, with any password in it. A reload changes this. */
export const utilityTracking = 'pg_stat_statements.track_utility';

/** A cluster spans subnets, and so do its clients and routers. */
const privateNetworks = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10'];

/** `creation`: absent for data that this host has yet to create. `binaries`: absent if they are not known. */
export const linesOf = (
  input: Input,
  host: HostFacts,
  creation: Creation = creationOn(input, host),
  binaries?: Pick<Binaries, 'major' | 'lacksStatistics'>,
): Lines => {
  const {
    listen,
    replication,
    allow = replication ? privateNetworks : listen.length === 0 ? [] : ['samenet'],
  } = input.options;
  const kind = tlsSettingsOf(input.options.tls).mode === 'require' ? 'hostssl' : 'host';
  const chosen = { ...presets(input, host), ...tunedSettings(input, creation), ...asked(input) };
  const values = Object.entries({
    ...reservedSettings(input, creation, binaries?.major ?? 0, chosen),
    ...(wantsStatistics(input, creation) && { [utilityTracking]: 'off' }),
    ...chosen,
    ...(!binaries?.lacksStatistics && statisticsSettings(input, creation, chosen)),
  });
  return {
    settings: Object.fromEntries(values.map(([name, value]) => [name, line(name, value)])),
    hba: [
      `local all ${superuser} peer map=hostkeel`,
      ...(input.options.exporter ? [`local postgres "${exporterUser}" peer`] : []),
      'local all all scram-sha-256',
      ...userRules(input.options, kind),
      ...[...new Set(['127.0.0.1/32', '::1/128', ...allow])].map(
        (net) => `${kind} all all ${net} scram-sha-256`,
      ),
      ...(replication
        ? [
            `${kind} replication,postgres ${replicator} all scram-sha-256`,
            `${kind} postgres ${ledgerUser} all scram-sha-256`,
          ]
        : []),
    ],
    ident: [placesOf(input).own.owner, 'root'].map((user) => `hostkeel "${user}" ${superuser}`),
  };
};

/** The settings whose context in pg_settings is `postmaster`, in any of the versions 15 to 18. */
const atStart = new Set(
  `archive_mode autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age
  autovacuum_worker_slots bonjour bonjour_name cluster_name commit_timestamp_buffers data_sync_retry debug_io_direct
  dynamic_shared_memory_type event_source external_pid_file hot_standby huge_page_size huge_pages ignore_invalid_pages
  io_max_combine_limit io_max_concurrency io_method jit_provider listen_addresses logging_collector
  max_active_replication_origins max_connections max_files_per_process max_locks_per_transaction
  max_logical_replication_workers max_notify_queue_pages max_pred_locks_per_transaction max_prepared_transactions
  max_replication_slots max_wal_senders max_worker_processes min_dynamic_shared_memory multixact_member_buffers
  multixact_offset_buffers notify_buffers old_snapshot_threshold recovery_target recovery_target_action
  recovery_target_inclusive recovery_target_lsn recovery_target_name recovery_target_time recovery_target_timeline
  recovery_target_xid reserved_connections serializable_buffers shared_buffers shared_memory_type
  shared_preload_libraries subtransaction_buffers superuser_reserved_connections track_activity_query_size
  track_commit_timestamp transaction_buffers unix_socket_group unix_socket_permissions wal_buffers
  wal_decode_buffer_size wal_level wal_log_hints trace_connection_negotiation`.split(/\s+/),
);

/** Nothing is known of an extension's settings, so they count as needing one. */
export const needsRestart = (name: string): boolean => atStart.has(name) || name.includes('.');
