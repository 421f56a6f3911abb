/** SIGKILL to a server's unit: the last rung of closing. It boots closed. */

import type { LadderPorts } from '../failover/effects/ladder.ts';
import { complaint, succeeded } from '../host/processes/failed.ts';
import type { Processes } from '../host/processes/port.ts';
import type { Units } from '../host/units/port.ts';
import { OperatorError } from '../model/errors.ts';

export const serverKiller =
  (units: Units, processes: Processes): LadderPorts['kill'] =>
  async ({ unit, start }, limits) => {
    const brief = { ...limits, deadlineMs: limits.deadlineMs / 2 };
    const [seen] = await units.states([unit], brief).catch(() => []);
    // Who does not run writes nothing; started anew it is closed, and may be in the middle of its recovery.
    if (seen?.active === 'inactive' || seen?.active === 'failed') return;
    // Dead, and about to be started anew: the signal might come after that.
    if (seen?.sub.startsWith('auto-restart')) return;
    if (seen !== undefined && seen.invocation !== '' && seen.invocation !== start) return;
    const result = await processes.run(['systemctl', 'kill', '--signal=KILL', '--', unit], {}, limits);
    if (succeeded(result)) return;
    throw new OperatorError(
      'failed',
      `systemctl kill ${unit}: ${complaint(result)}`,
      `kill the server by hand: systemctl kill --signal=KILL ${unit}`,
    );
  };
