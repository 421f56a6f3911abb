/** What a running unit has loaded, without the secrets in it. */
import { createHash } from 'node:crypto';
import { describeText } from '../../model/secret.ts';
import type { FileWant } from '../../model/want.ts';

/** Of the files' texts, in this order; a secret counts by its name and version. */
export const fingerprintOf = (files: readonly FileWant[]): string =>
  createHash('sha256')
    .update(files.map((file) => describeText(file.content)).join('\0'))
    .digest('hex')
    .slice(0, 16);
