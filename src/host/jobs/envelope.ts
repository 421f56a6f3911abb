/**
 * Encrypts a job's requests and answers, which SSM stores for a month: X25519 between the host's key and a key that only the
 * calling process has, then AES-GCM. Who is at the other end is proved by the channel, not here.
 */

import { createPublicKey, diffieHellman, generateKeyPairSync, hkdfSync, type KeyObject } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';
import { parseJson } from '../../lib/json.ts';
import { sha256 } from '../../lib/sha256.ts';
import type { JobOrder } from '../../model/job.ts';
import { seal, unseal } from '../sealed.ts';

/** The first character of a message. All of a message is base64url, so that it means nothing to a shell. */
export const marks = { greet: 'g', sealed: 's', plain: 'p' } as const;

export const publicKeyLength = 43;
const maxOutputLength = 2 * 1024 ** 2;

export const newKey = (): KeyObject => generateKeyPairSync('x25519').privateKey;

export const publicKeyOf = (key: KeyObject): string => key.export({ format: 'jwk' }).x ?? '';

/** Equal for the same command of the same caller. */
export const digestOf = ({ caller, argv }: Pick<JobOrder, 'caller' | 'argv'>): string =>
  sha256(JSON.stringify([caller, argv]));

export const plainMessage = (value: object): string =>
  marks.plain + Buffer.from(JSON.stringify(value)).toString('base64url');

export const readPlain = (message: string): unknown =>
  message.startsWith(marks.plain)
    ? parseJson(Buffer.from(message.slice(1), 'base64url').toString())
    : undefined;

type Direction = 'request' | 'answer';

export const envelopeOf = (privateKey: KeyObject, otherKey: string) => {
  const keyFor = (direction: Direction): Buffer => {
    const publicKey = createPublicKey({ format: 'jwk', key: { kty: 'OKP', crv: 'X25519', x: otherKey } });
    const shared = diffieHellman({ privateKey, publicKey });
    return Buffer.from(hkdfSync('sha256', shared, '', `hostkeel/job-${direction}/1`, 32));
  };
  return {
    seal: (direction: Direction, value: object): string =>
      seal(gzipSync(JSON.stringify(value)), keyFor(direction)).toString('base64url'),
    /** Undefined if the text is damaged, or for another key. */
    open: (direction: Direction, text: string): unknown => {
      try {
        const packed = unseal(Buffer.from(text, 'base64url'), keyFor(direction));
        return parseJson(gunzipSync(packed, { maxOutputLength }).toString());
      } catch {
        return undefined;
      }
    },
  };
};
