/** The write probe, which shows whether the server still commits: it writes one row, through the binary log and fsync. */
import type { WriteProbe } from '../../../model/lease.ts';
import { processlist } from '../../../model/processlist.ts';
import type { Text } from '../../../model/secret.ts';
import type { AccountRow, ServerState } from '../observed.ts';
import type { MysqlOptions } from '../options.ts';

/**
 * A lock wait must not look like a stalled disk. So it ends with an error before the probe's timeout (at least 2 s), and
 * errors do not count as failures.
 */
const patience = [
  'SET SESSION autocommit = 1',
  'SET SESSION lock_wait_timeout = 1',
  'SET SESSION innodb_lock_wait_timeout = 1',
];

/**
 * The write runs with a role's privileges, so that a read-only server refuses it as it refuses any client. root could write
 * despite read_only. Nor can the statement check for itself: `@@read_only` changes only after the fencing statement has
 * released its lock.
 */
const role = 'hostkeel_probe';
const procedure = 'hostkeel.write_probe';
const write =
  'REPLACE INTO hostkeel.probe (cluster, at) SELECT cluster, UTC_TIMESTAMP(6) FROM hostkeel.identity';

/** One commit waits for the acknowledgement. Those behind it, which may include the probe, show other states. */
const waiting = `SELECT id FROM ${processlist} WHERE state LIKE 'Waiting for semi-sync ACK%' LIMIT 1`;

/** The probe's row in `hostkeel.account`. Changing `version` makes primaries recreate the role and the procedure. */
const recorded = { purpose: 'probe', version: '1' };

const procedureQuestion: Text = [
  "SELECT routine_name FROM information_schema.routines WHERE routine_schema = 'hostkeel' AND routine_name = 'write_probe'",
];

/** Drops the probe's row from `accounts` if its procedure is missing, as after loading a dump without routines. */
export const withoutLostProbe = async (
  accounts: readonly AccountRow[],
  ask: (question: Text) => Promise<readonly unknown[]>,
): Promise<readonly AccountRow[]> => {
  const others = accounts.filter(({ purpose }) => purpose !== recorded.purpose);
  return others.length === accounts.length || (await ask(procedureQuestion)).length > 0 ? accounts : others;
};

/**
 * Statements that set up the probe on the writable primary, after the agent's tables. Empty when it is set up or not
 * configured. Idempotent.
 */
export const probeStatements = (options: MysqlOptions, { accounts }: ServerState): readonly Text[] => {
  const { purpose, version } = recorded;
  const isThere = accounts.some((row) => row.purpose === purpose && row.grants === version);
  if (options.write_probe === undefined || isThere) return [];
  return [
    `CREATE ROLE IF NOT EXISTS ${role}`,
    `DROP PROCEDURE IF EXISTS ${procedure}`,
    `CREATE DEFINER = ${role} PROCEDURE ${procedure}() SQL SECURITY DEFINER ${write}`,
    `GRANT SELECT, INSERT, DELETE, EXECUTE ON hostkeel.* TO ${role}`,
    // Last, so that the row exists only when all the rest is done.
    `REPLACE INTO hostkeel.account (purpose, username, tag, grants) VALUES ('${purpose}', '${role}', '', '${version}')`,
  ].map((statement) => [statement]);
};

export const writeProbe = ({ write_probe: given }: MysqlOptions): WriteProbe | undefined =>
  given && {
    statements: [...patience, `CALL ${procedure}()`],
    waiting,
    intervalMs: given.interval_seconds * 1_000,
    timeoutMs: given.timeout_seconds * 1_000,
    failures: given.failures,
  };
