/**
 * Signs with secrets, and takes the public parts out of them. Whatever is private stays a Secret. Its name is that of its use,
 * not of its source, so the same key has one fingerprint whether it comes from the secret or from a file.
 */
import {
  createHash,
  createHmac,
  createPrivateKey,
  createPublicKey,
  hkdfSync,
  type KeyObject,
  X509Certificate,
} from 'node:crypto';
import type { ECDSA } from '@noble/curves/abstract/weierstrass.js';
import { openSecret, Secret } from '../model/secret.ts';

export const secretFor = (use: string, value: string | Secret): Secret =>
  new Secret(use, '', typeof value === 'string' ? value : openSecret(value));

export const hmac = (key: Secret, text: string, hash = 'sha256'): Buffer =>
  createHmac(hash, openSecret(key)).update(text).digest();

/** A public name for a key. */
export const idOf = (key: Secret): string => hmac(key, 'id').toString('hex').slice(0, 12);

/** The authority's seed where the secret has no key `tls`. Stored as that key, this text gives the same authority. */
export const tlsSeedFrom = (peer: Secret): Secret =>
  secretFor('tls', Buffer.from(hkdfSync('sha256', openSecret(peer), '', 'hostkeel tls', 32)).toString('hex'));

/** The same for `pulsar-tls`, from that seed. It is another authority, so that no broker can pose as a database. */
export const pulsarSeedFrom = (tls: Secret): Secret =>
  secretFor('pulsar-tls', hmac(tls, 'hostkeel pulsar-tls').toString('hex'));

/** The private key in a text: PEM, or PKCS #8 in base64. */
export const signingKeyIn = (text: Secret): KeyObject | undefined => {
  try {
    const [pem] = blocksIn(text, /^(RSA |EC )?PRIVATE KEY$/);
    return createPrivateKey(
      pem ?? { key: Buffer.from(openSecret(text), 'base64'), format: 'der', type: 'pkcs8' },
    );
  } catch {
    return undefined;
  }
};

export interface PublicTokenKey {
  readonly id: string;
  readonly algorithm: 'ES256' | 'RS256';
  /** SubjectPublicKeyInfo in base64. */
  readonly spki: string;
}

/** The public half of a private key of P-256, or of RSA with at least 2048 bits. Undefined for any other text. */
export const publicTokenKey = (text: Secret): PublicTokenKey | undefined => {
  const key = signingKeyIn(text);
  const { namedCurve, modulusLength = 0 } = key?.asymmetricKeyDetails ?? {};
  const isRsa = key?.asymmetricKeyType === 'rsa' && modulusLength >= 2_048;
  if (key === undefined || !(isRsa || namedCurve === 'prime256v1')) return undefined;
  const spki = createPublicKey(key).export({ type: 'spki', format: 'der' }).toString('base64');
  const id = createHash('sha256').update(spki).digest('hex').slice(0, 12);
  return { id, algorithm: isRsa ? 'RS256' : 'ES256', spki };
};

/** Whether a text is meant as a half of a key pair, usable or not. */
export const isOfKeyPair = (text: Secret): boolean => {
  if (openSecret(text).includes('-----BEGIN ') || signingKeyIn(text) !== undefined) return true;
  try {
    createPublicKey({ key: Buffer.from(openSecret(text), 'base64'), format: 'der', type: 'spki' });
    return true;
  } catch {
    return false;
  }
};

/** The key that `tokenFor` has named. Undefined for any other text. */
export const keyIdIn = (token: Secret): string | undefined =>
  /"kid":"([\da-f]{12})"/.exec(
    Buffer.from(openSecret(token).split('.')[0] ?? '', 'base64url').toString(),
  )?.[1];

export const pemOf = (label: string, base64: string): string =>
  `-----BEGIN ${label}-----\n${base64.replaceAll(/.{1,64}/g, '$&\n')}-----END ${label}-----\n`;

/** The PEM blocks with such a label. Consoles and shells turn their line ends into spaces or into `\n`. */
const blocksIn = (text: string | Secret, label: RegExp): readonly string[] =>
  (typeof text === 'string' ? text : openSecret(text))
    .split('-----BEGIN ')
    .slice(1)
    .flatMap((block) => {
      const [name = '', body = '', end = ''] = block.split('-----');
      return label.test(name) && end === `END ${name}`
        ? [pemOf(name, body.replaceAll(/\\[nr]|\s/g, ''))]
        : [];
    });

/** Parses the certificates in a PEM text. Undefined if there is none, or one is damaged. */
export const certificatesIn = (text: string | Secret): readonly X509Certificate[] | undefined => {
  try {
    const found = blocksIn(text, /^CERTIFICATE$/).map((block) => new X509Certificate(block));
    return found.length === 0 ? undefined : found;
  } catch {
    return undefined;
  }
};

const exported = (key: KeyObject): Secret =>
  secretFor('TLS key', key.export({ type: 'pkcs8', format: 'pem' }).toString());

/**
 * The certificate's private key in PKCS #8, the only form that Java reads. Undefined if the text has no matching unencrypted
 * key.
 */
export const privateKeyIn = (text: Secret, certificate: X509Certificate): Secret | undefined => {
  try {
    const key = createPrivateKey(blocksIn(text, /^(RSA |EC )?PRIVATE KEY$/)[0] ?? '');
    return certificate.checkPrivateKey(key) ? exported(key) : undefined;
  } catch {
    return undefined;
  }
};

export interface KeyPair {
  readonly key: Secret;
  /** An uncompressed point of P-256. */
  readonly point: Buffer;
  /** ECDSA with SHA-256, in DER. The same bytes get the same signature (RFC 6979), which Node cannot do. */
  readonly sign: (bytes: Buffer) => Buffer;
}

/** Derives a key pair, which is the same on every host that has the seed. */
export const keyPairFrom = (p256: ECDSA, seed: Secret, purpose: string): KeyPair => {
  const scalar = p256.utils.randomSecretKey(hmac(seed, purpose, 'sha384'));
  const point = Buffer.from(p256.getPublicKey(scalar, false));
  const parts = { d: Buffer.from(scalar), x: point.subarray(1, 33), y: point.subarray(33) };
  const encoded = Object.entries(parts).map(([name, bytes]) => [name, bytes.toString('base64url')]);
  const jwk = { kty: 'EC', crv: 'P-256', ...Object.fromEntries(encoded) };
  return {
    key: exported(createPrivateKey({ key: jwk, format: 'jwk' })),
    point,
    sign: (bytes) => Buffer.from(p256.sign(bytes, scalar, { format: 'der' })),
  };
};

/** The same under whichever key the password is stored. 24 bits are of little use for guessing it. */
export const passwordTag = (password: Secret): string => idOf(password).slice(0, 6);
