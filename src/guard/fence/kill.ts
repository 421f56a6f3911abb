/** Sends SIGKILL to a server's unit: the last step of fencing it. The server always starts read-only. */

import { complaint, succeeded } from '../../host/processes/failed.ts';
import type { Processes } from '../../host/processes/port.ts';
import { killStart, runningStart } from '../../host/units/kill-start.ts';
import type { Units } from '../../host/units/port.ts';
import { OperatorError } from '../../model/errors.ts';
import type { Fenceable } from '../../model/lease.ts';
import { hasEnded } from '../../model/units.ts';
import type { FencePorts } from './server.ts';

/** Reads what the kill will erase, and returns what keeps that reading. */
type LastReading = (...args: Parameters<FencePorts['kill']>) => Promise<() => Promise<void>>;

/** `onKilled` is called only if the server still ran. */
export const serverKiller =
  (
    units: Units,
    processes: Processes,
    read?: LastReading,
    onKilled?: (server: Fenceable) => void,
  ): FencePorts['kill'] =>
  async (server, limits) => {
    const { unit, start } = server;
    const brief = { ...limits, deadlineMs: limits.deadlineMs / 2 };
    const running = runningStart(unit);
    const [seen] = running !== undefined ? [] : await units.states([unit], brief).catch(() => []);
    // A stopped server writes nothing. A restarted one is read-only, and may be in the middle of crash recovery.
    if (hasEnded(seen, start) || (running ?? start) !== start) return;
    const keep = await read?.(server, limits);
    const killed = (): void => {
      void keep?.();
      onKilled?.(server);
    };
    // This is sent even after the deadline. systemd is asked only where the start's processes cannot be found.
    if (killStart(unit, start)) return killed();
    const result = await processes.run(['systemctl', 'kill', '--signal=KILL', '--', unit], {}, limits);
    if (succeeded(result)) return killed();
    throw new OperatorError(
      'failed',
      `systemctl kill ${unit}: ${complaint(result)}`,
      `kill the server by hand: systemctl kill --signal=KILL ${unit}`,
    );
  };
