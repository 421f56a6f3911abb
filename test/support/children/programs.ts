/** Programs for tests of children, and the files that the adapter reads them from. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { programPath, type StoredProgram } from '../../../src/model/program.ts';

export const never = { policy: 'never', backoffMs: 1, maxBackoffMs: 1 } as const;

export const shell = (script: string, given: Partial<StoredProgram> = {}): StoredProgram => ({
  description: 'a program of a test',
  argv: ['sh', '-c', script],
  environment: {},
  restart: never,
  stop: { signal: 'SIGTERM', timeoutMs: 20_000 },
  after: [],
  ...given,
});

export const store = (home: string, unit: string, program: StoredProgram): void => {
  const path = programPath(home, unit);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, JSON.stringify(program));
};
