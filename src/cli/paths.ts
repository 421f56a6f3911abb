/** Checks paths that the user gives on the command line. */
import { statSync } from 'node:fs';

/** Throws only if this user has no permission to look. */
export const isDirectory = (path: string): boolean => {
  try {
    return statSync(path).isDirectory();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EACCES') throw error;
    return false;
  }
};
