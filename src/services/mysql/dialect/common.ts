/** Settings and helpers that MariaDB and MySQL share. Pure. */

import type { Row } from '../../../host/sql/port.ts';
import { withoutValues } from '../../../model/applier-error.ts';
import type { SettingsInput } from './dialect.ts';
import { flag, number, text, thread } from './rows.ts';
import { readReceiverTls, readServerTls } from './tls.ts';

/** Settings that every server of a cluster has, whatever its dialect. */
export const common = (input: SettingsInput): readonly (readonly [string, string])[] => [
  ['datadir', input.options.datadir],
  ['socket', input.options.socket],
  ['port', String(input.options.port)],
  ['bind_address', input.options.bind],
  // Every server starts read-only; only its own agent makes it writable (the fencing rule in docs/internals/protocol.md).
  ['read_only', 'ON'],
  ...(input.networking ? [] : ([['skip_networking', 'ON']] as const)),
  ...(input.serverId === undefined ? [] : ([['server_id', String(input.serverId)]] as const)),
  ['report_host', input.address],
  ['report_port', String(input.options.port)],
  // A base name of its own: by default the files are named after the host, and a renamed host would lose them.
  ['log_bin', 'binlog'],
  ['relay_log', 'relay'],
  // Distributions set an expiry. The agent purges binary logs instead, once nobody needs them (expiry.ts).
  ['binlog_expire_logs_seconds', '0'],
  ['sync_binlog', '1'],
  ['innodb_flush_log_at_trx_commit', '1'],
  ['relay_log_recovery', 'ON'],
  ['skip_name_resolve', 'ON'],
  ['innodb_buffer_pool_size', String(input.bufferPoolBytes)],
];

/** Parses two texts and compares them; undefined when one cannot be parsed. */
export const pair = <T, R>(
  parse: (text: string) => T | undefined,
  own: string,
  other: string,
  compare: (own: T, other: T) => R,
): R | undefined => {
  const a = parse(own);
  const b = parse(other);
  return a === undefined || b === undefined ? undefined : compare(a, b);
};

/** The columns of the first question that both dialects have. */
export const readShared = (row: Row | undefined) => ({
  version: text(row, 'version'),
  serverId: number(row, 'server_id'),
  networking: !flag(row, 'skip_networking'),
  ...readServerTls(row),
  executed: text(row, 'executed').replaceAll(/\s/g, ''),
  ...(row?.['max_log'] === undefined ? {} : { maxLogBytes: number(row, 'max_log') }),
  ...(row?.['log_expiry'] === undefined ? {} : { logExpiry: number(row, 'log_expiry') }),
  ...(text(row, 'log_base') === '' ? {} : { logBase: text(row, 'log_base') }),
});

/** The columns of the replication status that differ only in each dialect's words for the two ends. */
export const readLink = (row: Row, source: 'Master' | 'Source', replica: 'Slave' | 'Replica') => {
  const lag = text(row, `Seconds_Behind_${source}`);
  const applierError = withoutValues(text(row, 'Last_SQL_Error'));
  return {
    host: text(row, `${source}_Host`),
    port: number(row, `${source}_Port`),
    user: text(row, `${source}_User`),
    io: thread(text(row, `${replica}_IO_Running`)),
    sql: thread(text(row, `${replica}_SQL_Running`)),
    ...(lag === '' ? {} : { lagSeconds: Number(lag) }),
    ...(number(row, 'SQL_Delay') > 0 ? { delaySeconds: number(row, 'SQL_Delay') } : {}),
    error: text(row, 'Last_IO_Error') || applierError,
    ...readReceiverTls(source, row),
    applierError,
    ...(text(row, 'Last_SQL_Errno') === '1114' && { tableFull: true as const }),
  };
};
