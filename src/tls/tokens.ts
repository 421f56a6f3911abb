/** Signs Pulsar's tokens, and derives a key for that. */
import { type KeyObject, sign } from 'node:crypto';
import { p256 } from '@noble/curves/nist.js';
import type { Secret } from '../model/secret.ts';
import { hmac, idOf, keyPairFrom, publicTokenKey, secretFor, signingKeyIn } from './keys.ts';

/** By the id of the seed. Every pass asks for the same. */
const derived = new Map<string, Secret>();

/** A private key, so that brokers and proxies get only the public half. */
export const tokenKeyFrom = (seed: Secret): Secret =>
  derived.getOrInsertComputed(idOf(seed), () =>
    secretFor('pulsar-tokens', keyPairFrom(p256, seed, 'hostkeel pulsar-tokens').key),
  );

/** Deterministic, because another token would restart its server. */
const signatureOf = (key: KeyObject, bytes: Buffer): Buffer =>
  key.asymmetricKeyType === 'rsa'
    ? sign('sha256', bytes, key)
    : Buffer.from(p256.sign(bytes, Buffer.from(key.export({ format: 'jwk' }).d ?? '', 'base64url')));

/**
 * A JSON Web Token (RFC 7519) for a role; with HS256 unless the key is a private one. It names its key. `expires`: seconds since the
 * Unix epoch; absent: never.
 */
export const tokenFor = (key: Secret, role: string, expires?: number): Secret => {
  const half = publicTokenKey(key);
  const claim = [
    { alg: half?.algorithm ?? 'HS256', kid: half?.id ?? idOf(key) },
    { sub: role, exp: expires },
  ]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signer = half && signingKeyIn(key);
  const signature = signer === undefined ? hmac(key, claim) : signatureOf(signer, Buffer.from(claim));
  return secretFor('token', `${claim}.${signature.toString('base64url')}`);
};
