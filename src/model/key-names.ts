/** The names of the keys that a rotation adds to the secret. Pure. */

/** Is accepted besides `key` while that is rotated. */
export const otherOf = (key: string): string => `${key}-other`;

/** Names the last step of the rotation of `key`. */
export const markerOf = (key: string): string => `${key}-rotation`;

/** Agents derive these while the secret lacks them. Every host reads them, so that a rotation which stores one can tell who has seen that. */
export const derivableKeys = ['tls', 'pulsar-tls', 'pulsar-tokens'] as const;

export const backupKey = 'backup-encryption';

/** The name of the nth newest key that backups were encrypted with before, from 1. */
export const formerBackupKey = (nth: number): string => `${backupKey}-before${nth === 1 ? '' : `-${nth}`}`;

/** The former backup keys that a secret has, the newest first. Their numbers may have gaps. */
export const formerBackupKeys = (secret: object): readonly string[] =>
  Object.keys(secret)
    .filter((key) => /^backup-encryption-before(-\d{1,4})?$/.test(key))
    .toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));

/** The keys that have a second value, from the names of a secret's keys. */
export const keysWithOther = (names: readonly string[]): readonly string[] =>
  names.filter((key) => names.includes(otherOf(key)));

/** The keys of a clone's secret: the origin's `backup-encryption`, and an access key that may read its bucket. */
export const cloneKeys = { encryption: 'clone-encryption', s3: 'clone-s3' } as const;

/** Those of them that a secret has, with the origin's former keys. */
export const cloneKeysIn = (secret: object): readonly string[] =>
  Object.keys(secret).filter((key) => /^clone-(s3|encryption(-before(-\d{1,4})?)?)$/.test(key));
