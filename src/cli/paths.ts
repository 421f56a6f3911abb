/** Paths that a person names in a call. */
import { statSync } from 'node:fs';

/** Throws only where this user may not look. */
export const isDirectory = (path: string): boolean => {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') throw error;
    return false;
  }
};
