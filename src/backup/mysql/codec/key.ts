/**
 * Derives each backup's encryption key from the key in the secret. No two backups share a key, and no derived key reveals
 * the secret.
 */

import { createHmac, randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { reveal } from '../../../host/reveal.ts';
import { OperatorError } from '../../../model/errors.ts';
import { backupKey, formerBackupKey, formerBackupKeys, otherOf } from '../../../model/key-names.ts';
import type { Secret, SecretBundle } from '../../../model/secret.ts';

/** The encryption parameters in a manifest. */
export interface Encryption {
  readonly cipher: 'aes-256-gcm';
  /** Hex. */
  readonly salt: string;
  /** Detects a wrong key before any data is read. */
  readonly check: string;
}

// Anyone who has the bucket can guess passwords for years, so each guess costs 32 MiB and a tenth of a second.
const cost = { N: 32_768, r: 8, p: 1, maxmem: 64 * 1024 ** 2 };

const derive = promisify<string, string, number, typeof cost, Buffer>(scrypt);

/** `id` is part of the key, so a backup's data cannot be decrypted under another backup's name. */
const keyOf = (secret: Secret, id: string, salt: string): Promise<Buffer> =>
  derive(reveal([secret]), `hostkeel backup 1 ${id} ${salt}`, 32, cost);

const checkOf = (key: Buffer): string => createHmac('sha256', key).update('check').digest('hex').slice(0, 16);

/**
 * Begins the salt wherever the manifest is signed. The key depends on the salt, so such a backup cannot be made to pass for one
 * with an unsigned manifest, which still opens.
 */
const signedMark = '6d616331';

export const mustBeSigned = ({ salt }: Encryption): boolean => salt.startsWith(signedMark);

export interface NewKey {
  readonly key: Buffer;
  readonly encryption: Encryption;
}

export const newKey = async (secret: Secret, id: string): Promise<NewKey> => {
  const salt = `${signedMark}${randomBytes(12).toString('hex')}`;
  const key = await keyOf(secret, id, salt);
  return { key, encryption: { cipher: 'aes-256-gcm', salt, check: checkOf(key) } };
};

/** The keys in the secret that decrypt backups and binary logs. */
export interface Keys {
  /** The current key, which encrypts everything new. */
  readonly secret: Secret | undefined;
  /** The previous key, which older backups and logs still need. */
  readonly former?: Secret | undefined;
  /** Still older keys, and the second one of a rotation. */
  readonly others?: readonly Secret[];
  /** Refuse unencrypted data: anyone with write access to the target may have put it there. */
  readonly refusesPlain?: boolean;
}

export const backupKeysIn = ({ credentials }: SecretBundle): Keys => ({
  secret: credentials[backupKey]?.password,
  former: credentials[formerBackupKey(1)]?.password,
  others: [otherOf(backupKey), ...formerBackupKeys(credentials)]
    .filter((key) => key !== formerBackupKey(1))
    .flatMap((key) => credentials[key]?.password ?? []),
});

/** Tried first. Thousands of consecutive logs nearly all use one key, and a wrong try costs as much as the right one. */
let fittedLast: Secret | undefined;

/** Derives the backup's key from one of these. Undefined if none fits. Tests replace `make` to count the tries. */
export const findKey = async (
  { salt, check }: Encryption,
  id: string,
  { secret, former, others = [] }: Keys,
  make: typeof keyOf = keyOf,
): Promise<Buffer | undefined> => {
  const known = [secret, former, ...others].filter((one) => one !== undefined);
  const wanted = Buffer.from(check.padEnd(16).slice(0, 16));
  for (const one of known.toSorted((a, b) => Number(b === fittedLast) - Number(a === fittedLast))) {
    const key = await make(one, id, salt);
    if (!timingSafeEqual(Buffer.from(checkOf(key)), wanted)) continue;
    fittedLast = one;
    return key;
  }
  return undefined;
};

/** Like `findKey`, but throws if the secret has no key, or not the right one. */
export const keyFor = async (
  encryption: Encryption,
  id: string,
  keys: Keys,
  make: typeof keyOf = keyOf,
): Promise<Buffer> => {
  const { secret, former, others = [] } = keys;
  const remedy =
    'put the key that it was made with into the secret, as "backup-encryption", or beside a newer one as "backup-encryption-before"';
  if (secret === undefined && former === undefined && others.length === 0)
    throw new OperatorError(
      'config',
      `backup ${id} is encrypted, and the secret has no key "backup-encryption"`,
      remedy,
    );
  const key = await findKey(encryption, id, keys, make);
  if (key !== undefined) return key;
  throw new OperatorError(
    'refused',
    `backup ${id} was encrypted with another key than "backup-encryption"${former === undefined ? '' : ' and "backup-encryption-before"'} of the secret, or under another name`,
    remedy,
  );
};
