/** For services that run no command: a call fails the test. */
import type { Processes } from '../../../src/host/processes/port.ts';

const unexpected = (argv: readonly string[]): never => {
  throw new Error(`no command was expected: ${argv.join(' ')}`);
};

export const noProcesses: Processes = { run: unexpected, runTransient: unexpected };
