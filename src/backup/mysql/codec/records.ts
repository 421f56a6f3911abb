/**
 * Encrypts a stream with AES-256-GCM in records: one nonce may cover at most 64 GiB, and each record is authenticated before
 * any of it is used. A record is 4 bytes of length (highest bit set on the last record), the ciphertext, and a 16-byte tag.
 * The nonce is the record's number, and the length is authenticated too, so truncated, reordered or foreign records are
 * detected. Use a key for one stream only.
 */
import { createCipheriv, createDecipheriv } from 'node:crypto';
import { OperatorError } from '../../../model/errors.ts';
import { byteReader } from './bytes.ts';

const cipherName = 'aes-256-gcm';
const recordBytes = 64 * 1024;
const tagBytes = 16;
const lastMark = 0x8000_0000;

const nonceOf = (record: number): Buffer => {
  const nonce = Buffer.alloc(12);
  nonce.writeBigUInt64BE(BigInt(record), 4);
  return nonce;
};

const sealed = (key: Buffer, record: number, plain: Buffer, isLast: boolean): Buffer => {
  const head = Buffer.alloc(4);
  head.writeUInt32BE((plain.length | (isLast ? lastMark : 0)) >>> 0);
  const cipher = createCipheriv(cipherName, key, nonceOf(record)).setAAD(head);
  return Buffer.concat([head, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
};

export async function* encrypted(source: AsyncIterable<Buffer>, key: Buffer): AsyncGenerator<Buffer> {
  const reader = byteReader(source);
  try {
    let plain = await reader.read(recordBytes);
    for (let record = 0; ; record += 1) {
      const next = await reader.read(recordBytes);
      yield sealed(key, record, plain, next.length === 0);
      if (next.length === 0) return;
      plain = next;
    }
  } finally {
    await reader.close();
  }
}

const broken = (record: number, what: string): OperatorError =>
  new OperatorError('failed', `record ${record} of the encrypted data ${what}`, 'use another backup');

const opened = (key: Buffer, record: number, head: Buffer, rest: Buffer): Buffer => {
  const tag = rest.subarray(rest.length - tagBytes);
  const decipher = createDecipheriv(cipherName, key, nonceOf(record), { authTagLength: tagBytes });
  decipher.setAAD(head).setAuthTag(tag);
  const plain = decipher.update(rest.subarray(0, rest.length - tagBytes));
  try {
    decipher.final();
  } catch {
    throw broken(record, 'failed authentication: it was changed, moved, or belongs to another backup');
  }
  return plain;
};

/** Yields only authenticated records, and throws if the stream ends before the last one. */
export async function* decrypted(source: AsyncIterable<Buffer>, key: Buffer): AsyncGenerator<Buffer> {
  const reader = byteReader(source);
  try {
    for (let record = 0; ; record += 1) {
      const head = await reader.read(4);
      if (head.length < 4) throw broken(record, 'is missing: the end was cut off');
      const marked = head.readUInt32BE();
      const size = (marked & ~lastMark) >>> 0;
      // Checked before it is used as a read size.
      if (size > recordBytes) throw broken(record, 'has an invalid length');
      const rest = await reader.read(size + tagBytes);
      if (rest.length < size + tagBytes) throw broken(record, 'is incomplete: the end was cut off');
      const plain = opened(key, record, head, rest);
      if (plain.length > 0) yield plain;
      if (marked < lastMark) continue;
      if ((await reader.read(1)).length > 0)
        throw broken(record, 'is marked as the last, but more data follows');
      return;
    }
  } finally {
    await reader.close();
  }
}
