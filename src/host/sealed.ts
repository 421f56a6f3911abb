/** Encrypts and authenticates bytes with AES-256-GCM. The result is a random IV, the encrypted bytes, and the tag. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';

const cipher = 'aes-256-gcm';
const ivBytes = 12;
const authTagLength = 16;

export const seal = (body: Buffer, key: Buffer): Buffer => {
  const iv = randomBytes(ivBytes);
  const sealing = createCipheriv(cipher, key, iv, { authTagLength });
  return Buffer.concat([iv, sealing.update(body), sealing.final(), sealing.getAuthTag()]);
};

/** Throws if the bytes were changed, or are for another key. */
export const unseal = (sealed: Buffer, key: Buffer): Buffer => {
  const opening = createDecipheriv(cipher, key, sealed.subarray(0, ivBytes), { authTagLength });
  opening.setAuthTag(sealed.subarray(-authTagLength));
  return Buffer.concat([opening.update(sealed.subarray(ivBytes, -authTagLength)), opening.final()]);
};
