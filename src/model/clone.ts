/** A clone: a new cluster or server that begins with the backups of another, its origin, which it only reads. */
import type { BackupSettings, BackupTarget, Begin } from './backup.ts';
import { backupKey, cloneKeys } from './key-names.ts';
import type { Repository } from './repository.ts';
import type { SecretBundle, Text } from './secret.ts';

/** The option `clone`. */
export interface CloneSettings {
  /** The name under which the origin stores its backups. */
  readonly of: string;
  readonly from: BackupTarget;
  readonly region?: string | undefined;
  readonly caFile?: string | undefined;
  readonly start: Begin;
  /** The path of the SQL that runs before anybody can log in. */
  readonly task?: string | undefined;
  /** It replaces a lost origin, and keeps its logins, jobs and settings. */
  readonly isRecovery: boolean;
  readonly acceptsUnencrypted?: boolean | undefined;
}

interface Declaring {
  /** The names in the option `users`. The agent unlocks these logins, with the clone's passwords. */
  readonly users: readonly string[];
}

export interface MysqlClone extends CloneSettings, Declaring {
  readonly kind: 'mysql';
  readonly server: BackupSettings['server'];
}

export interface PostgresqlClone extends CloneSettings, Declaring {
  readonly kind: 'postgresql';
  readonly server: Repository['server'];
  readonly isMember: boolean;
  /** The value of `backup.begin`. */
  readonly ownBegin: string | undefined;
  /** The option `version`. */
  readonly version: number | undefined;
  /** The application's database. */
  readonly database: string;
  /** Files in the data that hold the origin's settings and its authority. */
  readonly inherited: readonly string[];
  /** The roles whose logins the agent sets up, but does not unlock. */
  readonly ownRoles: (secret: SecretBundle) => readonly string[];
  /** pgBackRest's configuration for the origin's repository. `home`: the host's region. */
  readonly settingsOf: (secret: SecretBundle, home: string | undefined) => Text;
}

export type Clone = MysqlClone | PostgresqlClone;

/** The key of the secret that opens the origin's backups. A recovery may have the origin's own secret. */
export const originKeyName = (
  { isRecovery }: Pick<CloneSettings, 'isRecovery'>,
  credentials: SecretBundle['credentials'],
): string =>
  isRecovery && credentials[cloneKeys.encryption] === undefined ? backupKey : cloneKeys.encryption;

/** A replicated bucket gets its objects out of order. A gap no older than this is where the copy ends, ms. */
export const inFlightMs = 3_600_000;
