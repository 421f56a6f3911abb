/** The encrypted format as docs/internals/backups.md defines it, read without the agent's code. */
import { createDecipheriv, createHash, createHmac, scryptSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { zstdDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { backups } from '../../support/data/backups.ts';

const { take, fileOf, data } = backups();

const sorted = (_: string, value: unknown): unknown =>
  value?.constructor === Object ? Object.fromEntries(Object.entries(value).toSorted()) : value;

it('can be decoded from the documented format alone', async () => {
  const { id, volumes } = await take();
  const { mac, ...manifest } = JSON.parse(readFileSync(fileOf(id, 'manifest.json'), 'utf8'));
  const { salt, check } = manifest.encryption;
  const key = scryptSync('a long random text', `hostkeel backup 1 ${id} ${salt}`, 32, {
    N: 32_768,
    r: 8,
    p: 1,
    maxmem: 2 ** 26,
  });
  const hmac = (text: string): string => createHmac('sha256', key).update(text).digest('hex');
  const digest = createHash('sha256').update(JSON.stringify(manifest, sorted)).digest('hex');
  expect([check, mac, salt.slice(0, 8)]).toEqual([
    hmac('check').slice(0, 16),
    hmac(`manifest ${digest}`),
    '6d616331',
  ]);
  const records: Buffer[] = [];
  let rest = Buffer.concat(volumes.map(({ name }) => readFileSync(fileOf(id, name))));
  for (let isLast = false; !isLast;) {
    const end = 4 + (rest.readUInt32BE() & 0x7fff_ffff);
    const nonce = Buffer.from(records.length.toString(16).padStart(24, '0'), 'hex');
    const cipher = createDecipheriv('aes-256-gcm', key, nonce)
      .setAAD(rest.subarray(0, 4))
      .setAuthTag(rest.subarray(end, end + 16));
    records.push(Buffer.concat([cipher.update(rest.subarray(4, end)), cipher.final()]));
    isLast = rest.readInt32BE() < 0;
    rest = rest.subarray(end + 16);
  }
  expect([rest.length, zstdDecompressSync(Buffer.concat(records)).equals(data)]).toEqual([0, true]);
});
