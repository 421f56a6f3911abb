/** Fingerprints the files that a running unit has loaded, without exposing the secrets in them. */
import { sha256 } from '../../lib/sha256.ts';
import { secretTag, type Text } from '../../model/secret.ts';
import type { FileWant } from '../../model/want.ts';

/** A secret counts by its value, not its version: the version also changes with every other key of the same secret. */
const tagged = (text: Text): string =>
  text.map((part) => (typeof part === 'string' ? part : `[secret ${secretTag(part)}]`)).join('');

/** Hashes the files' texts in order. Hosts store the hash: a different result for the same files restarts their servers. */
export const fingerprintOf = (files: readonly FileWant[]): string =>
  sha256(files.map((file) => tagged(file.content)).join('\0')).slice(0, 16);
