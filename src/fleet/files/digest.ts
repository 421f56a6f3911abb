/** SHA-256 in hex, as `sha256sum` prints it on the hosts. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';

export const digestOf = (bytes: Buffer | string): string => createHash('sha256').update(bytes).digest('hex');

export const digestOfFile = async (path: string): Promise<string> => {
  const hash = createHash('sha256');
  for await (const bytes of createReadStream(path)) hash.update(bytes as Buffer);
  return hash.digest('hex');
};
