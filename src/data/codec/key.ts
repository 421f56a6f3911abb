/** The key of one backup, made from the secret's own: no two backups share one, and none leads back to the secret. */
import { createHmac, randomBytes, scrypt, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { reveal } from '../../host/reveal.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Secret } from '../../model/secret.ts';

/** What a manifest says of the key. */
export interface Encryption {
  readonly cipher: 'aes-256-gcm';
  /** Hex. */
  readonly salt: string;
  /** Tells a wrong key before anything is read. */
  readonly check: string;
}

// Whoever has the bucket may try passwords for years: each try costs 32 MiB and a tenth of a second.
const cost = { N: 32_768, r: 8, p: 1, maxmem: 64 * 1024 ** 2 };

const derive = promisify<string, string, number, typeof cost, Buffer>(scrypt);

/** `id`: the data of one backup under the name of another is foreign. */
const keyOf = (secret: Secret, id: string, salt: string): Promise<Buffer> =>
  derive(reveal([secret]), `hostkeel backup 1 ${id} ${salt}`, 32, cost);

const checkOf = (key: Buffer): string => createHmac('sha256', key).update('check').digest('hex').slice(0, 16);

export const newKey = async (
  secret: Secret,
  id: string,
): Promise<{ readonly key: Buffer; readonly encryption: Encryption }> => {
  const salt = randomBytes(16).toString('hex');
  const key = await keyOf(secret, id, salt);
  return { key, encryption: { cipher: 'aes-256-gcm', salt, check: checkOf(key) } };
};

/** What the secret has to open backups and binary logs with. */
export interface Keys {
  /** Whatever is stored now is encrypted with it. */
  readonly secret: Secret | undefined;
  /** The one before it, which older ones still need. */
  readonly former?: Secret | undefined;
}

/** Of thousands of logs in a row nearly all have the same: each other try costs as much as the right one. */
let fittedLast: Secret | undefined;

/** Undefined where none of them fits. `make`: to count the tries. */
export const findKey = async (
  { salt, check }: Encryption,
  id: string,
  { secret, former }: Keys,
  make: typeof keyOf = keyOf,
): Promise<Buffer | undefined> => {
  const known = [secret, former].filter((one) => one !== undefined);
  const wanted = Buffer.from(check.padEnd(16).slice(0, 16));
  for (const one of known.toSorted((a, b) => Number(b === fittedLast) - Number(a === fittedLast))) {
    const key = await make(one, id, salt);
    if (!timingSafeEqual(Buffer.from(checkOf(key)), wanted)) continue;
    fittedLast = one;
    return key;
  }
  return undefined;
};

/** Throws where the secret has no key, or not the one. */
export const keyFor = async (
  encryption: Encryption,
  id: string,
  keys: Keys,
  make: typeof keyOf = keyOf,
): Promise<Buffer> => {
  const { secret, former } = keys;
  const remedy =
    'put the key that it was made with into the secret, as "backup-encryption", or beside a newer one as "backup-encryption-before"';
  if (secret === undefined && former === undefined)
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
