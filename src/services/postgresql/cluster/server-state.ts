/** Reads the state of a member's server over its local socket. */

import type { ServicePorts } from '../../../engine/profile/ports.ts';
import type { Row } from '../../../host/sql/port.ts';
import { historyName, nextRecord, parseLsn, segmentStart } from '../../../lib/postgresql-wal.ts';
import type { CallContext } from '../../../model/call.ts';
import { postgresqlLedgerSql } from '../../../model/drill-ledger.ts';
import { caughtUpSeconds } from '../../../model/switchover.ts';
import { listIf } from '../../common/observe.ts';
import type { Input } from '../options.ts';
import { placesOf } from '../places.ts';
import { slotStateSql, syncSettings } from '../slots/state.ts';
import { logsWarningsSql } from './cancelled-commits.ts';
import { sourceIn } from './connection.ts';
import type { BasicState, ServerDetails, ServerState } from './observed.ts';
import { checkpointSession, leadSetting, memberPlacesOf, replicator, standbySlotPrefix } from './places.ts';
import { earlier, positionAt, tipOf } from './position.ts';
import { limitSettings } from './program.ts';
import { roleSettings } from './role-settings.ts';

const list = (names: readonly string[]): string => names.map((name) => `'${name}'`).join();

/** A statement of its own, so that it is read before the positions. */
const startupQuery = `SELECT (SELECT wait_event FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup') AS waits,
  (SELECT status FROM pg_stat_wal_receiver) AS receiver, current_setting('primary_conninfo') AS conninfo,
  (SELECT count(*) FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend') >= current_setting('max_connections')::int
    - current_setting('superuser_reserved_connections')::int - coalesce(current_setting('reserved_connections', true)::int, 0) AS full,
  current_setting('reserved_connections', true)::int > 0 AS reserves`;

const progressQuery = `SELECT pg_is_in_recovery() AS standby, pg_last_wal_receive_lsn() AS received, pg_last_wal_replay_lsn() AS replayed,
  CASE WHEN current_setting('recovery_min_apply_delay') <> '0' AND pg_is_in_recovery() THEN pg_is_wal_replay_paused() END AS paused,
  extract(epoch FROM now() - coalesce(pg_last_xact_replay_timestamp(), pg_postmaster_start_time())) AS age,
  to_regrole('hostkeel_closed') IS NOT NULL AS closed, NOT EXISTS (SELECT FROM pg_authid WHERE rolname !~ '^(postgres$|pg_|hostkeel_)') AS unused,
  extract(epoch FROM current_setting('recovery_min_apply_delay')::interval) AS delay, current_setting('${leadSetting}', true) AS leads`;

const detailsQuery = `WITH settings AS (SELECT * FROM pg_settings) SELECT json_build_object(
  'version', split_part(current_setting('server_version'), ' ', 1),
  'archives', current_setting('archive_mode') <> 'off',
  'roleLoaded', coalesce(current_setting('hostkeel.role', true), ''),
  'overridden', ARRAY(SELECT name FROM settings WHERE name IN (${list([...roleSettings, ...syncSettings])}, 'synchronous_commit') AND sourcefile LIKE '%/postgresql.auto.conf'),
  'standbyNames', current_setting('synchronous_standby_names'),
  'commitsWait', current_setting('synchronous_commit') IN ('on', 'remote_apply'),
  'exempt', ARRAY(SELECT concat_ws(' in ', 'role ' || nullif(setrole, 0)::regrole, 'database ' || datname)
    FROM pg_db_role_setting LEFT JOIN pg_database ON oid = setdatabase, unnest(setconfig) AS line
    WHERE line ~* '^synchronous_commit=(?!on|true|yes|1|remote_apply)' LIMIT 5),
  'acknowledgers', (SELECT count(*) FROM pg_stat_get_wal_senders() WHERE state = 'streaming' AND sync_priority > 0),
  'replicas', ARRAY(SELECT json_build_object('address', host(client_addr), 'port', client_port) FROM pg_stat_replication
    WHERE usename = '${replicator}' AND client_addr IS NOT NULL ORDER BY client_addr, client_port),
  'isStalled', EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep' AND query_start < now() - interval '3 s'),
  'redo', (pg_control_checkpoint()).redo_lsn,
  'redoTimeline', (pg_control_checkpoint()).timeline_id,
  'isCheckpointing', EXISTS (SELECT FROM pg_stat_activity WHERE application_name = '${checkpointSession}' AND usename = current_user),
  'hasReplicator', EXISTS (SELECT FROM pg_authid WHERE rolname = '${replicator}' AND rolcanlogin AND rolreplication),
  'logsWarnings', ${logsWarningsSql},
  'limits', (SELECT json_object_agg(name, setting::int) FROM settings WHERE name IN (${list(limitSettings)})),
  'raised', ARRAY(SELECT name FROM settings WHERE name IN (${list(limitSettings)}) AND source = 'command line'),
  'tablespaces', ARRAY(SELECT spcname FROM pg_tablespace WHERE spcname !~ '^pg_'),
  'slotState', ${slotStateSql},
  'slots', ARRAY(SELECT json_build_object('name', slot_name, 'from', restart_lsn) FROM pg_replication_slots WHERE slot_name ~ '^hostkeel_' AND slot_name !~ '^${standbySlotPrefix}' AND slot_type = 'physical')
) AS details, current_setting('config_file') AS config, pg_size_bytes(current_setting('wal_segment_size')) AS segment,
  current_setting('wal_block_size') AS page, to_regclass('hostkeel.drill') AS ledger`;

/** A standby's start resets an unlogged relation to its init fork. */
const unloggedQuery = `SELECT coalesce(json_agg(DISTINCT datname), '[]') AS names
  FROM pg_database, concat('base/', oid, '/') AS folder, pg_ls_dir(folder, true, false) AS file
  WHERE CASE WHEN file ~ '_init$' THEN (pg_stat_file(folder || left(file, -5), true)).size > (pg_stat_file(folder || file, true)).size END`;

interface Keeping {
  readonly kept?: boolean;
}

const ask = async (
  input: Input,
  { sql, kept }: Pick<ServicePorts, 'sql'> & Keeping,
  ctx: CallContext,
  ...queries: readonly string[]
): Promise<readonly Row[]> => {
  const answers = await sql.query(
    { ...memberPlacesOf(input).target, ...(kept && { kept }) },
    queries.map((query) => [query]),
    ctx,
  );
  return answers.map(([row = {}]) => row);
};

const lsnIn = (row: Row, column: string): bigint => parseLsn(String(row[column] ?? '0/0'));

/** After a quiet time the last commit is old, although the standby is only one record behind. */
const lagOf = (row: Row): number => {
  const behind = lsnIn(row, 'received') - lsnIn(row, 'replayed');
  const waits = String(row['waits'] ?? '');
  if (waits === 'RecoveryApplyDelay')
    return Math.max(1, Math.floor(Math.min(Number(row['age']), Number(row['delay']))));
  const isHeld = /^(Recovery(Conflict|Pause)|BufferPin|relation)/.test(waits);
  return waits !== 'RecoveryWalStream' && behind > (isHeld ? 0 : 2 ** 20)
    ? Math.max(0, Number(row['age']))
    : 0;
};

const basicOf = (row: Row): BasicState => {
  const readOnly = row['standby'] === 't';
  const streams = row['receiver'] === 'streaming';
  const delaySeconds = readOnly ? Number(row['delay']) : 0;
  const holdsBack =
    delaySeconds > 0 && !/^Recovery(WalStream|RetrieveRetryInterval)$/.test(String(row['waits']));
  return {
    readOnly,
    source: readOnly ? sourceIn(String(row['conninfo'])) : undefined,
    streams,
    lagSeconds: streams || holdsBack ? Math.floor(lagOf(row)) : undefined,
    ...(streams && lagOf(row) > caughtUpSeconds && { catchesUp: true }),
    ...(delaySeconds > 0 && { delaySeconds }),
    ...(holdsBack && { holdsBack }),
    ...(readOnly && row['leads'] ? { leads: String(row['leads']) } : {}),
    isFull: row['full'] === 't',
    ...(row['reserves'] === 't' && { reservesConnections: true }),
    // A delayed replay pauses only when its next commit is due.
    isReplayPaused: row['waits'] === 'RecoveryPause' || (holdsBack && row['paused'] === 't'),
    ...(row['closed'] === 't' && { isClosed: true }),
    ...(row['unused'] === 't' && { isUnused: true }),
  };
};

export const readBasicState = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
): Promise<BasicState> =>
  basicOf(Object.assign({}, ...(await ask(input, ports, ctx, startupQuery, progressQuery))));

/** In the protocol's sense, so also the primary of a physical standby. */
export const isWritable = async (input: Input, ports: ServicePorts, ctx: CallContext): Promise<boolean> => {
  const query = `SELECT pg_is_in_recovery() AND coalesce(current_setting('${leadSetting}', true), '') = '' AS standby`;
  const [row] = await ask(input, ports, ctx, query);
  return row?.['standby'] === 'f';
};

/** The startup process has found no more WAL, and no receiver runs. */
const isIdle = (row: Row): boolean =>
  row['waits'] === 'RecoveryRetrieveRetryInterval' && row['receiver'] === null;

/** Asks again if the timeline has changed meanwhile, or a standby without a source was just looking for WAL. */
const readRow = async (
  input: Input,
  ports: ServicePorts & Keeping,
  ctx: CallContext,
  tries = 3,
): Promise<Row> => {
  const queries = [detailsQuery, 'IDENTIFY_SYSTEM', startupQuery, progressQuery, 'IDENTIFY_SYSTEM'];
  const rows = await ask(input, ports, ctx, ...queries);
  const row: Row = Object.assign({}, ...rows);
  const hasMoved = rows[1]?.['timeline'] !== row['timeline'];
  const isLooking = row['standby'] === 't' && row['conninfo'] === '' && !isIdle(row);
  if ((hasMoved || isLooking) && tries > 1) return readRow(input, ports, ctx, tries - 1);
  if (hasMoved) throw new Error('its timeline is changing');
  return row;
};

/** Whether all that is left to replay is the beginning of a record. */
const isReplayed = async (
  row: Row,
  segments: readonly string[],
  read: (query: string) => Promise<readonly Row[]>,
): Promise<boolean> => {
  const sizes = { page: BigInt(row['page'] ?? 0), segment: BigInt(row['segment'] ?? 0) };
  const replayed = lsnIn(row, 'replayed');
  const received = lsnIn(row, 'received');
  if (replayed >= received) return true;
  // The primary ends a message only at the end of a record or of a page.
  if (received % sizes.page !== 0n) return false;
  const { start, bytes } = nextRecord(replayed, received, sizes);
  const offset = start % sizes.segment;
  const file = segments.findLast((name) => segmentStart(name, sizes.segment) === start - offset);
  const [found] = await read(
    `SELECT encode(pg_read_binary_file('pg_wal/${file}', ${offset}, 4), 'hex') AS length`,
  );
  return Buffer.from(String(found?.['length']), 'hex').readUInt32LE() > bytes;
};

/**
 * Undefined while a standby replays the WAL that it had at its start. It takes connections before that ends, and its position
 * would lack commits that it has acknowledged. Rejects if the server does not answer.
 */
export const readServerState = async (
  input: Input,
  ports: ServicePorts,
  ctx: CallContext,
  kept = false,
): Promise<ServerState | undefined> => {
  const row = await readRow(input, { ...ports, kept }, ctx);
  const basic = basicOf(row);
  // The delayed replica has acknowledged nothing, and its replay takes as long as the delay.
  const isDelayed = basic.holdsBack && (await ports.files.exists(memberPlacesOf(input).applyDelay));
  if (basic.readOnly && row['received'] === null && !isIdle(row) && !isDelayed) return undefined;
  const wal = `${placesOf(input).data}/pg_wal`;
  const timeline = Number(row['timeline']);
  const historyOf = async (of: number) => (await ports.files.read(`${wal}/${historyName(of)}`)) ?? '';
  const [names, history] = await Promise.all([listIf(ports.files, wal), historyOf(timeline)]);
  const segments = names.filter((name) => /^[\dA-F]{24}$/.test(name));
  const later = await Promise.all(
    names
      .filter((name) => /^[\dA-F]{8}\.history$/.test(name) && name > historyName(timeline))
      .map((name) => Number.parseInt(name, 16))
      .map(async (next) => tipOf(positionAt(next, await historyOf(next), 0n)) ?? []),
  );
  const [ledger] =
    basic.readOnly || !row['ledger']
      ? []
      : await ask(input, ports, ctx, `SET lock_timeout = 100; ${postgresqlLedgerSql.isOver.join('')}`).catch(
          () => [],
        );
  const end = lsnIn(row, basic.readOnly ? 'replayed' : 'xlogpos');
  const isMember = row['config'] === memberPlacesOf(input).config;
  const [unlogged] = isMember ? [] : await ask(input, ports, ctx, unloggedQuery);
  const receives = basic.readOnly && (row['conninfo'] !== '' || row['receiver'] !== null);
  return {
    ...(JSON.parse(String(row['details'])) as ServerDetails),
    ...basic,
    system: String(row['systemid']),
    executed: positionAt(timeline, history, end),
    timeline,
    history,
    later: later.flat(),
    received: lsnIn(row, 'received'),
    commitAge: Math.max(0, Math.floor(Number(row['age']))),
    oldestWal: segments.map((name) => segmentStart(name, BigInt(row['segment'] ?? 0))).reduce(earlier, end),
    segmentBytes: BigInt(row['segment'] ?? 0),
    receives,
    isWaiting: isIdle(row),
    isDrained:
      !receives && isIdle(row) && (await isReplayed(row, segments, (query) => ask(input, ports, ctx, query))),
    isMember,
    unlogged: JSON.parse(String(unlogged?.['names'] ?? '[]')),
    hasStaleLedger: ledger?.['ended'] === 't',
  };
};
