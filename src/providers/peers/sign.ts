/** The keys between agents. */
import { hkdfSync, timingSafeEqual } from 'node:crypto';
import { reveal } from '../../host/reveal.ts';
import type { CopyLogin } from '../../model/copy.ts';
import { ProviderError } from '../../model/errors.ts';
import type { SecretBundle } from '../../model/secret.ts';

/** Purpose of the credential whose password is the key. */
export const peerPurpose = 'peer';

const keyOf = (bundle: SecretBundle): string => {
  const credential = bundle.credentials[peerPurpose];
  if (credential === undefined)
    throw new ProviderError(
      'invalid',
      `the secret ${bundle.name} has no entry "${peerPurpose}", which signs the messages between agents`,
      `add "${peerPurpose}" with a long random password to the secret`,
    );
  return reveal([credential.password]);
};

/** The key in use, and `peer-other` during a rotation. */
export const peerKeysOf = (bundle: SecretBundle): readonly string[] => {
  const other = bundle.credentials[`${peerPurpose}-other`];
  return other === undefined ? [keyOf(bundle)] : [keyOf(bundle), reveal([other.password])];
};

/** Compares byte lengths: a header may hold multi-byte characters, which must not cause an exception. */
export const isSame = (a: string, b: string): boolean => {
  const x = Buffer.from(a);
  const y = Buffer.from(b);
  return x.length === y.length && timingSafeEqual(x, y);
};

/** The login for copying MySQL's data; undefined if the secret has no `replication` entry. */
export const copyLoginOf = ({ credentials }: SecretBundle): CopyLogin | undefined => {
  const login = credentials['replication'];
  return login && { username: login.username, password: reveal([login.password]) };
};

/** The keys that encrypt copies of data, each 32 bytes in hex. They are derived, and useless for other traffic between agents. */
export const copyKeysOf = (bundle: SecretBundle): readonly string[] =>
  peerKeysOf(bundle).map((key) =>
    Buffer.from(hkdfSync('sha256', key, '', 'hostkeel/copy/1', 32)).toString('hex'),
  );
