/** Tells whether a process exists, also if it is another user's. */
import { codeOf } from '../files/errors.ts';

export const isAlive = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return codeOf(error) === 'EPERM';
  }
};
