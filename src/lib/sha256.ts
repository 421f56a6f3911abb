/** SHA-256, in hex. Text counts as UTF-8. */
import { createHash } from 'node:crypto';

type Sha256 = (content: string | Buffer) => string;

let digest: Sha256 = (content) => createHash('sha256').update(content).digest('hex');

export const sha256: Sha256 = (content) => digest(content);

/** For a process that needs nothing else of node:crypto. The answers must be the same. */
export const computeSha256With = (other: Sha256): void => {
  digest = other;
};
