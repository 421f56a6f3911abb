/** Reads a small file whose absence is no error, without the thread pool. */
import { readFileSync } from 'node:fs';

/** Empty if the file cannot be read. */
export const textOrEmpty = (path: string): string => {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
};
