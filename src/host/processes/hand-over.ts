/** Hands a connection to a transient unit, which outlives the agent. No further byte passes through the agent. */
import { spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { baseEnvironment, notStarted } from './child.ts';

export interface HandOverOptions {
  /** systemd runs only one unit of this name at a time, whichever agent started it. */
  readonly unit: string;
  readonly description: string;
}

/** Characters kept of the unit's stderr. */
const MAX_SAID = 2_000;

/** Low priority: the host's own work comes first, and this unit is killed first when memory is short. */
const properties = ['Nice=10', 'IOSchedulingPriority=7', 'CPUWeight=20', 'IOWeight=20', 'OOMScoreAdjust=500'];

/**
 * Starts the unit with the connection as its stdin. The peer must send nothing until the unit has spoken, because the unit
 * never sees bytes that this process has read. Resolves when the unit ends, to its error output; empty after exit 0.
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
  // The child has its own descriptor of the socket.
  socket.destroy();
  let said = '';
  child.stderr?.on('data', (chunk: Buffer) => {
    said = `${said}${chunk.toString('utf8')}`.slice(-MAX_SAID);
  });
  child.on('error', (error) => reject(notStarted('systemd-run', error)));
  child.once('close', (code) => resolve(code === 0 ? '' : said.trim() || `exit code ${code}`));
  return promise;
};
