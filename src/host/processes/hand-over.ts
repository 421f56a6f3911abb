/** Gives a connection to a unit of its own, which lives on when the agent ends. No byte of it comes back. */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { baseEnvironment, notStarted } from './child.ts';

export interface HandOverOptions {
  /** Its name allows only one at a time, whichever agent began it. */
  readonly unit: string;
  readonly description: string;
}

/** Characters of what the unit said. */
const MAX_SAID = 2_000;

/** After everybody else: the host's own work comes first, and it is the first to go when memory is short. */
const properties = ['Nice=10', 'IOSchedulingPriority=7', 'CPUWeight=20', 'IOWeight=20', 'OOMScoreAdjust=500'];

/**
 * Starts the unit with the connection as its standard input. Until the unit speaks, the other side has to be silent: what this
 * process has read is lost to it. Resolves at the unit's end to what it complained of; empty after exit 0.
 */
export const handOver = (
  argv: readonly string[],
  socket: Socket,
  { unit, description }: HandOverOptions,
): Promise<string> => {
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  const settings = properties.map((property) => `--property=${property}`);
  const own = [
    '--pipe',
    '--collect',
    '--quiet',
    `--unit=${unit}`,
    `--description=${description}`,
    ...settings,
  ];
  const child = spawn('systemd-run', [...own, '--', ...argv], {
    env: baseEnvironment,
    stdio: [socket, 'ignore', 'pipe'],
    detached: true,
  });
  // The child has its own hold of it.
  socket.destroy();
  let said = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    said = `${said}${chunk.toString('utf8')}`.slice(-MAX_SAID);
  });
  child.on('error', (error) => reject(notStarted('systemd-run', error)));
  child.once('close', (code) => resolve(code === 0 ? '' : said.trim() || `exit code ${code}`));
  return promise;
};
