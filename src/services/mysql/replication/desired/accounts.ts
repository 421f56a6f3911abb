/**
 * SQL that creates the cluster's identity row and its accounts. It runs only on the writable primary, and replicates to the
 * rest.
 */

import type { AgentConfig } from '../../../../model/config.ts';
import type { Origin } from '../../../../model/roles.ts';
import type { SecretBundle, Text } from '../../../../model/secret.ts';
import { accountStatements } from '../../accounts/statements.ts';
import { grantsTag, plainRules } from '../../accounts/wanted.ts';
import { quote } from '../../dialect/conditional.ts';
import type { AccountPurpose, Dialect } from '../../dialect/dialect.ts';
import type { ServerState } from '../../observed.ts';
import { hasOrchestrator } from '../../options.ts';

/** The secret's required keys. Orchestrator's account exists only if that service is configured, or it has a password. */
export const neededPurposes = (config: AgentConfig): readonly string[] => [
  'replication',
  'monitor',
  'peer',
  ...(hasOrchestrator(config) ? ['orchestrator'] : []),
];

/** Whether an account has all that this version grants. */
export const hasGrants = (dialect: Dialect, { accounts }: ServerState, purpose: AccountPurpose): boolean =>
  accounts.some((row) => row.purpose === purpose && row.grants === grantsTag(dialect, purpose));

const tables: readonly Text[] = [
  ['CREATE DATABASE IF NOT EXISTS hostkeel'],
  [
    'CREATE TABLE IF NOT EXISTS hostkeel.identity (one TINYINT NOT NULL PRIMARY KEY,',
    ' cluster VARCHAR(255) NOT NULL, incarnation VARCHAR(255) NOT NULL) ENGINE=InnoDB',
  ],
  [
    'CREATE TABLE IF NOT EXISTS hostkeel.account (purpose VARCHAR(64) NOT NULL PRIMARY KEY,',
    ' username VARCHAR(255) NOT NULL, tag VARCHAR(64) NOT NULL, grants VARCHAR(64) NOT NULL) ENGINE=InnoDB',
  ],
  // For the option write_probe, which may be switched on at any time.
  [
    'CREATE TABLE IF NOT EXISTS hostkeel.probe (cluster VARCHAR(255) NOT NULL PRIMARY KEY,',
    ' at DATETIME(6) NOT NULL) ENGINE=InnoDB',
  ],
];

/** Writes the record's origin into the data, which takes it into every backup. Empty once it is there, and without one. */
export const originStatements = (server: ServerState, origin: Origin | undefined): readonly Text[] =>
  origin === undefined || server.origin !== undefined
    ? []
    : [
        ['CREATE DATABASE IF NOT EXISTS hostkeel'],
        [
          'CREATE TABLE IF NOT EXISTS hostkeel.origin (one TINYINT NOT NULL PRIMARY KEY,',
          ' defaults INT NOT NULL, adopted BOOLEAN NOT NULL) ENGINE=InnoDB',
        ],
        [
          `INSERT IGNORE INTO hostkeel.origin (one, defaults, adopted) VALUES (1, ${origin.defaults}, ${origin.adopted})`,
        ],
      ];

export const identityRow = (cluster: string, incarnation: string): readonly Text[] => {
  const row = `1, ${quote(cluster)}, ${quote(incarnation)}`;
  return [...tables, [`INSERT IGNORE INTO hostkeel.identity (one, cluster, incarnation) VALUES (${row})`]];
};

/** Statements that create the identity row and the accounts; empty when they are up to date. Each is idempotent. */
export const identityStatements = (
  dialect: Dialect,
  server: ServerState,
  bundle: SecretBundle,
  cluster: string,
  incarnation: string,
  rules = plainRules,
): readonly Text[] => {
  const due = accountStatements(dialect, server, bundle, rules);
  if (server.identity !== undefined && due.length === 0) return [];
  return [...identityRow(cluster, incarnation), ...due];
};
