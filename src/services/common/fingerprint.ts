/** What a running unit has loaded, without the secrets in it. */
import { createHash } from 'node:crypto';
import { secretTag, type Text } from '../../model/secret.ts';
import type { FileWant } from '../../model/want.ts';

/** A secret counts by its value, not by its version: that changes with every other key of the same secret, too. */
const tagged = (text: Text): string =>
  text.map((part) => (typeof part === 'string' ? part : `[secret ${secretTag(part)}]`)).join('');

/** Of the files' texts, in this order. Hosts have it stored: another result for the same files restarts their servers. */
export const fingerprintOf = (files: readonly FileWant[]): string =>
  createHash('sha256')
    .update(files.map((file) => tagged(file.content)).join('\0'))
    .digest('hex')
    .slice(0, 16);
