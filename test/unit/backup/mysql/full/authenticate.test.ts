/** Which manifests are trusted. */
import { expect, it } from 'vitest';
import { newKey } from '../../../../../src/backup/mysql/codec/key.ts';
import { signatureIn, signedText } from '../../../../../src/backup/mysql/codec/signature.ts';
import { authenticate } from '../../../../../src/backup/mysql/full/open.ts';
import { Secret } from '../../../../../src/model/secret.ts';

const secret = new Secret('orders/backup-encryption', '1', 'a long text');

it('refuses an unencrypted backup beside a key', async () => {
  await expect(authenticate({ id: 'a' }, { secret, refusesPlain: true })).rejects.toThrow('is not encrypted');
});

it('refuses a manifest that was changed, or has lost its signature', async () => {
  const { key, encryption } = await newKey(secret, 'a');
  const stored = JSON.parse(signedText({ position: '0-1-9' }, key));
  const open = (change: object) =>
    authenticate({ id: 'a', encryption, ...signatureIn({ ...stored, ...change }) }, { secret });
  expect(await open({})).toEqual(key);
  await expect(open({ position: '0-1-1' })).rejects.toThrow('was changed');
  await expect(open({ mac: undefined })).rejects.toThrow('was changed');
});
