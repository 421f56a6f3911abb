/**
 * A user's password. The server gets only its verifier. Testing a verifier takes milliseconds, so a table that only the superuser
 * reads says which password each belongs to. Pure.
 */

import { identifier, literal } from '../../../lib/postgresql-quote.ts';
import {
  type Secret,
  type SecretBundle,
  scramVerifiers,
  secretMatches,
  type Text,
} from '../../../model/secret.ts';
import { passwordTag } from '../../../tls/keys.ts';
import type { User } from './options.ts';

/** In the database postgres. */
export const accountTable = 'hostkeel.declared_account';

export const verifierDigest = "sha256(convert_to(rolpassword, 'UTF8'))";

export const passwordOf = ({ secret_key: key }: User, bundle: SecretBundle | undefined): Secret | undefined =>
  bundle?.credentials[key]?.password;

export const passwordProblem = (password: Secret): string | undefined => {
  if (secretMatches(password, /\0/)) return 'has a NUL character';
  return secretMatches(password, /\P{ASCII}/u) && scramVerifiers(password, Buffer.alloc(16)).length > 1
    ? 'has characters that only some clients normalize'
    : undefined;
};

export const passwordStatements = (name: string, password: Secret, salt: Buffer): readonly Text[] => [
  [
    `ALTER ROLE ${identifier(name)} PASSWORD '`,
    ...scramVerifiers(password, salt),
    "' VALID UNTIL 'infinity'",
  ],
  ['CREATE SCHEMA IF NOT EXISTS hostkeel'],
  [
    `CREATE TABLE IF NOT EXISTS ${accountTable} (name name PRIMARY KEY, tag text NOT NULL, digest bytea NOT NULL)`,
  ],
  [
    `INSERT INTO ${accountTable} SELECT rolname, '${passwordTag(password)}', ${verifierDigest} FROM pg_authid WHERE rolname = ${literal(name)}`,
    ' ON CONFLICT (name) DO UPDATE SET tag = excluded.tag, digest = excluded.digest',
  ],
];
