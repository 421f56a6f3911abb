/** What is packed comes back as it was, or not at all. */
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { createZstdDecompress } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ensurePackages } from '../../../../../lab/apt.ts';
import { byteReader } from '../../../../../src/backup/mysql/codec/bytes.ts';
import { keyFor, newKey } from '../../../../../src/backup/mysql/codec/key.ts';
import { decrypted, encrypted } from '../../../../../src/backup/mysql/codec/records.ts';
import { compressed, decompressed, hostZstd } from '../../../../../src/backup/mysql/codec/zstd.ts';
import { Secret } from '../../../../../src/model/secret.ts';

// The tables below look for it as they are made.
await ensurePackages(['zstd']);

async function* cut(data: Buffer, size = 70_001): AsyncGenerator<Buffer> {
  for (let at = 0; at < data.length; at += size) yield data.subarray(at, at + size);
}

async function* failing(data: Buffer): AsyncGenerator<Buffer> {
  yield* cut(data);
  throw new Error('the tool died');
}

const key = Buffer.alloc(32, 7);
/** Of a plain record, with its length and tag. */
const recordBytes = 4 + 65_536 + 16;
const seal = (data: Buffer, by = key) => buffer(encrypted(cut(data), by));
const open = (data: Buffer) => buffer(decrypted(cut(data), key));

describe('bytes that are read in pieces', () => {
  it('are the same, whatever pieces they came in', async () => {
    const sizes = fc.array(fc.integer({ min: 0, max: 50 }), { maxLength: 20 });
    await fc.assert(
      fc.property(sizes, sizes, async (came, asked) => {
        const all = Buffer.from(Array.from({ length: came.reduce((a, b) => a + b, 0) }, (_, i) => i % 256));
        async function* source(): AsyncGenerator<Buffer> {
          let at = 0;
          for (const size of came) {
            yield all.subarray(at, at + size);
            at += size;
          }
        }
        const reader = byteReader(source());
        let read = 0;
        for (const size of asked) {
          const piece = await reader.read(size);
          expect(piece.equals(all.subarray(read, read + size))).toBe(true);
          read += piece.length;
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe('encrypted data', () => {
  it.each([0, 1, 65_535, 65_536, 65_537, 200_000])('of %i bytes comes back', async (length) => {
    const data = randomBytes(length);
    const sealed = await seal(data);
    expect((await open(sealed)).equals(data)).toBe(true);
    if (length > 8) expect(sealed.includes(data.subarray(0, 8))).toBe(false);
  });

  it('is refused when any byte is changed, or the end is cut off', async () => {
    const sealed = await seal(randomBytes(70_000));
    const place = fc.integer({ min: 0, max: sealed.length - 1 });
    await fc.assert(
      fc.property(place, fc.integer({ min: 1, max: 255 }), async (at, flip) => {
        const changed = Buffer.from(sealed);
        changed[at] = (changed[at] ?? 0) ^ flip;
        await expect(open(changed)).rejects.toThrow(/^record \d of the encrypted data/);
        await expect(open(sealed.subarray(0, at))).rejects.toThrow('the end was cut off');
      }),
      { numRuns: 100 },
    );
  });

  it('is refused when records change places, are left out, repeated, added or of another backup', async () => {
    const sealed = await seal(randomBytes(4 * 65_536));
    const record = (n: number) => sealed.subarray(n * recordBytes, (n + 1) * recordBytes);
    const foreign = (await seal(randomBytes(4 * 65_536), Buffer.alloc(32, 8))).subarray(0, recordBytes);
    const say = async (...records: readonly Buffer[]) =>
      open(Buffer.concat(records)).then(() => 'taken', String);
    expect((await open(sealed)).length).toBe(4 * 65_536);
    expect(await say(record(1), record(0), record(2), record(3))).toContain('record 0 of');
    expect(await say(record(0), record(2), record(3))).toContain('record 1 of');
    expect(await say(record(0), record(0), record(1), record(2), record(3))).toContain('record 1 of');
    expect(await say(record(0), foreign, record(2), record(3))).toContain('or belongs to another backup');
    expect(await say(sealed, record(3))).toContain('is marked as the last, but more data follows');
  });

  it('fails with what its source fails with', async () => {
    await expect(buffer(encrypted(failing(randomBytes(100)), key))).rejects.toThrow('the tool died');
  });
});

describe('the key of a backup', () => {
  const secret = new Secret('s/backup', '1', 'a long random text');

  it('is found again by the same secret under the same id, and by nothing else', async () => {
    const one = await newKey(secret, 'a');
    const two = await newKey(secret, 'a');
    expect(one.key.equals(two.key)).toBe(false);
    expect((await keyFor(one.encryption, 'a', { secret })).equals(one.key)).toBe(true);
    await expect(keyFor(one.encryption, 'b', { secret })).rejects.toThrow('with another key');
    const other = new Secret('s/backup', '2', 'another text');
    await expect(keyFor(one.encryption, 'a', { secret: other })).rejects.toThrow(
      'backup a was encrypted with another key',
    );
    await expect(keyFor(one.encryption, 'a', { secret: undefined })).rejects.toThrow(
      'the secret has no key "backup-encryption"',
    );
  });

  it('is derived from the previous secret after a rotation', async () => {
    const old = secret;
    const next = new Secret('s/backup', '2', 'another text');
    const before = await newKey(old, 'a');
    const after = await newKey(next, 'b');
    const both = { secret: next, former: old };
    expect((await keyFor(before.encryption, 'a', both)).equals(before.key)).toBe(true);
    expect((await keyFor(after.encryption, 'b', both)).equals(after.key)).toBe(true);
    expect(
      (await keyFor(before.encryption, 'a', { secret: undefined, former: old })).equals(before.key),
    ).toBe(true);
    await expect(keyFor(before.encryption, 'b', both)).rejects.toThrow('and "backup-encryption-before"');
  });

  it('is derived first from the secret that fitted last', async () => {
    const both = { secret: new Secret('s/backup', '2', 'another text'), former: secret };
    const before = await newKey(secret, 'a');
    const after = await newKey(both.secret, 'b');
    await keyFor(after.encryption, 'b', both);
    const tried: string[] = [];
    const make = async ({ version }: Secret) => {
      tried.push(version);
      return version === '1' ? before.key : after.key;
    };
    for (let n = 0; n < 2; n += 1) await keyFor(before.encryption, 'a', both, make);
    expect(tried).toEqual(['2', '1', '1']);
  });
});

describe.each([
  ['the program of the host', hostZstd()],
  ["Node's own", Promise.resolve({ program: undefined })],
])('zstd by %s', (_name, found) => {
  const data = Buffer.concat([randomBytes(200_000), Buffer.alloc(3_000_000, 'same '), randomBytes(200_000)]);

  it('packs what the other one opens', async () => {
    const packed = await buffer(compressed(cut(data), await found));
    expect(packed.length).toBeLessThan(500_000);
    for (const by of [await hostZstd(), { program: undefined }])
      expect((await buffer(decompressed(cut(packed), by))).equals(data)).toBe(true);
  });

  it.each([0, 2 * 1024 ** 2, 25 * 1024 ** 2])(
    'keeps the order of %i bytes in several threads',
    async (size) => {
      const rows = Buffer.from(randomBytes(size / 2).toString('hex'));
      const inPieces = (of: Buffer) =>
        Readable.from(
          Array.from({ length: Math.ceil(of.length / 65_536) }, (_, n) =>
            of.subarray(n * 65_536, (n + 1) * 65_536),
          ),
        );
      const packed = await buffer(compressed(inPieces(rows), { ...(await found), workers: 4 }));
      for (const by of [await hostZstd(), { program: undefined }])
        expect((await buffer(decompressed(inPieces(packed), by))).equals(rows)).toBe(true);
      // As release 0.4.0 reads it.
      expect((await buffer(inPieces(packed).pipe(createZstdDecompress()))).equals(rows)).toBe(true);
    },
  );

  it('refuses what is damaged or cut off', async () => {
    const packed = await buffer(compressed(cut(data), await found));
    const damaged = Buffer.from(packed);
    damaged[100_000] = (damaged[100_000] ?? 0) ^ 1;
    await expect(buffer(decompressed(cut(damaged), await found))).rejects.toThrow(/checksum/);
    const short = packed.subarray(0, packed.length - 5);
    await expect(buffer(decompressed(cut(short), await found))).rejects.toThrow(/premature end|end of file/);
  });

  it('never makes a whole file of a source that failed', async () => {
    await expect(buffer(compressed(failing(data), await found))).rejects.toThrow('the tool died');
  });

  it('closes its source when the reader stops', async () => {
    let ended = false;
    async function* source(): AsyncGenerator<Buffer> {
      try {
        for (;;) yield randomBytes(100_000);
      } finally {
        ended = true;
      }
    }
    for await (const _piece of compressed(source(), await found)) break;
    await expect.poll(() => ended).toBe(true);
  });
});
