/** The format of a signed request to `/peer` and of its encrypted answer (the trust rule in docs/internals/protocol.md). */

import { createHmac, randomBytes } from 'node:crypto';
import { seal, unseal } from '../../host/sealed.ts';
import { attempt } from '../../lib/attempt.ts';
import type { SecretBundle } from '../../model/secret.ts';
import { isSame, peerKeysOf } from './sign.ts';

/** Request header: asker, challenge, recipient and one signature for each key, separated by spaces. */
export const requestHeader = 'x-hostkeel-request';
/** Answer header: the challenge for the asker's next requests. */
export const challengeHeader = 'x-hostkeel-challenge';
export const sealedType = 'application/vnd.hostkeel.sealed';
/** In the place of a challenge, until the asker has one. */
export const noChallenge = '0'.repeat(32);

/** A nonce, a challenge or an asker's id. */
export const randomId = (): string => randomBytes(16).toString('hex');
export const nonceShape = /^[0-9a-f]{32}$/;

export interface PeerRequest {
  /** Signed as a whole, so that parameters of later releases are covered too. */
  readonly query: URLSearchParams;
  /** The id of the asking process. */
  readonly asker: string;
  readonly challenge: string;
  /** The instance that is asked. */
  readonly to: string;
}

export interface VerifiedRequest extends PeerRequest {
  /** Encrypts the answer, which then opens only for this request. */
  seal(body: string): string;
}

const mac = (use: 'request' | 'answer', { query, asker, challenge, to }: PeerRequest, key: string): Buffer =>
  createHmac('sha256', key).update(`hostkeel/${use}/2\n${asker}\n${challenge}\n${query}\n${to}`).digest();

const open = (sealed: Buffer, key: Buffer): string | undefined =>
  attempt(() => unseal(sealed, key).toString());

/** The value of the request header. Both keys sign, so one key in common is enough during a rotation. */
export const signRequest = (request: PeerRequest, bundle: SecretBundle): string =>
  [
    request.asker,
    request.challenge,
    Buffer.from(request.to).toString('base64url'),
    ...peerKeysOf(bundle).map((key) => mac('request', request, key).toString('hex')),
  ].join(' ');

const headerShape = /^[0-9a-f]{32} [0-9a-f]{32} [\w-]+( [0-9a-f]{64}){1,2}$/;

/** Undefined unless one of the secret's keys has signed this request. It may still be a replay. */
export const verifyRequest = (
  query: URLSearchParams,
  header: string,
  bundle: SecretBundle,
): VerifiedRequest | undefined => {
  if (!headerShape.test(header)) return undefined;
  const [asker = '', challenge = '', to = '', ...signatures] = header.split(' ');
  const request = { query, asker, challenge, to: Buffer.from(to, 'base64url').toString() };
  const key = peerKeysOf(bundle).find((one) => {
    const expected = mac('request', request, one).toString('hex');
    return signatures.some((signature) => isSame(expected, signature));
  });
  return key === undefined
    ? undefined
    : { ...request, seal: (body) => seal(Buffer.from(body), mac('answer', request, key)).toString('base64') };
};

/** Undefined if the answer was changed, or was made for another request or with another key. */
export const openAnswer = (
  sealed: string,
  request: PeerRequest,
  bundle: SecretBundle,
): string | undefined => {
  const bytes = Buffer.from(sealed, 'base64');
  for (const key of peerKeysOf(bundle)) {
    const body = open(bytes, mac('answer', request, key));
    if (body !== undefined) return body;
  }
  return undefined;
};
