/** Fences a server by stopping it. */

import { access } from 'node:fs/promises';
import type { Clock } from '../../host/clock/port.ts';
import type { Processes } from '../../host/processes/port.ts';
import { signalStart, terminateIn } from '../../host/units/kill-start.ts';
import type { Units } from '../../host/units/port.ts';
import { again, poll } from '../../lib/poll.ts';
import type { Fenceable } from '../../model/lease.ts';
import { hasEnded } from '../../model/units.ts';
import type { FenceDriver } from './port.ts';

interface Ports {
  readonly clock: Clock;
  readonly units: Units;
  readonly processes: Processes;
}

const pollMs = 25;
/** How long stragglers get to end by themselves, ms. A short fence gives them less. */
const stragglerMs = 1_000;

const allExist = (paths: readonly string[]): Promise<boolean> =>
  Promise.all(paths.map((path) => access(path))).then(
    () => true,
    () => false,
  );

/** Leaves a server without `stop` to `other`. `onSignalled` does not wait for the server's end, which may come after the deadline. */
export const withStopFence = (
  other: FenceDriver,
  { clock, units, processes }: Ports,
  onSignalled: (server: Fenceable) => void,
): FenceDriver => ({
  awaitsReplicas: other.awaitsReplicas,
  async close(server, left, wasOpen) {
    const { stop, unit, start } = server;
    if (stop === undefined) return other.close(server, left, wasOpen);
    const isOver = async (): Promise<boolean> => hasEnded((await units.states([unit], left()))[0], start);
    if (await allExist(stop.unless)) return;
    // systemd is asked only where the start's processes cannot be found.
    const isSent = signalStart(unit, start, stop.signal);
    if (!isSent && (await isOver())) return;
    wasOpen();
    onSignalled(server);
    const argv = ['systemctl', 'kill', '--kill-who=main', `--signal=${stop.signal}`, '--', unit];
    if (!isSent) await processes.run(argv, {}, left());
    const graceEnd = clock.now().mono + Math.min(stragglerMs, left().deadlineMs * 0.6);
    await poll({ everyMs: pollMs, clock }, async () => {
      if (await isOver()) return undefined;
      // Again and again: after the first signal, a process may block on its last message to the client.
      if (stop.stragglers && clock.now().mono >= graceEnd) terminateIn(unit, stop.stragglers);
      if (left().deadlineMs <= 0) throw new Error('it has not stopped in time');
      return again;
    });
  },
});
