/** `agent up` hashes without node:crypto. Fingerprints are stored, so both ways must agree. */
import { createHash } from 'node:crypto';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { nativeSha256 } from '../../../src/host/native/sha256.ts';

it('answers as node:crypto does, for any text and any bytes', () => {
  const sha256 = nativeSha256();
  const bytes = fc.uint8Array({ maxLength: 300, size: 'max' }).map((all) => Buffer.from(all).subarray(1));
  const text = fc.uint16Array().map((units) => String.fromCharCode(...units));
  fc.assert(
    fc.property(fc.oneof(text, bytes), (content) => {
      expect(sha256?.(content)).toBe(createHash('sha256').update(content).digest('hex'));
    }),
    { seed: 1, examples: [[''], ['\ud800'], [Buffer.alloc(1 << 20, 7)]] },
  );
});
