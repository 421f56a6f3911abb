/** The write that shows whether this server still commits: one row of the cluster's, through binary log and fsync. */
import type { WriteProbe } from '../../model/lease.ts';
import type { Text } from '../../model/secret.ts';
import type { AccountRow, ServerState } from './observed.ts';
import type { MysqlOptions } from './options.ts';

/**
 * Somebody's lock is no stalled disk: the wait for it ends with an error, before the time of a try (at least 2 s), and an
 * error does not count.
 */
const patience = [
  'SET SESSION autocommit = 1',
  'SET SESSION lock_wait_timeout = 1',
  'SET SESSION innodb_lock_wait_timeout = 1',
];

/**
 * root may write on a server that is read-only, and a statement cannot look for itself: `@@read_only` changes only after the closing
 * has given up its lock. So the write runs with the rights of a role, which the server refuses as it refuses every client.
 */
const role = 'hostkeel_probe';
const procedure = 'hostkeel.write_probe';
const write =
  'REPLACE INTO hostkeel.probe (cluster, at) SELECT cluster, UTC_TIMESTAMP(6) FROM hostkeel.identity';

/** Its row in `hostkeel.account`. Another `version` has writers make role and procedure anew. */
const recorded = { purpose: 'probe', version: '1' };

const procedureQuestion: Text = [
  "SELECT routine_name FROM information_schema.routines WHERE routine_schema = 'hostkeel' AND routine_name = 'write_probe'",
];

/** Without the probe's row where its procedure is gone, as from data that came by a dump without routines. */
export const withoutLostProbe = async (
  accounts: readonly AccountRow[],
  ask: (question: Text) => Promise<readonly unknown[]>,
): Promise<readonly AccountRow[]> => {
  const others = accounts.filter(({ purpose }) => purpose !== recorded.purpose);
  return others.length === accounts.length || (await ask(procedureQuestion)).length > 0 ? accounts : others;
};

/** What the open writer lacks for the probe, behind the agent's tables; empty when it is there or not asked for. Idempotent. */
export const probeStatements = (options: MysqlOptions, { accounts }: ServerState): readonly Text[] => {
  const { purpose, version } = recorded;
  const isThere = accounts.some((row) => row.purpose === purpose && row.grants === version);
  if (options.write_probe === undefined || isThere) return [];
  return [
    `CREATE ROLE IF NOT EXISTS ${role}`,
    `DROP PROCEDURE IF EXISTS ${procedure}`,
    `CREATE DEFINER = ${role} PROCEDURE ${procedure}() SQL SECURITY DEFINER ${write}`,
    `GRANT SELECT, INSERT, DELETE, EXECUTE ON hostkeel.* TO ${role}`,
    // Last: what is recorded is done.
    `REPLACE INTO hostkeel.account (purpose, username, tag, grants) VALUES ('${purpose}', '${role}', '', '${version}')`,
  ].map((statement) => [statement]);
};

export const writeProbe = ({ write_probe: given }: MysqlOptions): WriteProbe | undefined =>
  given && {
    statements: [...patience, `CALL ${procedure}()`],
    intervalMs: given.interval_seconds * 1_000,
    timeoutMs: given.timeout_seconds * 1_000,
    failures: given.failures,
  };
