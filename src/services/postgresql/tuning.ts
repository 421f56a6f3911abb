/** The settings of the option `tuning`. docs/internals/tuning.md has the reason for each. Pure. */
import { databaseFactsOf, formedNow } from '../../model/formed.ts';
import type { HostFacts } from '../../model/host.ts';
import { mib } from '../common/options.ts';
import { between, nominal } from '../common/tuning.ts';
import type { Input, PostgresqlOptions } from './options.ts';

type Values = PostgresqlOptions['settings'];

/** What is decided when the data is created. Copies and backups keep it. */
export interface Creation {
  /** `formed.ts` decodes it. */
  readonly defaults?: number;
  /** `max_connections` with the option `tuning`. Only a member's. */
  readonly connections?: number;
}

/**
 * A standby needs as many connections as its primary, so members take the number from the data, and not from their own size. A
 * single server's data has none, which spares it a restart when it begins a cluster.
 */
export const creationOn = ({ options }: Input, host: HostFacts): Creation => ({
  defaults: formedNow.database,
  ...(options.replication && {
    connections: between(100, 500, (25 * nominal(options.memory ?? host.memoryBytes)) / (1_024 * mib)),
  }),
});

/** A worker that copies slots on each replica, and pg_rewind. */
export const reservedConnections = 6;

/** Applications lose these connections, so it takes a tenth of theirs at most. A server before 16 has no such setting. */
export const reservedSettings = (
  { options }: Input,
  creation: Creation,
  major: number,
  others: Values,
): Values => {
  const reserves =
    creation.connections !== undefined && databaseFactsOf(creation.defaults).reservesConnections;
  const free =
    Number(others['max_connections'] ?? 100) - Number(others['superuser_reserved_connections'] ?? 3);
  return options.replication && reserves && major >= 16 && free > 0
    ? { reserved_connections: Math.min(reservedConnections, Math.floor(free / 10)) }
    : {};
};

export const isTuned = ({ options }: Input, defaults = 0): boolean =>
  options.replication === true && (options.tuning ?? databaseFactsOf(defaults).isTuned);

export const tunedSettings = (input: Input, creation: Creation): Values =>
  isTuned(input, creation.defaults)
    ? {
        ...(creation.connections !== undefined && { max_connections: creation.connections }),
        // Every packaged build has lz4. One's own may lack it.
        wal_compression: input.options.bin === undefined ? 'lz4' : 'pglz',
        random_page_cost: 1.1,
        effective_io_concurrency: 32,
        maintenance_io_concurrency: 32,
      }
    : {};

export const tunedWalSize = (diskBytes: number): string =>
  `${between(1_024, 16_384, nominal(diskBytes) / 32 / mib)}MB`;
