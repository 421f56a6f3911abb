/** Reads a small file whose absence is no error, without the thread pool. */

import { readFileSync } from 'node:fs';
import { attempt } from '../../lib/attempt.ts';

/** Empty if the file cannot be read. */
export const textOrEmpty = (path: string): string => attempt(() => readFileSync(path, 'utf8')) ?? '';
